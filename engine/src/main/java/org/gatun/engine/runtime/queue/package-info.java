/**
 * The Disruptor-based queues between the ring agent and the service agent, used with {@code threading: dedicated}. Each
 * queue has one producer thread and one consumer thread, and neither blocks on the other.
 */
package org.gatun.engine.runtime.queue;
