/**
 * IPC between an engine and its clients: the libqb 2.0 protocol over shared memory or datagram sockets, and in-process
 * connections. This package holds the errors that all subpackages share.
 */
package org.gatun.ipc;
