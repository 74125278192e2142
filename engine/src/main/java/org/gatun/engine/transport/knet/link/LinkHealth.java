package org.gatun.engine.transport.knet.link;

import org.gatun.engine.config.model.LinkSettings;

/**
 * The state and round-trip time of one link, derived from pings and pongs. Not thread-safe.
 *
 * <p>The rules are those of libknet 1.25 ({@code threads_heartbeat.c}, {@code threads_rx.c}). A link comes up after
 * {@code knet_pong_count} + 1 pongs. It goes down when no pong has arrived for {@code knet_ping_timeout} times a
 * backoff factor, plus twice the average round-trip time. The factor is 10 when the link is created or lost, and
 * decreases by one per second to 1.
 *
 * <p>Unlike libknet, a pong counts only if it answers a later ping than the previous pong did, so replays are ignored;
 * and a link is pinged back to back, not once per interval, if the peer has just started, is an unreachable member
 * of the ring, or its only link had a short outage; see {@link Pacing}.
 */
public final class LinkHealth {
    /** The state of a link. A link carries data only if {@link #isUp} is true. */
    enum State {
        /** The link has not been up since this node or the peer started. Each pong triggers the next ping. */
        STARTING,
        UP,
        /**
         * The link is up, but has had no pong for the configured timeout. Other links are preferred until the extended
         * timeout (backoff) takes it down.
         */
        OVERDUE,
        /**
         * The link has timed out. It must work for several ping intervals to come up again, except as
         * {@link Pacing#IMMEDIATE} and {@link Pacing#MEMBER} allow.
         */
        DOWN;

        boolean isUp() {
            return this == UP || this == OVERDUE;
        }
    }

    /** How fast a link that is not up may be pinged. */
    enum Pacing {
        /** Only a starting link is pinged back to back. */
        NORMAL,
        /**
         * The peer is unreachable and all nodes run Gatun. After a short outage each pong triggers the next ping.
         * Waiting for several intervals would double its length, and two such outages would merge into one that evicts
         * a node. After a longer outage the link must work for several intervals, which keeps a flapping node out.
         */
        IMMEDIATE,
        /**
         * Like {@link #IMMEDIATE}, but the peer is still a member, which any delay could evict from a sound network. The
         * link is pinged several times per interval, and each pong triggers the next ping, however long the outage was.
         */
        MEMBER,
        /** No faster than libknet, which rounds the interval up to its tick and adds no pings. */
        LIBKNET
    }

    /** By default this is about the rate of the ring's link-state probes, which an unreachable peer is not sent. */
    private static final int MEMBER_PINGS_PER_INTERVAL = 8;

    private static final int BACKOFF_MAX = 10;
    private static final long BACKOFF_STEP_NS = 1_000_000_000L;
    /** libknet checks for timeouts with this period, so it may keep a link up for this much longer. */
    private static final long LIBKNET_TICK_NS = 200_000_000L;

    private static final long NEVER = Long.MIN_VALUE;

    private static final long NANOS_PER_MS = 1_000_000;
    private static final long NANOS_PER_US = 1_000;

    private long intervalNs;
    private long timeoutNs;
    private int samplesMax;
    private int pongsBeforeUp;
    private State state = State.STARTING;
    private long backoffStartNs;
    private int pongs;
    private int samples;
    private long latencyMinNs;
    private long latencyMaxNs;
    private int ups;
    /** libknet counts a new link as having gone down once. */
    private int downs = 1;

    private long averageRttNs;
    private long pingedNs;
    private long acknowledgedPingNs;
    private long pongNs;
    /** The last pong while the link was up. */
    private long upPongNs;
    /** The last pong or session offer. */
    private long answeredNs;
    /** The first answer after the last outage of a link that had been up, or {@link #NEVER}. */
    private long repairedNs = NEVER;
    /** Whether the link was last lost soon after an earlier outage. It is then damped as in libknet, whatever the pacing. */
    private boolean isFlapping;

    /** One bit for each of the last pings since the link came up, the latest lowest; set while a pong is missing. */
    private long unanswered;
    /** The number of pings that {@link #unanswered} covers. */
    private int recentPings;
    /** One bit for each of the last 16 pongs, set if it was later than the timeout. */
    private int latePongs;

    private long nextPingNs;
    private long lastReceiveNs;
    /** Duration of the silence that preceded the last datagram, in nanoseconds. */
    private long silenceNs;

    private boolean pingImmediately;
    private boolean extraPingUsed;
    /** Whether {@link Pacing#LIBKNET} is suspended until the next periodic ping. */
    private boolean expedited;

    /** Whether a ping was answered with a session offer instead of a pong, and has not been repeated. */
    private boolean pingDeferred;

    private Pacing pacing = Pacing.NORMAL;

    LinkHealth(final LinkSettings settings, final long nowNs) {
        nextPingNs = nowNs;
        backoffStartNs = nowNs;
        lastReceiveNs = nowNs;
        pongNs = nowNs;
        upPongNs = nowNs;
        pingedNs = nowNs - 1;
        acknowledgedPingNs = pingedNs;
        tune(settings);
    }

    /** Applies new ping settings without changing the link state. */
    void tune(final LinkSettings settings) {
        intervalNs = settings.knetPingInterval() * NANOS_PER_MS;
        timeoutNs = settings.knetPingTimeout() * NANOS_PER_MS;
        samplesMax = settings.knetPingPrecision();
        pongsBeforeUp = settings.knetPongCount();
    }

    long intervalNs() {
        return intervalNs;
    }

    long timeoutNs() {
        return timeoutNs;
    }

    public boolean isUp() {
        return state.isUp();
    }

    State state() {
        return state;
    }

    /**
     * Returns a statistic by its libknet name, or {@code loss_percent}, {@code overdue} or {@code last_pong_ns}, which is
     * a clock value. Latencies are ping round-trip times in microseconds.
     */
    public long statistic(final String name) {
        return switch (name) {
            case "latency_ave" -> averageRttNs / NANOS_PER_US;
            case "latency_min" -> samples == 0 ? 0xffff_ffffL : latencyMinNs / NANOS_PER_US;
            case "latency_max" -> latencyMaxNs / NANOS_PER_US;
            case "latency_samples" -> samples;
            // The latest ping may still be in flight.
            case "loss_percent" -> Math.ceilDiv(100 * Long.bitCount(unanswered >>> 1), Math.max(1, recentPings - 1));
            case "last_pong_ns" -> pongNs;
            case "overdue" -> state == State.OVERDUE ? 1 : 0;
            case "up_count" -> ups;
            case "down_count" -> downs;
            default -> 0;
        };
    }

    public void clearStatistics() {
        samples = 0;
        latencyMaxNs = 0;
        ups = 0;
        downs = 0;
    }

    /**
     * Sets the pacing. A member whose pongs are late gets no extra pings: some of those would return in time by chance, and
     * keep a node in the ring that slows all others. So would a flapping link that came up at once.
     */
    void setPacing(final Pacing wanted) {
        if (wanted == Pacing.LIBKNET || wanted == Pacing.NORMAL) {
            pacing = wanted;
        } else if (isFlapping) {
            pacing = Pacing.NORMAL;
        } else {
            pacing = latePongs != 0 ? Pacing.IMMEDIATE : wanted;
        }
    }

    /**
     * Lets a starting link be pinged back to back until its next periodic ping, whatever the pacing. The link still
     * needs all its pongs, and a link that is down stays damped.
     *
     * @return true if this makes a ping due
     */
    boolean expedite() {
        expedited = state == State.STARTING;
        return expedited && pingImmediately;
    }

    /**
     * Records that a ping was answered with a session offer. The link keeps the pacing that a pong would have found, so
     * that the handshake does not change the order in which peers become reachable.
     *
     * @param sentNs the timestamp that the offer echoes
     */
    public void onPingDeferred(final long sentNs) {
        if (sentNs == pingedNs) {
            pingDeferred = true;
            expedited |= state == State.STARTING && pacing != Pacing.LIBKNET;
        }
    }

    /** Returns whether a ping has been deferred since the last call. */
    boolean takeDeferredPing() {
        final boolean result = pingDeferred;
        pingDeferred = false;
        return result;
    }

    boolean isPingDue(final long nowNs) {
        return (pingImmediately && (expedited || pacing != Pacing.LIBKNET)) || untilPingNs(nowNs) <= 0;
    }

    private long untilPingNs(final long nowNs) {
        return pacing == Pacing.MEMBER
                ? Math.min(nextPingNs - nowNs, pingedNs - nowNs + intervalNs / MEMBER_PINGS_PER_INTERVAL)
                : nextPingNs - nowNs;
    }

    /** Records that a ping is being sent, and returns its unique timestamp. */
    long ping(final long nowNs) {
        pingImmediately = false;
        if (nextPingNs - nowNs <= 0) {
            nextPingNs = nowNs
                    + (pacing == Pacing.LIBKNET
                            ? Math.ceilDiv(intervalNs, LIBKNET_TICK_NS) * LIBKNET_TICK_NS
                            : intervalNs);
            extraPingUsed = false;
            expedited = false;
        }
        pingedNs = Math.max(nowNs, pingedNs + 1);
        unanswered = unanswered << 1 | 1;
        recentPings = Math.min(recentPings + 1, Long.SIZE);
        return pingedNs;
    }

    /** Returns for how long the last ping has been without a pong, or 0 if it has one. */
    long unansweredForNs(final long nowNs) {
        return acknowledgedPingNs == pingedNs ? 0 : nowNs - pingedNs;
    }

    /** Returns whether the pongs have stopped, as opposed to arriving late. Call when a ping is due. */
    boolean hasMissedPong(final long nowNs) {
        // A member's last ping is always recent, so only its periodic pings are checked.
        final boolean hasWaited =
                pacing == Pacing.MEMBER ? nextPingNs - nowNs <= 0 : unansweredForNs(nowNs) > intervalNs / 2;
        return hasWaited && nowNs - pongNs > intervalNs + intervalNs / 2;
    }

    /**
     * Ends the backoff because this host's firewall has blocked a ping. libknet takes such a link down at once. Keeping
     * it up for longer than the token timeout would let this node count its peers' joins as consensus, and so stay
     * quorate for another token timeout after they have excluded it.
     */
    void onBlocked(final long nowNs) {
        backoffStartNs = nowNs - BACKOFF_MAX * BACKOFF_STEP_NS;
    }

    /** Schedules a retry of a back-pressured ping. */
    void retryPingAt(final long atNs) {
        nextPingNs = atNs;
    }

    /**
     * Records any datagram from the peer. It triggers one extra ping per interval if the link is starting, or if an
     * unreachable peer was silent before.
     */
    void onReceive(final long nowNs) {
        silenceNs = nowNs - lastReceiveNs;
        lastReceiveNs = nowNs;
        if (state == State.STARTING || (isUndamped(nowNs) && silenceNs >= timeoutNs)) {
            requestExtraPing();
        }
    }

    /**
     * Handles a ping in which the peer announces that it has just started; call after {@link #onReceive}. A lost link
     * starts over only if it was completely silent before. A lossy peer does not send this announcement, and a
     * duplicate of a running peer is not preceded by silence.
     */
    void onPeerStart() {
        if (state == State.DOWN && silenceNs >= timeoutNs) {
            state = State.STARTING;
        }
        if (state != State.DOWN) {
            requestExtraPing();
        }
    }

    /** Records that another process answers. The outages of its predecessor say nothing about the network. */
    void onNewProcess() {
        repairedNs = NEVER;
        isFlapping = false;
    }

    /** Takes down a link that is up. It then needs as many pongs as a new one. */
    void restart() {
        downs++;
        state = State.STARTING;
        pongs = 0;
    }

    /**
     * Returns whether a lost link may come up at once. By default a short outage lasts up to the token timeout, plus one
     * interval because the last pong precedes the outage.
     */
    private boolean isUndamped(final long nowNs) {
        return pacing == Pacing.MEMBER
                || (pacing == Pacing.IMMEDIATE && nowNs - upPongNs <= 2 * timeoutNs + intervalNs);
    }

    private void requestExtraPing() {
        pingImmediately |= !extraPingUsed;
        extraPingUsed = true;
    }

    /**
     * Records a pong from the peer, which counts towards keeping the link up or bringing it up.
     *
     * @param sentNs the timestamp that the pong echoes
     * @return true if the pong counts
     */
    boolean onPong(final long sentNs, final long nowNs) {
        if (sentNs - acknowledgedPingNs <= 0 || sentNs - pingedNs > 0) {
            return false;
        }
        acknowledgedPingNs = sentNs;
        // A late pong clears the bit of a later ping, which keeps the count right.
        unanswered &= unanswered - 1;
        onAnswer(nowNs);
        pongNs = nowNs;
        final long rttNs = nowNs - sentNs;
        latePongs = (latePongs << 1 | (rttNs > timeoutNs ? 1 : 0)) & 0xffff;
        if (rttNs > timeoutNs) {
            // This node or the peer was paused. As in libknet, such a late pong defers the timeout but is not counted.
            return false;
        }
        if (RttEstimator.isSample(rttNs)) {
            samples = Math.min(samples + 1, samplesMax);
            averageRttNs += (rttNs - averageRttNs) / samples;
            latencyMinNs = samples == 1 ? rttNs : Math.min(latencyMinNs, rttNs);
            latencyMaxNs = Math.max(latencyMaxNs, rttNs);
        }
        if (isUp()) {
            state = State.UP;
        } else if (pongs++ >= pongsBeforeUp) {
            state = State.UP;
            ups++;
            unanswered = 0;
            recentPings = 0;
        } else if (state == State.STARTING || isUndamped(nowNs)) {
            pingImmediately = true;
        }
        return true;
    }

    /** Records a pong or a session offer. Either shows that the network works, even if a clone has taken over the session. */
    public void onAnswer(final long nowNs) {
        if (Math.min(nowNs - pongNs, nowNs - answeredNs) > timeoutNs + LIBKNET_TICK_NS) {
            repairedNs = state == State.STARTING ? NEVER : nowNs;
            // The backoff of the timeout would let the pongs of several brief returns add up.
            pongs = isFlapping && state == State.DOWN && intervalNs < timeoutNs ? 0 : pongs;
        }
        answeredNs = nowNs;
    }

    /** Extends the running link timeout by the length of a pause in which this node sent no pings. */
    void skip(final long pauseNs, final long nowNs) {
        pongNs = nowNs - Math.max(0, nowNs - pongNs - pauseNs);
    }

    /** Applies the timeouts. Pongs that were counted towards bringing the link up expire too. */
    void checkTimeout(final long nowNs) {
        if (pongs > 0 && downNs(nowNs) - nowNs <= 0) {
            if (isUp()) {
                downs++;
                upPongNs = pongNs;
                // By default that is the token timeout, in which libknet's link would only just have come up.
                isFlapping = repairedNs != NEVER && pongNs - repairedNs < 2 * timeoutNs;
            }
            state = State.DOWN;
            pongs = 0;
            backoffStartNs = nowNs;
        } else if (state == State.UP && overdueNs() - nowNs <= 0) {
            state = State.OVERDUE;
        }
    }

    private long overdueNs() {
        return pongNs + timeoutNs + 2 * averageRttNs;
    }

    /** Returns when the link goes down, at the backoff factor that applies now. */
    private long downNs(final long nowNs) {
        return overdueNs() + (backoff(nowNs) - 1) * timeoutNs + LIBKNET_TICK_NS;
    }

    private long backoff(final long nowNs) {
        return Math.max(1, BACKOFF_MAX - (nowNs - backoffStartNs) / BACKOFF_STEP_NS);
    }

    /** Returns when a ping is due or {@link #checkTimeout} may change the state. */
    long nextDeadlineNs(final long nowNs) {
        if (isPingDue(nowNs)) {
            return nowNs;
        }
        long delayNs = untilPingNs(nowNs);
        if (pongs > 0) {
            delayNs = Math.min(delayNs, (state == State.UP ? overdueNs() : downNs(nowNs)) - nowNs);
            if (state != State.UP && backoff(nowNs) > 1) {
                delayNs = Math.min(delayNs, BACKOFF_STEP_NS - (nowNs - backoffStartNs) % BACKOFF_STEP_NS);
            }
        }
        return nowNs + Math.max(0, delayNs);
    }
}
