package org.gatun.engine.runtime;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import org.gatun.engine.config.HostResolver;
import org.gatun.engine.config.model.IpAddressFormatter;
import org.gatun.engine.config.model.KnetLink;
import org.gatun.engine.config.model.LinkSettings;
import org.gatun.engine.config.model.NodeEntry;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.runtime.loop.PeriodicAgent;
import org.gatun.engine.transport.KnetLinkStatusSource;
import org.gatun.engine.transport.LinkState;
import org.gatun.engine.worker.Agent;
import org.gatun.engine.worker.BlockingTaskExecutor;
import org.slf4j.Logger;

/**
 * Resolves the host names of unreachable peers again, and moves their knet links to the new addresses. It maintains
 * these invariants:
 *
 * <ol>
 *   <li>A link's address comes only from its configured name, never from a datagram. Replaying datagrams from another
 *       address therefore has no effect.
 *   <li>A link that has been up keeps its address until all links to the peer are down. A second process with the same
 *       node id therefore cannot take a link that a reachable one has used, even if the name points to it.
 *   <li>A moved link starts in the down state. Like any link, it comes up only on pongs that the key authenticates.
 *   <li>A failed lookup changes nothing.
 * </ol>
 *
 * <p>Confined to the ring thread. Lookups run on a background thread, at most once per second for each link.
 */
final class PeerAddressMonitor {
    static final long INTERVAL_NS = 1_000_000_000L;

    private static final Logger LOG = Loggers.get("TOTEM");

    private final Supplier<TotemSettings> settings;
    private final KnetLinkStatusSource status;
    private final HostResolver resolver;
    private final BlockingTaskExecutor background;
    /** Moves a link to a new address and returns true, unless a reload is in progress. */
    private final BiPredicate<KnetLink, InetAddress> mover;
    /** The links that have been up since their peer was last unreachable. */
    private final Set<KnetLink> pinned = new HashSet<>();
    /** The links with a lookup in progress. */
    private final Set<KnetLink> resolving = new HashSet<>();
    /** The links whose last lookup failed, which has been logged. */
    private final Set<KnetLink> unresolved = new HashSet<>();

    PeerAddressMonitor(
            final Supplier<TotemSettings> settings,
            final KnetLinkStatusSource status,
            final HostResolver resolver,
            final BlockingTaskExecutor background,
            final BiPredicate<KnetLink, InetAddress> mover) {
        this.settings = settings;
        this.status = status;
        this.resolver = resolver;
        this.background = background;
        this.mover = mover;
    }

    /** Creates the agent that makes the checks. */
    Agent agent() {
        return new PeriodicAgent(INTERVAL_NS, this::checkAll);
    }

    private void checkAll() {
        final TotemSettings totem = settings.get();
        for (final NodeEntry node : totem.nodes()) {
            for (final LinkSettings local : totem.links()) {
                if (node.nodeId() != totem.localNode().nodeId() && node.hasHostName(local.link())) {
                    check(
                            new KnetLink(node.nodeId(), local.link()),
                            node.ringAddresses().get(local.link()));
                }
            }
        }
    }

    private void check(final KnetLink link, final String name) {
        if (isUp(link)) {
            pinned.add(link);
            unresolved.remove(link);
        } else if (!status.isReachable(link.nodeId())) {
            pinned.remove(link);
        }
        if (!pinned.contains(link) && resolving.add(link)) {
            background.execute(
                    () -> {
                        final List<InetAddress> found = resolver.resolve(name);
                        return () -> onResolved(link, name, found);
                    },
                    () -> resolving.remove(link));
        }
    }

    private boolean isUp(final KnetLink link) {
        final LinkState state = status.state(link);
        return state != null && state.up();
    }

    private void onResolved(final KnetLink link, final String name, final List<InetAddress> found) {
        resolving.remove(link);
        final TotemSettings totem = settings.get();
        final InetAddress local = totem.localNode().addresses().get(link.link());
        final NodeEntry node = totem.node(link.nodeId());
        // A reload may have removed or renamed the link during the lookup.
        if (local == null || node == null || !name.equals(node.ringAddresses().get(link.link()))) {
            return;
        }
        final List<InetAddress> usable = found.stream()
                .filter(address -> address instanceof Inet4Address == local instanceof Inet4Address)
                .toList();
        if (usable.isEmpty()) {
            if (unresolved.add(link)) {
                LOG.warn(
                        "Cannot resolve the name of node {} on link {} to an {} address, retrying in the background: name={}",
                        link.nodeId(),
                        link.link(),
                        local instanceof Inet4Address ? "IPv4" : "IPv6",
                        name);
            }
            return;
        }
        unresolved.remove(link);
        final InetAddress current = node.addresses().get(link.link());
        // Keep an address that is still listed: a name server may rotate the order.
        if ((current == null || !usable.contains(current))
                && !pinned.contains(link)
                && !isUp(link)
                && mover.test(link, usable.getFirst())) {
            LOG.info(
                    "Node {} has a new address on link {}: name={}, address={}",
                    link.nodeId(),
                    link.link(),
                    name,
                    IpAddressFormatter.of(usable.getFirst()));
        }
    }
}
