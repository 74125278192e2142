/** The threads that keep slow work away from the event loop. Uses no other package of the engine. */
package org.gatun.engine.worker;
