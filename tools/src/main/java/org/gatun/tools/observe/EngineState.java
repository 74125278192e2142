package org.gatun.tools.observe;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.gatun.client.CmapValue;
import org.gatun.client.CpgIterationEntry;
import org.gatun.client.VoteQuorumInfo;
import org.gatun.engine.service.MemberCmapKeys;
import org.gatun.ipc.api.RingId;

/**
 * A snapshot of an engine's configuration, statistics and quorum state. Immutable.
 *
 * @param atNs the {@link System#nanoTime} of the snapshot
 * @param settings the cmap keys about nodes and services; clients may have set some of them
 * @param statistics the keys of the stats map
 * @param ring the ring id, or empty without a quorum provider
 * @param votes the votequorum state of each member; empty with another provider
 * @param processes the members of all process groups, if the reader was configured to read them
 */
public record EngineState(
        long atNs,
        SortedMap<String, CmapValue> settings,
        SortedMap<String, CmapValue> statistics,
        Optional<RingId> ring,
        boolean isQuorate,
        SortedSet<Integer> members,
        int localNodeId,
        Map<Integer, VoteQuorumInfo> votes,
        List<CpgIterationEntry> processes) {

    private static final String NODES = "nodelist.node.";

    /** Returns a setting as text, or an empty string if it is absent. */
    public String text(final String key) {
        final CmapValue value = settings.get(key);
        return value == null ? "" : value.toString();
    }

    /** Returns a statistic as a number, or 0 if it is absent or not numeric. */
    public double number(final String key) {
        return number(statistics.get(key));
    }

    /** Converts a value to a number. Returns 0 if it is {@code null} or not numeric. */
    public static double number(final CmapValue value) {
        if (value == null) {
            return 0;
        }
        return switch (value.type()) {
            case STRING, BINARY -> 0;
            case FLOAT, DOUBLE -> value.asDouble();
            case UINT64 -> value.asLong() < 0 ? value.asLong() + 0x1p64 : value.asLong();
            default -> value.asLong();
        };
    }

    /** Converts a value to an unsigned node id. Returns 0 if it is {@code null} or not numeric. */
    static int nodeId(final CmapValue value) {
        return (int) (long) number(value);
    }

    /** Returns the names of all configured nodes and current members, by node id. A name may be empty. */
    public SortedMap<Integer, String> nodes() {
        final SortedMap<Integer, String> nodes = new TreeMap<>(Integer::compareUnsigned);
        members.forEach(id -> nodes.put(id, ""));
        settings.tailMap(NODES).forEach((key, value) -> {
            if (key.startsWith(NODES) && key.endsWith(".nodeid")) {
                nodes.put(nodeId(value), text(key.substring(0, key.length() - "nodeid".length()) + "name"));
            }
        });
        return nodes;
    }

    /** Returns the enabled knet links to another node, in link number order. */
    public List<Link> links(final int nodeId) {
        final List<Link> links = new ArrayList<>();
        final String prefix = "stats.knet.node" + Integer.toUnsignedString(nodeId) + ".link";
        for (int link = 0; link < Link.COUNT_MAX; link++) {
            if (number(prefix + link + ".enabled") != 0) {
                links.add(new Link(this, link, prefix + link + '.'));
            }
        }
        return links;
    }

    /**
     * A knet link to another node.
     *
     * @param prefix the prefix of the link's statistics keys
     */
    public record Link(EngineState state, int number, String prefix) {
        private static final int COUNT_MAX = 8;

        public boolean isConnected() {
            return statistic("connected") != 0;
        }

        /** Returns one of the link's statistics by the last component of its key. */
        public double statistic(final String name) {
            return state.number(prefix + name);
        }
    }

    /**
     * A local link and its health across all peers.
     *
     * @param isFaulty whether the transport reports any peer as disconnected on this link
     */
    public record LocalLink(int number, String address, boolean isFaulty) {}

    /** Returns the links for which this node has an address in the nodelist. */
    public List<LocalLink> localLinks() {
        final List<LocalLink> own = new ArrayList<>();
        for (int number = 0; number < Link.COUNT_MAX; number++) {
            final String address = text(NODES + text("nodelist.local_node_pos") + ".ring" + number + "_addr");
            if (!address.isEmpty()) {
                own.add(new LocalLink(number, address, isFaulty(number)));
            }
        }
        return own;
    }

    private boolean isFaulty(final int number) {
        return nodes().keySet().stream()
                .filter(id -> id != localNodeId)
                .flatMap(id -> links(id).stream())
                .anyMatch(link -> link.number() == number && !link.isConnected());
    }

    /** Returns a service's short name, such as {@code cpg}, or its number if it has no name. */
    public String service(final String number) {
        final String name = text("internal_configuration.service." + number + ".name");
        return name.isEmpty() ? number : name.replaceFirst("^corosync_", "");
    }

    /** Returns the current members according to the {@code runtime.members} keys. */
    static SortedSet<Integer> joined(final SortedMap<String, CmapValue> settings) {
        final SortedSet<Integer> members = new TreeSet<>(Integer::compareUnsigned);
        settings.forEach((key, value) -> {
            final int nodeId = MemberCmapKeys.nodeOfStatus(key);
            if (nodeId != 0 && MemberCmapKeys.JOINED.equals(value.toString())) {
                members.add(nodeId);
            }
        });
        return members;
    }
}
