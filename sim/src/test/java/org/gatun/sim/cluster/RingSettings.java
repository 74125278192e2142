package org.gatun.sim.cluster;

import java.util.HashMap;
import java.util.Map;
import org.gatun.engine.config.model.TotemParameters;
import org.gatun.sim.plan.ClusterPlan;

/** The {@code corosync.conf} of a {@link ScriptedRing}: {@code udpu} and the defaults, except for what is set here. */
public final class RingSettings {
    private final Map<String, String> sections = new HashMap<>(Map.of("totem", "", "quorum", ""));
    private final Map<Integer, Integer> votes = new HashMap<>();

    /** Returns settings with the timeouts of three nodes (token timeout 3650 ms), whatever the size of the cluster. */
    public static RingSettings ofThreeNodes() {
        return new RingSettings().with("token", 3650).with("token_coefficient", 0);
    }

    /** Sets a key of the {@code totem} section. */
    public RingSettings with(final String key, final Object value) {
        return add("totem", key + ": " + value);
    }

    /** Sets the longest payload of a frame, in bytes. */
    public RingSettings withNetMtu(final int bytes) {
        return with("netmtu", bytes + TotemParameters.TWO_MCAST_HEADERS);
    }

    public RingSettings withVotes(final int nodeId, final int count) {
        votes.put(nodeId, count);
        return this;
    }

    /** Enables {@code auto_tie_breaker} with this {@code auto_tie_breaker_node}. */
    public RingSettings withTieBreaker(final String nodes) {
        return add("quorum", "auto_tie_breaker: 1\nauto_tie_breaker_node: " + nodes);
    }

    private RingSettings add(final String section, final String line) {
        sections.merge(section, line + "\n", String::concat);
        return this;
    }

    String text(final int nodes) {
        final StringBuilder nodelist = new StringBuilder();
        for (int id = 1; id <= nodes; id++) {
            nodelist.append("node {\nnodeid: %d\nname: node%d\nquorum_votes: %d\nring0_addr: %s\n}\n"
                    .formatted(
                            id,
                            id,
                            votes.getOrDefault(id, 1),
                            ClusterPlan.address(id, 0).getHostAddress()));
        }
        return "totem {\nversion: 2\ntransport: udpu\n%s}\nnodelist {\n%s}\nquorum {\n%s}\n"
                .formatted(sections.get("totem"), nodelist, sections.get("quorum"));
    }
}
