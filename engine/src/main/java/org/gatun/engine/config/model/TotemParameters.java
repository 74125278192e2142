package org.gatun.engine.config.model;

import java.util.Arrays;
import java.util.Map;
import org.gatun.engine.config.cmap.TotemNumericOption;

/**
 * The validated {@code totem} values that the ring uses, with derived defaults. Times are in milliseconds. Immutable: a
 * reload creates a new instance.
 *
 * @param token the token loss timeout, including the token coefficient
 * @param tokenWarning the percentage of the token timeout after which a warning is logged, or 0 for none
 * @param netMtu the frame size minus two multicast headers (1410 for a netmtu of 1500, and 1362 over IPv6)
 * @param sendJoin the upper bound of the random delay before a join, or 0 for none
 * @param heartbeatFailuresAllowed the tolerated heartbeat failures, or 0 to disable the heartbeat
 * @param isWindowSizeSet whether {@code window_size} is configured. If not, it ends the reservations only for a busy sender
 * @param isMaxMessagesSet whether {@code max_messages} is configured. If neither is, it limits the reserved frames only of
 *     a busy sender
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
        boolean isWindowSizeSet,
        boolean isMaxMessagesSet,
        int missCountConst,
        boolean cancelTokenHoldOnRetransmit,
        Map<Integer, Integer> votes,
        TieBreaker tieBreaker) {
    /**
     * The per-frame overhead in bytes: the message's own multicast header, and a second one for encapsulation during
     * recovery.
     */
    public static final int TWO_MCAST_HEADERS = 90;

    /**
     * The upper bound of messages per rotation. The ring tracks 16,384 sequence numbers at a time and would stall if a
     * rotation exceeded that.
     */
    private static final int MESSAGES_MAX = 4096;

    /** Creates a node's parameters from validated values. */
    public TotemParameters(
            final int nodeId,
            final int netMtu,
            final TotemTunables values,
            final Map<Integer, Integer> votes,
            final TieBreaker tieBreaker) {
        this(
                nodeId,
                netMtu,
                values.clampedValue(TotemNumericOption.TOKEN),
                values.clampedValue(TotemNumericOption.TOKEN_WARNING),
                values.clampedValue(TotemNumericOption.TOKEN_RETRANSMIT),
                values.clampedValue(TotemNumericOption.HOLD),
                values.clampedValue(TotemNumericOption.TOKEN_RETRANSMITS_BEFORE_LOSS_CONST),
                values.clampedValue(TotemNumericOption.JOIN),
                values.clampedValue(TotemNumericOption.SEND_JOIN),
                values.clampedValue(TotemNumericOption.CONSENSUS),
                values.clampedValue(TotemNumericOption.MERGE),
                values.clampedValue(TotemNumericOption.DOWNCHECK),
                values.clampedValue(TotemNumericOption.FAIL_RECV_CONST),
                values.clampedValue(TotemNumericOption.SEQNO_UNCHANGED_CONST),
                values.clampedValue(TotemNumericOption.HEARTBEAT_FAILURES_ALLOWED),
                values.clampedValue(TotemNumericOption.MAX_NETWORK_DELAY),
                Math.min(values.clampedValue(TotemNumericOption.WINDOW_SIZE), MESSAGES_MAX),
                Math.min(values.clampedValue(TotemNumericOption.MAX_MESSAGES), MESSAGES_MAX),
                values.isSet(TotemNumericOption.WINDOW_SIZE),
                values.isSet(TotemNumericOption.MAX_MESSAGES),
                values.clampedValue(TotemNumericOption.MISS_COUNT_CONST),
                values.cancelsTokenHoldOnRetransmit(),
                Map.copyOf(votes),
                tieBreaker);
    }

    /** Returns the time after which a circulating token counts as lost: {@code token}, or a shorter heartbeat. */
    public int tokenLossMs() {
        return heartbeatFailuresAllowed == 0
                ? token
                : (int) Math.min(token, (long) heartbeatFailuresAllowed * tokenRetransmit + maxNetworkDelay);
    }

    /** Returns the configured votes of a node; a node outside the nodelist has none. */
    public long votesOf(final int id) {
        return Integer.toUnsignedLong(votes.getOrDefault(id, 0));
    }

    /** Returns the sum of the configured votes of the nodes. */
    public long votesOf(final int[] ids) {
        return Arrays.stream(ids).mapToLong(this::votesOf).sum();
    }

    /** Returns the precedence of a node in a tie; see {@link TieBreaker#precedenceOf}. */
    public long tieBreakerPrecedenceOf(final int id) {
        return tieBreaker.precedenceOf(id);
    }

    /** Returns true if the count is more than half of all nodes' votes. A quorum device does not count. */
    public boolean isMajority(final long count) {
        return 2 * count
                > votes.values().stream().mapToLong(Integer::toUnsignedLong).sum();
    }
}
