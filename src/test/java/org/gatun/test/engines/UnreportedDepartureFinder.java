package org.gatun.test.engines;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds, in a C corosync log, the rings in which its clients were not notified that a node left and rejoined, because
 * the node left during an aborted synchronization. See docs/FINDINGS.md.
 */
public final class UnreportedDepartureFinder {
    /** Matches the log line of a new ring, capturing its id and the nodes that joined and left. */
    static final Pattern FORMED = Pattern.compile(
            "A new membership \\(([^)]+)\\) was formed\\. Members(?: joined:((?: \\d+)+))?(?: left:((?: \\d+)+))?");

    private static final String SYNCHRONISED = "Completed service synchronization, ready to provide service.";
    private static final String STARTED = "Corosync Cluster Engine";

    private UnreportedDepartureFinder() {}

    /** Returns the ids of the affected rings, as they appear in the log. */
    public static Set<String> in(final List<String> log) {
        final Set<String> found = new TreeSet<>();
        final List<Matcher> formed = new ArrayList<>();
        for (final String line : log) {
            final Matcher membership = FORMED.matcher(line);
            if (membership.find()) {
                formed.add(membership);
            } else if (line.contains(SYNCHRONISED) || line.contains(STARTED)) {
                if (line.contains(SYNCHRONISED) && !formed.isEmpty() && hidesDeparture(formed)) {
                    found.add(formed.getLast().group(1));
                }
                formed.clear();
            }
        }
        return found;
    }

    /** Returns whether a node left and rejoined before the last of these rings, and did not leave again in the last. */
    private static boolean hidesDeparture(final List<Matcher> formed) {
        final Set<String> departed = new HashSet<>();
        final Set<String> rejoined = new HashSet<>();
        for (final Matcher ring : formed.subList(0, formed.size() - 1)) {
            departed.addAll(nodes(ring.group(3)));
            nodes(ring.group(2)).stream().filter(departed::contains).forEach(rejoined::add);
        }
        rejoined.removeAll(nodes(formed.getLast().group(3)));
        return !rejoined.isEmpty();
    }

    private static List<String> nodes(final String list) {
        return list == null ? List.of() : List.of(list.strip().split(" "));
    }
}
