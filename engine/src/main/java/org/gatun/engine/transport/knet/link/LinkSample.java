package org.gatun.engine.transport.knet.link;

import java.util.Arrays;

/** The replies to the quality pings of one {@link LinkMeasurement} on one link. Not thread-safe. */
final class LinkSample {
    /** The round-trip time of a ping that has no reply. */
    static final long UNANSWERED = Long.MAX_VALUE;
    /** The ping count in a pong from libknet, which does not count. */
    static final int NO_COUNT = -1;

    private static final int COUNT_MASK = 0xffff;

    private final long[] rttNs = new long[LinkMeasurement.ROUNDS];
    /** For each reply, the number of quality pings that the peer had received, or {@link #NO_COUNT}. */
    private final int[] counts = new int[LinkMeasurement.ROUNDS];

    /** Whether a reply took longer than the link's limit, whatever its recorded round-trip time. */
    boolean hasLateReply;

    private int answered;
    private int first;
    private int last;

    void clear() {
        Arrays.fill(rttNs, UNANSWERED);
        answered = 0;
        hasLateReply = false;
        first = LinkMeasurement.ROUNDS;
        last = -1;
    }

    /** Records the reply to the ping of a round. A duplicate is ignored. */
    void add(final int round, final long roundTripNs, final int count) {
        if (rttNs[round] == UNANSWERED) {
            rttNs[round] = roundTripNs;
            counts[round] = count;
            answered++;
            first = Math.min(first, round);
            last = Math.max(last, round);
        }
    }

    /** Returns the round-trip time in a round, or {@link #UNANSWERED}. */
    long rttNs(final int round) {
        return rttNs[round];
    }

    int answered() {
        return answered;
    }

    /** Returns the number of replies in the first rounds. */
    int answeredIn(final int rounds) {
        int count = 0;
        for (int round = 0; round < rounds; round++) {
            count += rttNs[round] == UNANSWERED ? 0 : 1;
        }
        return count;
    }

    /** Returns the first round that has a reply, or {@link LinkMeasurement#ROUNDS}. */
    int firstAnswered() {
        return first;
    }

    /** Returns the last round that has a reply, or -1. */
    int lastAnswered() {
        return last;
    }

    /** Returns whether pings were lost here and there, and not in a queue or an outage. Those last for three rounds or more. */
    boolean hasScatteredLoss() {
        int runs = 0;
        for (int round = first + 1; round < last; round++) {
            runs += rttNs[round] == UNANSWERED && rttNs[round - 1] != UNANSWERED ? 1 : 0;
        }
        return runs > 0 && lostBetweenReplies() < 3 * runs && !hasLateReply;
    }

    /** Returns the mean round-trip time of the replies, or 0 if there are none. */
    long meanRttNs() {
        long sumNs = 0;
        for (final long ns : rttNs) {
            sumNs += ns == UNANSWERED ? 0 : ns;
        }
        return sumNs / Math.max(1, answered);
    }

    /** Returns how many pings are known not to have reached the peer. */
    int lostOutbound() {
        return hasDirection() ? lostBetweenReplies() - lostInbound() : 0;
    }

    /** Returns how many pings are known to have reached the peer although their pongs are missing. */
    int lostInbound() {
        return hasDirection()
                ? Math.clamp((counts[last] - counts[first] & COUNT_MASK) + 1L - answered, 0, lostBetweenReplies())
                : 0;
    }

    /** Returns whether losses have a direction. The peer's counts cover only the rounds between two replies. */
    private boolean hasDirection() {
        return answered > 1 && counts[first] != NO_COUNT && counts[last] != NO_COUNT;
    }

    private int lostBetweenReplies() {
        return last - first + 1 - answered;
    }
}
