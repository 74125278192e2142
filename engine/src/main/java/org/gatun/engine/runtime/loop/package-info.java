/** The event loop: the agent of the ring, polling and thread scheduling. */
package org.gatun.engine.runtime.loop;
