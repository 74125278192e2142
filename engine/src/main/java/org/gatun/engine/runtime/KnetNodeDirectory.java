package org.gatun.engine.runtime;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.gatun.engine.config.model.IpAddressFormatter;
import org.gatun.engine.config.model.LinkSettings;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.transport.KnetLink;
import org.gatun.engine.transport.KnetLinkStatusSource;
import org.gatun.engine.transport.LinkState;

/** A node directory that reports knet's node and link status. Confined to the service thread. */
final class KnetNodeDirectory extends NodelistDirectory {
    private static final int ENABLED = 1;
    private static final int CONNECTED = 2;
    private static final int DYNAMICALLY_CONNECTED = 4;

    private final KnetLinkStatusSource links;

    KnetNodeDirectory(final Supplier<TotemSettings> effective, final KnetLinkStatusSource links) {
        super(effective);
        this.links = links;
    }

    @Override
    public List<Interface> interfaces() {
        final List<Interface> interfaces = new ArrayList<>();
        for (final LinkSettings link : settings().links()) {
            if (link.bindAddress() != null) {
                interfaces.add(new Interface(
                        link.link() + " " + IpAddressFormatter.of(link.bindAddress()), states(link.link())));
            }
        }
        return interfaces;
    }

    @Override
    public Status status(final int nodeId, final boolean isMember) {
        final List<Link> found = new ArrayList<>();
        boolean known = isUnresolved(nodeId);
        for (final KnetLink link : links.all()) {
            known |= link.nodeId() == nodeId;
            final LinkState state = link.nodeId() == nodeId ? links.state(link) : null;
            if (state != null) {
                found.add(new Link(
                        state.link(),
                        state.enabled(),
                        state.up(),
                        state.dynamic(),
                        state.mtu(),
                        state.source(),
                        state.destination()));
            }
        }
        return known ? new Status(links.isReachable(nodeId), false, false, 0, 0, 0, found) : null;
    }

    /** Returns the state of a link as one character per node, in node id order. */
    private String states(final int number) {
        final StringBuilder text = new StringBuilder();
        final List<KnetLink> all = links.all();
        for (final int node : all.stream().map(KnetLink::nodeId).distinct().toList()) {
            final KnetLink link = new KnetLink(node, number);
            if (node == settings().localNode().nodeId()) {
                text.append('n');
            } else if (!all.contains(link)) {
                text.append('d');
            } else {
                final LinkState state = links.state(link);
                if (state == null) {
                    text.append('?');
                } else {
                    text.append((state.enabled() ? ENABLED : 0)
                            + (state.up() ? CONNECTED : 0)
                            + (state.dynamic() ? DYNAMICALLY_CONNECTED : 0));
                }
            }
        }
        return text.toString();
    }
}
