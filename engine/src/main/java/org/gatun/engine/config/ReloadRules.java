package org.gatun.engine.config;

import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.gatun.engine.config.model.IpAddressFormatter;
import org.gatun.engine.config.model.LinkSettings;
import org.gatun.engine.config.model.NodeEntry;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.config.parser.ConfigFile;
import org.gatun.engine.config.parser.ConfigurationException;

/**
 * Decides whether a running ring can take a file that is valid in itself. The engine and {@code gatun check} both use it.
 * Beside C corosync, it refuses only the changes that C corosync refuses, so that the members keep the same links. Immutable.
 */
public final class ReloadRules {
    /** The cpg group that dlm_controld joins when it starts. */
    public static final String DLM_GROUP = "dlm:controld";

    private static final String REPLACE_LINK =
            "Remove the link with one reload and add it again with a second one, while another link carries the ring";

    private final ConfigFile file;
    private final TotemSettings before;
    private final TotemSettings after;
    private final Conditions conditions;

    /**
     * The state of the ring on which the decision depends.
     *
     * @param members the members, each with the numbers of the knet links on which this node reaches it
     * @param isGatunOnly whether every member runs Gatun
     * @param transportObstacle why the transport cannot change an address now, or an empty string if it can
     * @param dlmNode a member that runs dlm_controld, or 0 if there is none
     */
    public record Conditions(
            Map<Integer, List<Integer>> members, boolean isGatunOnly, String transportObstacle, int dlmNode) {
        /** Returns the link numbers that the predicate accepts. */
        public static List<Integer> links(final IntPredicate isUp) {
            return IntStream.range(0, NodelistReader.LINKS_MAX)
                    .filter(isUp)
                    .boxed()
                    .toList();
        }
    }

    ReloadRules(
            final ConfigFile file, final TotemSettings before, final TotemSettings after, final Conditions conditions) {
        this.file = file;
        this.before = before;
        this.after = after;
        this.conditions = conditions;
    }

    /** Applies the rules on which all members with the same files agree. */
    void checkCluster() throws ConfigurationException {
        final String change = addressChange();
        if (change != null || conditions.isGatunOnly) {
            checkNodeIds();
        }
        if (change != null) {
            checkAddressChange(change);
        }
        if (conditions.isGatunOnly) {
            checkFirstAddresses();
        }
        for (final LinkSettings old : before.links()) {
            for (final LinkSettings link : after.links()) {
                if (link.link() == old.link() && link.knetSctp() != old.knetSctp()) {
                    throw refusal("New config has different knet transport for link " + old.link(), REPLACE_LINK);
                }
            }
        }
    }

    /** Applies the rules that depend on this node's links. */
    void checkLocalLinks() throws ConfigurationException {
        if (after.links().stream().noneMatch(link -> link.bindAddress() != null)) {
            throw refusal("New config has no address for this node", REPLACE_LINK);
        }
        final List<Integer> cutOff = cutOffMembers();
        if (conditions.isGatunOnly && !cutOff.isEmpty()) {
            throw refusal(
                    "New config removes every link on which " + node(cutOff.getFirst()) + " is reachable",
                    "Add or repair another link first, and wait until it is connected. Other nodes may have taken"
                            + " the file, so restore the old one and reload");
        }
    }

    /** Returns the ids of the members that the file omits. */
    public List<Integer> removedMembers() {
        return conditions.members.keySet().stream()
                .filter(id -> after.node(id) == null)
                .sorted()
                .toList();
    }

    /** Returns the ids of the remaining members that this node reaches only on links that the file removes. */
    public List<Integer> cutOffMembers() {
        return after.nodes().stream()
                .filter(this::isCutOff)
                .map(NodeEntry::nodeId)
                .toList();
    }

    private boolean isCutOff(final NodeEntry node) {
        final NodeEntry local = after.localNode();
        final List<Integer> up = conditions.members.getOrDefault(node.nodeId(), List.of());
        return node.nodeId() != local.nodeId()
                && !up.isEmpty()
                && up.stream().noneMatch(link -> node.isOnLink(link) && local.isOnLink(link));
    }

    /** An engine keeps its node id until it stops, so no other id may get its name or one of its addresses. */
    private void checkNodeIds() throws ConfigurationException {
        for (final NodeEntry entry : after.nodes()) {
            final NodeEntry old = before.node(entry.nodeId());
            for (final NodeEntry member : before.nodes()) {
                final String key = sharedKey(entry, member);
                if (key != null
                        && conditions.members.containsKey(member.nodeId())
                        && member.nodeId() != entry.nodeId()
                        && (old == null || sharedKey(old, member) == null)) {
                    throw refusal(
                            "New config gives a running host another node id: " + locate(key) + " assigns "
                                    + file.keys().getString(key) + " to " + node(entry.nodeId())
                                    + ", but it belongs to " + node(member.nodeId()),
                            "Keep the node id, or stop that host's engine first. To reuse an address, free it with an"
                                    + " earlier reload");
                }
            }
        }
    }

    /** Returns the key of the entry's name or address that the other entry has too, or {@code null}. */
    private static String sharedKey(final NodeEntry entry, final NodeEntry other) {
        if (entry.name() != null && entry.name().equals(other.name())) {
            return entry.key("name");
        }
        for (int link = 0; link < NodelistReader.LINKS_MAX; link++) {
            final InetAddress address = entry.addresses().get(link);
            if (address != null && other.addresses().contains(address)) {
                return entry.addressKey(link);
            }
        }
        return null;
    }

    /** Describes the first address that changes on a remaining link, or returns {@code null}. */
    private String addressChange() {
        for (final NodeEntry entry : after.nodes()) {
            final NodeEntry running = Objects.requireNonNullElse(before.node(entry.nodeId()), entry);
            for (int link = 0; link < NodelistReader.LINKS_MAX; link++) {
                final InetAddress old = running.addresses().get(link);
                final InetAddress now = entry.addresses().get(link);
                if (old != null && now != null && !old.equals(now)) {
                    return "New config has different address for link " + link + ": " + locate(entry.addressKey(link))
                            + wouldChange(old, now);
                }
            }
        }
        return null;
    }

    private void checkAddressChange(final String change) throws ConfigurationException {
        checkDlm(change);
        if (!conditions.transportObstacle.isEmpty()) {
            throw refusal(change + ", but " + conditions.transportObstacle, REPLACE_LINK);
        }
        final List<Integer> removed = removedMembers();
        if (!removed.isEmpty()) {
            // With a new name and address, a renumbered host looks like a removed one.
            throw refusal(
                    change + ", but the file also omits " + node(removed.getFirst()) + ", which is running",
                    "Keep its node id, or stop its engine first");
        }
    }

    /** DLM connects to a node's first address, which also changes when the lowest link is removed or a lower one added. */
    private void checkFirstAddresses() throws ConfigurationException {
        for (final NodeEntry entry : after.nodes()) {
            final InetAddress old = firstAddress(Objects.requireNonNullElse(before.node(entry.nodeId()), entry));
            final InetAddress now = firstAddress(entry);
            if (old != null && now != null && !old.equals(now)) {
                checkDlm("New config has a different first link: "
                        + locate(entry.addressKey(entry.addresses().indexOf(now))) + ": the first address of "
                        + node(entry.nodeId()) + wouldChange(old, now));
            }
        }
    }

    private static InetAddress firstAddress(final NodeEntry node) {
        return node.addresses().stream().filter(Objects::nonNull).findFirst().orElse(null);
    }

    /** dlm_controld reads a node's addresses only when that node joins, with or without a lockspace. */
    private void checkDlm(final String change) throws ConfigurationException {
        if (conditions.dlmNode != 0) {
            throw refusal(
                    change + ", but DLM runs on " + node(conditions.dlmNode) + " and would keep the old address",
                    "Release the shared storage and stop dlm_controld on all nodes, then reload again");
        }
    }

    private String locate(final String key) {
        return file.where(key) + ": " + key;
    }

    private static String wouldChange(final InetAddress old, final InetAddress now) {
        return " would change from " + IpAddressFormatter.of(old) + " to " + IpAddressFormatter.of(now);
    }

    private static String node(final int nodeId) {
        return "node " + Integer.toUnsignedString(nodeId);
    }

    private static ConfigurationException refusal(final String reason, final String remedy) {
        return new ConfigurationException(reason + ". Nothing was changed. " + remedy);
    }
}
