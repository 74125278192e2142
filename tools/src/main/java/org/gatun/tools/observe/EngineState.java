package org.gatun.tools.observe;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.gatun.client.CmapValue;
import org.gatun.client.CpgIterationEntry;
import org.gatun.client.VoteQuorumInfo;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.config.cmap.ConfigValueType;
import org.gatun.engine.config.model.CryptoAlgorithms;
import org.gatun.engine.config.model.IpAddressFormatter;
import org.gatun.engine.config.model.KnetLink;
import org.gatun.engine.service.MemberCmapKeys;
import org.gatun.engine.service.votequorum.QuorumPrediction;
import org.gatun.engine.transport.LinkDegradation;
import org.gatun.engine.transport.LinkReport;
import org.gatun.ipc.api.RingId;
import org.gatun.natives.linux.NetworkInterfaces;
import org.gatun.tools.text.TerminalText;

/**
 * A snapshot of an engine's configuration, statistics and quorum state. Immutable.
 *
 * @param atNs the {@link System#nanoTime} of the snapshot
 * @param settings the cmap keys about nodes and services; clients may have set some of them
 * @param statistics the keys of the stats map
 * @param ring the ring id, or empty without a quorum provider or if the reader was configured to read all keys
 * @param votes the votequorum state of each member that has sent its votes; empty with another provider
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

    /** Returns the increase of a counter since an earlier snapshot, or 0 if it was reset in between. */
    public double increase(final String key, final EngineState before) {
        return Math.max(0, number(key) - before.number(key));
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

    /** Returns text such as {@code alpha (1)}, or {@code node 1} if the node has no name. */
    public String label(final int nodeId) {
        final String name = nodes().getOrDefault(nodeId, "");
        final String id = Integer.toUnsignedString(nodeId);
        return name.isEmpty() ? "node " + id : name + " (" + id + ')';
    }

    /** Lists the {@link #label labels} of the first few nodes, and counts the rest. */
    public String labels(final List<Integer> nodeIds) {
        return TerminalText.someOf(nodeIds.stream().map(this::label).toList());
    }

    /** Returns the local node's votequorum state, or empty with another provider. */
    public Optional<VoteQuorumInfo> localVotes() {
        return Optional.ofNullable(votes.get(localNodeId));
    }

    /** Returns whether a quorum provider is configured. Without one, {@link #isQuorate} is meaningless. */
    public boolean hasQuorumProvider() {
        return ring.isPresent();
    }

    /** Returns a copy of the settings, for the engine's own configuration code. */
    public ConfigMap keys() {
        final ConfigMap keys = new ConfigMap();
        settings.forEach((key, value) -> keys.put(
                key, ConfigValue.fromBytes(ConfigValueType.of(value.type().number()), value.bytes())));
        return keys;
    }

    /** Returns whether the engine is Gatun, recognized by statistics that C corosync lacks. */
    public boolean isGatun() {
        return statistics.keySet().stream().anyMatch(key -> key.startsWith("stats.engine."));
    }

    /**
     * Returns the cipher and hash of the engine. C corosync does not publish them, and its default depends on its build. If its keys leave
     * both open, its statistics show the default once it has a peer. Otherwise this assumes a build that does not encrypt by default.
     */
    public CryptoAlgorithms encryption() {
        final ConfigMap keys = keys();
        final CmapValue fingerprint = statistics.get("stats.engine.key_fingerprint");
        if (fingerprint != null) {
            return fingerprint.toString().isEmpty() ? CryptoAlgorithms.NONE : CryptoAlgorithms.of(keys);
        }
        final boolean encryptsByDefault =
                CryptoAlgorithms.areUnstated(keys) && number("stats.knet.handle.tx_crypt_packets") > 0;
        return CryptoAlgorithms.ofCorosync(keys, encryptsByDefault ? CryptoAlgorithms.STANDARD : CryptoAlgorithms.NONE);
    }

    /** Returns true if the engine does not yet send with the key, cipher and hash of its configuration. */
    public boolean isCryptoChangePending() {
        return number("stats.engine.crypto_change_pending") != 0;
    }

    /** Predicts the quorum of the given members under the given settings, with the quorum device's present vote. */
    public QuorumPrediction predictQuorum(final ConfigMap keys, final int nodeId, final Set<Integer> present) {
        final boolean deviceVotes = localVotes()
                .filter(info -> info.has(VoteQuorumInfo.Flag.QDEVICE_CAST_VOTE))
                .isPresent();
        return QuorumPrediction.of(keys, nodeId, present, deviceVotes);
    }

    /** Returns one line about members, quorum and votes. */
    public String summary() {
        final VoteQuorumInfo info = votes.get(localNodeId);
        return members.size() + " of " + nodes().size() + " nodes, "
                + (!hasQuorumProvider() ? "no quorum provider" : isQuorate ? "quorate" : "NO QUORUM")
                + (info == null
                        ? ""
                        : " with " + info.totalVotes() + (info.totalVotes() == 1 ? " vote of " : " votes of ")
                                + info.expectedVotes() + ", " + info.quorum() + " needed");
    }

    /** Same as {@link #links}, but empty for the local node, to which knet has a loopback link. */
    public List<Link> peerLinks(final int nodeId) {
        return nodeId == localNodeId ? List.of() : links(nodeId);
    }

    /** Returns the enabled knet links to another node, in link number order. */
    public List<Link> links(final int nodeId) {
        final List<Link> links = new ArrayList<>();
        final String prefix = "stats.knet.node" + Integer.toUnsignedString(nodeId) + ".link";
        for (int link = 0; link < Link.COUNT_MAX; link++) {
            if (number(prefix + link + ".enabled") != 0) {
                links.add(new Link(this, nodeId, link, prefix + link + '.'));
            }
        }
        return links;
    }

    private String linksInUse(final int nodeId) {
        return peerLinks(nodeId).stream()
                .filter(link -> link.isConnected() && link.quality("in_use") != 0)
                .map(link -> "link " + link.number)
                .collect(Collectors.joining(", "));
    }

    /** Returns a line about the links that carry this node's data, if it has a choice. libknet does not report them. */
    public Optional<String> linksInUse() {
        final Map<String, List<String>> peers = nodes().keySet().stream()
                .filter(id -> peerLinks(id).size() > 1 && !linksInUse(id).isEmpty())
                .collect(Collectors.groupingBy(
                        id -> linksInUse(id), TreeMap::new, Collectors.mapping(this::label, Collectors.toList())));
        return peers.entrySet().stream()
                .map(used -> used.getKey() + " to "
                        + (peers.size() == 1 ? "all reachable peers" : TerminalText.someOf(used.getValue())))
                .reduce((one, other) -> one + "; " + other)
                .map(links -> "In use from this node: " + links);
    }

    /** Returns a node's address on a link, and for the local node its interface, as in {@code 10.0.1.1 on eth1}. It may be unknown. */
    public Optional<String> linkEnd(final int nodeId, final int link) {
        final Matcher used =
                Pattern.compile("r\\(" + link + "\\) ip\\((.+?)\\)").matcher(text(MemberCmapKeys.key(nodeId, "ip")));
        final Optional<String> address = used.find()
                ? Optional.of(used.group(1))
                : settings.keySet().stream()
                        .filter(key ->
                                key.startsWith(NODES) && key.endsWith(".nodeid") && nodeId(settings.get(key)) == nodeId)
                        .map(key -> text(key.replace("nodeid", "ring" + link + "_addr")))
                        .filter(text -> !text.isEmpty())
                        .findFirst();
        return address.map(text -> nodeId != localNodeId
                ? text
                : text + " on "
                        + NetworkInterfaces.getifaddrs().stream()
                                .filter(own ->
                                        IpAddressFormatter.of(own.address()).equals(text.replaceFirst("%.*", "")))
                                .map(NetworkInterfaces.InterfaceAddress::name)
                                .findFirst()
                                .orElse("no interface"));
    }

    /** Returns sentences about the present and past degradations and MTU black holes of the links to a node. */
    public List<String> linkFindings(final int nodeId) {
        return links(nodeId).stream().flatMap(link -> link.findings().stream()).toList();
    }

    /**
     * A knet link to another node.
     *
     * @param prefix the prefix of the link's statistics keys
     */
    public record Link(EngineState state, int nodeId, int number, String prefix) {
        /** The number of links that knet supports. */
        public static final int COUNT_MAX = 8;

        public boolean isConnected() {
            return statistic("connected") != 0;
        }

        /** Returns one of the link's statistics by the last component of its key. */
        public double statistic(final String name) {
            return state.number(prefix + name);
        }

        /** Returns whether the link is up but loses or delays pings. C corosync and libknet do not measure that. */
        public boolean isDegraded() {
            return quality("degraded") != 0;
        }

        /** Returns the link's state from its statistics, with the loss since an earlier snapshot if pings were sent. */
        LinkReport reportSince(final EngineState before) {
            final LinkReport report = LinkReport.of(
                    new KnetLink(nodeId, number),
                    // Of the quality statistics, cmap has only those of a degraded link.
                    isDegraded(),
                    name -> name.startsWith("degraded") ? quality(name) : (long) statistic(name));
            final double pings = state.increase(prefix + "tx_ping_packets", before);
            if (report.state() != LinkReport.State.UP || pings == 0) {
                return report;
            }
            // One ping may still be in flight.
            final double lost = Math.max(0, pings - state.increase(prefix + "rx_pong_packets", before) - 1);
            return new LinkReport(nodeId, number, report.state(), report.rttUs(), Math.round(100 * lost / pings));
        }

        private long quality(final String name) {
            return (long) state.number(
                    "stats.engine.node" + Integer.toUnsignedString(nodeId) + ".link" + number + '.' + name);
        }

        private String name() {
            return "Link " + number + " to node " + Integer.toUnsignedString(nodeId);
        }

        private String figures() {
            return LinkDegradation.of(this::quality).describe();
        }

        /** Returns the figures of a link that {@link #isDegraded}, and the links that the engine sends on. */
        public String degradation() {
            return name() + " is degraded: " + figures() + ". Sending on " + state.linksInUse(nodeId) + '.';
        }

        /** Returns one sentence for each kind of trouble that the engine has found on this link. */
        private List<String> findings() {
            final List<String> findings = new ArrayList<>();
            if (!isConnected() && state.members().contains(nodeId)) {
                findings.add(name() + " is down"
                        + state.linkEnd(state.localNodeId(), number)
                                .map(end -> ", from " + end)
                                .orElse("")
                        + state.linkEnd(nodeId, number).map(end -> " to " + end).orElse("") + '.');
            }
            if (isDegraded()) {
                findings.add(degradation());
            } else if (quality("degraded_count") > 0) {
                findings.add(name() + (isConnected() ? "" : " is down. It") + " was degraded "
                        + times(quality("degraded_count")) + ", last with " + figures() + '.');
            }
            if (quality("black_holes") > 0) {
                findings.add(name() + " stopped passing long outbound packets " + times(quality("black_holes"))
                        + ". Its data MTU is now " + (long) statistic("mtu") + " bytes.");
            }
            return findings;
        }

        private static String times(final long count) {
            return count == 1 ? "once" : count + " times";
        }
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
