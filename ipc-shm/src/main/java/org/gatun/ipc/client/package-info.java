/** The client side of IPC: the handshake, and requests, responses and events. */
package org.gatun.ipc.client;
