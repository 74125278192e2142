package org.gatun.tools.latency;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The load and the phases of one measurement. Immutable.
 *
 * @param group the process group in which the probes meet
 * @param rate the mean number of requests per second of all probes together, 1 to {@value #MAX_RATE}
 * @param isOneAtATime whether a request is skipped while another is in flight, so that a stall counts as one sample
 * @param maxWait how long to wait for a probe on every node of the ring
 * @param warmUp how long to send before the first sample
 * @param duration how long to take samples
 * @param stallTimeout how long to wait for the join or the next delivery before giving up
 */
public record ProbeSettings(
        String group,
        int rate,
        boolean isOneAtATime,
        Duration maxWait,
        Duration warmUp,
        Duration duration,
        Duration stallTimeout) {
    /** With its replies, this rate uses half of {@link ProbeProtocol#MAX_MESSAGE_RATE}. */
    public static final int MAX_RATE = 500;

    /** The time in which the JVM loads and compiles the path of a message. */
    private static final Duration WARM_UP = Duration.ofSeconds(2);

    /** Longer than any realistic token timeout. */
    private static final Duration STALL_TIMEOUT = Duration.ofSeconds(60);

    private static final int ROTATION_RATE = 100;

    public ProbeSettings {
        if (rate < 1 || rate > MAX_RATE) {
            throw new IllegalArgumentException("rate out of range 1.." + MAX_RATE + ": rate=" + rate);
        }
    }

    /** Returns the settings of a probe that exchanges messages with those on other nodes. */
    public static ProbeSettings withPeers(final int rate, final Duration maxWait, final Duration duration) {
        return new ProbeSettings(
                "gatun-latency", rate, /* isOneAtATime= */ false, maxWait, WARM_UP, duration, STALL_TIMEOUT);
    }

    /**
     * Returns the settings of a probe that samples the ring's rotation time, alone in its group. Only its first message is
     * not measured.
     */
    public static ProbeSettings alone(final Duration duration, final Duration stallTimeout) {
        final String group = "gatun-advise-"
                + Integer.toHexString(ThreadLocalRandom.current().nextInt());
        return new ProbeSettings(
                group,
                ROTATION_RATE,
                /* isOneAtATime= */ true,
                Duration.ZERO,
                Duration.ofMillis(1),
                duration,
                stallTimeout);
    }
}
