package org.gatun.engine.runtime;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.gatun.engine.config.model.IpAddressFormatter;
import org.gatun.engine.config.model.KnetLink;
import org.gatun.engine.config.model.NodeEntry;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.service.NodeDirectory;
import org.gatun.engine.transport.KnetLinkStatusSource;
import org.gatun.engine.transport.LinkState;

/**
 * A node directory backed by the configured nodelist. Confined to the ring thread.
 *
 * @param links the status of knet's links, or {@code null} with udpu and udp, which have one link and no link status
 */
record NodelistDirectory(Supplier<TotemSettings> settings, KnetLinkStatusSource links) implements NodeDirectory {
    private static final int ENABLED = 1;
    private static final int CONNECTED = 2;
    private static final int DYNAMICALLY_CONNECTED = 4;

    @Override
    public String describe(final int nodeId) {
        final StringBuilder text = new StringBuilder();
        final List<InetAddress> addresses = addresses(nodeId);
        // As in C corosync, the number is the position among the configured links, not the link number.
        for (int i = 0; i < addresses.size(); i++) {
            text.append("r(" + i + ") ip(" + IpAddressFormatter.of(addresses.get(i)) + ") ");
        }
        return text.toString();
    }

    @Override
    public List<InetAddress> addresses(final int nodeId) {
        final NodeEntry node = settings.get().node(nodeId);
        return node == null
                ? List.of()
                : node.addresses().stream().filter(Objects::nonNull).toList();
    }

    @Override
    public List<Interface> interfaces() {
        return settings.get().links().stream()
                .filter(link -> link.bindAddress() != null)
                .map(link -> new Interface(
                        link.link() + " " + IpAddressFormatter.of(link.bindAddress()),
                        links == null ? "OK" : states(link.link())))
                .toList();
    }

    @Override
    public Status status(final int nodeId, final boolean isMember) {
        if (links == null) {
            final int mtu = settings.get().parameters().netMtu();
            final List<Link> only = addresses(nodeId).stream()
                    .limit(1)
                    .map(address -> new Link(
                            0,
                            /* enabled= */ true,
                            isMember,
                            /* dynamicallyConnected= */ false,
                            mtu,
                            IpAddressFormatter.of(address),
                            ""))
                    .toList();
            return new Status(isMember, only);
        }
        // Monitoring asks this of every node, but too seldom for a compilation, and interpreted streams are slow.
        final List<Link> found = new ArrayList<>();
        boolean hasLink = false;
        for (final KnetLink link : links.all()) {
            final LinkState s = link.nodeId() == nodeId ? links.state(link) : null;
            hasLink |= link.nodeId() == nodeId;
            if (s != null) {
                found.add(new Link(s.link(), s.enabled(), s.up(), s.dynamic(), s.mtu(), s.source(), s.destination()));
            }
        }
        return hasLink || isUnresolved(nodeId) ? new Status(links.isReachable(nodeId), found) : null;
    }

    /** Returns whether the node is configured with a host name that has not resolved yet. */
    private boolean isUnresolved(final int nodeId) {
        final NodeEntry node = settings.get().node(nodeId);
        return node != null
                && node.ringAddresses().stream().filter(Objects::nonNull).count()
                        > addresses(nodeId).size();
    }

    /** Returns the state of a link as one character per node, in node id order. */
    private String states(final int number) {
        final List<KnetLink> all = links.all();
        return all.stream()
                .map(link -> new KnetLink(link.nodeId(), number))
                .distinct()
                .map(link -> state(link, all))
                .collect(Collectors.joining());
    }

    private String state(final KnetLink link, final List<KnetLink> all) {
        if (link.nodeId() == settings.get().localNode().nodeId()) {
            return "n";
        }
        if (!all.contains(link)) {
            return "d";
        }
        final LinkState state = links.state(link);
        return state == null
                ? "?"
                : Integer.toString((state.enabled() ? ENABLED : 0)
                        + (state.up() ? CONNECTED : 0)
                        + (state.dynamic() ? DYNAMICALLY_CONNECTED : 0));
    }
}
