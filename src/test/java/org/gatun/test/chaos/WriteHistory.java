package org.gatun.test.chaos;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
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

    private record Ring(long sequence, List<Integer> nodes) {
        static Ring parse(final String sequence, final String nodes) {
            return new Ring(
                    Long.parseLong(sequence, 16),
                    Stream.of(nodes.split(",")).map(Integer::valueOf).sorted().toList());
        }
    }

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
        final Map<String, List<Integer>> lost = receivers();
        lost.keySet().retainAll(completed());
        lost.values().removeIf(nodes -> 2 * nodes.size() > reports.size());
        return lost;
    }

    /**
     * Returns the writes that are lost with a quorum device, each with the nodes that have it. One node of a ring's
     * successor must have all completed writes of that ring, because the application keeps only one node's state.
     */
    Map<String, List<Integer>> lostBySuccessors() {
        final Map<String, List<Integer>> receivers = receivers();
        final Map<String, List<Integer>> lost = new TreeMap<>();
        completedByRing()
                .forEach((ring, writes) -> successorOf(ring).nodes().stream()
                        .map(node -> writes.stream()
                                .filter(write -> !receivers.get(write).contains(node))
                                .toList())
                        .min(Comparator.comparingInt(List::size))
                        .orElseThrow()
                        .forEach(write -> lost.put(write, receivers.get(write))));
        return lost;
    }

    /** A history begins in a ring of all nodes. */
    private Map<Ring, Set<String>> completedByRing() {
        final Map<Ring, Set<String>> writes = new HashMap<>();
        for (final List<String> lines : reports) {
            Ring ring =
                    new Ring(0, IntStream.rangeClosed(1, reports.size()).boxed().toList());
            for (final String line : lines) {
                final String[] words = line.split(" ");
                if (line.startsWith("ring ")) {
                    ring = Ring.parse(words[1], words[2]);
                } else if (line.startsWith(COMPLETED)) {
                    writes.computeIfAbsent(ring, _ -> new HashSet<>()).add(words[1]);
                }
            }
        }
        return writes;
    }

    /** Returns the later ring that a member was first to report as quorate, or the ring itself if there is none. */
    private Ring successorOf(final Ring ring) {
        return ring.nodes().stream()
                .flatMap(node -> reports.get(node - 1).stream())
                .filter(line -> line.startsWith("quorum 1 "))
                .map(line -> line.split(" "))
                .sorted(Comparator.comparing(words -> words[4]))
                .map(words -> Ring.parse(words[2], words[3]))
                .filter(next -> next.sequence() > ring.sequence())
                .findFirst()
                .orElse(ring);
    }

    private Map<String, List<Integer>> receivers() {
        final Map<String, List<Integer>> receivers = new TreeMap<>();
        for (int node = 1; node <= reports.size(); node++) {
            for (final String write : new HashSet<>(writes(reports.get(node - 1), COMPLETED, REFUSED))) {
                receivers.computeIfAbsent(write, _ -> new ArrayList<>()).add(node);
            }
        }
        return receivers;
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
