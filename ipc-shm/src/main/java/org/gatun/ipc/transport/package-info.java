/** What both ends of an IPC connection share: the handshake messages, peer credentials and the datagram sockets. */
package org.gatun.ipc.transport;
