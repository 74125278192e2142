package org.gatun.sim.plan;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BiPredicate;

/**
 * One scheduled fault. Times are milliseconds of the cluster's virtual clock.
 *
 * @param culprits the faulty node or rack, or both ends of the faulty link; empty if the fault is wider, as a partition is
 * @param paths the impaired directions; all of a node's if it is paused or stopped
 * @param link the knet link that is impaired while others work, or {@link #ALL_LINKS}
 * @param level the kind's parameter: percent of datagrams for loss, reordering and duplication, and per mille for
 *     corruption; milliseconds for bursts, delays, jitter, slow threads, a clock jump and the exit notice of a kill (0
 *     for a random delay); microseconds per datagram for a slow CPU; kbit/s for a slow line, interface or port;
 *     datagrams per second for a packet rate; repetitions per second for a replay loop; bytes of UDP payload for an MTU
 * @param size bytes of UDP payload for a delay by size; the capacity of a port's queue in bytes or packets; the longest
 *     delay in milliseconds for reordering, or 0 for the default; for a replay loop, one in how many datagrams it takes,
 *     or 0 if it takes only exit notices
 */
public record Fault(
        FaultKind kind,
        long startMs,
        long endMs,
        List<Integer> culprits,
        List<Path> paths,
        int link,
        int level,
        int size) {
    public static final int ALL_LINKS = -1;
    /** The end of a fault that lasts until it is ended explicitly. */
    public static final long OPEN = Long.MAX_VALUE;

    private static final int PATHS_SHOWN = 60;

    /** One direction between two nodes. */
    public record Path(int from, int to) implements Comparable<Path> {
        @Override
        public int compareTo(final Path other) {
            return from != other.from ? Integer.compare(from, other.from) : Integer.compare(to, other.to);
        }

        @Override
        public String toString() {
            return from + ">" + to;
        }
    }

    /** Sorts the paths, of which a large ring has thousands. */
    public Fault {
        paths = paths.stream().sorted().toList();
    }

    public Fault(
            final FaultKind kind,
            final long startMs,
            final long endMs,
            final List<Integer> culprits,
            final List<Path> paths,
            final int link,
            final int level) {
        this(kind, startMs, endMs, culprits, paths, link, level, 0);
    }

    /** Returns an {@link #OPEN} fault of one node. */
    public static Fault ofNode(final FaultKind kind, final int node, final int level) {
        return new Fault(kind, 0, OPEN, List.of(node), List.of(), ALL_LINKS, level);
    }

    /** Returns an {@link #OPEN} fault of the given paths, on all links. */
    public static Fault ofPaths(final FaultKind kind, final List<Path> paths, final int level, final int size) {
        return new Fault(kind, 0, OPEN, List.of(), paths, ALL_LINKS, level, size);
    }

    /** Returns the paths between the nodes from 1 to {@code nodes} that a predicate of source and destination selects. */
    public static List<Path> paths(final int nodes, final BiPredicate<Integer, Integer> impaired) {
        final List<Path> paths = new ArrayList<>();
        for (int from = 1; from <= nodes; from++) {
            for (int to = 1; to <= nodes; to++) {
                if (from != to && impaired.test(from, to)) {
                    paths.add(new Path(from, to));
                }
            }
        }
        return paths;
    }

    /** Returns the same fault for another interval. */
    public Fault during(final long fromMs, final long toMs) {
        return new Fault(kind, fromMs, toMs, culprits, paths, link, level, size);
    }

    /** Returns the same fault at a later time. It must not be {@link #OPEN}. */
    public Fault delayedBy(final long ms) {
        return during(startMs + ms, endMs + ms);
    }

    /** Returns true if the fault blocks all traffic on its paths, on every link. */
    public boolean isTotal() {
        return kind.isTotal() && link == ALL_LINKS;
    }

    /** Returns true if either direction between two nodes is impaired. */
    public boolean separates(final int a, final int b) {
        return impairs(a, b) || impairs(b, a);
    }

    private boolean impairs(final int from, final int to) {
        return Collections.binarySearch(paths, new Path(from, to)) >= 0;
    }

    /** Returns true if every impaired path is also impaired in the reverse direction. */
    public boolean isSymmetric() {
        return paths.stream().allMatch(path -> impairs(path.to(), path.from()));
    }

    public boolean stops(final int node) {
        return kind.stopsEngine() && culprits.contains(node);
    }

    @Override
    public String toString() {
        return kind
                + (level == 0 ? "" : " (" + level + (size == 0 ? "" : ", size " + size) + ")")
                + (endMs == OPEN || endMs == startMs ? "" : " for " + (endMs - startMs) + " ms")
                + (kind.isNetworkFault() && paths.size() <= PATHS_SHOWN
                        ? " on " + paths
                        : (kind.isNetworkFault() ? " on " + paths.size() + " paths" : "")
                                + (culprits.size() == 1 ? " of node " + culprits.getFirst() : "")
                                + (culprits.size() > 1 ? " of nodes " + culprits : ""))
                + (link == ALL_LINKS ? "" : ", link " + link + " only");
    }
}
