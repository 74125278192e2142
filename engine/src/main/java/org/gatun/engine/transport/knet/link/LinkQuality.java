package org.gatun.engine.transport.knet.link;

import org.gatun.engine.transport.LinkDegradation;

/**
 * Rates one link from its {@linkplain LinkMeasurement measurements}, with hysteresis. The rating only ranks links that
 * are up; it has no effect on {@link LinkHealth}. Not thread-safe, but any thread may read the statistics.
 *
 * <pre>
 *  state     measurement                                        next state
 *  healthy   bad: 3 or more pings missed, or half of them late  degraded
 *  healthy   any other                                          healthy
 *  degraded  clean: none missed, few late; 3 in a row           healthy
 *  degraded  any other                                          degraded; the count of clean ones restarts
 * </pre>
 *
 * <p>A link that degrades again within ten minutes needs twice as many clean measurements as before, up to 24. The
 * rating and the minimum round-trip time survive a link failure, because a lossy or congested link also goes down and
 * up. The minimum covers the last one or two minutes, so that it follows a change of route. It does not expire on a
 * degraded link, where it would take a standing queue for the length of the path.
 *
 * <p>A measurement blames a link only for the delay that it adds to the best one. A standing queue on all links to a
 * peer, or on its only one, shows in the heartbeats instead. Such a link is <i>congested</i>: it is reported as degraded,
 * but keeps its rating and gets no further pings.
 */
public final class LinkQuality {
    /** About 10 % of the round trips. One or two losses also occur on a usable link. */
    private static final int MISSED_WHEN_BAD = 3;
    /** Half of the pings: a standing queue, as opposed to a burst (RFC 8289, section 3.1). */
    private static final int LATE_WHEN_BAD = LinkMeasurement.ROUNDS / 2;

    private static final int LATE_WHEN_CLEAN = LATE_WHEN_BAD / 4;
    /** The queueing delay that is tolerated: five times the target of CoDel (RFC 8289), to allow for scheduling. */
    private static final long TOLERANCE_NS = 25_000_000L;

    /** Heartbeats must be late, or on time, for this long to change whether a link is congested. */
    private static final long CONGESTION_NS = 3_000_000_000L;

    /** A delay that lasts this long is taken for a new route. */
    private static final long MAX_CONGESTION_NS = 3_600_000_000_000L;

    private static final int CLEAN_MIN = 3;
    private static final int CLEAN_MAX = 24;
    private static final long RELAPSE_NS = 600_000_000_000L;
    private static final long RTT_WINDOW_NS = 60_000_000_000L;
    private static final long NO_RTT = Long.MAX_VALUE;
    private static final long NANOS_PER_US = 1_000;

    final LinkSample sample = new LinkSample();

    private boolean degraded;
    private boolean congested;
    /** The number of consecutive heartbeat pongs that contradict {@link #congested}. */
    private int contradictions;

    /** The limit of the round-trip time when the congestion began. The current one follows a standing queue. */
    private long congestionLimitNs;

    private long congestedSinceNs;
    private long contradictedSinceNs;
    private long contradictionRttSumNs;
    /** The figures of the last bad measurement. */
    private volatile LinkDegradation finding = new LinkDegradation(0, 0, 0, 0, 0, 0, 0);

    /** Whether that measurement had {@link LinkSample#hasScatteredLoss}. */
    private volatile boolean wasLossScattered;

    private long minRttNs = NO_RTT;
    /** The minimum round-trip time since the current window began. */
    private long windowMinRttNs = NO_RTT;

    private long windowEndNs = Long.MIN_VALUE;
    private int penalty;
    private int clean;
    private int cleanRequired;
    private long recoveredNs;
    private int degradations;

    boolean isDegraded() {
        return degraded;
    }

    /** Returns whether the log and the statistics report the link as degraded. */
    public boolean isDegradedOrCongested() {
        return degraded || congested;
    }

    /** Returns whether full pings have degraded the link. Short ones then cannot show that it has recovered. */
    boolean losesFullPackets() {
        return degraded && finding.packetBytes() > 0;
    }

    LinkDegradation finding() {
        return finding;
    }

    /**
     * Returns whether this link is better for sending than the other. Of two degraded links, one is better only if it
     * has less than half the missed and late pings, so that chance does not decide.
     */
    boolean isBetterThan(final LinkQuality other) {
        return other.degraded && (!degraded || 2 * penalty + MISSED_WHEN_BAD <= other.penalty);
    }

    /** Records the round-trip time of any ping. */
    void onRtt(final long rttNs, final long nowNs) {
        if (!RttEstimator.isSample(rttNs)) {
            return;
        }
        if (nowNs >= windowEndNs && !degraded) {
            minRttNs = windowMinRttNs;
            windowMinRttNs = NO_RTT;
            windowEndNs = nowNs + RTT_WINDOW_NS;
        }
        windowMinRttNs = Math.min(windowMinRttNs, rttNs);
        minRttNs = Math.min(minRttNs, rttNs);
    }

    /**
     * Records the round-trip time of a heartbeat. The late pongs that follow a pause of either node arrive together, so
     * they do not count as congestion.
     */
    void onHeartbeat(final long rttNs, final long nowNs) {
        onRtt(rttNs, nowNs);
        if (!congested) {
            congestedSinceNs = nowNs;
        }
        if (!congested || nowNs - congestedSinceNs > MAX_CONGESTION_NS) {
            congestionLimitNs = rttLimitNs();
        }
        if (rttNs > congestionLimitNs == congested) {
            contradictions = 0;
            return;
        }
        if (contradictions++ == 0) {
            contradictedSinceNs = nowNs;
            contradictionRttSumNs = 0;
        }
        contradictionRttSumNs += rttNs;
        if (contradictions >= CLEAN_MIN && nowNs - contradictedSinceNs >= CONGESTION_NS) {
            if (!isDegradedOrCongested()) {
                final long rttUs = contradictionRttSumNs / contradictions / NANOS_PER_US;
                finding = new LinkDegradation(contradictions, 0, 0, 0, rttUs, minRttNs() / NANOS_PER_US, 0);
                degradations++;
            }
            congested = !congested;
            contradictions = 0;
        }
    }

    /** Returns the minimum round-trip time (RFC 9002, section 5.2), or 0 if unknown. */
    long minRttNs() {
        return minRttNs == NO_RTT ? 0 : minRttNs;
    }

    /** Returns the longest round-trip time that is not late. */
    long rttLimitNs() {
        return minRttNs() + Math.max(TOLERANCE_NS, minRttNs());
    }

    /** Returns whether a measurement with this many missed pings and late replies is bad. */
    static boolean isBad(final int missed, final int late) {
        return missed >= MISSED_WHEN_BAD || late >= LATE_WHEN_BAD;
    }

    /**
     * Rates the link by its {@link #sample}.
     *
     * @param rounds the number of rounds that count
     * @param missed the unanswered pings for which the link is to blame
     * @param late the delayed replies for which the link is to blame
     * @param packetBytes the length of full pings with their IP header, or 0 for short ones
     * @return true if the rating changed
     */
    boolean rate(final int rounds, final int missed, final int late, final int packetBytes, final long nowNs) {
        if (packetBytes == 0 && losesFullPackets() && !isBad(missed, late)) {
            return false;
        }
        final boolean before = degraded;
        final int outbound = Math.max(0, missed - sample.lostInbound()) + late;
        penalty = degraded ? Math.max(outbound, (penalty + outbound) / 2) : outbound;
        if (isBad(missed, late)) {
            finding = new LinkDegradation(
                    rounds,
                    rounds - sample.answeredIn(rounds),
                    sample.lostOutbound(),
                    sample.lostInbound(),
                    sample.meanRttNs() / NANOS_PER_US,
                    minRttNs() / NANOS_PER_US,
                    packetBytes);
            wasLossScattered = sample.hasScatteredLoss();
            clean = 0;
            if (!degraded) {
                final boolean relapse = cleanRequired > 0 && nowNs - recoveredNs < RELAPSE_NS;
                cleanRequired = relapse ? Math.min(2 * cleanRequired, CLEAN_MAX) : CLEAN_MIN;
                degradations += congested ? 0 : 1;
                degraded = true;
            }
        } else if (missed > 0 || late > LATE_WHEN_CLEAN) {
            clean = 0;
        } else if (degraded && 2 * sample.answered() > LinkMeasurement.ROUNDS && ++clean >= cleanRequired) {
            degraded = false;
            recoveredNs = nowNs;
        }
        return degraded != before;
    }

    /** Returns a statistic by its name under {@code stats.engine.}, or 0 if there is none of that name. */
    public long statistic(final String name) {
        return switch (name) {
            case "degraded_count" -> degradations;
            case "degraded_pings" -> finding.pings();
            case "degraded_unanswered" -> finding.unanswered();
            case "degraded_lost_outbound" -> finding.lostOutbound();
            case "degraded_lost_inbound" -> finding.lostInbound();
            case "degraded_packet_bytes" -> finding.packetBytes();
            case "degraded_scattered" -> wasLossScattered ? 1 : 0;
            case "degraded_rtt_us" -> finding.rttUs();
            case "degraded_min_rtt_us" -> finding.minRttUs();
            default -> 0;
        };
    }

    public void clearStatistics() {
        degradations = 0;
    }
}
