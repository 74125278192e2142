package org.gatun.ipc.server;

/** The credentials of a client process, as reported by the kernel; see unix(7). */
record PeerCredentials(int pid, int uid, int gid) {}
