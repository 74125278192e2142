/**
 * The Disruptor-based queues between the ring agent and the service agent. Each queue has one producer and one consumer,
 * and neither blocks on the other.
 */
package org.gatun.engine.runtime.queue;
