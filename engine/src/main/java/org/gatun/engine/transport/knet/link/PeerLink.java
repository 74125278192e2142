package org.gatun.engine.transport.knet.link;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.Objects;
import org.gatun.engine.config.model.LinkSettings;
import org.gatun.engine.transport.UdpEndpoint;

/** The state of one link to one peer. Not thread-safe, but any thread may read the counters. */
public final class PeerLink {
    private static final int HEADERS_IPV4 = 28;
    private static final int HEADERS_IPV6 = 48;
    static final int ETHERNET_MTU = 1500;
    private static final long MIN_BACKOFF_NS = 1_000_000L;

    public final KnetPeer peer;
    public final LinkHealth health;
    public final PathMtuDiscovery mtu;
    public final LinkQuality quality = new LinkQuality();
    final LinkCapacity capacity = new LinkCapacity();
    public final RttEstimator rtt = new RttEstimator();
    public final BlackHoleDetector blackHole = new BlackHoleDetector(new RetransmitTimer(this));
    public final LinkCounters counters = new LinkCounters();
    final DuplicateNodeDetector duplicates = new DuplicateNodeDetector();
    public final PathMigration migration;
    /** The local socket used for sending. Only the {@link #migration} changes it and the destination. */
    public LinkSocket socket;

    public InetAddress destination;
    public UdpEndpoint endpoint;
    /** Differs between links, and between the two ends of one. */
    final int jitterSeed;
    /** The last result of {@link #backOff}, or 0 after a successful send. */
    long backoffNs;
    /** The most recently logged MTU, in payload bytes per datagram. */
    int loggedMtu;
    /** A ping whose pong was back-pressured, or {@code null}. */
    byte[] unansweredPing;
    /** The number of quality pings received, which tells the peer the direction of a loss. */
    int qualityPingsReceived;
    /** Whether the configured link policy sends data on this link, always or in turn. */
    public boolean inUse;
    /** Whether the log's last word is that this link is degraded, but still in use. */
    boolean isLoggedAsUsed;

    private LinkSettings settings;

    PeerLink(
            final KnetPeer peer,
            final LinkSettings settings,
            final LinkSocket socket,
            final InetAddress destination,
            final long nowNs) {
        this.peer = peer;
        this.settings = settings;
        this.socket = socket;
        this.destination = destination;
        this.health = new LinkHealth(settings, nowNs);
        this.mtu = new PathMtuDiscovery(new RetransmitTimer(this), ETHERNET_MTU - headerBytes(), nowNs);
        this.jitterSeed = Objects.hash(settings.bindAddress(), destination);
        this.endpoint = socket.port.endpoint(destination);
        this.migration = new PathMigration(this);
    }

    void tune(final LinkSettings newSettings) {
        settings = newSettings;
        health.tune(newSettings);
    }

    public int number() {
        return settings.link();
    }

    /** Returns the UDP port, which is the same at both ends. */
    public int port() {
        return settings.port();
    }

    /** Returns the link priority; higher values are preferred. */
    int priority() {
        return settings.knetPriority();
    }

    /** Returns the retransmission timeout in nanoseconds. It is at most the ping timeout, since later pongs do not count. */
    long retransmitTimeoutNs() {
        return Math.min(rtt.timeoutNs(), Math.max(RttEstimator.MIN_MARGIN_NS, health.timeoutNs()));
    }

    /**
     * Returns the nanoseconds after which to retry a back-pressured ping or pong. The delay doubles each time, up to
     * the ping interval, because a packet filter or traffic shaper may never accept the datagram.
     */
    long backOff() {
        backoffNs = Math.min(Math.max(MIN_BACKOFF_NS, 2 * backoffNs), health.intervalNs());
        return backoffNs;
    }

    /** Returns the bytes that the IP and UDP headers add to a datagram, on the current or the configured path. */
    int headerBytes() {
        final boolean isIpv6 = destination instanceof Inet6Address || settings.bindAddress() instanceof Inet6Address;
        return isIpv6 ? HEADERS_IPV6 : HEADERS_IPV4;
    }
}
