package org.gatun.session;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.gatun.GatunException;
import org.gatun.client.CsException;

/** Retries requests to the engine until a timeout expires. Immutable. */
record Patience(long nanos) {
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(20);

    /** A request to the engine, including opening the connection that it needs. */
    interface Question<T> {
        T ask() throws CsException;
    }

    /**
     * Executes a request, and retries it after transient errors until the timeout expires.
     *
     * @throws GatunException with the request's error, or INTERRUPT
     */
    <T> T ask(final String what, final Question<T> question) {
        final long deadlineNs = System.nanoTime() + nanos;
        while (true) {
            try {
                return question.ask();
            } catch (final CsException e) {
                if (!Subscription.PASSING.contains(e.error()) || System.nanoTime() - deadlineNs > 0) {
                    throw Failures.of(what, e);
                }
            }
            EventLoop.checkInterrupt();
            LockSupport.parkNanos(PAUSE_NS);
        }
    }
}
