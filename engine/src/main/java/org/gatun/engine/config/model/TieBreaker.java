package org.gatun.engine.config.model;

import java.util.Arrays;
import java.util.List;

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

    /**
     * Parses {@code auto_tie_breaker_node}.
     *
     * @param text null for the default, {@code lowest}
     * @return null if the text is invalid
     */
    public static TieBreaker parse(final String text) {
        if (text == null || text.equals("lowest")) {
            return new TieBreaker(LOWEST, List.of());
        }
        if (text.equals("highest")) {
            return new TieBreaker(HIGHEST, List.of());
        }
        try {
            return new TieBreaker(
                    LIST,
                    Arrays.stream(text.trim().split("[ \t]+"))
                            .map(Integer::parseUnsignedInt)
                            .toList());
        } catch (final NumberFormatException e) {
            return null;
        }
    }

    public boolean isOn() {
        return type != 0;
    }

    /** Returns the precedence of a node, 0 or more. The partition with the highest one may win a tie. */
    public long precedenceOf(final int nodeId) {
        return switch (type) {
            case LOWEST -> Integer.toUnsignedLong(~nodeId);
            case HIGHEST -> Integer.toUnsignedLong(nodeId);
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
