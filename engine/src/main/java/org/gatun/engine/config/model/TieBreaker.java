package org.gatun.engine.config.model;

import java.math.BigInteger;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Decides which of two partitions with equal votes is quorate ({@code auto_tie_breaker}). Immutable.
 *
 * @param type the value of {@code runtime.votequorum.atb_type}; 0 if the tie breaker is off
 * @param list the node ids in order of precedence, if they were listed
 */
public record TieBreaker(int type, List<Integer> list) {
    /** No partition wins a tie. */
    public static final TieBreaker NONE = new TieBreaker(0, List.of());

    private static final int LOWEST = 1;
    private static final int HIGHEST = 2;
    private static final int LIST = 3;
    private static final Pattern NEXT_ID = Pattern.compile("\\G\\s*([+-]?\\d+)");

    /**
     * Parses {@code auto_tie_breaker_node}. As in C corosync, a list ends before the first 0 or other character.
     *
     * @param text null for the default, {@code lowest}
     * @return {@link #NONE} if the text is invalid
     */
    static TieBreaker parse(final String text) {
        if (text == null || text.equals("lowest")) {
            return new TieBreaker(LOWEST, List.of());
        }
        if (text.equals("highest")) {
            return new TieBreaker(HIGHEST, List.of());
        }
        final List<Integer> ids = NEXT_ID.matcher(text)
                .results()
                .map(id -> new BigInteger(id.group(1)).intValue())
                .takeWhile(id -> id != 0)
                .toList();
        return ids.isEmpty() ? NONE : new TieBreaker(LIST, ids);
    }

    public boolean isOn() {
        return type != 0;
    }

    /**
     * Returns the precedence of a node, 0 or more. The partition with the highest one may win a tie. As in C corosync,
     * ids compare as signed numbers, so those from 2^31 up are the lowest.
     */
    public long precedenceOf(final int nodeId) {
        return switch (type) {
            case LOWEST -> (long) Integer.MAX_VALUE - nodeId;
            case HIGHEST -> (long) nodeId - Integer.MIN_VALUE;
            default -> list.contains(nodeId) ? list.size() - list.indexOf(nodeId) : 0;
        };
    }

    /** Returns true if {@code members} win a tie, given the previous membership and the extreme ids of the cluster. */
    public boolean favours(final int[] members, final int[] previous, final int lowest, final int highest) {
        return switch (type) {
            case LOWEST -> NodeIds.contains(members, lowest);
            case HIGHEST -> NodeIds.contains(members, highest);
            case LIST -> listFavours(members, previous);
            default -> false;
        };
    }

    private boolean listFavours(final int[] members, final int[] previous) {
        for (final int id : list) {
            if (NodeIds.contains(members, id)) {
                return true;
            }
            if (NodeIds.contains(previous, id)) {
                return false;
            }
        }
        return false;
    }
}
