package org.gatun.tools.why;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The names that nodes had at one time, by node id. Immutable. */
record HostNames(Map<Integer, String> names) {
    private static final int LISTED_MAX = 6;

    /** Returns a node's name, or text such as {@code node 3} if it has none. */
    String of(final int node) {
        return names.getOrDefault(node, NodeIdFormat.named(List.of(node)));
    }

    /** Returns text such as {@code alpha, beta and gamma}, in the order of the ids. A long list ends with a count. */
    String of(final Collection<Integer> nodes) {
        final List<String> all = nodes.stream()
                .distinct()
                .sorted(Integer::compareUnsigned)
                .map(this::of)
                .toList();
        return all.size() <= LISTED_MAX
                ? and(all)
                : String.join(", ", all.subList(0, LISTED_MAX - 1)) + " and " + (all.size() - LISTED_MAX + 1) + " more";
    }

    /** Returns a copy in which a node has another name. */
    HostNames with(final int node, final String name) {
        final Map<Integer, String> copy = new HashMap<>(names);
        copy.put(node, name);
        return new HostNames(copy);
    }

    /** Joins items as in {@code a, b and c}. */
    static String and(final List<String> items) {
        return items.size() < 2
                ? String.join("", items)
                : String.join(", ", items.subList(0, items.size() - 1)) + " and " + items.getLast();
    }
}
