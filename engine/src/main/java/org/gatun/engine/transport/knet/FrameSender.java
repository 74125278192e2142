package org.gatun.engine.transport.knet;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.SegmentAllocator;
import org.gatun.engine.transport.DatagramBatch;
import org.gatun.engine.transport.knet.crypto.FrameCrypto;
import org.gatun.engine.transport.knet.crypto.FrameSealer;
import org.gatun.engine.transport.knet.crypto.KeyRing;
import org.gatun.engine.transport.knet.frame.Compression;
import org.gatun.engine.transport.knet.frame.KnetFrame;
import org.gatun.engine.transport.knet.frame.SessionDatagram;
import org.gatun.engine.transport.knet.link.ControlFrameSender;
import org.gatun.engine.transport.knet.link.KnetPeer;
import org.gatun.engine.transport.knet.link.KnetPeer.Format;
import org.gatun.engine.transport.knet.link.LinkCounters;
import org.gatun.engine.transport.knet.link.LinkMonitor;
import org.gatun.engine.transport.knet.link.LinkPolicy;
import org.gatun.engine.transport.knet.link.LinkSocket;
import org.gatun.engine.transport.knet.link.LinkTable;
import org.gatun.natives.memory.SegmentView;

/**
 * Fragments messages into frames, seals each frame once per format, and sends it to all its destinations. This work is deferred
 * until {@link #flush}, so that encryption does not delay more urgent work. Messages that cannot be sealed because of
 * back pressure are copied, so the caller's buffers are never read after a flush. Allocates only while that backlog
 * grows. Confined to the ring thread.
 */
final class FrameSender {
    /** Size in bytes of the buffer for sealed frames, several times the maximum message size. */
    private static final int BUFFER_SIZE = 1 << 20;
    /**
     * The sequence number is announced on all links every this many messages, because a node may have missed an entire
     * window.
     */
    private static final int SEQUENCE_ANNOUNCE_INTERVAL = 8191;

    private static final int MAX_SEQUENCE = 65_535;

    private final int nodeId;
    private final LinkTable table;
    private final FrameSealer sealer;
    private final KeyRing keys;
    private final LinkMonitor monitor;
    private final ControlFrameSender control;
    private final Compression compression;
    private final SegmentView sealedBuffer;
    /** The header of the frame that is being sealed. */
    private final byte[] frame = new byte[KnetFrame.PAYLOAD];
    /** The message that is being sealed. */
    private final SegmentView source = new SegmentView();

    private final MemorySegment[] queued = new MemorySegment[DatagramBatch.CAPACITY];
    private final long[] offsets = new long[DatagramBatch.CAPACITY];
    private final int[] lengths = new int[DatagramBatch.CAPACITY];
    private final byte[] channels = new byte[DatagramBatch.CAPACITY];
    private final KnetPeer[] receivers = new KnetPeer[DatagramBatch.CAPACITY];
    /** Loopback counters. libknet counts each broadcast as also sent to the local node. */
    private final LinkCounters loopbackCounters = new LinkCounters();

    private int queuedCount;
    /** Index of the first queued message that has not been sealed. */
    private int next;
    /** Messages below this index no longer refer to a caller's bytes. */
    private int copied;

    private MemorySegment backlog = MemorySegment.ofArray(new byte[0]);
    private int backlogUsed;
    private boolean backPressured;
    private int used;
    private int sequence;
    /** Whether a reachable peer needs the broadcasts of the current flush under the session key. */
    private boolean hasSessionPeer;
    /** Whether a reachable peer needs the broadcasts of the current flush in knet's format. */
    private boolean hasLegacyPeer;

    FrameSender(
            final SegmentAllocator memory,
            final int nodeId,
            final LinkTable table,
            final FrameSealer sealer,
            final LinkMonitor monitor,
            final ControlFrameSender control,
            final Compression compression) {
        this.sealedBuffer = new SegmentView(memory.allocate(BUFFER_SIZE, 64));
        this.control = control;
        this.nodeId = nodeId;
        this.table = table;
        this.sealer = sealer;
        this.keys = sealer.keys();
        this.monitor = monitor;
        this.compression = compression;
    }

    /**
     * Queues a message. The caller must not modify its bytes until {@link #flush}.
     *
     * @param to the destination, or {@code null} for all nodes; a unicast is sent after all broadcasts queued before it
     * @param length 1 to 65,536 bytes
     */
    void send(final KnetPeer to, final int channel, final MemorySegment bytes, final long offset, final int length) {
        if (queuedCount == queued.length) {
            flush();
        }
        if (queuedCount == queued.length) {
            discardPendingSends();
        }
        queued[queuedCount] = bytes;
        offsets[queuedCount] = offset;
        lengths[queuedCount] = length;
        channels[queuedCount] = (byte) channel;
        receivers[queuedCount++] = to;
    }

    LinkCounters loopbackCounters() {
        return loopbackCounters;
    }

    /** Returns true if the next {@link #flush} reads from the segment. */
    boolean refersTo(final MemorySegment bytes) {
        for (int i = copied; i < queuedCount; i++) {
            if (queued[i] == bytes) {
                return true;
            }
        }
        return false;
    }

    /** Returns how many bytes of a message fit into one datagram. */
    int maxPayload() {
        final FrameCrypto crypto = keys.inUse();
        final int payload = crypto.payloadOf(table.maxDatagramLength());
        return keys.derivation() == null || crypto.overhead() >= SessionDatagram.OVERHEAD
                ? payload
                : Math.min(payload, table.maxDatagramLength() - SessionDatagram.OVERHEAD - KnetFrame.PAYLOAD);
    }

    private void seal(
            final KnetPeer to,
            final byte channel,
            final MemorySegment message,
            final long messageOffset,
            final int messageLength) {
        if (to == null) {
            loopbackCounters.sent(LinkCounters.Kind.DATA, messageLength);
        }
        final int compressed = compression.compress(message, messageOffset, messageLength);
        source.wrap(compressed > 0 ? compression.compressed() : message);
        final long offset = compressed > 0 ? 0 : messageOffset;
        final int length = compressed > 0 ? compressed : messageLength;
        sequence = sequence == MAX_SEQUENCE ? 1 : sequence + 1;
        control.onMessageSent(sequence);
        if (sequence % SEQUENCE_ANNOUNCE_INTERVAL == 0) {
            monitor.announceSequence();
        }
        final int payload = maxPayload();
        final int fragments = (length + payload - 1) / payload;
        if (!table.hasReachablePeer()) {
            return;
        }
        KnetFrame.putHeader(frame, KnetFrame.DATA, nodeId);
        KnetFrame.putShort(frame, KnetFrame.SEQUENCE, sequence);
        frame[KnetFrame.BROADCAST] = (byte) (to == null ? 1 : 0);
        frame[KnetFrame.FRAGMENTS] = (byte) fragments;
        frame[KnetFrame.METHOD] = (byte) (compressed > 0 ? compression.method() : 0);
        frame[KnetFrame.CHANNEL] = channel;
        for (int i = 0; i < fragments; i++) {
            final int part = Math.min(payload, length - i * payload);
            frame[KnetFrame.FRAGMENT] = (byte) (fragments == 1 ? 0 : i + 1);
            if (to != null) {
                queueUnicast(to, offset + (long) i * payload, part);
            } else {
                queueBroadcast(offset + (long) i * payload, part);
            }
        }
    }

    /**
     * Flushes the sealed frames if the message might not fit, or would overtake a unicast.
     *
     * @return true if there is now space for the message
     */
    private boolean ensureCapacity(final KnetPeer to, final int length) {
        final int payload = maxPayload();
        final int fragments = (length + payload - 1) / payload;
        final int formats = hasSessionPeer && hasLegacyPeer ? 2 : 1;
        boolean fits = BUFFER_SIZE - used >= formats * fragments * table.maxDatagramLength();
        for (final LinkSocket socket : table.sockets()) {
            final DatagramBatch batch = socket.batch;
            final int capacity = Math.min(DatagramBatch.CAPACITY, socket.port.batchCapacity(table.peers().length));
            fits &= batch.size() + fragments <= capacity && (to != null || batch.size() == batch.broadcastCount());
        }
        if (table.policy() == LinkPolicy.ROUND_ROBIN) {
            flushSealed();
            table.selectLinks();
        } else if (!fits) {
            flushSealed();
        }
        return !isBackPressured();
    }

    /** Seals a frame with a range of {@link #source} into the send buffer, and returns its length. */
    private int sealFrame(final Format format, final int to, final long offset, final int part) {
        if (format == Format.SESSION) {
            return sealer.sealForSession(to, frame, KnetFrame.PAYLOAD, source, offset, part, sealedBuffer, used);
        }
        // CBC takes whole blocks, and the header does not end on one.
        final int start = used + sealer.headroom();
        sealedBuffer.putBytes(start, frame, KnetFrame.PAYLOAD);
        sealedBuffer.putBytes(start + KnetFrame.PAYLOAD, source, offset, part);
        return sealer.seal(sealedBuffer, used, KnetFrame.PAYLOAD + part);
    }

    private void queueUnicast(final KnetPeer to, final long offset, final int part) {
        final Format format = to.format(keys);
        if (format == Format.PINGS_ONLY) {
            return;
        }
        final int length = sealFrame(format, to.nodeId, offset, part);
        for (int i = 0; i < to.selectedCount; i++) {
            to.selectedLinks[i].socket.batch.add(to.selectedLinks[i].endpoint, sealedBuffer.segment(), used, length);
        }
        count(to, length);
        used += length;
    }

    private void queueBroadcast(final long offset, final int part) {
        if (hasLegacyPeer) {
            queueBroadcast(Format.LEGACY, offset, part);
        }
        if (hasSessionPeer) {
            queueBroadcast(Format.SESSION, offset, part);
        }
    }

    private void queueBroadcast(final Format format, final long offset, final int part) {
        final int length = sealFrame(format, SessionDatagram.TO_ALL, offset, part);
        for (final LinkSocket socket : table.sockets()) {
            broadcastBatch(socket, format).add(null, sealedBuffer.segment(), used, length);
        }
        for (final KnetPeer peer : table.peers()) {
            if (peer.format(keys) == format) {
                count(peer, length);
            }
        }
        used += length;
    }

    /** Unless both formats are needed, broadcasts and the token share one batch, and thus one system call. */
    private DatagramBatch broadcastBatch(final LinkSocket socket, final Format format) {
        return format == Format.LEGACY && hasSessionPeer ? socket.legacyBatch : socket.batch;
    }

    private void findFormats() {
        hasSessionPeer = false;
        hasLegacyPeer = false;
        for (final KnetPeer peer : table.peers()) {
            if (peer.selectedCount > 0) {
                final Format format = peer.format(keys);
                hasSessionPeer |= format == Format.SESSION;
                hasLegacyPeer |= format == Format.LEGACY;
            }
        }
    }

    private static void count(final KnetPeer to, final int length) {
        for (int i = 0; i < to.selectedCount; i++) {
            to.selectedLinks[i].counters.sent(LinkCounters.Kind.DATA, length);
        }
    }

    /**
     * Sends all queued messages, now or when back pressure ends. Other send failures are left to Totem's
     * retransmission.
     */
    void flush() {
        if (next < queuedCount) {
            findFormats();
        }
        while (next < queuedCount) {
            if (isBackPressured() || !ensureCapacity(receivers[next], lengths[next])) {
                copyToBacklog();
                return;
            }
            seal(receivers[next], channels[next], queued[next], offsets[next], lengths[next]);
            next++;
        }
        clearQueue();
        flushSealed();
    }

    private void copyToBacklog() {
        for (int i = Math.max(next, copied); i < queuedCount; i++) {
            if (backlog.byteSize() - backlogUsed < lengths[i]) {
                // Earlier messages stay in the old segment.
                backlog =
                        MemorySegment.ofArray(new byte[Math.max(2 * (int) backlog.byteSize(), KnetFrame.MESSAGE_MAX)]);
                backlogUsed = 0;
            }
            MemorySegment.copy(queued[i], offsets[i], backlog, backlogUsed, lengths[i]);
            queued[i] = backlog;
            offsets[i] = backlogUsed;
            backlogUsed += lengths[i];
        }
        copied = queuedCount;
    }

    private void clearQueue() {
        next = 0;
        queuedCount = 0;
        copied = 0;
        backlogUsed = 0;
    }

    /** Retries sending after back pressure. */
    void resume() {
        for (final LinkSocket socket : table.sockets()) {
            if (socket.isBackPressured()) {
                sendBatch(socket);
            }
        }
        flush();
    }

    /**
     * Discards all back-pressured frames and messages. Must be called before links change, because pending sends refer
     * to them.
     */
    void discardPendingSends() {
        if (!isBackPressured()) {
            return;
        }
        for (final LinkSocket socket : table.sockets()) {
            socket.discardPendingSends();
        }
        clearQueue();
    }

    /** Returns whether sealed frames are still waiting for socket buffer space. */
    boolean isBackPressured() {
        if (backPressured) {
            backPressured = false;
            for (final LinkSocket socket : table.sockets()) {
                backPressured |= socket.isBackPressured();
            }
        }
        return backPressured;
    }

    private void flushSealed() {
        if (used == 0) {
            return;
        }
        used = 0;
        for (final LinkSocket socket : table.sockets()) {
            if (socket.batch.size() > 0) {
                flush(socket);
            }
        }
    }

    private void flush(final LinkSocket socket) {
        for (final KnetPeer peer : table.peers()) {
            final Format format = peer.format(keys);
            for (int j = 0; j < peer.selectedCount; j++) {
                if (peer.selectedLinks[j].socket == socket && format != Format.PINGS_ONLY) {
                    broadcastBatch(socket, format).addDestination(peer.selectedLinks[j].endpoint);
                }
            }
        }
        sendBatch(socket);
    }

    private void sendBatch(final LinkSocket socket) {
        socket.sendBatch();
        backPressured |= socket.isBackPressured();
        if (socket.takeTooLong()) {
            monitor.onTooLong(socket);
        }
    }
}
