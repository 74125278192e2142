/** What both ends of an IPC connection share: the handshake messages, the control channel and the datagram sockets. */
package org.gatun.ipc.transport;
