package org.gatun.engine.service;

import java.lang.foreign.MemorySegment;

/** Handles one type of client request. Called on the service thread. */
@FunctionalInterface
public interface ClientRequestHandler {
    /**
     * Called for a request that passed the dispatcher's checks. The bytes are the engine's copy, valid only during the
     * call and at least the declared minimum length, but their content is untrusted. The handler is responsible for
     * responding, now or later.
     */
    void onRequest(ClientSession session, MemorySegment request, long offset, int length);
}
