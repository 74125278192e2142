package org.gatun.engine.transport.knet;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.SegmentAllocator;
import java.lang.foreign.ValueLayout;

/**
 * Fragments messages into frames, seals each frame once, and sends it to all its destinations. This work is deferred
 * until {@link #flush}, so that encryption does not delay more urgent work. Messages that cannot be sealed because of
 * back pressure are copied, so the caller's buffers are never read after a flush. Allocates only while that backlog
 * grows. Confined to the ring thread.
 */
final class FrameSender {
    /** Size in bytes of the buffer for sealed frames, several times the maximum message size. */
    private static final int AREA = 1 << 20;
    /**
     * The sequence number is announced on all links every this many messages, because a node may have missed an entire
     * window.
     */
    private static final int TOLD_NUMBERS = 8191;
    private static final int NUMBER_MAX = 65_535;

    private final int nodeId;
    private final LinkTable table;
    private final KeyRing sealing;
    private final LinkMonitor monitor;
    private final ControlSender control;
    private final Compression compression;
    private final MemorySegment area;
    private final byte[] frame;
    private final MemorySegment[] waiting = new MemorySegment[DatagramBatch.CAPACITY];
    private final long[] offsets = new long[DatagramBatch.CAPACITY];
    private final int[] lengths = new int[DatagramBatch.CAPACITY];
    private final byte[] channels = new byte[DatagramBatch.CAPACITY];
    private final KnetPeer[] receivers = new KnetPeer[DatagramBatch.CAPACITY];
    /** Loopback counters. libknet counts each broadcast as also sent to the local node. */
    private final LinkCounters toItself = new LinkCounters();
    private int waitingCount;
    /** Index of the first queued message that has not been sealed. */
    private int next;
    /** Messages below this index no longer refer to a caller's bytes. */
    private int copied;
    private MemorySegment backlog = MemorySegment.ofArray(new byte[0]);
    private int backlogUsed;
    private boolean backPressured;
    private int used;
    private int number;

    /** @param frame scratch space of {@link KnetFrame#DATAGRAM_MAX} bytes, which {@code control} may share */
    FrameSender(final SegmentAllocator memory, final int nodeId, final LinkTable table, final KeyRing sealing,
        final LinkMonitor monitor, final ControlSender control, final Compression compression, final byte[] frame) {
        this.area = memory.allocate(AREA, 64);
        this.frame = frame;
        this.control = control;
        this.nodeId = nodeId;
        this.table = table;
        this.sealing = sealing;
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
        if (waitingCount == waiting.length) {
            flush();
        }
        if (waitingCount == waiting.length) {
            discardPendingSends();
        }
        waiting[waitingCount] = bytes;
        offsets[waitingCount] = offset;
        lengths[waitingCount] = length;
        channels[waitingCount] = (byte)channel;
        receivers[waitingCount++] = to;
    }

    LinkCounters toItself() {
        return toItself;
    }

    /** Returns true if the next {@link #flush} reads from the segment. */
    boolean refersTo(final MemorySegment bytes) {
        for (int i = copied; i < waitingCount; i++) {
            if (waiting[i] == bytes) {
                return true;
            }
        }
        return false;
    }

    private void seal(final KnetPeer to, final byte channel, final MemorySegment message, final long messageOffset,
        final int messageLength) {
        if (to == null) {
            toItself.sent(LinkCounters.Kind.DATA, messageLength);
        }
        final int compressed = compression.compress(message, messageOffset, messageLength);
        final MemorySegment bytes = compressed > 0 ? compression.compressed() : message;
        final long offset = compressed > 0 ? 0 : messageOffset;
        final int length = compressed > 0 ? compressed : messageLength;
        number = number == NUMBER_MAX ? 1 : number + 1;
        control.onMessageSent(number);
        if (number % TOLD_NUMBERS == 0) {
            monitor.announceSequence();
        }
        final FrameCrypto crypto = sealing.inUse();
        final int payload = crypto.payloadOf(table.datagram());
        final int fragments = (length + payload - 1) / payload;
        if (!table.hasReachablePeer()) {
            return;
        }
        KnetFrame.begin(frame, KnetFrame.DATA, nodeId);
        KnetFrame.putShort(frame, KnetFrame.SEQUENCE, number);
        frame[KnetFrame.BROADCAST] = (byte)(to == null ? 1 : 0);
        frame[KnetFrame.FRAGMENTS] = (byte)fragments;
        frame[KnetFrame.METHOD] = (byte)(compressed > 0 ? compression.method() : 0);
        frame[KnetFrame.CHANNEL] = channel;
        for (int i = 0; i < fragments; i++) {
            final int part = Math.min(payload, length - i * payload);
            frame[KnetFrame.FRAGMENT] = (byte)(fragments == 1 ? 0 : i + 1);
            MemorySegment.copy(bytes, ValueLayout.JAVA_BYTE, offset + (long)i * payload,
                frame, KnetFrame.PAYLOAD, part);
            queue(to, sealing.seal(frame, KnetFrame.PAYLOAD + part, area, used));
        }
    }

    /**
     * Flushes the sealed frames if the message might not fit, or would overtake a unicast.
     *
     * @return true if there is now space for the message
     */
    private boolean makeRoom(final KnetPeer to, final int length) {
        final FrameCrypto crypto = sealing.inUse();
        final int payload = crypto.payloadOf(table.datagram());
        final int fragments = (length + payload - 1) / payload;
        boolean fits = AREA - used >= fragments * crypto.sealedLength(KnetFrame.PAYLOAD + payload);
        for (int link = 0; link < KnetFrame.LINKS; link++) {
            final LinkSocket socket = table.socket(link);
            if (socket != null) {
                final DatagramBatch batch = socket.batch;
                final int capacity = Math.min(DatagramBatch.CAPACITY, socket.port.batchCapacity(table.peers().size()));
                fits &= batch.size() + fragments <= capacity && (to != null || batch.size() == batch.broadcastCount());
            }
        }
        if (table.policy() == LinkPolicy.ROUND_ROBIN) {
            flushSealed();
            table.choose();
        } else if (!fits) {
            flushSealed();
        }
        return !isBackPressured();
    }

    private void queue(final KnetPeer to, final int length) {
        if (to == null) {
            for (int link = 0; link < KnetFrame.LINKS; link++) {
                final LinkSocket socket = table.socket(link);
                if (socket != null) {
                    socket.batch.add(null, area, used, length);
                }
            }
            for (int i = 0; i < table.peers().size(); i++) {
                count(table.peers().get(i), length);
            }
        } else {
            for (int i = 0; i < to.inUse; i++) {
                to.used[i].socket.batch.add(to.used[i].endpoint, area, used, length);
            }
            count(to, length);
        }
        used += length;
    }

    private static void count(final KnetPeer to, final int length) {
        for (int i = 0; i < to.inUse; i++) {
            to.used[i].counters.sent(LinkCounters.Kind.DATA, length);
        }
    }

    /**
     * Sends all queued messages, now or when back pressure ends. Other send failures are left to Totem's
     * retransmission.
     */
    void flush() {
        while (next < waitingCount) {
            if (isBackPressured() || !makeRoom(receivers[next], lengths[next])) {
                copyToBacklog();
                return;
            }
            seal(receivers[next], channels[next], waiting[next], offsets[next], lengths[next]);
            next++;
        }
        clearQueue();
        flushSealed();
    }

    private void copyToBacklog() {
        for (int i = Math.max(next, copied); i < waitingCount; i++) {
            if (backlog.byteSize() - backlogUsed < lengths[i]) {
                // Earlier messages stay in the old segment.
                backlog = MemorySegment.ofArray(new byte[Math.max(2 * (int)backlog.byteSize(), KnetFrame.MESSAGE_MAX)]);
                backlogUsed = 0;
            }
            MemorySegment.copy(waiting[i], offsets[i], backlog, backlogUsed, lengths[i]);
            waiting[i] = backlog;
            offsets[i] = backlogUsed;
            backlogUsed += lengths[i];
        }
        copied = waitingCount;
    }

    private void clearQueue() {
        next = 0;
        waitingCount = 0;
        copied = 0;
        backlogUsed = 0;
    }

    /** Retries sending after back pressure. */
    void resume() {
        for (int link = 0; link < KnetFrame.LINKS; link++) {
            final LinkSocket socket = table.socket(link);
            if (socket != null && socket.isBackPressured()) {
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
        for (int link = 0; link < KnetFrame.LINKS; link++) {
            final LinkSocket socket = table.socket(link);
            if (socket != null) {
                socket.discardPendingSends();
            }
        }
        clearQueue();
    }

    /** Returns whether sealed frames are still waiting for socket buffer space. */
    boolean isBackPressured() {
        if (backPressured) {
            backPressured = false;
            for (int link = 0; link < KnetFrame.LINKS; link++) {
                final LinkSocket socket = table.socket(link);
                backPressured |= socket != null && socket.isBackPressured();
            }
        }
        return backPressured;
    }

    private void flushSealed() {
        if (used == 0) {
            return;
        }
        used = 0;
        for (int link = 0; link < KnetFrame.LINKS; link++) {
            final LinkSocket socket = table.socket(link);
            if (socket != null && socket.batch.size() > 0) {
                flush(socket);
            }
        }
    }

    private void flush(final LinkSocket socket) {
        for (int i = 0; i < table.peers().size(); i++) {
            final KnetPeer peer = table.peers().get(i);
            for (int j = 0; j < peer.inUse; j++) {
                if (peer.used[j].socket == socket) {
                    socket.batch.addDestination(peer.used[j].endpoint);
                }
            }
        }
        sendBatch(socket);
    }

    private void sendBatch(final LinkSocket socket) {
        socket.sendBatch();
        backPressured |= socket.isBackPressured();
        if (socket.batch.takeTooLong()) {
            monitor.onTooLong(socket);
        }
    }
}
