package org.gatun.ipc.client;

import java.util.concurrent.TimeUnit;

/**
 * The deadline of a closing client's last requests. The engine takes them after all earlier ones, which it discards once
 * the client has disconnected. The deadline therefore restarts whenever the engine shows progress. Not thread-safe.
 */
final class ShutdownDeadline {
    /** How often the caller should check {@link #isExpired}, in milliseconds. */
    static final int RECHECK_MS = 10;

    /** The timeout while flow control is on: several times a membership change with default timers. */
    private static final int FLOW_CONTROL_TIMEOUT_MS = 30_000;

    private final ClientChannels channels;
    private final int timeoutMs;
    private int progress;
    private int flowControl;
    private long startNs = System.nanoTime();

    /** Starts the deadline. With a timeout of 0, it has already expired. */
    ShutdownDeadline(final ClientChannels channels, final int timeoutMs) {
        this.channels = channels;
        this.timeoutMs = timeoutMs;
        progress = channels.requestProgress();
        flowControl = channels.flowControl();
    }

    boolean isExpired() {
        if (progress != channels.requestProgress() || flowControl != channels.flowControl()) {
            progress = channels.requestProgress();
            flowControl = channels.flowControl();
            startNs = System.nanoTime();
        }
        final int limitMs = flowControl > 0 ? FLOW_CONTROL_TIMEOUT_MS : timeoutMs;
        return timeoutMs == 0 || System.nanoTime() - startNs > TimeUnit.MILLISECONDS.toNanos(limitMs);
    }
}
