package org.gatun.engine.runtime.daemon;

import java.util.function.IntSupplier;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.worker.Agent;
import org.gatun.natives.linux.Errno;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notifies systemd that the engine is ready, retrying until the send succeeds, because systemd kills a service that
 * never reports readiness. Confined to the ring thread.
 */
final class SystemdReadyNotifier implements Agent {
    private static final Logger LOG = LoggerFactory.getLogger(Loggers.name("MAIN"));
    private static final long RETRY_INTERVAL_NS = 1_000_000_000L;

    private final IntSupplier systemd;
    private boolean due;
    private boolean retrying;
    private long retryNs;

    /**
     * Creates the notifier.
     *
     * @param systemd sends the notification without blocking, and returns 0 or -errno
     */
    SystemdReadyNotifier(final IntSupplier systemd) {
        this.systemd = systemd;
    }

    /** Schedules a readiness notification. */
    void notifyReady() {
        due = true;
        retrying = false;
    }

    @Override
    public int doWork(final long nowNs) {
        if (!due || (retrying && retryNs - nowNs > 0)) {
            return 0;
        }
        final int result = systemd.getAsInt();
        due = result < 0;
        if (due && !retrying) {
            LOG.warn(
                    "Cannot notify systemd that the engine is ready, will retry: {}", Errno.describe("sendto", result));
        }
        retrying = due;
        retryNs = nowNs + RETRY_INTERVAL_NS;
        return 1;
    }

    @Override
    public long nextDeadlineNs(final long nowNs) {
        return !due ? nowNs + MAX_SLEEP_NS : retrying ? retryNs : nowNs;
    }
}
