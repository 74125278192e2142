/**
 * Batched sending and receiving on kernel UDP sockets, for the transports that are implemented in Java. Confined to the
 * ring thread.
 */
package org.gatun.engine.transport.datagram;
