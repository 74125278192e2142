package org.gatun.engine.transport;

import java.util.Locale;
import java.util.function.ToLongFunction;

/**
 * The measurement that rated a knet link as degraded, as the log and the tools report it.
 *
 * @param pings the number of pings that were sent
 * @param unanswered how many of them had no reply when the measurement ended
 * @param lostOutbound how many of those are known not to have reached the peer
 * @param lostInbound how many of those are known to have reached the peer
 * @param rttUs the mean round-trip time of the replies, in microseconds
 * @param minRttUs the link's minimum round-trip time, in microseconds
 * @param packetBytes the length of the pings with their IP header if they were as long as data, otherwise 0
 */
public record LinkDegradation(
        long pings, long unanswered, long lostOutbound, long lostInbound, long rttUs, long minRttUs, long packetBytes) {
    private static final double MICROS_PER_MS = 1e3;

    /** Reads the figures from a link's statistics, which the function returns by name. */
    public static LinkDegradation of(final ToLongFunction<String> statistics) {
        return new LinkDegradation(
                statistics.applyAsLong("degraded_pings"),
                statistics.applyAsLong("degraded_unanswered"),
                statistics.applyAsLong("degraded_lost_outbound"),
                statistics.applyAsLong("degraded_lost_inbound"),
                statistics.applyAsLong("degraded_rtt_us"),
                statistics.applyAsLong("degraded_min_rtt_us"),
                statistics.applyAsLong("degraded_packet_bytes"));
    }

    /** Returns the figures as a phrase. */
    public String describe() {
        final StringBuilder text =
                new StringBuilder().append(unanswered).append(" of ").append(pings);
        text.append(packetBytes == 0 ? " pings" : " pings of " + packetBytes + " bytes")
                .append(" unanswered");
        if (lostOutbound + lostInbound > 0) {
            text.append(" (").append(lostOutbound).append(" lost outbound, ");
            text.append(lostInbound).append(" inbound)");
        } else if (unanswered > 0) {
            text.append(" (direction unknown)");
        }
        if (unanswered < pings) {
            text.append(String.format(
                    Locale.ROOT,
                    ", round trip %.1f ms (minimum %.1f ms)",
                    rttUs / MICROS_PER_MS,
                    minRttUs / MICROS_PER_MS));
        }
        return text.toString();
    }
}
