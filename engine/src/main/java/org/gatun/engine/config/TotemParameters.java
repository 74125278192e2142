package org.gatun.engine.config;

import java.util.HashMap;
import java.util.Map;

/**
 * The effective values of the {@code totem} section that the ring needs, checked and with defaults derived. Immutable;
 * a reload makes a new one. Times in milliseconds.
 *
 * @param token token loss timeout, the coefficient already added
 * @param tokenWarning per cent of {@code token} after which a warning is logged, 0 = off
 * @param netMtu the frame size after subtraction of two multicast headers (1410 for a netmtu of 1500)
 * @param sendJoin upper bound of the random pause before a join, 0 = none
 * @param heartbeatFailuresAllowed 0 = no heartbeat
 * @param votes the configured quorum votes by node id
 * @param tieBreaker which partition votequorum prefers when votes are equal
 */
public record TotemParameters(
    int nodeId,
    int netMtu,
    int token,
    int tokenWarning,
    int tokenRetransmit,
    int hold,
    int tokenRetransmitsBeforeLossConst,
    int join,
    int sendJoin,
    int consensus,
    int merge,
    int downcheck,
    int failRecvConst,
    int seqnoUnchangedConst,
    int heartbeatFailuresAllowed,
    int maxNetworkDelay,
    int windowSize,
    int maxMessages,
    int missCountConst,
    boolean cancelTokenHoldOnRetransmit,
    Map<Integer, Integer> votes,
    TieBreaker tieBreaker) {
    /** The ring has numbers for 16,384 messages at a time: with more of them in a rotation it would stand still. */
    private static final int MESSAGES_MAX = 4096;

    /** What checked values come to for a node. */
    TotemParameters(final int nodeId, final int netMtu, final TotemTunables values, final Map<Integer, Integer> votes,
        final TieBreaker tieBreaker) {
        this(
            nodeId,
            netMtu,
            values.limited(TotemNumber.TOKEN),
            values.limited(TotemNumber.TOKEN_WARNING),
            values.limited(TotemNumber.TOKEN_RETRANSMIT),
            values.limited(TotemNumber.HOLD),
            values.limited(TotemNumber.TOKEN_RETRANSMITS_BEFORE_LOSS_CONST),
            values.limited(TotemNumber.JOIN),
            values.limited(TotemNumber.SEND_JOIN),
            values.limited(TotemNumber.CONSENSUS),
            values.limited(TotemNumber.MERGE),
            values.limited(TotemNumber.DOWNCHECK),
            values.limited(TotemNumber.FAIL_RECV_CONST),
            values.limited(TotemNumber.SEQNO_UNCHANGED_CONST),
            values.limited(TotemNumber.HEARTBEAT_FAILURES_ALLOWED),
            values.limited(TotemNumber.MAX_NETWORK_DELAY),
            Math.min(values.limited(TotemNumber.WINDOW_SIZE), MESSAGES_MAX),
            Math.min(values.limited(TotemNumber.MAX_MESSAGES), MESSAGES_MAX),
            values.limited(TotemNumber.MISS_COUNT_CONST),
            values.cancelsTokenHoldOnRetransmit(),
            Map.copyOf(votes),
            tieBreaker);
    }

    /** Returns the time after which a circulating token counts as lost: {@code token}, or a shorter heartbeat. */
    public int tokenLossMs() {
        return heartbeatFailuresAllowed == 0 ? token
            : (int)Math.min(token, (long)heartbeatFailuresAllowed * tokenRetransmit + maxNetworkDelay);
    }

    /** Returns the configured votes of a node; a node outside the nodelist has none. */
    public long votesOf(final int id) {
        return Integer.toUnsignedLong(votes.getOrDefault(id, 0));
    }

    /** Returns true if so many votes are more than half of all nodes' votes. A quorum device does not count. */
    public boolean isMajority(final long count) {
        return 2 * count > votes.values().stream().mapToLong(Integer::toUnsignedLong).sum();
    }

    /** Makes parameters without a file: defaults, but for the keys that are named. Not thread-safe. */
    public static final class Builder {
        private final ConfigMap keys = new ConfigMap();
        private final Map<Integer, Integer> votes = new HashMap<>();
        private TieBreaker tieBreaker = TieBreaker.NONE;
        private int netMtu = TransportKind.UDPU.defaultMtu() - TotemReader.TWO_MCAST_HEADERS;

        /** @param nodes of the list, with the ids 1 and up and one vote each; the token timeout depends on it */
        public Builder(final int nodes) {
            for (int id = 1; id <= nodes; id++) {
                votes.put(id, 1);
            }
        }

        /** Sets the {@code quorum_votes} of a node. */
        public Builder withVotes(final int nodeId, final int count) {
            votes.put(nodeId, count);
            return this;
        }

        /** Enables {@code auto_tie_breaker} with this {@code auto_tie_breaker_node}. */
        public Builder withTieBreaker(final String nodes) {
            tieBreaker = TieBreaker.parse(nodes);
            return this;
        }

        /** @param key of the section {@code totem} */
        public Builder with(final String key, final long value) {
            keys.put("totem." + key, Value.ofU32(value));
            return this;
        }

        /** @param key of the section {@code totem} */
        public Builder with(final String key, final String value) {
            keys.put("totem." + key, Value.ofString(value));
            return this;
        }

        /** Frames of another size than the default of udp and udpu. */
        public Builder withNetMtu(final int bytes) {
            netMtu = bytes;
            return this;
        }

        /** What one of the nodes gets. */
        public TotemParameters build(final int nodeId) {
            return new TotemParameters(nodeId, netMtu, TotemTunables.of(keys, votes.size()), votes, tieBreaker);
        }
    }
}
