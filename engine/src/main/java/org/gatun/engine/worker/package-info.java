/** The event loop's agents, and the threads that keep slow work away from it. Uses no other package of the engine. */
package org.gatun.engine.worker;
