package org.gatun.engine.transport.knet;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.security.GeneralSecurityException;
import java.util.Objects;
import org.gatun.engine.config.AddressText;
import org.gatun.engine.config.GatunSettings;
import org.gatun.engine.config.LinkSettings;
import org.gatun.engine.config.LogMarkers;
import org.gatun.engine.config.TotemSettings;
import org.gatun.engine.totem.TotemInput;
import org.gatun.engine.transport.FrameTarget;
import org.gatun.engine.transport.KnetLinks;
import org.gatun.engine.transport.RingTransport;
import org.gatun.engine.transport.Sealing;
import org.gatun.engine.transport.TransportFailedException;
import org.gatun.engine.transport.datagram.ReceiveBatch;
import org.gatun.engine.transport.datagram.UdpSockets;
import org.gatun.engine.transport.nozzle.Nozzle;
import org.gatun.engine.transport.nozzle.NozzleCarrier;
import org.gatun.natives.linux.Epoll;
import org.gatun.natives.linux.Errno;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code transport: knet} without libknet: the ring's thread reads the sockets of the links itself, opens what comes
 * and seals what goes.
 *
 * <p>The state of links chooses between them, and has no influence on membership. One thread, the ring's.
 */
public final class KnetTransport implements RingTransport {
    private static final Logger LOG = LoggerFactory.getLogger("TOTEM");
    private static final long OPEN_AGAIN_NS = 1_000_000_000L;
    /** No poll tells when an interface's queue has room. */
    private static final long RESUME_NS = 1_000_000L;

    private final Arena arena = Arena.ofShared();
    private final ReceiveBatch receiving = new ReceiveBatch(arena);
    private final MemorySegment token = arena.allocate(KnetFrame.MESSAGE_MAX, 64);
    private final int nodeId;
    private final LinkTable table;
    private final FrameSealing sealing;
    private final LinkKeeper keeper;
    private final Compression compression = new Compression();
    private final FrameSender sender;
    private final FrameReceiver receiver;
    private final DeviceFrames device;
    private final Nozzle nozzle;
    private TotemSettings settings;
    private TotemInput input;
    private int epollFd = -1;
    private long epollData;
    private boolean reported;
    private int room;
    private boolean hasToldRoom;
    private long openAgainNs = Long.MAX_VALUE;
    private long resumeNs;
    private long nowNs;

    /**
     * Nothing is opened before {@link #start}.
     *
     * @param crypto who encrypts and hashes
     * @throws TransportFailedException if that one is not there, or cannot do what the settings say
     */
    public KnetTransport(final TotemSettings settings, final GatunSettings.Crypto crypto) {
        this.settings = Objects.requireNonNull(settings);
        nodeId = settings.localNode().nodeId();
        table = new LinkTable(arena, nodeId);
        try {
            sealing = new FrameSealing(CryptoLibrary.of(crypto), settings.knet().crypto());
        } catch (final GeneralSecurityException e) {
            throw new TransportFailedException(
                "frames cannot be sealed as totem.crypto_cipher and totem.crypto_hash say: "
                + e.getMessage());
        }
        keeper = new LinkKeeper(arena, nodeId, table, sealing);
        sender = new FrameSender(arena, nodeId, table, sealing, keeper, compression);
        device = new DeviceFrames(arena, nodeId, table, sender);
        nozzle = new Nozzle(device, nodeId);
        receiver = new FrameReceiver(arena, table, sealing, keeper, compression, this::onMessage);
    }

    /** Whether settings want what only libknet has: links over SCTP. */
    public static boolean lacks(final TotemSettings settings) {
        return settings.links().stream().anyMatch(LinkSettings::knetSctp);
    }

    @Override
    public void register(final int epollDescriptor, final long data, final Runnable wake) {
        epollFd = epollDescriptor;
        epollData = data;
        device.register(epollDescriptor, data);
    }

    @Override
    public void start(final TotemInput ring, final long now) {
        input = Objects.requireNonNull(ring);
        nowNs = now;
        LOG.info(LogMarkers.NOTICE, "Initializing transport (Kronosnet).");
        apply();
    }

    private void apply() {
        compression.configure(settings.knet());
        receiver.blockUnlisted(settings.blockUnlistedIps());
        for (final LinkSettings link : settings.links()) {
            LOG.info("Configuring link {}", link.link());
            if (link.bindAddress() != null) {
                LOG.info("Configured link number {}: local addr: {}, port={}", link.link(),
                    AddressText.of(link.bindAddress()), link.port());
                if (UdpSockets.isElsewhere(link.bindAddress())) {
                    LOG.warn("link {}: this host does not have its address, so no node reaches it there: address={}",
                        link.link(), AddressText.of(link.bindAddress()));
                }
            }
        }
        table.apply(settings, nowNs);
        openSockets();
        keeper.apply(settings.knet(), nowNs);
        nozzle.apply(settings.knet().nozzle());
    }

    /** Opens the sockets that are not; those that cannot be are tried again. */
    private void openSockets() {
        openAgainNs = Long.MAX_VALUE;
        for (int link = 0; link < KnetFrame.LINKS; link++) {
            final LinkSocket socket = table.socket(link);
            if (socket == null || socket.isOpen()) {
                continue;
            }
            int rc = socket.open();
            if (rc == 0 && epollFd >= 0) {
                rc = Epoll.epollCtl(epollFd, Epoll.EPOLL_CTL_ADD, socket.descriptor(), Epoll.EPOLLIN, epollData | link);
            }
            if (rc < 0) {
                socket.close();
                openAgainNs = nowNs + OPEN_AGAIN_NS;
                if (socket.isFirstFailure()) {
                    LOG.error("link {} cannot be used yet: {}: address={}, port={}", link, Errno.describe("bind", rc),
                        AddressText.of(socket.address()), socket.port());
                }
            }
        }
        measureRoom();
    }

    /** Until a node has the token, each of the others may have sent once. */
    private void measureRoom() {
        room = LinkSocket.BUFFER;
        for (int link = 0; link < KnetFrame.LINKS; link++) {
            final LinkSocket socket = table.socket(link);
            if (socket != null && socket.isOpen()) {
                room = Math.min(room, socket.buffer());
            }
        }
        if (room < LinkSocket.BUFFER && !hasToldRoom) {
            hasToldRoom = true;
            LOG.warn("Long messages are sent more slowly, as this process may have small socket buffers only: bytes={}, wanted={}",
                room, LinkSocket.BUFFER);
        }
        room /= Math.max(1, table.peers().size());
    }

    @Override
    public int room() {
        return room;
    }

    @Override
    public int receive(final long data, final long now) {
        nowNs = now;
        if (((int)data & DeviceFrames.EVENT) != 0) {
            device.take();
            return 1;
        }
        final LinkSocket socket = table.socket((int)data & KnetFrame.LINKS - 1);
        if (socket == null || !socket.isOpen()) {
            return 0;
        }
        final int taken = receiving.receive(socket.descriptor());
        if (taken <= 0) {
            socket.readErrors();
        }
        for (int i = receiving.advance(); i >= 0; i = receiving.advance()) {
            if (!receiving.isTruncated(i)) {
                final int length = receiving.length(i);
                final int segment = receiving.segmentLength(i);
                for (int at = 0; at < length && !receiving.isDiscarded(); at += segment) {
                    receiver.onDatagram(receiving.area(), receiving.offset(i) + at,
                        Math.min(segment, length - at), receiving.names(), receiving.nameOffset(i), now);
                }
            }
        }
        return Math.max(0, taken);
    }

    private void onMessage(final int channel, final MemorySegment bytes, final long offset, final int length) {
        if (channel == KnetFrame.RING && length >= FrameTarget.END) {
            final int target = FrameTarget.get(bytes, offset);
            if (target == 0 || target == nodeId) {
                input.onFrame(bytes, offset, length, nowNs);
            }
        } else if (channel == NozzleCarrier.CHANNEL) {
            device.give(bytes, offset, length);
        }
    }

    @Override
    public int doWork(final long now) {
        nowNs = now;
        int work = 0;
        if (!reported && input != null) {
            reported = true;
            input.onInterfaceChange(true, now);
            work++;
        }
        if (openAgainNs - now <= 0) {
            openSockets();
        }
        // Pings before what waits for room, which would leave none for them.
        final boolean hasKept = keeper.doWork(now);
        if (!sender.isStalled()) {
            resumeNs = now + RESUME_NS;
        } else if (resumeNs - now <= 0) {
            resumeNs = now + RESUME_NS;
            sender.resume();
            work++;
        }
        return hasKept ? work + 1 : work;
    }

    @Override
    public long nextDeadlineNs() {
        final long nextNs = Math.min(keeper.nextDeadlineNs(), openAgainNs);
        return !reported ? nowNs : sender.isStalled() ? Math.min(nextNs, resumeNs) : nextNs;
    }

    @Override
    public void reconfigure(final TotemSettings newSettings) {
        settings = newSettings;
        if (lacks(newSettings)) {
            LOG.warn("Links over sctp need libknet, which this engine uses from its next start on");
        }
        sender.flush();
        sender.giveUpRest();
        apply();
    }

    @Override
    public void tune(final TotemSettings newSettings) {
        settings = newSettings;
        receiver.blockUnlisted(settings.blockUnlistedIps());
        keeper.apply(settings.knet(), nowNs);
    }

    @Override
    public Sealing sealing() {
        return sealing;
    }

    @Override
    public KnetLinks knetLinks() {
        return new LinksView(nodeId, table, sealing, compression, sender.toItself());
    }

    @Override
    public boolean isConfigured(final int id) {
        return id == nodeId || table.peer(id) != null;
    }

    @Override
    public long datagramsRefused() {
        return receiver.refused();
    }

    @Override
    public long datagramsUnsent() {
        return table.unsent();
    }

    @Override
    public void multicast(final MemorySegment segment, final long offset, final int length) {
        sender.send(null, KnetFrame.RING, segment, offset, length);
    }

    @Override
    public void sendToken(final int to, final MemorySegment segment, final long offset, final int length) {
        final KnetPeer peer = table.peer(to);
        if (peer != null) {
            if (sender.hasToken()) {
                // It lies where this one goes.
                sender.flush();
            }
            if (sender.hasToken()) {
                sender.giveUpRest();
            }
            MemorySegment.copy(segment, offset, token, 0, length);
            FrameTarget.set(token, 0, to);
            sender.send(peer, KnetFrame.RING, token, 0, length);
        }
    }

    @Override
    public void sendsAgain() {
        for (int link = 0; link < KnetFrame.LINKS; link++) {
            final LinkSocket socket = table.socket(link);
            if (socket != null) {
                socket.sending.sendSingly();
            }
        }
    }

    @Override
    public void tokenUnanswered() {
        sealing.useOther();
    }

    @Override
    public void flush() {
        sender.flush();
    }

    @Override
    public boolean isWaiting() {
        return sender.isStalled();
    }

    @Override
    public void giveUpWaiting() {
        sender.giveUpRest();
    }

    @Override
    public boolean discardPending() {
        boolean any = receiving.left() > 0;
        receiving.discard();
        for (int link = 0; link < KnetFrame.LINKS; link++) {
            final LinkSocket socket = table.socket(link);
            any |= socket != null && socket.isOpen() && socket.discard();
        }
        return any;
    }

    @Override
    public void close() {
        sender.flush();
        nozzle.close();
        table.close();
        arena.close();
    }
}
