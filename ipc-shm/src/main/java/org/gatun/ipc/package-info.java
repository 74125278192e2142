/**
 * The client and server sides of IPC between an engine and its clients: the libqb 2.0 protocol over shared-memory
 * queues or datagram sockets, and in-memory queues for clients in the engine's own process.
 */
package org.gatun.ipc;
