package org.gatun.engine.transport.knet;

import java.lang.foreign.MemorySegment;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import org.gatun.engine.config.model.IpAddressFormatter;
import org.gatun.engine.config.model.LinkSettings;
import org.gatun.engine.config.model.SessionSettings;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.log.LogMarkers;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.totem.ExitNotice;
import org.gatun.engine.totem.TotemTransport;
import org.gatun.engine.totem.TransportControl;
import org.gatun.engine.totem.TransportListener;
import org.gatun.engine.transport.KeyRotation;
import org.gatun.engine.transport.KnetLinkStatusSource;
import org.gatun.engine.transport.RejectedSources;
import org.gatun.engine.transport.TransportFailedException;
import org.gatun.engine.transport.UdpEndpoint;
import org.gatun.engine.transport.knet.crypto.FrameSealer;
import org.gatun.engine.transport.knet.crypto.KeyRing;
import org.gatun.engine.transport.knet.crypto.SenderKeys;
import org.gatun.engine.transport.knet.frame.Compression;
import org.gatun.engine.transport.knet.frame.KnetCounters;
import org.gatun.engine.transport.knet.frame.KnetFrame;
import org.gatun.engine.transport.knet.link.ControlFrameSender;
import org.gatun.engine.transport.knet.link.KnetPeer;
import org.gatun.engine.transport.knet.link.LinkMonitor;
import org.gatun.engine.transport.knet.link.LinkQualityMonitor;
import org.gatun.engine.transport.knet.link.LinkSocket;
import org.gatun.engine.transport.knet.link.LinkTable;
import org.gatun.engine.transport.knet.link.MtuProber;
import org.gatun.engine.transport.knet.port.DatagramNetwork;
import org.gatun.engine.transport.knet.session.SessionManager;
import org.gatun.natives.memory.SegmentView;
import org.slf4j.Logger;

/**
 * One node of the knet protocol, driven by {@link #onDatagram}, {@link #doWork} and the ring's sends. Any of these may
 * change {@link #nextDeadlineNs}. Link state selects links and is never reported to the ring.
 *
 * <p>Confined to the ring thread, except for {@link #keyRotation}. Allocates nothing per message
 * unless compression is on.
 */
public class KnetProtocol implements TotemTransport, TransportControl, AutoCloseable {
    /** Receives the messages of channels other than the ring's. */
    @FunctionalInterface
    public interface ChannelListener {
        /** Receives one message of a channel other than the ring's. The bytes are valid only during the call. */
        void onMessage(int channel, MemorySegment bytes, long offset, int length);
    }

    private static final Logger LOG = Loggers.get("TOTEM");
    /** The retry period under back pressure: no event signals that an interface queue has drained. */
    private static final long RESUME_NS = 1_000_000L;
    /** Keeps {@link #pendingAddressChanges} within the size limit of a cmap value. */
    private static final int PENDING_CHANGES_MAX = 128;

    private final int nodeId;
    private final DatagramNetwork network;
    private final SegmentView token;
    private final SegmentView ringToken = new SegmentView();
    private final LinkTable table;
    private final KnetCounters counters;
    private final FrameSealer sealer;
    private final LinkMonitor monitor;
    private final SessionManager sessions;
    private final LinkQualityMonitor quality;
    private final Compression compression;
    private final FrameSender sender;
    private final FrameReceiver receiver;
    private final TotemSettings initialSettings;
    private TransportListener input;
    private int linkRecoveryMs;
    private ChannelListener channelListener = (channel, bytes, offset, length) -> {};
    private boolean reported;
    private long resumeNs;
    private long nowNs;

    /**
     * Creates the node. No port is opened before {@link #start}.
     *
     * @throws TransportFailedException if the crypto provider lacks the configured cipher or hash
     */
    public KnetProtocol(
            final TotemSettings settings, final SessionSettings sessionSettings, final KnetDependencies ports) {
        initialSettings = settings;
        nodeId = settings.localNode().nodeId();
        network = ports.network();
        final SenderKeys senderKeys = new SenderKeys(ports.random(), ports.handshakes());
        final KeyRing keys;
        try {
            keys = new KeyRing(ports.crypto(), ports.random(), settings.knet().crypto(), sessionSettings.mode());
        } catch (final GeneralSecurityException e) {
            throw cryptoUnavailable(e);
        }
        counters = new KnetCounters(ports.stopwatch());
        sealer = new FrameSealer(keys, senderKeys, counters);
        token = new SegmentView(ports.memory().allocate(KnetFrame.MESSAGE_MAX, 64));
        table = new LinkTable(network, ports.memory(), nodeId);
        compression = new Compression(counters);

        final ControlFrameSender control = new ControlFrameSender(ports.memory(), ports.random(), nodeId, sealer);
        quality = new LinkQualityMonitor(table, control);
        monitor = new LinkMonitor(table, control, new MtuProber(table, keys, control), quality, () -> input);
        sender = new FrameSender(ports.memory(), nodeId, table, sealer, monitor, control, compression);
        sessions = new SessionManager(
                settings,
                sessionSettings,
                ports.random(),
                ports.handshakes(),
                table,
                sealer,
                control,
                monitor,
                counters);
        receiver = new FrameReceiver(
                ports.memory(), nodeId, table, sealer, sessions, monitor, compression, () -> input, this::onMessage);
    }

    /** Returns the exception for a crypto provider that is missing or lacks an algorithm. */
    public static TransportFailedException cryptoUnavailable(final GeneralSecurityException cause) {
        return new TransportFailedException(
                "cannot initialize the configured totem.crypto_cipher and totem.crypto_hash: " + cause.getMessage());
    }

    /** Opens the links. The first {@link #doWork} reports to the ring that the interface is up. */
    public void start(final TransportListener ring, final long now) {
        input = Objects.requireNonNull(ring);
        nowNs = now;
        LOG.info(LogMarkers.NOTICE, "Initializing transport (Kronosnet).");
        sessions.start(now);
        apply(initialSettings);
    }

    /** Applies a reloaded configuration, whose nodes, links and addresses may differ. */
    public void reconfigure(final TotemSettings settings) {
        sender.flush();
        sender.discardPendingSends();
        apply(settings);
    }

    private void apply(final TotemSettings settings) {
        compression.configure(settings.knet());
        logLinks(settings);
        table.apply(settings, nowNs);
        tune(settings);
    }

    /** Logs the configured links. Both knet implementations do so at the start and at each reload. */
    public static void logLinks(final TotemSettings settings) {
        for (final LinkSettings link : settings.links()) {
            LOG.info("Configuring link {}", link.link());
            if (link.bindAddress() != null) {
                LOG.info(
                        "Configured link number {}: local addr: {}, port={}",
                        link.link(),
                        IpAddressFormatter.of(link.bindAddress()),
                        link.port());
            }
        }
    }

    /** Applies settings whose nodes and links are those in use. */
    public void tune(final TotemSettings settings) {
        linkRecoveryMs = settings.knetLinkRecoveryMs();
        receiver.setTokenTimeout(settings.parameters().token());
        receiver.blockUnlisted(settings.blockUnlistedIps());
        monitor.configure(settings.knet(), nowNs);
        sessions.configure(settings, nowNs);
    }

    /** Handles a datagram from any link. The bytes may be anything; they and {@code source} are not retained. */
    public void onDatagram(
            final MemorySegment bytes, final long offset, final int length, final UdpEndpoint source, final long now) {
        nowNs = now;
        if (ExitNotice.matches(bytes, offset, length)) {
            // An exit notice is sent unencrypted from any address; the ring authenticates it.
            input.onFrame(bytes, offset, length, now);
        } else {
            receiver.onDatagram(bytes, offset, length, source, now);
        }
    }

    private void onMessage(final int channel, final SegmentView bytes, final long offset, final int length) {
        if (channel != KnetFrame.RING) {
            channelListener.onMessage(channel, bytes.segment(), offset, length);
        } else if (length >= TotemTransport.HEADER_LENGTH) {
            final int target = bytes.getInt(offset + TotemTransport.TARGET_NODE_ID);
            if (target == nodeId) {
                sealer.followToken();
            }
            if (target == 0 || target == nodeId) {
                input.onFrame(bytes.segment(), offset, length, nowNs);
            }
        }
    }

    /** Sets the time of the calls that carry none, such as the sends. Back pressure that they meet counts from it. */
    public void advanceTo(final long now) {
        nowNs = now;
        monitor.advanceTo(now);
        if (!sender.isBackPressured()) {
            resumeNs = now + RESUME_NS;
        }
    }

    /** Runs the tasks that are due and returns the amount of work done, or 0 if idle. */
    public int doWork(final long now) {
        advanceTo(now);
        int work = 0;
        if (!reported && input != null && network.mayStartRing()) {
            reported = true;
            input.onInterfaceChange(/* up= */ true, now);
            work++;
        }
        if (receiver.isReplayDue()) {
            receiver.replay(now);
            work++;
        }
        // Pings go first: back-pressured data would fill the queue again.
        if (monitor.doWork(now)) {
            work++;
        }
        if (sessions.doWork(now)) {
            work++;
        }
        if (quality.doWork(now)) {
            work++;
        }
        if (sender.isBackPressured() && resumeNs - now <= 0) {
            resumeNs = now + RESUME_NS;
            sender.resume();
            work++;
        }
        return work;
    }

    /** Returns when {@link #doWork} is due next, which may be in the past. */
    public long nextDeadlineNs() {
        if ((!reported && network.mayStartRing()) || receiver.isReplayDue()) {
            return nowNs;
        }
        final long nextNs =
                Math.min(Math.min(monitor.nextDeadlineNs(), quality.nextDeadlineNs()), sessions.nextDeadlineNs());
        return sender.isBackPressured() ? Math.min(nextNs, resumeNs) : nextNs;
    }

    /** Sets the listener for channels other than the ring's. Without one, their messages are dropped. */
    public void setChannelListener(final ChannelListener listener) {
        channelListener = Objects.requireNonNull(listener);
    }

    /**
     * Sends a message on a channel other than the ring's, now. It is dropped under back pressure, or if the node is not
     * configured.
     *
     * @param to a node id, or 0 for all peers
     */
    public void sendOnChannel(final int channel, final int to, final MemorySegment bytes, final int length) {
        final KnetPeer peer = table.peer(to);
        sender.flush();
        if (!sender.isBackPressured() && (to == 0 || peer != null)) {
            sender.send(peer, channel, bytes, 0, length);
            sender.flush();
        }
    }

    /** Returns the key rotation control. */
    public KeyRotation keyRotation() {
        return sealer.keys();
    }

    /** Returns a view of the links' state and statistics. */
    public KnetLinkStatusSource knetLinks() {
        return new JavaKnetLinkStatus(nodeId, table, sealer.keys(), counters, sender.loopbackCounters());
    }

    /** Returns the number of received datagrams that were invalid or from unknown senders. */
    public long rxDropped() {
        return receiver.dropped();
    }

    /** Returns the recent reasons for dropping the datagrams of peers; see {@link RejectedSources#format}. */
    public String rejectedSources(final long now) {
        return receiver.rejections.sources.format(now);
    }

    /** See {@code RingTransport.addressChangeObstacle}. */
    public String addressChangeObstacle() {
        return Arrays.stream(table.peers())
                .filter(KnetPeer::isReachableWithLibknet)
                .map(peer -> "node " + peer.nodeId + " runs C corosync or libknet")
                .findFirst()
                .orElse("");
    }

    /** See {@code RingTransport.pendingAddressChanges}. */
    public String pendingAddressChanges(final IntPredicate nodeIds) {
        return table.links().stream()
                .filter(link -> link.migration.isPending() && nodeIds.test(link.peer.nodeId))
                .map(link -> link.migration.describe())
                .limit(PENDING_CHANGES_MAX)
                .collect(Collectors.joining(", "));
    }

    /** Returns the number of data frames that the local host failed to send. */
    public long txDropped() {
        return table.txDropped();
    }

    /**
     * Returns each peer's share of the receive buffer, in bytes. Every peer may send once before this node gets the
     * token.
     */
    @Override
    public int receiveBufferBytes() {
        return network.receiveBufferBytes() / Math.max(1, table.peers().length);
    }

    @Override
    public int maxUnfragmentedLength() {
        return table.peers().length == 0 ? Integer.MAX_VALUE : sender.maxPayload();
    }

    @Override
    public int linkRecoveryMs() {
        return linkRecoveryMs;
    }

    @Override
    public boolean isConfigured(final int id) {
        return id == nodeId || table.peer(id) != null;
    }

    @Override
    public void multicast(final MemorySegment segment, final long offset, final int length) {
        sender.send(null, KnetFrame.RING, segment, offset, length);
    }

    @Override
    public void sendToken(final int to, final MemorySegment segment, final long offset, final int length) {
        final KnetPeer peer = table.peer(to);
        if (peer != null) {
            if (sender.refersTo(token.segment())) {
                sender.flush();
            }
            token.putBytes(0, ringToken.wrap(segment), offset, length);
            token.putInt(TotemTransport.TARGET_NODE_ID, to);
            sender.send(peer, KnetFrame.RING, token.segment(), 0, length);
        }
    }

    @Override
    public void useAllLinks() {
        sender.flush();
        table.useAllLinks();
    }

    @Override
    public void useLinkPolicy() {
        sender.flush();
        table.useLinkPolicy();
    }

    @Override
    public void onJoinAwaited(final int nodeId) {
        monitor.expedite(nodeId, nowNs);
    }

    @Override
    public void onLossSuspected() {
        quality.onLossSuspected(nowNs);
    }

    @Override
    public void onRetransmit() {
        quality.onLossSuspected(nowNs);
        monitor.onDataLoss(nowNs);
        for (final LinkSocket socket : table.sockets()) {
            socket.port.disableSegmentation();
        }
    }

    @Override
    public void flush() {
        sender.flush();
    }

    @Override
    public boolean isBackPressured() {
        return sender.isBackPressured();
    }

    @Override
    public void discardPendingSends() {
        sender.discardPendingSends();
    }

    @Override
    public boolean discardPending() {
        return network.discardReceived();
    }

    /** Flushes, closes the sessions and all ports, and erases the session keys. */
    @Override
    public void close() {
        sender.flush();
        sessions.close();
        table.close();
    }
}
