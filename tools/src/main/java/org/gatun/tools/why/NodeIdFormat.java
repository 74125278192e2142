package org.gatun.tools.why;

import java.util.Collection;
import java.util.stream.Collectors;

/** Formats sets of node ids for messages. Stateless. */
public final class NodeIdFormat {
    private NodeIdFormat() {}

    /** Returns the ids in ascending order, separated by spaces. */
    static String ids(final Collection<Integer> nodes) {
        return nodes.stream()
                .sorted(Integer::compareUnsigned)
                .map(Integer::toUnsignedString)
                .collect(Collectors.joining(" "));
    }

    /** Returns text such as {@code node 1} or {@code nodes 1 2}. */
    public static String named(final Collection<Integer> nodes) {
        return (nodes.size() == 1 ? "node " : "nodes ") + ids(nodes);
    }
}
