package org.gatun.impl;

import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.gatun.GatunException;
import org.gatun.client.CsException;
import org.gatun.ipc.api.ClientEndpoint;
import org.gatun.ipc.api.CsError;

/** Opens an instance's connections and retries its requests, while the engine may stop and restart. Thread-safe. */
final class EngineAccess {
    /**
     * Transient errors: the engine is not running or has no ring yet, or a connection that was just closed is still
     * being cleaned up.
     */
    static final Set<CsError> RETRIABLE_ERRORS =
            EnumSet.of(CsError.TRY_AGAIN, CsError.LIBRARY, CsError.BAD_HANDLE, CsError.BUSY, CsError.INTERRUPT);

    private static final long RETRY_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(20);
    /** The time after which a caller that connects to a hung engine can decide whether to retry. */
    private static final int RESPONSE_TIMEOUT_MS = 2000;

    final ClientEndpoint endpoint;
    /** How long calls wait for an engine. */
    final long timeoutNs;
    /** Whether the last leave request timed out and the engine has not responded since. */
    volatile boolean isUnresponsive;

    /** An operation on an endpoint or a connection. */
    interface Request<C, T> {
        T execute(C target) throws CsException;
    }

    EngineAccess(final ClientEndpoint endpoint, final long timeoutNs) {
        this.endpoint = endpoint.withConnectTimeout(RESPONSE_TIMEOUT_MS);
        this.timeoutNs = timeoutNs;
    }

    /** Opens a connection, and treats a missing socket file like a socket without a listener. */
    <T> T open(final Request<ClientEndpoint, T> opener) throws CsException {
        try {
            return opener.execute(endpoint);
        } catch (final CsException e) {
            throw e.error() == CsError.NOT_EXIST ? new CsException(e.getMessage(), CsError.LIBRARY) : e;
        }
    }

    /**
     * Executes a request that opens the connection it needs, and retries it after transient errors until the timeout.
     *
     * @throws GatunException with the request's error, or INTERRUPT
     */
    <T> T retry(final String operation, final Request<EngineAccess, T> request) {
        final long deadlineNs = System.nanoTime() + timeoutNs;
        while (true) {
            try {
                return request.execute(this);
            } catch (final CsException e) {
                if (!RETRIABLE_ERRORS.contains(e.error()) || System.nanoTime() - deadlineNs > 0) {
                    throw failure(operation, e);
                }
            }
            EventLoop.checkInterrupt();
            LockSupport.parkNanos(RETRY_INTERVAL_NS);
        }
    }

    /** Returns 0 while the engine is unresponsive, so that closing many groups does not wait once for each. */
    int leaveTimeoutMs() {
        return isUnresponsive ? 0 : RESPONSE_TIMEOUT_MS;
    }

    /** Returns the exception for a failed operation, with a hint at the likely cause. */
    static GatunException failure(final String operation, final CsException cause) {
        final String hint = switch (cause.error()) {
            case LIBRARY ->
                ": cannot connect to corosync or gatund on this host. Start corosync.service, or run \"gatun dev\" for development";
            case TRY_AGAIN -> ": the engine has no ring yet, or is too busy";
            case ACCESS ->
                ": permission denied; only root, the engine's own user and the users listed in corosync's uidgid.d may connect";
            case EXIST -> ": this process is already a member";
            case NOT_SUPPORTED ->
                cause.getCause() != null
                        ? ": " + cause.getCause().getMessage()
                        : ": this group needs a Gatun engine on this node, with this library's protocol version. Run gatun switch, or upgrade the engine and the jars to one release";
            default -> "";
        };
        return new GatunException(operation + hint, cause.error(), cause);
    }
}
