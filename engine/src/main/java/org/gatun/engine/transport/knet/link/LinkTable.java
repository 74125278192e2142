package org.gatun.engine.transport.knet.link;

import java.lang.foreign.SegmentAllocator;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.function.Predicate;
import org.gatun.engine.config.model.LinkSettings;
import org.gatun.engine.config.model.NodeEntry;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.transport.UdpEndpoint;
import org.gatun.engine.transport.knet.frame.KnetFragmentAssembler;
import org.gatun.engine.transport.knet.port.DatagramNetwork;

/**
 * The peers, the links to them, and the links currently selected for sending. Confined to the ring thread, except for
 * {@link #links}.
 */
public final class LinkTable {
    private final DatagramNetwork network;
    private final SegmentAllocator memory;
    private final int localNodeId;
    /** The configured links, including those that have no peer and thus no socket. */
    private List<LinkSettings> configured = List.of();
    /** A link has several sockets while a {@link PathMigration} changes its local address. */
    private LinkSocket[] sockets = {};

    private KnetPeer[] peers = {};
    /** Reassembly buffers of removed peers, kept for reuse because the allocator cannot free them. */
    private final Queue<KnetFragmentAssembler> spareReassemblies = new ArrayDeque<>();

    private volatile List<PeerLink> links = List.of();
    private LinkPolicy policy = LinkPolicy.PASSIVE;
    private boolean allLinks;
    private long txDropped;
    private boolean hasReachablePeer;
    private boolean hasChoiceOfLinks;
    private int maxDatagramLength = PathMtuDiscovery.DATAGRAM_MIN;

    public LinkTable(final DatagramNetwork network, final SegmentAllocator memory, final int localNodeId) {
        this.network = network;
        this.memory = memory;
        this.localNodeId = localNodeId;
    }

    /** Returns all configured nodes except the local one. The caller must not modify the array. */
    public KnetPeer[] peers() {
        return peers;
    }

    /** Returns all links, grouped by node. The list is a new instance after each change. Thread-safe. */
    public List<PeerLink> links() {
        return links;
    }

    /** Returns the open sockets. The caller must not modify the array. */
    public LinkSocket[] sockets() {
        return sockets;
    }

    /** Returns the local address on a link, or {@code null} if this node does not use the link. */
    public InetAddress address(final int link) {
        return configured.stream()
                .filter(settings -> settings.link() == link)
                .findFirst()
                .map(LinkSettings::bindAddress)
                .orElse(null);
    }

    public LinkPolicy policy() {
        return policy;
    }

    /** Returns the largest datagram size, in bytes, that fits the path MTU of every link that may carry data. */
    public int maxDatagramLength() {
        return maxDatagramLength;
    }

    /** Returns the peer with the given node id, or {@code null} if there is none. */
    public KnetPeer peer(final int nodeId) {
        for (final KnetPeer peer : peers) {
            if (peer.nodeId == nodeId) {
                return peer;
            }
        }
        return null;
    }

    /** Applies a configuration: removes obsolete links, updates the remaining ones and adds new ones. */
    public void apply(final TotemSettings settings, final long nowNs) {
        policy = LinkPolicy.of(settings.knet());
        configured = settings.links();
        // First, because a new link may need the address and port of a removed one.
        retainSockets(socket -> configured.stream().anyMatch(socket::belongsTo));
        final List<PeerLink> next = new ArrayList<>();
        for (final KnetPeer peer : peers) {
            if (settings.nodes().stream().noneMatch(node -> node.nodeId() == peer.nodeId)) {
                peers = Arrays.stream(peers).filter(other -> other != peer).toArray(KnetPeer[]::new);
                peer.reassembly.clear();
                spareReassemblies.add(peer.reassembly);
            }
        }
        for (final NodeEntry node : settings.nodes()) {
            if (node.nodeId() != localNodeId) {
                apply(settings.localNode(), node, nowNs);
                Arrays.stream(peer(node.nodeId()).links)
                        .filter(Objects::nonNull)
                        .forEach(next::add);
            }
        }
        links = List.copyOf(next);
        if (network.reservesAddresses()) {
            configured.stream().filter(link -> link.bindAddress() != null).forEach(this::socket);
        }
        closeUnusedSockets();
        selectLinks();
    }

    /** Closes the sockets of previous addresses that no path needs any more. */
    void closeUnusedSockets() {
        retainSockets(socket -> configured.stream().anyMatch(socket::matches)
                || links.stream().anyMatch(link -> link.migration.holds(socket)));
    }

    private void retainSockets(final Predicate<LinkSocket> isNeeded) {
        Arrays.stream(sockets).filter(isNeeded.negate()).forEach(socket -> socket.port.close());
        sockets = Arrays.stream(sockets).filter(isNeeded).toArray(LinkSocket[]::new);
    }

    /** Returns the socket for a link's configured address, and opens it if necessary. */
    private LinkSocket socket(final LinkSettings settings) {
        for (final LinkSocket socket : sockets) {
            if (socket.matches(settings)) {
                return socket;
            }
        }
        sockets = Arrays.copyOf(sockets, sockets.length + 1);
        sockets[sockets.length - 1] = new LinkSocket(settings, network.open(settings), this::onSendFailure);
        return sockets[sockets.length - 1];
    }

    private void apply(final NodeEntry local, final NodeEntry node, final long nowNs) {
        KnetPeer peer = peer(node.nodeId());
        if (peer == null) {
            peer = new KnetPeer(
                    node.nodeId(),
                    spareReassemblies.isEmpty() ? new KnetFragmentAssembler(memory) : spareReassemblies.remove());
            peers = Arrays.copyOf(peers, peers.length + 1);
            peers[peers.length - 1] = peer;
        }
        final PeerLink[] before = peer.links.clone();
        Arrays.fill(peer.links, null);
        for (final LinkSettings settings : configured) {
            final InetAddress destination = node.addresses().get(settings.link());
            if (settings.bindAddress() == null || destination == null) {
                continue;
            }
            final int number = settings.link();
            final LinkSocket socket = socket(settings);
            final PeerLink link = before[number] != null && before[number].socket.belongsTo(settings)
                    ? before[number]
                    : new PeerLink(peer, settings, socket, destination, nowNs);
            link.tune(settings);
            link.migration.configure(socket, local, node, nowNs);
            peer.links[number] = link;
        }
    }

    /** Lets {@link LinkPolicy#ACTIVE} override the configured policy, until {@link #useLinkPolicy}. */
    public void useAllLinks() {
        allLinks = true;
        selectLinks();
    }

    public void useLinkPolicy() {
        allLinks = false;
        selectLinks();
    }

    /** Reselects the links for sending. Called when a link comes up, goes down, is rated or changes its MTU. */
    public void selectLinks() {
        maxDatagramLength = PathMtuDiscovery.DATAGRAM_MAX;
        hasReachablePeer = false;
        hasChoiceOfLinks = false;
        for (final KnetPeer peer : peers) {
            peer.selectLinks(policy, allLinks);
            hasChoiceOfLinks |= policy != LinkPolicy.ACTIVE && peer.linksUp() > 1;
            // Take the minimum over all links that are up, because the next message may use a different link. Omit a
            // degraded link that carries no data: its losses make the discovery end too low.
            for (final PeerLink link : peer.links) {
                if (link != null && link.health.isUp()) {
                    hasReachablePeer = true;
                    if (allLinks || link.inUse || !link.quality.isDegraded()) {
                        maxDatagramLength = Math.min(maxDatagramLength, link.mtu.length());
                    }
                }
            }
        }
        maxDatagramLength = hasReachablePeer ? maxDatagramLength : PathMtuDiscovery.DATAGRAM_MIN;
    }

    /** Returns whether at least one peer is reachable. */
    public boolean hasReachablePeer() {
        return hasReachablePeer;
    }

    /** Returns whether the policy chooses among several links to at least one peer. */
    boolean hasChoiceOfLinks() {
        return hasChoiceOfLinks;
    }

    private void onSendFailure(final UdpEndpoint to) {
        txDropped++;
        final List<PeerLink> all = links;
        for (int i = 0; i < all.size(); i++) {
            if (all.get(i).endpoint == to) {
                all.get(i).counters.failed(LinkCounters.Kind.DATA);
            }
        }
    }

    /** Returns the number of data datagrams that the kernel rejected. */
    public long txDropped() {
        return txDropped;
    }

    public void close() {
        for (final LinkSocket socket : sockets) {
            socket.port.close();
        }
    }
}
