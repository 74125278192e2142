package org.gatun.engine.transport.libknet;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.gatun.engine.config.model.KnetLink;
import org.gatun.engine.config.model.LinkSettings;
import org.gatun.engine.config.model.NodeEntry;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.transport.datagram.UdpSockets;
import org.gatun.engine.transport.knet.KnetProtocol;
import org.gatun.natives.knet.KnetHandle;
import org.gatun.natives.linux.Errno;
import org.slf4j.Logger;

/**
 * Reconciles libknet's hosts and links with the configuration. A failed libknet call is logged and does not stop the
 * other changes. Links that could not be added, for example for lack of memory or file descriptors, are retried with
 * exponential backoff. Confined to the ring thread, except for {@link #links()}.
 */
final class KnetTopology {
    private static final Logger LOG = Loggers.get("TOTEM");

    private static final int GLOBAL_SCOPE = 2;
    private static final long RETRY_NS = 1_000_000_000L;
    private static final long RETRY_MAX_NS = 64 * RETRY_NS;

    /** One link to one node, as configured in libknet. */
    private record Path(int nodeId, int link, int transport, InetAddress source, InetAddress destination, int port) {
        boolean isSameLink(final Path other) {
            return nodeId == other.nodeId && link == other.link;
        }

        boolean sharesSocketWith(final Path other) {
            return transport == other.transport && source.equals(other.source) && port == other.port;
        }
    }

    private final KnetHandle knet;
    private final KnetPacketFilter filter;
    private final int localNodeId;
    private final Map<Integer, Integer> interfaces;
    private final List<Path> paths = new ArrayList<>();
    private volatile List<KnetLink> links = List.of();
    private Map<Path, LinkSettings> desired = Map.of();
    private int policy;
    private boolean isComplete = true;
    private long retryAfterNs;
    private long retryNs;

    /**
     * Creates the manager of a libknet handle's hosts and links.
     *
     * @param filter is notified of each link socket
     * @param interfaces the current interface index of each link, by link number
     */
    KnetTopology(
            final KnetHandle knet,
            final KnetPacketFilter filter,
            final int localNodeId,
            final Map<Integer, Integer> interfaces) {
        this.interfaces = interfaces;
        this.knet = knet;
        this.filter = filter;
        this.localNodeId = localNodeId;
    }

    /**
     * Returns all links, sorted by node id and link number. The list is a new instance after each change. Thread-safe.
     */
    List<KnetLink> links() {
        return links;
    }

    private void publishLinks() {
        links = paths.stream()
                .map(path -> new KnetLink(path.nodeId, path.link))
                .sorted()
                .toList();
    }

    /** Applies a configuration: removes obsolete links, updates the remaining ones and adds new ones. */
    void apply(final TotemSettings settings) {
        KnetProtocol.logLinks(settings);
        desired = desired(settings);
        policy = policy(settings.knet().linkMode());
        for (final Path path : List.copyOf(paths)) {
            if (path.nodeId != localNodeId && desired.keySet().stream().noneMatch(path::isSameLink)) {
                remove(path);
            }
        }
        desired.forEach((path, link) -> {
            if (path.nodeId != localNodeId && !isMissing(path)) {
                tune(path, link);
            }
        });
        addMissing();
        retryAfterNs = 0;
    }

    /**
     * Moves a link to its current interface, if its address is link-local. libknet cannot change a link's address, and
     * closes the socket only with the last link that shares it, so the links to all nodes are removed first.
     */
    void rebind(final int link) {
        for (final Path path : List.copyOf(paths)) {
            if (path.link == link && path.nodeId != localNodeId && UdpSockets.needsScope(path.source)) {
                remove(path);
            }
        }
        addMissing();
        retryAfterNs = 0;
    }

    private boolean isMissing(final Path path) {
        return paths.stream().noneMatch(path::isSameLink);
    }

    private void addMissing() {
        desired.forEach((path, link) -> {
            if (isMissing(path)) {
                add(path, link);
            }
        });
        isComplete = desired.keySet().stream().noneMatch(this::isMissing);
    }

    /** Retries adding missing links when the backoff has expired, and returns the amount of work done. */
    int doWork(final long nowNs) {
        if (isComplete) {
            return 0;
        }
        if (retryAfterNs == 0) {
            retryAfterNs = RETRY_NS;
        } else if (retryNs - nowNs > 0) {
            return 0;
        } else {
            addMissing();
            retryAfterNs = Math.min(2 * retryAfterNs, RETRY_MAX_NS);
        }
        retryNs = nowNs + retryAfterNs;
        return 1;
    }

    /** Returns when {@link #doWork} is next due, or {@link Long#MAX_VALUE} if no link is missing. */
    long nextDeadlineNs() {
        return isComplete ? Long.MAX_VALUE : retryNs;
    }

    /** Removes all links and hosts, including the local node. */
    void clear() {
        isComplete = true;
        List.copyOf(paths).forEach(this::remove);
    }

    /**
     * Returns the configured links in creation order: by link number, then in nodelist order. The local node gets one
     * loopback link.
     */
    private Map<Path, LinkSettings> desired(final TotemSettings settings) {
        final Map<Path, LinkSettings> desired = new LinkedHashMap<>();
        boolean loopback = false;
        for (final LinkSettings link : settings.links()) {
            for (final NodeEntry node : settings.nodes()) {
                final InetAddress address = node.addresses().get(link.link());
                if (link.bindAddress() == null || address == null) {
                    continue;
                }
                if (node.nodeId() != localNodeId) {
                    final int transport = link.knetSctp() ? KnetHandle.TRANSPORT_SCTP : KnetHandle.TRANSPORT_UDP;
                    desired.put(
                            new Path(node.nodeId(), link.link(), transport, link.bindAddress(), address, link.port()),
                            link);
                } else if (!loopback) {
                    loopback = true;
                    desired.put(
                            new Path(localNodeId, 0, KnetHandle.TRANSPORT_LOOPBACK, address, address, link.port()),
                            link);
                }
            }
        }
        return desired;
    }

    private void add(final Path path, final LinkSettings link) {
        final int node = path.nodeId;
        if (!hasLinkTo(node)) {
            if (!check("knet_host_add", path, knet.addHost(node))) {
                return;
            }
            check("knet_host_set_policy", path, knet.setPolicy(node, policy));
        }
        final int result =
                knet.setLink(node, path.link, path.transport, path.source, path.destination, path.port, scope(path));
        if (!check("knet_link_set_config", path, result)) {
            removeNodeWithoutLinks(path);
            return;
        }
        // Links with the same local address share one socket.
        if (path.transport == KnetHandle.TRANSPORT_UDP && paths.stream().noneMatch(path::sharesSocketWith)) {
            filter.add(new InetSocketAddress(path.source, path.port));
        }
        paths.add(path);
        tune(path, link);
        check("knet_link_set_enable", path, knet.enableLink(node, path.link));
        publishLinks();
    }

    private void tune(final Path path, final LinkSettings link) {
        check("knet_link_set_priority", path, knet.setPriority(path.nodeId, path.link, link.knetPriority()));
        check(
                "knet_link_set_ping_timers",
                path,
                knet.setPingTimers(
                        path.nodeId,
                        path.link,
                        link.knetPingInterval(),
                        link.knetPingTimeout(),
                        link.knetPingPrecision()));
        check("knet_link_set_pong_count", path, knet.setPongCount(path.nodeId, path.link, link.knetPongCount()));
    }

    private void remove(final Path path) {
        check("knet_link_set_enable", path, knet.disableLink(path.nodeId, path.link));
        check("knet_link_clear_config", path, knet.clearLink(path.nodeId, path.link));
        paths.remove(path);
        publishLinks();
        removeNodeWithoutLinks(path);
    }

    private boolean hasLinkTo(final int nodeId) {
        return paths.stream().anyMatch(path -> path.nodeId == nodeId);
    }

    private void removeNodeWithoutLinks(final Path path) {
        if (!hasLinkTo(path.nodeId)) {
            check("knet_host_remove", path, knet.removeHost(path.nodeId));
        }
    }

    private static boolean check(final String call, final Path path, final int result) {
        if (result < 0) {
            LOG.error(
                    "{} of node {} for link {} failed: {} ({})",
                    call,
                    path.nodeId,
                    path.link,
                    Errno.strerror(-result),
                    -result);
        }
        return result >= 0;
    }

    private static int policy(final String linkMode) {
        return switch (linkMode) {
            case "active" -> KnetHandle.POLICY_ACTIVE;
            case "rr" -> KnetHandle.POLICY_RR;
            default -> KnetHandle.POLICY_PASSIVE;
        };
    }

    /**
     * Returns the interface index of a link-local address. Other addresses need no scope id and get the value that C
     * corosync shows.
     */
    private int scope(final Path path) {
        return UdpSockets.needsScope(path.source) ? interfaces.getOrDefault(path.link, 0) : GLOBAL_SCOPE;
    }
}
