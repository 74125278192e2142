package org.gatun.engine.transport.knet.link;

import java.lang.foreign.SegmentAllocator;
import java.util.Arrays;
import java.util.function.Consumer;
import org.gatun.engine.totem.ProtocolExtension;
import org.gatun.engine.transport.SendResult;
import org.gatun.engine.transport.knet.crypto.FrameSealer;
import org.gatun.engine.transport.knet.crypto.KeyRing;
import org.gatun.engine.transport.knet.frame.KeyExchangeFrame;
import org.gatun.engine.transport.knet.frame.KnetFrame;
import org.gatun.engine.transport.knet.frame.SessionDatagram;
import org.gatun.engine.transport.knet.link.LinkCounters.Kind;
import org.gatun.natives.memory.SegmentView;

/** Builds and sends pings, MTU probes, the replies to them and {@link KeyExchangeFrame}s. Confined to the ring thread. */
public final class ControlFrameSender {
    private final int nodeId;
    private final long instance;
    private final FrameSealer sealer;
    private final KeyRing keys;
    private final byte[] frame = new byte[KnetFrame.DATAGRAM_MAX];
    private final SegmentView datagram;
    /** The sequence number of the last message that this node has sent. */
    private int sequence;

    public ControlFrameSender(
            final SegmentAllocator memory, final Consumer<byte[]> random, final int nodeId, final FrameSealer sealer) {
        this.nodeId = nodeId;
        this.sealer = sealer;
        this.keys = sealer.keys();

        this.datagram = new SegmentView(memory.allocate(KnetFrame.DATAGRAM_MAX, 64));
        final byte[] bytes = new byte[Long.BYTES];
        random.accept(bytes);
        this.instance = KnetFrame.getLong(bytes, 0) | KnetFrame.INSTANCE_MARK;
    }

    /** Returns the random id that distinguishes this process's pings from others with the same node id. */
    public long instance() {
        return instance;
    }

    public void onMessageSent(final int lastSequence) {
        sequence = lastSequence;
    }

    /** Sends a ping, and returns the timestamp that the pong will echo. */
    long ping(final PeerLink link, final long nowNs) {
        final long sentNs = link.health.ping(nowNs);
        // Sequence number 0 announces that this node has started, until the peer has replied.
        putPing(link, (byte) 1, link.peer.knowsThisNode ? sequence : 0, sentNs);
        if (sendPing(link, nowNs) == SendResult.BACK_PRESSURED) {
            link.health.retryPingAt(nowNs + link.backOff());
        }
        return sentNs;
    }

    /** Sends an untimed ping, which only announces the sequence number. */
    void announceSequence(final PeerLink link, final long nowNs) {
        putPing(link, (byte) 0, sequence, link.health.ping(nowNs));
        sendPing(link, nowNs);
    }

    private SendResult sendPing(final PeerLink link, final long nowNs) {
        final SendResult result = send(link, Kind.PING, KnetFrame.PING_LENGTH);
        if (result == SendResult.BLOCKED) {
            link.health.onBlocked(nowNs);
        }
        if (result != SendResult.BACK_PRESSURED) {
            link.backoffNs = 0;
        }
        return result;
    }

    /** Sends the ping of a {@link BlackHoleDetector}. It is not retried. */
    void blackHolePing(final PeerLink link, final long nowNs) {
        putPing(link, KnetFrame.BLACK_HOLE_PING, sequence, nowNs);
        send(link, Kind.PING, KnetFrame.PING_LENGTH);
    }

    /** Sends the ping of a {@link LinkMeasurement}, padded to a datagram of the given bytes unless they are 0. It is not retried. */
    void qualityPing(final PeerLink link, final int bytes, final long nowNs) {
        final int length = bytes == 0 ? KnetFrame.PING_LENGTH : frameLength(link, bytes);
        putPing(link, KnetFrame.QUALITY_PING, sequence, nowNs);
        Arrays.fill(frame, KnetFrame.PING_LENGTH, length, (byte) 0);
        send(link, Kind.PING, length);
    }

    private void putPing(final PeerLink link, final byte kind, final int announced, final long sentNs) {
        KnetFrame.putHeader(frame, KnetFrame.PING, nodeId);
        frame[KnetFrame.LINK] = (byte) link.number();
        KnetFrame.putLong(frame, KnetFrame.TIME, sentNs);
        KnetFrame.putLong(frame, KnetFrame.INSTANCE, instance);
        KnetFrame.putShort(frame, KnetFrame.PING_SEQUENCE, announced);
        frame[KnetFrame.TIMED] = kind;
        if (keys.derivation() != null) {
            frame[KnetFrame.OFFERED] = (byte) ProtocolExtension.SESSION_KEYS.bit();
        }
    }

    /** Sends a ping in knet's format. A peer that supports session keys replies with an offer, any other with a pong. */
    public void challenge(final PeerLink link, final long nowNs) {
        putPing(link, KnetFrame.CHALLENGE, sequence, nowNs);
        sendUncounted(link, /* inSession= */ false, KnetFrame.PING_LENGTH);
    }

    /**
     * Sends a challenge or an answer of a {@link PathMigration}, in knet's format because the peer may have no session. A
     * challenge has the size of data frames, because a damaged network loses long packets first. Until the link has
     * moved to the path, that is the size before any path MTU discovery.
     */
    SendResult sendOnPath(final PeerLink link, final PathMigration.Path path, final byte kind, final long nonce) {
        final boolean isMtuKnown = link.mtu.isFixed() || link.migration.hasMovedTo(path);
        return sendOnPath(link, path, kind, nonce, isMtuKnown ? link.mtu.length() : PathMtuDiscovery.DATAGRAM_MIN);
    }

    /** Sends a frame of a {@link PathMigration}, and pads a challenge to a datagram of the given bytes. */
    SendResult sendOnPath(
            final PeerLink link, final PathMigration.Path path, final byte kind, final long nonce, final int bytes) {
        putPing(link, kind, sequence, 0);
        KnetFrame.putLong(frame, KnetFrame.PATH, path.outboundId);
        KnetFrame.putLong(frame, KnetFrame.NONCE, nonce);
        int length = KnetFrame.PING_LENGTH;
        if (kind == KnetFrame.PATH_CHALLENGE) {
            length += keys.inUse().payloadOf(bytes);
            Arrays.fill(frame, KnetFrame.PING_LENGTH, length, (byte) 0);
        } else {
            KnetFrame.putHeader(frame, KnetFrame.PONG, nodeId);
        }
        return path.socket.port.send(path.endpoint, datagram.segment(), seal(link, /* inSession= */ false, length));
    }

    /** Answers a ping in knet's format, although the peer has a session. The ping must not offer session keys. */
    public void legacyPong(final PeerLink link, final byte[] ping) {
        copy(ping, KnetFrame.PONG, KnetFrame.PING_LENGTH);
        sendUncounted(link, /* inSession= */ false, KnetFrame.PING_LENGTH);
    }

    /** Sends a {@link KeyExchangeFrame} on all links of a peer, whether they are up or not. */
    public void sendKeyExchange(final KnetPeer peer, final int type, final byte[] fields, final int length) {
        for (final PeerLink link : peer.links) {
            if (link != null) {
                sendKeyExchange(link, type, fields, length);
            }
        }
    }

    /**
     * Sends a {@link KeyExchangeFrame}. It is not retried.
     *
     * @param fields the frame, whose header and link number are ignored
     */
    public void sendKeyExchange(final PeerLink link, final int type, final byte[] fields, final int length) {
        copy(fields, type, length);
        frame[KnetFrame.LINK] = (byte) link.number();
        sendUncounted(link, type == KeyExchangeFrame.KEY_STATUS || type == KeyExchangeFrame.CLOSE, length);
    }

    /** Sends a frame that libknet's link statistics have no category for, unless encryption has been turned off. */
    private void sendUncounted(final PeerLink link, final boolean inSession, final int length) {
        if (keys.derivation() != null) {
            link.socket.port.send(link.endpoint, datagram.segment(), seal(link, inSession, length));
        }
    }

    private int seal(final PeerLink link, final boolean inSession, final int length) {
        if (KnetFrame.type(frame) == KnetFrame.PONG && keys.derivation() != null) {
            frame[KnetFrame.OFFERED] = KnetFrame.HAS_SESSIONS;
        }
        if (inSession) {
            return sealer.sealForSession(link.peer.nodeId, frame, length, datagram, 0, 0, datagram, 0);
        }
        datagram.putBytes(sealer.headroom(), frame, length);
        return sealer.seal(datagram, 0, length);
    }

    /** Answers a ping that is not part of the heartbeat. The pong is not retried. */
    void extraPong(final PeerLink link, final byte[] ping) {
        copy(ping, KnetFrame.PONG, KnetFrame.PING_LENGTH);
        if (ping[KnetFrame.TIMED] == KnetFrame.QUALITY_PING) {
            KnetFrame.putShort(frame, KnetFrame.PING_SEQUENCE, ++link.qualityPingsReceived);
            frame[KnetFrame.TIMED] = KnetFrame.COUNTING_PONG;
        }
        send(link, Kind.PONG, KnetFrame.PING_LENGTH);
    }

    SendResult pong(final PeerLink link, final byte[] ping) {
        copy(ping, KnetFrame.PONG, KnetFrame.PING_LENGTH);
        return send(link, Kind.PONG, KnetFrame.PING_LENGTH);
    }

    /** Sends an MTU probe that fills a datagram of {@code length} bytes as far as the cipher's block size allows. */
    SendResult probe(final PeerLink link, final int length) {
        final int clear = frameLength(link, length);
        KnetFrame.putHeader(frame, KnetFrame.PROBE, nodeId);
        frame[KnetFrame.LINK] = (byte) link.number();
        KnetFrame.putShort(frame, KnetFrame.PROBE_SIZE, length);
        Arrays.fill(frame, KnetFrame.PROBE_LENGTH, clear, (byte) 0);
        return send(link, Kind.PMTU, clear);
    }

    /** Returns the length of the frame that fills a datagram. */
    private int frameLength(final PeerLink link, final int datagram) {
        return link.peer.format(keys) == KnetPeer.Format.SESSION
                ? keys.inUse().probeLength(datagram) - SessionDatagram.OVERHEAD
                : keys.inUse().payloadOf(datagram) + KnetFrame.PING_LENGTH;
    }

    void probeReply(final PeerLink link, final byte[] probe) {
        copy(probe, KnetFrame.PROBE_REPLY, KnetFrame.PROBE_LENGTH);
        send(link, Kind.PMTU, KnetFrame.PROBE_LENGTH);
    }

    private void copy(final byte[] fields, final int type, final int length) {
        System.arraycopy(fields, 0, frame, 0, length);
        KnetFrame.putHeader(frame, type, nodeId);
    }

    private SendResult send(final PeerLink link, final Kind kind, final int length) {
        final KnetPeer.Format format = link.peer.format(keys);
        if (format == KnetPeer.Format.PINGS_ONLY && kind != Kind.PING) {
            return SendResult.FAILED;
        }
        final int bytes = seal(link, format == KnetPeer.Format.SESSION, length);
        final SendResult result = link.socket.port.send(link.endpoint, datagram.segment(), bytes);
        if (result == SendResult.SENT) {
            link.counters.sent(kind, bytes);
        } else if (result == SendResult.BACK_PRESSURED) {
            link.counters.retried(kind);
        } else if (result != SendResult.TOO_LONG) {
            // A probe that is too long for the interface is a result of path MTU discovery, not an error.
            link.counters.failed(kind);
        }
        return result;
    }
}
