/**
 * The Disruptor-based queues between the ring agent and the service agent. Each queue has one producer and one consumer,
 * which may be the same thread, and neither blocks on the other.
 */
package org.gatun.engine.runtime.queue;
