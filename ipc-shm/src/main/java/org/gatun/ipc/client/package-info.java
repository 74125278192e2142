/** The client side of IPC: the address of an engine, the handshake, and requests, responses and events. */
package org.gatun.ipc.client;
