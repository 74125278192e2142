package org.gatun.test.chaos;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What the writers of a ring have reported, in the format of {@code quorumwriter.c}. Every node has one vote.
 *
 * @param reports the lines of each writer, node 1 first
 */
record WriteHistory(List<List<String>> reports) {
    private static final String COMPLETED = "completed ";
    private static final String REFUSED = "refused ";

    /** Returns an empty history, to whose lists the caller appends. */
    static WriteHistory of(final int nodes) {
        return new WriteHistory(
                Stream.<List<String>>generate(ArrayList::new).limit(nodes).toList());
    }

    /** Returns the writes that any writer has received with quorum. */
    Set<String> completed() {
        final Set<String> writes = new HashSet<>();
        reports.forEach(lines -> writes.addAll(writes(lines, COMPLETED)));
        return writes;
    }

    /**
     * Returns the completed writes that no majority has received, each with the nodes that have. A node outside a quorate
     * ring never receives its messages, so a majority is all that can be required.
     */
    Map<String, List<Integer>> lost() {
        final List<Set<String>> received = reports.stream()
                .<Set<String>>map(lines -> new HashSet<>(writes(lines, COMPLETED, REFUSED)))
                .toList();
        final Map<String, List<Integer>> lost = new TreeMap<>();
        for (final String write : completed()) {
            final List<Integer> nodes = IntStream.rangeClosed(1, reports.size())
                    .filter(node -> received.get(node - 1).contains(write))
                    .boxed()
                    .toList();
            if (2 * nodes.size() <= reports.size()) {
                lost.put(write, nodes);
            }
        }
        return lost;
    }

    /** Returns whether any writer has seen its group without all others. */
    boolean hasExclusion() {
        return reports.stream()
                .flatMap(List::stream)
                .anyMatch(line -> line.startsWith("group ") && !line.startsWith("group " + reports.size() + " "));
    }

    List<Integer> lengths() {
        return reports.stream().map(List::size).toList();
    }

    /**
     * Removes and returns everything up to a write that all writers have completed. Delivery is totally ordered, so no
     * writer can still receive a write of that part.
     *
     * @param lengths an earlier result of {@link #lengths}; the write must be later on all nodes
     * @return empty if there is no such write yet
     */
    Optional<WriteHistory> removeSettled(final List<Integer> lengths) {
        final List<String> common = new ArrayList<>(writes(since(0, lengths), COMPLETED));
        for (int i = 1; i < reports.size(); i++) {
            common.retainAll(new HashSet<>(writes(since(i, lengths), COMPLETED)));
        }
        if (common.isEmpty()) {
            return Optional.empty();
        }
        final String last = COMPLETED + common.getLast() + " ";
        final List<List<String>> settled = new ArrayList<>();
        for (final List<String> lines : reports) {
            final long before =
                    lines.stream().takeWhile(line -> !line.startsWith(last)).count();
            final List<String> head = lines.subList(0, (int) before + 1);
            settled.add(List.copyOf(head));
            head.clear();
        }
        return Optional.of(new WriteHistory(settled));
    }

    private List<String> since(final int index, final List<Integer> lengths) {
        return reports.get(index).subList(lengths.get(index), reports.get(index).size());
    }

    private static List<String> writes(final List<String> lines, final String... prefixes) {
        return lines.stream()
                .filter(line -> Stream.of(prefixes).anyMatch(line::startsWith))
                .map(line -> line.split(" ")[1])
                .toList();
    }
}
