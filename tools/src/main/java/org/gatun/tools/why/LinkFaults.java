package org.gatun.tools.why;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.gatun.engine.config.model.KnetLink;
import org.gatun.engine.journal.JournalEntry;
import org.gatun.engine.journal.JournalEntry.Link;

/**
 * Decides which links the entries of one occasion show to be faulty. A silent link alone is no evidence, because its peer may
 * have been paused or dead. The other end must have found it silent too, or another link to that peer must have worked. A link
 * is degraded only by comparison with its own replies, so that is evidence by itself. Nothing counts against the links of a node that
 * has reported a pause. Immutable.
 */
final class LinkFaults {
    /** A node looks at its links once a second, and needs up to another to rate them. */
    static final long DETECTION_MS = 2000;

    /** A link from one node to another. */
    record Path(int link, int from, int to) {
        Path reversed() {
            return new Path(link, to, from);
        }

        /** Returns the same value for both ends. */
        Path undirected() {
            return new Path(link, Math.min(from, to), Math.max(from, to));
        }
    }

    private final List<Observation> reports;
    private final Set<Path> silent;
    private final Set<Path> used;
    private final Set<Path> down = new HashSet<>();
    private final Set<Path> faulty = new HashSet<>();

    /**
     * Weighs the entries of one occasion.
     *
     * @param known the links that were faulty before, each undirected. One that comes back counts as degraded at first
     */
    LinkFaults(final List<Observation> reports, final List<Integer> paused, final Set<Path> known) {
        this.reports = reports;
        final Predicate<Path> wasPaused = path -> paused.contains(path.from) || paused.contains(path.to);
        silent = new HashSet<>(paths(reports, JournalEntry::downLinks));
        silent.removeIf(wasPaused);
        used = paths(reports, entry -> entry.links().used());
        for (final Path path : silent) {
            if (silent.contains(path.reversed()) || !alternativesTo(path).isEmpty()) {
                down.add(path.undirected());
            }
        }
        paths(reports, entry -> entry.links().degraded()).forEach(path -> faulty.add(path.undirected()));
        faulty.removeIf(wasPaused.or(known::contains));
        faulty.addAll(down);
    }

    /** Returns the earliest time at which the change of an entry about links may have happened. */
    static long onsetMs(final Observation change) {
        return change.orderMs - Math.max(0, change.entry.links().silentMs());
    }

    static Set<Path> paths(final List<Observation> reports, final Function<JournalEntry, List<KnetLink>> links) {
        return reports.stream()
                .flatMap(one ->
                        links.apply(one.entry).stream().map(link -> new Path(link.link(), one.node, link.nodeId())))
                .collect(Collectors.toSet());
    }

    /** Returns the paths that an entry reports as down or degraded. */
    static Stream<Path> failedPaths(final Observation one) {
        return Stream.concat(one.entry.downLinks().stream(), one.entry.links().degraded().stream())
                .map(link -> new Path(link.link(), one.node, link.nodeId()));
    }

    /** Returns the numbers of the other links to the same peer that were in use, and never silent. */
    private List<Integer> alternativesTo(final Path path) {
        return used.stream()
                .filter(other -> other.undirected().equals(new Path(other.link, path.from, path.to).undirected()))
                .filter(other ->
                        other.link != path.link && !silent.contains(other) && !silent.contains(other.reversed()))
                .map(Path::link)
                .toList();
    }

    /** Returns the faulty links, each {@link Path#undirected}. */
    Set<Path> faulty() {
        return Set.copyOf(faulty);
    }

    /** Returns a clause such as {@code link 0 of beta was down}, if any link was faulty. */
    Optional<String> clause(final HostNames names) {
        final List<String> clauses = new ArrayList<>();
        byLink(faulty)
                .forEach(same -> clauses.add(describe(
                        same,
                        same.stream().anyMatch(down::contains) ? wasDown(same) : "lost or delayed packets",
                        names)));
        return clauses.isEmpty() ? Optional.empty() : Optional.of(HostNames.and(clauses));
    }

    /** Counts the flaps by the end that has recorded the most. A stall repeats what the entries about links say. */
    private String wasDown(final List<Path> same) {
        final List<Path> reported = reports.stream()
                .filter(one -> one.is(Link.class))
                .flatMap(one -> paths(List.of(one), JournalEntry::downLinks).stream())
                .filter(path -> same.contains(path.undirected()))
                .toList();
        final int times = reported.stream()
                .mapToInt(path -> Collections.frequency(reported, path))
                .max()
                .orElse(1);
        return times == 1 ? "was down" : "was down " + times + " times";
    }

    /** Returns the first entry that shows one of the faults, if there are any. */
    Optional<Observation> firstReport() {
        return reports.stream()
                .filter(one -> failedPaths(one).anyMatch(path -> faulty.contains(path.undirected())))
                .findFirst();
    }

    /** Returns a clause such as {@code ; traffic used link 1}, or an empty string if no other link was left. */
    String consequence() {
        final List<String> links = faulty.stream()
                .flatMap(path -> alternativesTo(path).stream())
                .distinct()
                .sorted()
                .map(link -> "link " + link)
                .toList();
        return links.isEmpty() ? "" : "; traffic used " + HostNames.and(links);
    }

    /** Groups paths by their link numbers, in ascending order. */
    static Collection<List<Path>> byLink(final Set<Path> paths) {
        return new TreeMap<>(Timeline.group(List.copyOf(paths), Path::link)).values();
    }

    /** Describes undirected paths of one link number. A node that is an end of all has lost its own cable or port. */
    static String describe(final List<Path> paths, final String predicate, final HostNames names) {
        final List<Integer> ends = ends(paths);
        final List<Integer> common = ends.stream()
                .filter(node -> paths.stream().allMatch(path -> path.from == node || path.to == node))
                .toList();
        return "link " + paths.getFirst().link
                + (common.size() == 1
                        ? " of " + names.of(common) + ' ' + predicate
                        : ' ' + predicate + " between " + names.of(ends));
    }

    /** Returns the nodes at the ends of paths, each once. */
    static List<Integer> ends(final Collection<Path> paths) {
        return paths.stream()
                .flatMap(path -> List.of(path.from, path.to).stream())
                .distinct()
                .toList();
    }
}
