package org.gatun.sim.evs;

import java.util.Map;
import java.util.Set;

/**
 * Describes which engines produced a recording, and in which rings known bugs of C corosync broke its guarantees,
 * according to its logs. Rings are listed by node, with their ids as in the recording.
 *
 * @param unreported the rings before which nodes left and rejoined without the node's clients being notified
 * @param incomplete the rings in which the node and its clients lack messages of the previous ring, including process
 *     joins and leaves
 * @param gatun the nodes that run Gatun
 */
public record KnownBugExemptions(
        Map<Integer, Set<String>> unreported, Map<Integer, Set<String>> incomplete, Set<Integer> gatun) {
    /** No exempt rings, and no node known to run Gatun. */
    public static final KnownBugExemptions NONE = new KnownBugExemptions(Map.of(), Map.of(), Set.of());
}
