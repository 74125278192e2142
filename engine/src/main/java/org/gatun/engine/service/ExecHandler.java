package org.gatun.engine.service;

import java.lang.foreign.MemorySegment;

/** Handles one type of executive (node-to-node) message. Called on the service thread. */
@FunctionalInterface
public interface ExecHandler {
    /**
     * Called for each message in agreed order, including this node's own. The bytes are valid only during the call, may
     * be unaligned, and are untrusted: only the presence of the 16-byte header at {@code offset} has been checked.
     *
     * @param nodeId the sender, as reported by the ring
     */
    void onMessage(int nodeId, MemorySegment message, long offset, int length);
}
