/** The event loop: agents, the threads that run them, polling, idle strategies and thread scheduling. */
package org.gatun.engine.runtime.loop;
