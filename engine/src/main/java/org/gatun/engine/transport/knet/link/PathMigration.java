package org.gatun.engine.transport.knet.link;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import org.gatun.engine.config.model.IpAddressFormatter;
import org.gatun.engine.config.model.NodeEntry;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.transport.UdpEndpoint;
import org.gatun.engine.transport.knet.frame.KnetFrame;
import org.slf4j.Logger;

/**
 * Moves one link to the addresses of a reloaded configuration while it carries traffic. A <i>path</i> is a local and a
 * remote address. The link sends on its <i>current</i> path, and receives on all paths that it holds. While it holds
 * more than one, it sends challenges on the <i>configured</i> path. The invariants are:
 *
 * <ol>
 *   <li>Paths come only from the configuration. A node answers a challenge only for its configured path, and on it.
 *   <li>A path becomes current only on the answer to a recent challenge that names both its addresses. It therefore
 *       works in both directions, and a replayed frame cannot validate another path or a later configuration.
 *   <li>A node holds each path on which it has sent or answered, until the peer reports that it sends on the configured
 *       one. Each node therefore receives on its peer's current path, in whichever order they reload.
 * </ol>
 *
 * <pre>
 *  state      event                                      next state
 *  any        a reload configures another path           STABLE if only that path is held, otherwise PROBING
 *  PROBING    an answer; the peer sends on another path  PROBING; the configured path becomes current
 *  PROBING    an answer; the peer sends on this path     DRAINING; the configured path becomes current
 *  PROBING    three seconds have passed                  PROBING; a warning is logged
 *  DRAINING   the ping timeout has passed                STABLE; all other paths are released
 * </pre>
 *
 * <p>Source: RFC 9000, sections 8.2 and 9. Confined to the ring thread.
 */
public final class PathMigration {
    private static final Logger LOG = Loggers.get("KNET");
    private static final long WARNING_NS = 3_000_000_000L;
    private static final long NEVER = Long.MAX_VALUE;

    private final PeerLink link;
    private final RetransmitTimer timer;
    private final List<Path> paths = new ArrayList<>();
    private Path configured;
    /** Whether the peer may be sending on the configured path. That is so for all other held paths. */
    private boolean isShared = true;

    private long configuredNs;
    private long warningNs = NEVER;
    /** The end of DRAINING, which lets the datagrams in flight on the other paths arrive. */
    private long releaseNs = NEVER;

    private String localKey;
    private String peerKey;

    /** The ids are hashes of the source and destination of the frames that this node sends, and that the peer sends. */
    record Path(LinkSocket socket, InetAddress destination, UdpEndpoint endpoint, int outboundId, int inboundId) {
        Path(final LinkSocket socket, final InetAddress to, final UdpEndpoint endpoint) {
            final InetAddress from = socket.address();
            this(socket, to, endpoint, name(from, to).hashCode(), name(to, from).hashCode());
        }
    }

    /** Starts in STABLE, with the link's current path. */
    PathMigration(final PeerLink link) {
        this.link = link;
        timer = new RetransmitTimer(link);
        configured = new Path(link.socket, link.destination, link.endpoint);
        paths.add(configured);
    }

    private static String name(final InetAddress from, final InetAddress to) {
        return IpAddressFormatter.of(from) + " -> " + IpAddressFormatter.of(to);
    }

    /** Sets the configured path, from the socket of the local node to the address of the peer. */
    void configure(final LinkSocket socket, final NodeEntry local, final NodeEntry peer, final long nowNs) {
        localKey = local.addressKey(link.number());
        peerKey = peer.addressKey(link.number());
        final InetAddress destination = peer.addresses().get(link.number());
        final Path path = paths.stream()
                .filter(held -> held.socket == socket && held.destination.equals(destination))
                .findFirst()
                .orElseGet(() -> new Path(socket, destination, socket.port.endpoint(destination)));
        if (path != configured) {
            if (!isShared) {
                paths.remove(configured);
            }
            isShared = paths.remove(path);
            paths.add(path);
            configured = path;
            configuredNs = nowNs;
            warningNs = nowNs + WARNING_NS;
            releaseNs = NEVER;
            timer.reset();
        }
    }

    /** Returns false in STABLE. */
    public boolean isPending() {
        return paths.size() > 1;
    }

    /** Returns the keys of the addresses that are being changed. The link must not be in STABLE. */
    public String pendingKeys() {
        final boolean isLocal = paths.stream().anyMatch(path -> path.socket != configured.socket);
        final boolean isRemote = paths.stream().anyMatch(path -> !path.destination.equals(configured.destination));
        return isLocal && isRemote ? localKey + " and " + peerKey : isLocal ? localKey : peerKey;
    }

    boolean holds(final LinkSocket socket) {
        return paths.stream().anyMatch(path -> path.socket == socket);
    }

    /** Returns whether the source is the remote address of a held path. Allocation-free. */
    public boolean accepts(final UdpEndpoint source) {
        for (int i = 0; i < paths.size(); i++) {
            if (paths.get(i).endpoint.hasSameIp(source)) {
                return true;
            }
        }
        return false;
    }

    /** Runs the timers, and returns when they are due next. The link must not be in STABLE. */
    long doWork(final ControlFrameSender control, final LinkTable table, final long nowNs) {
        if (releaseNs <= nowNs) {
            paths.removeIf(path -> path != configured);
            table.closeUnusedSockets();
            LOG.info("Address change of link {} to node {} is complete", link.number(), link.peer.nodeId);
            return NEVER;
        }
        if (releaseNs != NEVER) {
            return releaseNs;
        }
        if (warningNs <= nowNs) {
            warningNs = NEVER;
            LOG.warn(
                    "Keeping the old addresses: the change of {} is incomplete, because node {} does not answer on {}",
                    pendingKeys(),
                    link.peer.nodeId,
                    name(configured.socket.address(), configured.destination));
        }
        if (timer.poll(nowNs)) {
            // The instance id makes the nonce unpredictable, and ties it to this process.
            control.sendOnPath(link, configured, KnetFrame.PATH_CHALLENGE, control.instance() + nowNs);
        }
        return Math.min(warningNs, timer.deadlineNs());
    }

    /**
     * Handles a challenge or an answer, which may be a replay.
     *
     * @return true if the current path has changed
     */
    boolean onFrame(final ControlFrameSender control, final byte[] frame, final UdpEndpoint source, final long nowNs) {
        final boolean isPing = KnetFrame.type(frame) == KnetFrame.PING;
        // libknet has one path, and echoes a challenge without checking it. That suffices for a link that is down.
        final boolean isEcho = !isPing && frame[KnetFrame.TIMED] == KnetFrame.PATH_CHALLENGE;
        if (KnetFrame.getLong(frame, KnetFrame.PATH) != (isEcho ? configured.outboundId : configured.inboundId)
                || !configured.endpoint.hasSameIp(source)
                || isEcho && link.health.isUp()) {
            return false;
        }
        final boolean isCurrent = link.endpoint == configured.endpoint;
        final long nonce = KnetFrame.getLong(frame, KnetFrame.NONCE);
        if (isPing) {
            isShared = true;
            control.sendOnPath(link, configured, isCurrent ? KnetFrame.PATH_IN_USE : KnetFrame.PATH_OPEN, nonce);
            if (!isCurrent) {
                timer.reset();
            }
            return false;
        }
        final long ageNs = nowNs - (nonce - control.instance());
        if (!isPending() || ageNs < 0 || ageNs > Math.min(link.health.timeoutNs(), nowNs - configuredNs)) {
            return false;
        }
        if (frame[KnetFrame.TIMED] != KnetFrame.PATH_OPEN) {
            releaseNs = Math.min(releaseNs, nowNs + link.health.timeoutNs());
        }
        if (!isCurrent) {
            isShared = true;
            link.socket = configured.socket;
            link.destination = configured.destination;
            link.endpoint = configured.endpoint;
            // The new path may have a smaller MTU.
            link.mtu.onLinkDown(nowNs);
            link.blackHole.cancel();
        }
        return !isCurrent;
    }
}
