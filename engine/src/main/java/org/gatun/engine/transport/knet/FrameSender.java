package org.gatun.engine.transport.knet;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.SegmentAllocator;
import java.lang.foreign.ValueLayout;

/**
 * Cuts messages into frames, seals each once, and sends it to all who are to have it. All that waits until {@link
 * #flush}: sealing takes time that others may need first. What back pressure keeps from being sealed is copied, so
 * no caller's bytes are read after a flush. Allocates only while that backlog grows. Confined to the ring thread.
 */
final class FrameSender {
    /** Where sealed frames wait: room for the longest message, several times. */
    private static final int AREA = 1 << 20;
    /**
     * Before messages whose number is a multiple, the number is told on all links: some nodes may have missed a whole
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
    /** As libknet counts them: each message to all goes to the sender, too. */
    private final LinkCounters toItself = new LinkCounters();
    private int waitingCount;
    /** The first of those that waits to be sealed. */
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
     * Queues a message, whose bytes stay as they are until {@link #flush}.
     *
     * @param to {@code null} = all nodes; messages to one go behind those to all that were given before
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
     * Sends what waits where a message may not fit, or would overtake one to a single node; whether it has room then.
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
     * Everything given so far leaves now, or as soon as there is room for it. What else the host refuses is left to the
     * ring, which asks for what it lacks.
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

    /** There may be room again. */
    void resume() {
        for (int link = 0; link < KnetFrame.LINKS; link++) {
            final LinkSocket socket = table.socket(link);
            if (socket != null && socket.isBackPressured()) {
                sendBatch(socket);
            }
        }
        flush();
    }

    /** Forgets what waits for room. To be called before links change, too: what waits refers to them. */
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

    /** Whether sealed frames still wait for room. */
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
