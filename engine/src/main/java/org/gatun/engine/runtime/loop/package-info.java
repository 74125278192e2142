/** The event loop: agents, polling, background threads and thread scheduling. */
package org.gatun.engine.runtime.loop;
