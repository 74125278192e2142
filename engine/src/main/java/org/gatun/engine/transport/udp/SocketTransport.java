package org.gatun.engine.transport.udp;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.List;
import java.util.Objects;
import org.gatun.engine.config.model.IpAddressFormatter;
import org.gatun.engine.config.model.LinkSettings;
import org.gatun.engine.config.model.NodeEntry;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.config.model.TransportKind;
import org.gatun.engine.log.LogMarkers;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.log.RateLimiter;
import org.gatun.engine.totem.ExitNotice;
import org.gatun.engine.totem.TransportListener;
import org.gatun.engine.transport.DatagramBatch;
import org.gatun.engine.transport.LocalInterface;
import org.gatun.engine.transport.RejectedSources;
import org.gatun.engine.transport.RingTransport;
import org.gatun.engine.transport.TransportFailedException;
import org.gatun.engine.transport.datagram.BatchSender;
import org.gatun.engine.transport.datagram.ReceiveBatch;
import org.gatun.engine.transport.datagram.SendFailureDetector;
import org.gatun.engine.transport.datagram.SocketEndpoint;
import org.gatun.engine.transport.datagram.UdpSockets;
import org.gatun.engine.transport.udp.MemberTable.Member;
import org.gatun.natives.linux.Errno;
import org.gatun.natives.linux.LinuxException;
import org.slf4j.Logger;

/**
 * Base class of the {@code udpu} and {@code udp} transports: batched I/O, the member table, and the opening and closing
 * of the sockets. Confined to the ring thread, but may be constructed and started on another thread beforehand.
 *
 * <p>The sockets follow the {@linkplain #setInterface interface}:
 * <pre>
 *  interface                     in a ring with other nodes  otherwise
 *  up, as bound                  nothing                     nothing
 *  up, new index or needs join   reopen the sockets          reopen the sockets, report up
 *  up, with another address      nothing                     reopen the sockets, report up
 *  down or missing               nothing                     close the sockets, report down
 * </pre>
 * An outage therefore changes the membership only if the token is lost, as in C corosync. Only changes are reported.
 * While the sockets are closed, the node forms a ring by itself. {@code udpu} fails if the interface is down at startup.
 *
 * <p>At startup a failed bind is retried after 100, 200, … 1000 ms and is then fatal, as in C corosync, but without
 * blocking the thread. Once the sockets have been open, retries continue every second indefinitely.
 */
public abstract class SocketTransport implements RingTransport {
    static final Logger LOG = Loggers.get("TOTEM");

    private static final long MS = 1_000_000L;
    private static final long FIRST_CHECK_NS = 100 * MS;
    private static final long BIND_RETRY_NS = 100 * MS;
    private static final int BIND_RETRIES = 10;
    private static final long NEVER = Long.MAX_VALUE;

    /** The number of the only link that these transports use. */
    private static final int LINK = 0;

    private static final long WARNING_INTERVAL_NS = 60_000 * MS;

    final int localNodeId;
    /** The link's settings at startup. */
    final LinkSettings link;

    final Arena arena = Arena.ofShared();
    final MemberTable members = new MemberTable();
    private final SendFailureDetector sendFailures = new SendFailureDetector(System::nanoTime);
    final BatchSender sender = new BatchSender(arena, sendFailures);
    private final DatagramBatch queued = new DatagramBatch(_ -> {});
    private final RejectedSources rejectedSources = new RejectedSources();
    private final RateLimiter warningLimit = new RateLimiter(BIND_RETRIES, WARNING_INTERVAL_NS);

    /** See {@link #requireOwnAddress}. */
    boolean needsOwnAddress;

    private int port;
    private boolean blockUnlistedIps;
    private TransportListener input;
    private int epollFd = -1;
    private long epollData;
    private boolean interfaceKnown;
    /** The current interface, or {@code null} if there is none. */
    private LocalInterface current;
    /** The interface on which the sockets were last opened, or {@code null} if they never were. */
    private LocalInterface bound;

    private boolean needsJoin;
    private boolean open;
    private int bindFailures;
    private Boolean reportedUp;
    private boolean linkLogged;
    /** Whether the ring has other members, and has not lost its token. */
    private boolean inRing;

    /** When {@link #check} is due, or {@link #NEVER}. */
    private long checkNs = NEVER;

    private long lastNowNs;
    /** The number of datagrams dropped for their length or because of {@code block_unlisted_ips}. */
    private long rxDropped;
    /** The number of frames not sent because the interface was down. */
    private long unsent;

    SocketTransport(final TotemSettings settings) {
        this.localNodeId = settings.localNode().nodeId();
        this.link = settings.links().getFirst();
        this.port = link.port();
        this.blockUnlistedIps = settings.blockUnlistedIps();
    }

    /** Creates the transport of a {@code udpu} or {@code udp} configuration. No socket is opened yet. */
    public static SocketTransport create(final TotemSettings settings) {
        final SocketTransport transport = settings.transport() == TransportKind.UDPU
                ? new UnicastTransport(settings)
                : new MulticastTransport(settings);
        settings.nodes().forEach(transport::addMember);
        return transport;
    }

    @Override
    public final void requireOwnAddress() {
        needsOwnAddress = true;
    }

    /** Starts the transport. The sockets are opened 100 ms later, or as soon as the interface is known. */
    @Override
    public final void start(final TransportListener ring, final long nowNs) {
        input = Objects.requireNonNull(ring);
        lastNowNs = nowNs;
        LOG.info(LogMarkers.NOTICE, "Initializing transport (UDP/IP {}).", usesIpMulticast() ? "Multicast" : "Unicast");
        checkNs = nowNs + FIRST_CHECK_NS;
    }

    @Override
    public final void register(final int epollDescriptor, final long data, final Runnable wake) {
        epollFd = epollDescriptor;
        epollData = data;
    }

    /** Reads one batch from each socket, and preserves each socket's order. */
    @Override
    public final int receive(final long data, final long nowNs) {
        lastNowNs = nowNs;
        return open ? receiveAll(nowNs) : 0;
    }

    @Override
    public final void advanceTo(final long nowNs) {
        lastNowNs = nowNs;
    }

    /** Opens or closes the sockets if that is due. */
    @Override
    public final int doWork(final long nowNs) {
        lastNowNs = nowNs;
        if (checkNs > nowNs) {
            return 0;
        }
        checkNs = NEVER;
        check(nowNs);
        return 1;
    }

    @Override
    public final long nextDeadlineNs() {
        return checkNs;
    }

    @Override
    public final void tune(final TotemSettings settings) {
        blockUnlistedIps = settings.blockUnlistedIps();
    }

    @Override
    public final void reconfigure(final TotemSettings settings) {
        flush();
        tune(settings);
        LOG.info("Configuring link {}", LINK);
        for (final Member member : List.copyOf(members.all()).reversed()) {
            final NodeEntry node = settings.node(member.nodeId());
            if (node == null || node.addresses().get(LINK) == null) {
                members.remove(member.nodeId());
                onMemberChanged(member.nodeId());
                logMember("removing", member.ip());
            }
        }
        settings.nodes().forEach(this::addMember);
        final int oldPort = port;
        port = settings.links().getFirst().port();
        if (open && port != oldPort) {
            // All nodes switch in the same reload, and a token lost in between is retransmitted.
            closeIfOpen();
            check(lastNowNs);
        }
    }

    final int port() {
        return port;
    }

    @Override
    public final long rxDropped() {
        return rxDropped;
    }

    @Override
    public final String rejectedSources(final long nowNs) {
        return rejectedSources.format(nowNs);
    }

    /** Counts a datagram that is dropped for its source address, and records that address if it names a member. */
    final void onUnlisted(final ReceiveBatch batch, final long nowNs) {
        rxDropped++;
        final int nodeId = input().originatorOf(batch.buffer(), batch.offset(), batch.length());
        if (isConfigured(nodeId)) {
            rejectedSources.record(nodeId, RejectedSources.Reason.UNLISTED_ADDRESS, batch.source(), nowNs);
        }
    }

    @Override
    public final String sendFailures() {
        return sendFailures.describe();
    }

    @Override
    public final long txDropped() {
        return sender.failures() + unsent;
    }

    /** Adds a node or changes its address, unless it has none on the link. */
    final void addMember(final NodeEntry node) {
        final InetAddress address = node.addresses().get(LINK);
        final Member before = members.find(node.nodeId());
        if (address == null || (before != null && address.equals(before.ip()))) {
            return;
        }
        if (address instanceof Inet6Address != link.bindAddress() instanceof Inet6Address) {
            throw new IllegalArgumentException("address family differs from that of the bind address: nodeid="
                    + node.nodeId() + ", address=" + IpAddressFormatter.of(address));
        }
        members.put(node.nodeId(), address);
        if (before != null) {
            onMemberChanged(node.nodeId());
            logMember("removing", before.ip());
        }
        logMember("adding new", address);
    }

    @Override
    public final void sendToken(final int nodeId, final MemorySegment segment, final long offset, final int length) {
        final Member member = members.find(nodeId);
        if (member != null && nodeId != localNodeId) {
            queue(member.endpoint(), segment, offset, length);
        }
    }

    @Override
    public final void onRetransmit() {
        sender.suspendSegmentation();
    }

    @Override
    public final boolean isConfigured(final int nodeId) {
        return members.find(nodeId) != null;
    }

    /** Queues a frame for all destinations, after everything queued so far. */
    @Override
    public final void multicast(final MemorySegment segment, final long offset, final int length) {
        if (queued.size() > queued.broadcastCount()) {
            flush();
        }
        queue(null, segment, offset, length);
    }

    private void queue(final SocketEndpoint target, final MemorySegment segment, final long offset, final int length) {
        if (!open) {
            unsent++;
            return;
        }
        if (queued.size() == DatagramBatch.CAPACITY) {
            flush();
        }
        queued.add(target, segment, offset, length);
    }

    @Override
    public final void flush() {
        if (queued.size() > 0) {
            addDestinations(queued);
            if (!sender.send(sendingSocket(), queued)) {
                // The batch points into the ring's buffers, which may change after this call.
                sender.finish(sendingSocket());
            }
            queued.clear();
        }
    }

    @Override
    public final void setInterface(final int number, final LocalInterface local) {
        interfaceKnown = true;
        current = local;
        needsJoin = local != null && local.needsJoin();
        requestCheck();
    }

    @Override
    public final void membershipSize(final int size) {
        inRing = size > 1;
        requestCheck();
    }

    @Override
    public final void ringLost(final long nowNs) {
        inRing = false;
        requestCheck();
    }

    @Override
    public final void close() {
        closeIfOpen();
        checkNs = NEVER;
        arena.close();
    }

    /**
     * Opens the sockets on an interface and registers the receiving ones with {@link #registerSocket}.
     *
     * @throws LinuxException if a step fails; the caller then calls {@link #closeSockets}
     */
    abstract void openSockets(LocalInterface local);

    abstract void closeSockets();

    abstract int sendingSocket();

    abstract int receiveAll(long nowNs);

    abstract void addDestinations(DatagramBatch batch);

    /** Returns whether the current datagram should be passed to the ring, and counts it if it is dropped. */
    abstract boolean accepts(ReceiveBatch batch, long nowNs);

    /** Called after a reload has removed a node or changed its address. */
    void onMemberChanged(final int nodeId) {}

    final TransportListener input() {
        return input;
    }

    final boolean blocksUnlistedIps() {
        return blockUnlistedIps;
    }

    final boolean isOpen() {
        return open;
    }

    /** Registers a socket with the ring thread's epoll instance. */
    final void registerSocket(final int fd) {
        UdpSockets.register(fd, epollFd, epollData);
    }

    /** Passes a received batch to the ring, which may call back into this transport. */
    final void deliver(final ReceiveBatch batch, final long nowNs) {
        while (batch.next()) {
            if (batch.isTruncated()) {
                rxDropped++;
            } else if (ExitNotice.matches(batch.buffer(), batch.offset(), batch.length()) || accepts(batch, nowNs)) {
                // An exit notice authenticates itself, and its sender cannot choose its source address.
                input.onFrame(batch.buffer(), batch.offset(), batch.length(), nowNs);
            }
        }
    }

    private void requestCheck() {
        if (input != null && checkNs == NEVER) {
            checkNs = lastNowNs;
        }
    }

    /** Applies the table in the class comment. */
    private void check(final long nowNs) {
        final boolean up = current != null && current.up();
        final boolean sameAddress = up && bound != null && current.address().equals(bound.address());
        if (!interfaceKnown || (inRing && !sameAddress)) {
            return;
        }
        if (!up) {
            interfaceDown(nowNs);
        } else if (!open || !sameAddress || current.index() != bound.index() || needsJoin) {
            interfaceUp(current, nowNs);
        }
    }

    private void interfaceUp(final LocalInterface local, final long nowNs) {
        closeIfOpen();
        members.setPortAndScope(port, local.index());
        try {
            openSockets(local);
        } catch (final LinuxException e) {
            closeSockets();
            retryBind(local.address(), -e.errno(), nowNs);
            return;
        }
        bindFailures = 0;
        open = true;
        bound = local;
        needsJoin = false;
        report(/* up= */ true, local.address(), nowNs);
    }

    private void interfaceDown(final long nowNs) {
        if (reportedUp == null && (needsOwnAddress || !usesIpMulticast())) {
            throw new TransportFailedException(
                    "no local interface that is up has this node's ring0_addr or bindnetaddr: address="
                            + IpAddressFormatter.of(link.bindAddress()));
        }
        closeIfOpen();
        bindFailures = 0;
        report(/* up= */ false, link.bindAddress(), nowNs);
    }

    private void retryBind(final InetAddress address, final int error, final long nowNs) {
        bindFailures++;
        if (bindFailures > BIND_RETRIES && reportedUp == null) {
            throw new TransportFailedException("cannot open the ring sockets: address=" + IpAddressFormatter.of(address)
                    + ", port=" + port + ", " + Errno.describe("bind", error));
        }
        if (warningLimit.permits(nowNs)) {
            LOG.warn(
                    "Cannot open the ring sockets, will retry: address={}, port={}, attempt={}, {}",
                    IpAddressFormatter.of(address),
                    port,
                    bindFailures,
                    Errno.describe("bind", error));
        }
        checkNs = nowNs + Math.min(bindFailures, BIND_RETRIES) * BIND_RETRY_NS;
    }

    private void report(final boolean up, final InetAddress address, final long nowNs) {
        if (reportedUp == null || reportedUp != up) {
            reportedUp = up;
            if (up) {
                LOG.info(LogMarkers.NOTICE, "The network interface [{}] is now up.", IpAddressFormatter.of(address));
            } else {
                LOG.info(LogMarkers.NOTICE, "The network interface [{}] is down.", IpAddressFormatter.of(address));
            }
            input.onInterfaceChange(up, nowNs);
            if (up && !linkLogged) {
                logLink();
            }
        }
    }

    private void logLink() {
        linkLogged = true;
        LOG.info("Configuring link {}", LINK);
        members.all().forEach(member -> logMember("adding new", member.ip()));
    }

    private void logMember(final String what, final InetAddress address) {
        if (linkLogged && !usesIpMulticast()) {
            LOG.info(LogMarkers.NOTICE, "{} UDPU member {{}}", what, IpAddressFormatter.of(address));
        }
    }

    private void closeIfOpen() {
        if (open) {
            flush();
            open = false;
            closeSockets();
        }
    }
}
