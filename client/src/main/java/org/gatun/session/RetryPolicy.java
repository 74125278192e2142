package org.gatun.session;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.gatun.GatunException;
import org.gatun.client.CsException;

/** Retries requests to the engine until a timeout expires. Immutable. */
record RetryPolicy(long timeoutNs) {
    private static final long RETRY_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(20);

    /** A request to the engine, including opening the connection that it needs. */
    interface Request<T> {
        T execute() throws CsException;
    }

    /**
     * Executes a request, and retries it after transient errors until the timeout expires.
     *
     * @throws GatunException with the request's error, or INTERRUPT
     */
    <T> T execute(final String operation, final Request<T> request) {
        final long deadlineNs = System.nanoTime() + timeoutNs;
        while (true) {
            try {
                return request.execute();
            } catch (final CsException e) {
                if (!Subscription.RETRIABLE_ERRORS.contains(e.error()) || System.nanoTime() - deadlineNs > 0) {
                    throw ErrorTranslator.of(operation, e);
                }
            }
            EventLoop.checkInterrupt();
            LockSupport.parkNanos(RETRY_INTERVAL_NS);
        }
    }
}
