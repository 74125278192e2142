package org.gatun.engine.transport.knet.link;

import org.gatun.engine.transport.knet.frame.KnetFrame;

/**
 * Measures the links to one peer side by side: each round sends one quality ping on every link that is up. A link is
 * blamed only for loss and delay that the others did not have in the same round, so a paused or absent peer degrades
 * no link. The fastest link, or the only one, is rated by loss alone. Not thread-safe.
 *
 * <p>The pings of a measurement are all short, or all as long as data, because a damaged port loses long packets first. Pongs
 * are always short.
 *
 * <p>While no link has answered any of the last three rounds, the next waits for the {@link RetransmitTimer}, so the
 * pings cannot fill a queue. The rounds are at least one slot of the {@link ControlBudget} apart for each peer in the
 * nodelist, so a node also receives no more pings than that budget allows.
 *
 * <pre>
 *  state     event                                                     next state
 *  IDLE      {@link #start}                                            SENDING
 *  SENDING   the healthy links answered the first 8 rounds in time,    IDLE, without a rating
 *            and the measurement need not be complete
 *  SENDING   one healthy link is already bad and another is clean,     IDLE, and the links are rated
 *            and the measurement need not be complete
 *  SENDING   a link is down, and no link answers                       IDLE, without a rating
 *  SENDING   32 rounds sent                                            DRAINING
 *  DRAINING  every ping answered, or the retransmission timeout over   IDLE, and the links are rated
 * </pre>
 */
final class LinkMeasurement {
    /** What the caller of {@link #advance} must do. */
    enum Action {
        NONE,
        /** Send a quality ping with the current time on every link that {@link #includes} accepts. */
        SEND,
        /** Call {@link #rate} for every link that {@link #includes} accepts. */
        RATE
    }

    /** The length of a measurement's pings. */
    enum Length {
        SHORT,
        FULL
    }

    private enum State {
        IDLE,
        SENDING,
        DRAINING
    }

    static final int ROUNDS = 32;
    static final int SCREENING_ROUNDS = 8;

    /** The unanswered rounds after which the next one waits for a timeout, as kPacketThreshold of RFC 9002. */
    private static final int WINDOW = 3;

    /** The slots that a full ping takes, which limits them to 300 kbit/s on Ethernet. */
    private static final int FULL_SLOTS = 4;

    /** A jumbo frame. Only virtual interfaces have a larger MTU. */
    private static final int FULL_BYTES_MAX = 9000;

    /** The peer's links by number, with {@code null} for those that are not measured. */
    private final PeerLink[] links = new PeerLink[KnetFrame.LINKS];

    private final long[] sentNs = new long[ROUNDS];
    private final RetransmitTimer timer = new RetransmitTimer(links);
    private State state = State.IDLE;
    private boolean complete;
    private Length length = Length.SHORT;

    private int linkCount;
    private int rounds;
    /** The number of rounds by which the finished measurement rates the links. */
    private int counted;

    private long nextNs;
    private long drainEndNs;

    /**
     * Starts to measure the links that are up, unless a measurement is running.
     *
     * @param candidates the peer's links by number
     * @param mustComplete whether to send all rounds even if the healthy links pass the first ones
     */
    void start(final PeerLink[] candidates, final boolean mustComplete, final Length pings, final long nowNs) {
        if (state != State.IDLE) {
            complete |= mustComplete;
            return;
        }
        linkCount = 0;
        for (int i = 0; i < links.length; i++) {
            links[i] = candidates[i] != null && candidates[i].health.isUp() ? candidates[i] : null;
            if (links[i] != null) {
                links[i].quality.sample.clear();
                linkCount++;
            }
        }
        state = linkCount > 0 ? State.SENDING : State.IDLE;
        complete = mustComplete;
        length = pings;
        rounds = 0;
        nextNs = nowNs;
    }

    boolean isIdle() {
        return state == State.IDLE;
    }

    /** Returns the bytes of the datagram of a full ping on a link, or 0 if the pings are short. */
    int pingBytes(final PeerLink link) {
        return length == Length.FULL ? Math.min(link.mtu.length(), FULL_BYTES_MAX) : 0;
    }

    boolean includes(final PeerLink link) {
        return links[link.number()] == link;
    }

    /** Returns when {@link #advance} is due, or {@link Long#MAX_VALUE} if idle. */
    long nextDeadlineNs() {
        return state == State.IDLE ? Long.MAX_VALUE : nextNs;
    }

    /** Advances the measurement. {@code peerCount} is the number of this node's peers. */
    Action advance(final int peerCount, final long nowNs) {
        if (state == State.IDLE || nextNs - nowNs > 0) {
            return Action.NONE;
        }
        final long lateNs = nowNs - nextNs;
        nextNs = nowNs + ControlBudget.SLOT_NS;
        if (state == State.DRAINING) {
            // After a pause of this node, replies may be waiting in the sockets.
            drainEndNs += lateNs > ControlBudget.SLOT_NS ? lateNs : 0;
            if (drainEndNs - nowNs > 0 && !isFullyAnswered()) {
                return Action.NONE;
            }
            counted = answeredRounds();
            state = State.IDLE;
            return Action.RATE;
        }
        if (!complete && passesScreening()) {
            state = State.IDLE;
            return Action.NONE;
        }
        if (!complete && isConclusive()) {
            state = State.IDLE;
            return Action.RATE;
        }
        if (rounds - answeredRounds() < WINDOW) {
            timer.reset();
        } else if (isAnyLinkDown()) {
            // That link gets no more pings, which a paused peer would answer on the others.
            state = State.IDLE;
            return Action.NONE;
        }
        if (!timer.poll(nowNs)) {
            nextNs = Math.min(nextNs, timer.deadlineNs());
            return Action.NONE;
        }
        sentNs[rounds++] = nowNs;
        if (rounds < ROUNDS) {
            nextNs = nowNs + peerCount * ControlBudget.SLOT_NS * (length == Length.FULL ? FULL_SLOTS : 1);
        } else {
            state = State.DRAINING;
            drainEndNs = nowNs + longestTimeoutNs();
        }
        return Action.SEND;
    }

    /** Returns the number of rounds up to the last one that any link has answered. */
    private int answeredRounds() {
        int answered = 0;
        for (final PeerLink link : links) {
            answered = link == null ? answered : Math.max(answered, link.quality.sample.lastAnswered() + 1);
        }
        return answered;
    }

    /**
     * Records the reply to a quality ping.
     *
     * @param pingNs the timestamp that the pong echoes
     * @param count the peer's count of quality pings, or {@link LinkSample#NO_COUNT}
     */
    void onPong(final PeerLink link, final long pingNs, final int count, final long nowNs) {
        if (state != State.IDLE && includes(link)) {
            for (int round = 0; round < rounds; round++) {
                if (sentNs[round] == pingNs) {
                    if (length == Length.SHORT) {
                        link.quality.onRtt(nowNs - pingNs, nowNs);
                    }
                    link.quality.sample.hasLateReply |= nowNs - pingNs > link.quality.rttLimitNs();
                    // A slow link needs long for a full ping even without a queue, so only its loss counts.
                    link.quality.sample.add(
                            round, length == Length.SHORT ? nowNs - pingNs : link.quality.minRttNs(), count);
                }
            }
        }
    }

    /**
     * Rates a link by the finished measurement. Rounds after the last reply on any link do not count.
     *
     * @return true if the rating changed
     */
    boolean rate(final PeerLink link, final long nowNs) {
        final int packetBytes = length == Length.FULL ? pingBytes(link) + link.headerBytes() : 0;
        return counted > 0 && link.quality.rate(counted, missed(link), late(link), packetBytes, nowNs);
    }

    /**
     * Counts the unanswered pings for which a link is to blame. On the only link, those before the first reply belong
     * to an outage or a restart of the peer.
     */
    private int missed(final PeerLink link) {
        int missed = 0;
        for (int round = linkCount == 1 ? link.quality.sample.firstAnswered() : 0; round < counted; round++) {
            if (link.quality.sample.rttNs(round) == LinkSample.UNANSWERED
                    && (linkCount == 1 || leastDelayNs(round) != LinkSample.UNANSWERED)) {
                missed++;
            }
        }
        return missed;
    }

    /** Counts the delayed replies for which a link is to blame. */
    private int late(final PeerLink link) {
        int late = 0;
        for (int round = 0; round < counted; round++) {
            final long rttNs = link.quality.sample.rttNs(round);
            if (rttNs != LinkSample.UNANSWERED
                    && rttNs - leastDelayNs(round) > link.quality.rttLimitNs()
                    && rttNs > leastRttNs(round)) {
                late++;
            }
        }
        return late;
    }

    /**
     * Returns whether more rounds cannot change the choice of a link. Only rounds up to each link's last reply count, so
     * a ping is lost only if a later one was answered (RFC 9002, 6.1).
     */
    private boolean isConclusive() {
        counted = rounds;
        for (final PeerLink link : links) {
            counted = link == null ? counted : Math.min(counted, link.quality.sample.lastAnswered() + 1);
        }
        boolean anyBad = false;
        boolean anyClean = false;
        for (final PeerLink link : links) {
            if (link != null && !link.quality.isDegraded()) {
                final int missed = missed(link);
                final int late = late(link);
                anyBad |= LinkQuality.isBad(missed, late);
                anyClean |= missed + late == 0;
            }
        }
        return anyBad && anyClean && counted >= SCREENING_ROUNDS;
    }

    /** Returns the least queueing delay of any link in a round, or {@link LinkSample#UNANSWERED}. */
    private long leastDelayNs(final int round) {
        long leastNs = LinkSample.UNANSWERED;
        for (final PeerLink link : links) {
            if (link != null && link.quality.sample.rttNs(round) != LinkSample.UNANSWERED) {
                leastNs = Math.min(leastNs, link.quality.sample.rttNs(round) - link.quality.minRttNs());
            }
        }
        return leastNs;
    }

    private long leastRttNs(final int round) {
        long leastNs = LinkSample.UNANSWERED;
        for (final PeerLink link : links) {
            leastNs = link == null ? leastNs : Math.min(leastNs, link.quality.sample.rttNs(round));
        }
        return leastNs;
    }

    private boolean passesScreening() {
        boolean passes = false;
        for (final PeerLink link : links) {
            if (link != null && !link.quality.isDegraded()) {
                for (int round = 0; round < SCREENING_ROUNDS; round++) {
                    if (link.quality.sample.rttNs(round) > link.quality.rttLimitNs()) {
                        return false;
                    }
                }
                passes = true;
            }
        }
        return passes;
    }

    private boolean isAnyLinkDown() {
        for (final PeerLink link : links) {
            if (link != null && !link.health.isUp()) {
                return true;
            }
        }
        return false;
    }

    private boolean isFullyAnswered() {
        for (final PeerLink link : links) {
            if (link != null && link.quality.sample.answered() < ROUNDS) {
                return false;
            }
        }
        return true;
    }

    private long longestTimeoutNs() {
        long longestNs = 0;
        for (final PeerLink link : links) {
            longestNs = link == null ? longestNs : Math.max(longestNs, link.retransmitTimeoutNs());
        }
        return longestNs;
    }
}
