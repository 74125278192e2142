package org.gatun.engine.transport.knet;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.SegmentAllocator;
import java.lang.foreign.ValueLayout;
import java.util.function.Supplier;
import org.gatun.engine.totem.TransportListener;
import org.gatun.engine.totem.TransportListener.ReceiveBuffer;
import org.gatun.engine.transport.RejectedSources;
import org.gatun.engine.transport.UdpEndpoint;
import org.gatun.engine.transport.knet.crypto.FrameSealer;
import org.gatun.engine.transport.knet.crypto.KeyRing;
import org.gatun.engine.transport.knet.crypto.SessionKey;
import org.gatun.engine.transport.knet.frame.Compression;
import org.gatun.engine.transport.knet.frame.KnetFrame;
import org.gatun.engine.transport.knet.frame.SessionDatagram;
import org.gatun.engine.transport.knet.link.KnetPeer;
import org.gatun.engine.transport.knet.link.LinkCounters.Kind;
import org.gatun.engine.transport.knet.link.LinkMonitor;
import org.gatun.engine.transport.knet.link.LinkTable;
import org.gatun.engine.transport.knet.link.PeerLink;
import org.gatun.engine.transport.knet.session.SessionManager;
import org.gatun.natives.memory.SegmentView;

/**
 * Decrypts and validates received datagrams, then dispatches messages to a listener and control frames to the
 * {@link LinkMonitor}. Allocation-free, except for the first fragmented messages from a node. Confined to the ring
 * thread.
 */
final class FrameReceiver {
    /** Receives complete messages, whose bytes are valid only during the call. */
    interface Listener {
        void onMessage(int channel, SegmentView bytes, long offset, int length);
    }

    final RejectionReporter rejections;

    private final int nodeId;
    private final LinkTable table;
    private final FrameSealer sealer;
    private final KeyRing keys;
    private final SessionManager sessions;
    private final LinkMonitor monitor;
    private final Compression compression;
    private final Supplier<TransportListener> ring;
    private final Listener listener;
    private final SegmentView input = new SegmentView();
    /** The native copy of a datagram that was on the heap. */
    private final SegmentView staged;
    /** Holds a decompressed message, or a decrypted frame for which the ring has no buffer. */
    private final SegmentView scratch;

    // The decrypted frame, and the offset of its payload. Unfragmented messages are delivered from here.
    private SegmentView opened;
    private long payload;
    /** A copy of the decrypted frame, without the payload of a data frame. */
    private final byte[] frame = new byte[KnetFrame.DATAGRAM_MAX];

    private final byte[] header = new byte[SessionDatagram.HEADER_LENGTH];
    private final UndecryptedFrames undecrypted = new UndecryptedFrames();
    private int keyGeneration;
    private boolean blocksUnlisted;
    private long fragmentKeepNs;
    private long dropped;

    FrameReceiver(
            final SegmentAllocator memory,
            final int nodeId,
            final LinkTable table,
            final FrameSealer sealer,
            final SessionManager sessions,
            final LinkMonitor monitor,
            final Compression compression,
            final Supplier<TransportListener> ring,
            final Listener listener) {
        this.nodeId = nodeId;
        this.sessions = sessions;
        this.table = table;
        this.sealer = sealer;
        this.keys = sealer.keys();
        this.rejections = new RejectionReporter(keys);
        this.monitor = monitor;
        this.compression = compression;
        this.ring = ring;
        this.listener = listener;
        this.staged = new SegmentView(memory.allocate(KnetFrame.DATAGRAM_MAX, 64));
        this.scratch = new SegmentView(memory.allocate(ReceiveBuffer.HEADROOM + KnetFrame.DATAGRAM_MAX, 64));
    }

    /** Sets whether pings and probes must come from the configured address. Data messages always must. */
    void blockUnlisted(final boolean blocks) {
        blocksUnlisted = blocks;
    }

    /** Lets late fragments take a quarter of the token timeout, which is twice the longest supported delay. */
    void setTokenTimeout(final int tokenMs) {
        fragmentKeepNs = tokenMs * 1_000_000L / 4;
    }

    /** Returns the number of datagrams dropped because they were not valid frames from a configured node. */
    long dropped() {
        return dropped;
    }

    /** Returns whether a key has been loaded since the last {@link #replay}. */
    boolean isReplayDue() {
        return keyGeneration != keys.generation();
    }

    /** Tries to decrypt, with the newly loaded key, the datagrams that arrived before that key. */
    void replay(final long nowNs) {
        keyGeneration = keys.generation();
        undecrypted.replay(this, nowNs);
    }

    void onDatagram(
            final MemorySegment bytes,
            final long offset,
            final int length,
            final UdpEndpoint source,
            final long nowNs) {
        if (length > KnetFrame.DATAGRAM_MAX) {
            dropped++;
            return;
        }
        final boolean hasSessionHeader = readSessionHeader(input.wrap(bytes), offset, length);
        final KnetPeer sessionPeer =
                hasSessionHeader ? table.peer(KnetFrame.getShort(header, SessionDatagram.FROM)) : null;
        final SessionKey.Inbound key = sessionPeer == null
                ? null
                : sessions.key(sessionPeer, KnetFrame.getInt(header, SessionDatagram.KEY_ID));
        if (key != null && !key.isNew(header)) {
            sessions.onDuplicate(sessionPeer, SessionDatagram.stream(header), nowNs);
            countDuplicate(linkFrom(sessionPeer, source), length);
            return;
        }
        // Without a matching key, the header may be a coincidence: knet's format starts with a random IV.
        final int decodedLength = open(key, offset, length);
        final KnetPeer peer = decodedLength > KnetFrame.LINK && frame[0] == KnetFrame.VERSION
                ? table.peer(KnetFrame.node(frame))
                : null;
        if (peer != null && key == null && KnetFrame.isPathFrame(frame, decodedLength)) {
            // Its source is not a rejected one: the peer may just have been the first to get a new file.
            monitor.onPathFrame(peer, frame, source, nowNs);
            return;
        }
        final PeerLink link = peer == null ? null : linkOfFrame(peer, source);
        if (link == null || (key != null && peer != sessionPeer)) {
            dropped++;
            if (link == null && peer != null) {
                rejections.sources.record(peer.nodeId, RejectedSources.Reason.UNLISTED_ADDRESS, source, nowNs);
            }
            if (sessionPeer != null && key == null && linkFrom(sessionPeer, source) != null) {
                sessions.onUnknownKey(sessionPeer, nowNs);
            } else if (!hasSessionHeader || linkFrom(source) != null) {
                // The session datagrams of a node that has been removed are no sign of a wrong key.
                onRejected(bytes, offset, length, source, decodedLength, peer, nowNs);
            }
            return;
        }
        if (key != null) {
            // Not before the source check, or a copy from another address would displace the original.
            key.mark(header);
        }
        final boolean isAdmitted = key == null
                ? sessions.onLegacyFrame(link, frame, decodedLength, nowNs)
                : sessions.onSessionFrame(link, frame, decodedLength, nowNs);
        if (!isAdmitted) {
            return;
        }
        link.counters.received(
                switch (KnetFrame.type(frame)) {
                    case KnetFrame.PING -> Kind.PING;
                    case KnetFrame.PONG -> Kind.PONG;
                    case KnetFrame.DATA -> Kind.DATA;
                    default -> Kind.PMTU;
                },
                length);
        if (!dispatch(link, decodedLength, key != null, nowNs)) {
            dropped++;
        }
    }

    /** Decrypts a range of {@link #input}, and returns the length of the frame or -1. */
    private int open(final SessionKey.Inbound key, final long offset, final int length) {
        final ReceiveBuffer buffer = ring.get().receiveBuffer(length);
        opened = buffer == null ? scratch : buffer.view();
        payload = buffer == null ? ReceiveBuffer.HEADROOM : buffer.offset();
        final long start = payload - KnetFrame.PAYLOAD;
        final int decodedLength;
        if (input.isDirect(offset, length)) {
            decodedLength = sealer.open(key, input, offset, length, opened, start);
        } else {
            staged.putBytes(0, input, offset, length);
            decodedLength = sealer.open(key, staged, 0, length, opened, start);
        }
        final boolean isData = opened.getByte(start + KnetFrame.TYPE) == KnetFrame.DATA;
        opened.getBytes(start, frame, Math.clamp(decodedLength, 0, isData ? KnetFrame.PAYLOAD : frame.length));
        return decodedLength;
    }

    /** Returns whether the datagram looks like a {@link SessionDatagram} for this node, and if so copies its header. */
    private boolean readSessionHeader(final SegmentView bytes, final long offset, final int length) {
        if (length <= SessionDatagram.OVERHEAD) {
            return false;
        }
        bytes.getBytes(offset, header, header.length);
        final int to = KnetFrame.getShort(header, SessionDatagram.TO);
        return to == nodeId || to == SessionDatagram.TO_ALL;
    }

    /** Counts a datagram that is not decrypted again. As in libknet, each link counts its copy of a message. */
    private void countDuplicate(final PeerLink link, final int length) {
        if (link != null && SessionDatagram.stream(header) == SessionDatagram.DATA_STREAM) {
            link.counters.received(Kind.DATA, length);
        }
    }

    /**
     * Logs why a datagram was dropped, and keeps it if a key that is still being loaded might open it.
     *
     * @param peer the sender that the decrypted frame names, or {@code null}
     */
    private void onRejected(
            final MemorySegment bytes,
            final long offset,
            final int length,
            final UdpEndpoint source,
            final int decodedLength,
            final KnetPeer peer,
            final long nowNs) {
        // Without encryption every datagram passes decryption, so an encrypted one shows up as an unknown peer.
        final PeerLink sourceLink = peer == null ? linkFrom(source) : null;
        if (sourceLink != null) {
            undecrypted.add(bytes, offset, length, sourceLink.endpoint, nowNs);
        }
        if (sourceLink != null && isCryptoMismatch(bytes, offset, length, decodedLength)) {
            rejections.onCryptoMismatch(sourceLink, nowNs);
        } else if (decodedLength < 0) {
            rejections.onDecryptFailure(sourceLink, source, nowNs);
        } else if (peer != null && KnetFrame.type(frame) != KnetFrame.DATA) {
            rejections.onUnlistedControlFrame(source, nowNs);
        }
    }

    /** Returns whether only one of the sender and this node seems to encrypt. */
    private boolean isCryptoMismatch(
            final MemorySegment bytes, final long offset, final int length, final int decodedLength) {
        return decodedLength < 0
                ? isPlaintextPing(bytes, offset, length)
                : keys.sendsPlaintext() && frame[0] != KnetFrame.VERSION;
    }

    private static boolean isPlaintextPing(final MemorySegment bytes, final long offset, final int length) {
        return length == KnetFrame.PING_LENGTH
                && bytes.get(ValueLayout.JAVA_BYTE, offset) == KnetFrame.VERSION
                && bytes.get(ValueLayout.JAVA_BYTE, offset + KnetFrame.TYPE) == (byte) KnetFrame.PING;
    }

    /** Returns the link of any peer with the given source address, or {@code null} if there is none. */
    private PeerLink linkFrom(final UdpEndpoint source) {
        for (final KnetPeer peer : table.peers()) {
            final PeerLink link = linkFrom(peer, source);
            if (link != null) {
                return link;
            }
        }
        return null;
    }

    /** Returns the peer's link with the given source address, or {@code null} if there is none. */
    private static PeerLink linkFrom(final KnetPeer peer, final UdpEndpoint source) {
        for (final PeerLink link : peer.links) {
            if (link != null && link.migration.accepts(source)) {
                return link;
            }
        }
        return null;
    }

    /** Returns the link on which the decrypted frame has arrived, or {@code null}. Only a control frame names it. */
    private PeerLink linkOfFrame(final KnetPeer peer, final UdpEndpoint source) {
        if (KnetFrame.type(frame) == KnetFrame.DATA) {
            return linkFrom(peer, source);
        }
        final PeerLink link = peer.link(frame[KnetFrame.LINK]);
        return link == null || (blocksUnlisted && !link.migration.accepts(source)) ? null : link;
    }

    /**
     * Dispatches the decrypted frame by type.
     *
     * @return false if the frame is invalid
     */
    private boolean dispatch(final PeerLink link, final int length, final boolean inSession, final long nowNs) {
        monitor.onReceive(link, nowNs);
        final int type = KnetFrame.type(frame);
        if (type == KnetFrame.DATA) {
            return onData(link, length, inSession, nowNs);
        } else if (type == KnetFrame.PING && KnetFrame.hasPingLength(frame, length)) {
            monitor.onPing(link, frame);
        } else if (type == KnetFrame.PONG && length == KnetFrame.PING_LENGTH) {
            monitor.onPong(link, frame);
        } else if (type == KnetFrame.PROBE && length >= KnetFrame.PROBE_LENGTH) {
            monitor.onProbe(link, frame);
        } else if (type == KnetFrame.PROBE_REPLY && length == KnetFrame.PROBE_LENGTH) {
            monitor.onProbeReply(link, frame);
        } else {
            if (type == KnetFrame.PING && length > KnetFrame.PING_LENGTH && keys.sendsPlaintext()) {
                // With a hash but no cipher, a MAC follows the plaintext.
                rejections.onCryptoMismatch(link, nowNs);
            }
            return false;
        }
        return true;
    }

    private boolean onData(final PeerLink link, final int length, final boolean inSession, final long nowNs) {
        final int channel = frame[KnetFrame.CHANNEL];
        final int sequence = length > KnetFrame.PAYLOAD ? KnetFrame.getShort(frame, KnetFrame.SEQUENCE) : 0;
        if (sequence == 0 || channel < 0 || channel >= KnetFrame.CHANNELS) {
            return false;
        }
        final KnetPeer peer = link.peer;
        if (!peer.isReachable()) {
            return true;
        }
        final long number = inSession ? SessionDatagram.messageId(header, frame) : peer.onData(sequence);
        // A session's replay window has already removed duplicates.
        if (!inSession && !peer.window.isNew(number)) {
            return true;
        }
        final boolean isFragment = (frame[KnetFrame.FRAGMENTS] & 0xff) > 1;
        final int part = length - KnetFrame.PAYLOAD;
        final int messageLength =
                isFragment ? peer.reassembly.add(number, frame, opened, payload, part, fragmentKeepNs, nowNs) : part;
        if (messageLength == 0) {
            return true;
        }
        if (!inSession) {
            peer.window.mark(number);
        }
        return isFragment
                ? deliver(channel, peer.reassembly.completed(), 0, messageLength)
                : deliver(channel, opened, payload, messageLength);
    }

    /**
     * Decompresses a message if needed and passes it to the listener.
     *
     * @return false if decompression fails
     */
    private boolean deliver(final int channel, final SegmentView bytes, final long offset, final int length) {
        final int method = frame[KnetFrame.METHOD];
        if (method == 0) {
            listener.onMessage(channel, bytes, offset, length);
            return true;
        }
        final int decodedLength = compression.decompress(method, bytes.segment(), offset, length, scratch.segment());
        if (decodedLength > 0) {
            listener.onMessage(channel, scratch, 0, decodedLength);
        }
        return decodedLength > 0;
    }
}
