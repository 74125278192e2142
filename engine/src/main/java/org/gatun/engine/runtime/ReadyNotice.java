package org.gatun.engine.runtime;

import java.util.function.IntSupplier;
import org.gatun.natives.linux.Errno;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells systemd that the engine serves clients, again until it takes that: it ends a service of which it has not heard.
 * On the services' thread.
 */
final class ReadyNotice implements Agent {
    private static final Logger LOG = LoggerFactory.getLogger("MAIN");
    private static final long AGAIN_NS = 1_000_000_000L;

    private final IntSupplier systemd;
    private boolean due;
    private boolean repeated;
    private long againNs;

    /** @param systemd is told without waiting; answers 0 or -errno */
    ReadyNotice(final IntSupplier systemd) {
        this.systemd = systemd;
    }

    /** There is something to tell. */
    void give() {
        due = true;
        repeated = false;
    }

    @Override
    public int doWork(final long nowNs) {
        if (!due || repeated && againNs - nowNs > 0) {
            return 0;
        }
        final int result = systemd.getAsInt();
        due = result < 0;
        if (due && !repeated) {
            LOG.warn("Cannot notify systemd that the engine is ready, will retry: {}", Errno.describe("sendto", result));
        }
        repeated = due;
        againNs = nowNs + AGAIN_NS;
        return 1;
    }

    @Override
    public long nextDeadlineNs(final long nowNs) {
        return !due ? nowNs + AgentLoop.LONGEST_SLEEP_NS : repeated ? againNs : nowNs;
    }
}
