package org.gatun.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.gatun.client.Cfg;
import org.gatun.client.CfgNodeStatus;
import org.gatun.client.CsException;
import org.gatun.ipc.api.CsError;

/** Makes requests to an engine's cfg service, each on a new connection. Retries them while the ring is changing. */
record CfgRequests(GatunEngine engine) {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(20);

    interface Request<T> {
        T execute(Cfg cfg) throws CsException;
    }

    <T> T call(final Request<T> request) {
        final long deadlineNs = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            try (Cfg cfg = Cfg.open(engine.endpoint(), (_, _) -> {})) {
                final T result = request.execute(cfg);
                if (result == CsError.TRY_AGAIN) {
                    throw new CsException("request", CsError.TRY_AGAIN);
                }
                return result;
            } catch (final CsException e) {
                if (e.error() != CsError.TRY_AGAIN || System.nanoTime() - deadlineNs > 0) {
                    throw new AssertionError(e);
                }
            }
            LockSupport.parkNanos(RETRY_INTERVAL.toNanos());
        }
    }

    CfgNodeStatus status(final int nodeId) {
        return call(cfg -> cfg.nodeStatus(nodeId));
    }

    void reload() {
        assertEquals(CsError.OK, call(Cfg::reload));
    }
}
