package org.gatun.engine.transport.knet.crypto;

import java.util.function.Supplier;

/** Runs public-key operations and key generation away from the ring thread. */
@FunctionalInterface
public interface HandshakeExecutor {
    /**
     * Submits a task without blocking. Call on the ring thread.
     *
     * @param work runs on another thread. The callback that it returns runs on the ring thread, and may
     *     change {@code KnetProtocol.nextDeadlineNs}
     */
    void execute(Supplier<Runnable> work);
}
