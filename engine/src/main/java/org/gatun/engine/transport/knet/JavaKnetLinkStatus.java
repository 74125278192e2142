package org.gatun.engine.transport.knet;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import org.gatun.engine.config.model.IpAddressFormatter;
import org.gatun.engine.config.model.KnetLink;
import org.gatun.engine.transport.KnetLinkStatusSource;
import org.gatun.engine.transport.LinkState;
import org.gatun.engine.transport.knet.crypto.KeyRing;
import org.gatun.engine.transport.knet.frame.KnetCounters;
import org.gatun.engine.transport.knet.link.KnetPeer;
import org.gatun.engine.transport.knet.link.LinkCounters;
import org.gatun.engine.transport.knet.link.LinkTable;
import org.gatun.engine.transport.knet.link.PeerLink;

/**
 * The {@link KnetLinkStatusSource} view of the Java knet implementation. As in libknet, the local node has a loopback
 * link that is always up. Confined to the ring thread.
 */
final class JavaKnetLinkStatus implements KnetLinkStatusSource {
    /** The MTU that libknet reports for the loopback link. */
    private static final int LOOPBACK_MTU = 65_535;

    private final KnetLink loopback;
    private final LinkTable table;
    private final KeyRing keys;
    private final KnetCounters counters;
    private final LinkCounters loopbackCounters;
    /**
     * The list from which {@link #all} was built. Initially {@code null} rather than empty, because a node may have
     * only the loopback link.
     */
    private List<PeerLink> cachedLinks;

    private List<KnetLink> all = List.of();

    JavaKnetLinkStatus(
            final int localNodeId,
            final LinkTable table,
            final KeyRing keys,
            final KnetCounters counters,
            final LinkCounters loopbackCounters) {
        this.loopback = new KnetLink(localNodeId, 0);
        this.table = table;
        this.keys = keys;
        this.counters = counters;
        this.loopbackCounters = loopbackCounters;
    }

    @Override
    public List<KnetLink> all() {
        final List<PeerLink> links = table.links();
        if (links != cachedLinks) {
            final List<KnetLink> names = new ArrayList<>(List.of(loopback));
            links.forEach(link -> names.add(new KnetLink(link.peer.nodeId, link.number())));
            names.sort(null);
            cachedLinks = links;
            all = List.copyOf(names);
        }
        return all;
    }

    private PeerLink find(final KnetLink link) {
        final KnetPeer peer = table.peer(link.nodeId());
        return peer == null ? null : peer.link(link.link());
    }

    @Override
    public boolean isReachable(final int nodeId) {
        return nodeId == loopback.nodeId()
                || table.links().stream().anyMatch(link -> link.peer.nodeId == nodeId && link.health.isUp());
    }

    @Override
    public boolean hasSession(final int nodeId) {
        return table.links().stream()
                .anyMatch(link -> link.peer.nodeId == nodeId && link.peer.format(keys) != KnetPeer.Format.LEGACY);
    }

    @Override
    public LinkState state(final KnetLink link) {
        final PeerLink found = find(link);
        if (found != null) {
            return new LinkState(
                    link.link(),
                    /* enabled= */ true,
                    found.health.isUp(),
                    /* dynamic= */ false,
                    mtu(found),
                    IpAddressFormatter.of(found.socket.address()),
                    IpAddressFormatter.of(found.destination));
        }
        if (!link.equals(loopback)) {
            return null;
        }
        final InetAddress address = table.address(link.link());
        final String text = address == null ? "" : IpAddressFormatter.of(address);
        return new LinkState(
                link.link(), /* enabled= */ true, /* up= */ true, /* dynamic= */ false, LOOPBACK_MTU, text, text);
    }

    private int mtu(final PeerLink link) {
        return keys.inUse().payloadOf(link.mtu.length());
    }

    @Override
    public long statistic(final KnetLink link, final String name) {
        final PeerLink found = find(link);
        if (found == null) {
            return !link.equals(loopback)
                    ? 0
                    : switch (name) {
                        case "enabled", "connected", "up_count" -> 1;
                        case "latency_min" -> 0xffff_ffffL;
                        case "mtu" -> LOOPBACK_MTU;
                        default -> name.startsWith("tx_") ? loopbackCounters.statistic(name) : 0;
                    };
        }
        return switch (name) {
            case "enabled" -> 1;
            case "connected" -> found.health.isUp() ? 1 : 0;
            case "mtu" -> mtu(found);
            case "in_use" -> found.inUse ? 1 : 0;
            case "degraded" -> found.health.isUp() && found.quality.isDegradedOrCongested() ? 1 : 0;
            case "smoothed_rtt_us" -> found.rtt.smoothedNs() / 1_000;
            case "black_holes" -> found.blackHole.detections();
            default -> {
                if (name.startsWith("degraded_")) {
                    yield found.quality.statistic(name);
                }
                yield name.startsWith("tx_") || name.startsWith("rx_")
                        ? found.counters.statistic(name)
                        : found.health.statistic(name);
            }
        };
    }

    @Override
    public boolean isRated(final KnetLink link) {
        return !link.equals(loopback);
    }

    @Override
    public long statistic(final String name) {
        return counters.statistic(name);
    }

    @Override
    public void clear() {
        table.links().forEach(link -> {
            link.counters.clear();
            link.health.clearStatistics();
            link.quality.clearStatistics();
            link.blackHole.clearStatistics();
        });
        counters.clear();
        loopbackCounters.clear();
    }
}
