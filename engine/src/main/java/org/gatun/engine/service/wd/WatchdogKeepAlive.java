package org.gatun.engine.service.wd;

import org.gatun.engine.log.LogMarkers;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.service.ServiceTimers;
import org.slf4j.Logger;

/**
 * Sends keep-alives to the watchdog device, if there is one, twice per timeout period, until {@link #allowExpiry} is
 * called.
 */
final class WatchdogKeepAlive {
    private static final Logger LOGGER = Loggers.get("WD");
    private static final long NANOS_PER_MS = 1_000_000;
    private static final long MS_PER_S = 1000;

    private final ServiceTimers.Timer timer;
    private WatchdogHardware.Device device;
    private boolean healthy = true;
    private int timeoutS;
    private long periodMs;

    WatchdogKeepAlive(final ServiceTimers timers, final int timeoutS) {
        this.timer = timers.create(this::tickle);
        this.timeoutS = timeoutS;
        this.periodMs = timeoutS * MS_PER_S / 2;
    }

    /** Returns the effective timeout in seconds. */
    int timeoutS() {
        return timeoutS;
    }

    /** Attaches an open device, sets its timeout and enables it. */
    void attach(final WatchdogHardware.Device open) {
        device = open;
        useTimeout(timeoutS);
        device.enable();
    }

    /** Sets the device's timeout, if it differs, and adjusts the keep-alive period. */
    void useTimeout(final int seconds) {
        final int before = device == null ? 0 : device.timeout(0);
        if (seconds == before) {
            return;
        }
        timeoutS = seconds;
        if (device != null) {
            if (device.supportsSetTimeout()) {
                device.setTimeout(seconds);
            }
            timeoutS = device.timeout(seconds);
        }
        if (timeoutS != seconds) {
            LOGGER.warn("Could not change the Watchdog timeout from {} to {} seconds", before, seconds);
        }
        // The driver may have kept or chosen a shorter timeout.
        periodMs = Math.clamp(timeoutS, 1, seconds) * MS_PER_S / 2;
        timer.start(periodMs * NANOS_PER_MS);
        LOGGER.debug("The Watchdog timeout is {} seconds", timeoutS);
        LOGGER.debug("The tickle timeout is {} ms", periodMs);
    }

    /** Stops the keep-alives, so that the device resets the host when its timeout expires. */
    void allowExpiry() {
        healthy = false;
    }

    /** Stops the keep-alives and disarms the device on orderly engine shutdown. */
    void stop() {
        timer.cancel();
        if (device != null) {
            LOGGER.info("magically closing the watchdog.");
            if (device.magicClose() < 0) {
                LOGGER.error("failed to write V to the watchdog");
            }
        }
    }

    private void tickle() {
        if (!healthy) {
            LOGGER.error(LogMarkers.ALERT, "NOT tickling the watchdog!");
            return;
        }
        if (device != null) {
            device.keepAlive();
        }
        timer.start(periodMs * NANOS_PER_MS);
    }
}
