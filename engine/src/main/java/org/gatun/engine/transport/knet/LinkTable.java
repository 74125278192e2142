package org.gatun.engine.transport.knet;

import java.lang.foreign.SegmentAllocator;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import org.gatun.engine.config.LinkSettings;
import org.gatun.engine.config.NodeEntry;
import org.gatun.engine.config.TotemSettings;

/**
 * The other nodes, the links to them, and by which of these messages go now. The ring's thread only, but for {@link
 * #links}.
 */
final class LinkTable {
    private final DatagramNetwork network;
    private final SegmentAllocator memory;
    private final int ownId;
    /** This node's, by link, also where there is nobody to open a socket for. */
    private final InetAddress[] addresses = new InetAddress[KnetFrame.LINKS];
    /** By link. */
    private final LinkSocket[] sockets = new LinkSocket[KnetFrame.LINKS];
    private final List<KnetPeer> peers = new ArrayList<>();
    /** Of nodes that have left, for those that come: the allocator does not take buffers back. */
    private final Queue<Reassembly> spare = new ArrayDeque<>();
    private volatile List<PeerLink> links = List.of();
    private LinkPolicy policy = LinkPolicy.PASSIVE;
    private boolean allLinks;
    private long unsent;
    private boolean hasReachablePeer;
    private int datagram = PathMtuDiscovery.DATAGRAM_MIN;

    LinkTable(final DatagramNetwork network, final SegmentAllocator memory, final int ownId) {
        this.network = network;
        this.memory = memory;
        this.ownId = ownId;
    }

    /** The other nodes. */
    List<KnetPeer> peers() {
        return peers;
    }

    /** All links, by node; another list when they have changed. Any thread. */
    List<PeerLink> links() {
        return links;
    }

    /** The socket of a link, {@code null} if this node is not on it. */
    LinkSocket socket(final int link) {
        return sockets[link];
    }

    /** The address of this node on a link, {@code null} if it is not on it. */
    InetAddress address(final int link) {
        return addresses[link];
    }

    LinkPolicy policy() {
        return policy;
    }

    /** Bytes of the largest datagram that passes all links that are up. */
    int datagram() {
        return datagram;
    }

    /** A node, {@code null} if it is none of the others. */
    KnetPeer peer(final int nodeId) {
        for (int i = 0; i < peers.size(); i++) {
            if (peers.get(i).nodeId == nodeId) {
                return peers.get(i);
            }
        }
        return null;
    }

    /** Removes the links that are gone, sets those that stay anew, adds those that are new. */
    void apply(final TotemSettings settings, final long nowNs) {
        policy = LinkPolicy.of(settings.knet());
        Arrays.fill(addresses, null);
        settings.links().forEach(link -> addresses[link.link()] = link.bindAddress());
        for (int link = 0; link < sockets.length; link++) {
            if (sockets[link] != null && !hasSocket(settings, sockets[link])) {
                sockets[link].port.close();
                sockets[link] = null;
            }
        }
        final List<PeerLink> next = new ArrayList<>();
        for (final KnetPeer peer : List.copyOf(peers)) {
            if (settings.nodes().stream().noneMatch(node -> node.nodeId() == peer.nodeId)) {
                peers.remove(peer);
                peer.reassembly.clear();
                spare.add(peer.reassembly);
            }
        }
        for (final NodeEntry node : settings.nodes()) {
            if (node.nodeId() != ownId) {
                apply(node, settings.links(), nowNs);
                final KnetPeer peer = peer(node.nodeId());
                for (final PeerLink link : peer.links) {
                    if (link != null) {
                        next.add(link);
                    }
                }
            }
        }
        links = List.copyOf(next);
        choose();
    }

    private static boolean hasSocket(final TotemSettings settings, final LinkSocket socket) {
        return settings.links().stream().anyMatch(link -> socket.isOf(link));
    }

    private void apply(final NodeEntry node, final List<LinkSettings> wanted, final long nowNs) {
        KnetPeer peer = peer(node.nodeId());
        if (peer == null) {
            peer = new KnetPeer(node.nodeId(), spare.isEmpty() ? new Reassembly(memory) : spare.remove());
            peers.add(peer);
        }
        final PeerLink[] before = peer.links.clone();
        Arrays.fill(peer.links, null);
        for (final LinkSettings settings : wanted) {
            final InetAddress destination = node.addresses().get(settings.link());
            if (settings.bindAddress() == null || destination == null) {
                continue;
            }
            if (sockets[settings.link()] == null) {
                sockets[settings.link()] =
                    new LinkSocket(settings, network.open(settings), new DatagramBatch(this::countUnsent));
            }
            final PeerLink old = before[settings.link()];
            if (old != null && old.socket == sockets[settings.link()] && old.destination.equals(destination)) {
                old.tune(settings);
                peer.links[settings.link()] = old;
            } else {
                peer.links[settings.link()] =
                    new PeerLink(peer, settings, sockets[settings.link()], destination, nowNs);
            }
        }
    }

    /** Overrides the policy with {@link LinkPolicy#ACTIVE}, or ends that. */
    void useAllLinks(final boolean all) {
        allLinks = all;
        choose();
    }

    /** Chooses the links in use anew: one of them came up, went down, or takes other datagrams. */
    void choose() {
        datagram = PathMtuDiscovery.DATAGRAM_MAX;
        hasReachablePeer = false;
        for (int i = 0; i < peers.size(); i++) {
            final KnetPeer peer = peers.get(i);
            peer.choose(allLinks ? LinkPolicy.ACTIVE : policy);
            // Of all that may be in use: a message may go by another than the last, and none takes a longer way than a
            // short one.
            for (final PeerLink link : peer.links) {
                if (link != null && link.health.isUp()) {
                    hasReachablePeer = true;
                    datagram = Math.min(datagram, link.mtu.length());
                }
            }
        }
        datagram = hasReachablePeer ? datagram : PathMtuDiscovery.DATAGRAM_MIN;
    }

    /** Whether any other node hears this one. */
    boolean hasReachablePeer() {
        return hasReachablePeer;
    }

    private void countUnsent(final Endpoint to) {
        unsent++;
        final List<PeerLink> all = links;
        for (int i = 0; i < all.size(); i++) {
            if (all.get(i).endpoint == to) {
                all.get(i).counters.failed(LinkCounters.Kind.DATA);
            }
        }
    }

    /** Datagrams of messages that the kernel did not take. */
    long unsent() {
        return unsent;
    }

    void close() {
        for (final LinkSocket socket : sockets) {
            if (socket != null) {
                socket.port.close();
            }
        }
    }
}
