package org.gatun.engine.transport.libknet;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.SegmentAllocator;
import java.lang.foreign.ValueLayout;
import org.gatun.engine.totem.TransportListener;
import org.gatun.engine.transport.TargetNodeIdField;
import org.gatun.engine.transport.datagram.ReceiveBatch;
import org.gatun.engine.transport.datagram.UdpSockets;
import org.gatun.engine.transport.knet.frame.KnetFrame;
import org.gatun.natives.knet.KnetHandle;
import org.gatun.natives.linux.Errno;
import org.gatun.natives.linux.MsghdrLayout;
import org.gatun.natives.linux.SocketFilter;
import org.gatun.natives.linux.SocketFilter.ProgramBuilder;
import org.gatun.natives.linux.Sockets;

/**
 * Sends and receives batches of Totem frames on libknet's data descriptor. Outgoing frames are not copied and must
 * remain valid until {@link #flush}. Allocation-free after construction. Confined to the ring thread.
 *
 * <p>libknet sends the data from the descriptor on its own thread. A token with no frames ahead of it bypasses that
 * thread and is sent synchronously.
 *
 * <p>libknet loops broadcasts back to the local node. A socket filter drops them, because the ring handles its own
 * frames directly.
 */
final class KnetChannel {

    private static final int SEND_BATCH_SIZE = 256;
    private static final int PARTS = 3;
    private static final int FLAGS = Sockets.MSG_DONTWAIT | Sockets.MSG_NOSIGNAL;
    private static final int NODE_ID = 5;
    private static final short MAGIC = (short) 0xC070;

    private final int nodeId;
    private final ReceiveBatch received;
    private final MemorySegment sending;
    private final MemorySegment sendingParts;
    private final MemorySegment targets;
    private final MemorySegment token;
    private KnetHandle knet;
    private int fd = -1;
    private int queued;
    private long sendFailures;
    /**
     * Whether frames sent since the last token may still be queued in libknet's thread. The next token must not
     * overtake them.
     */
    private boolean framesAhead;

    KnetChannel(final SegmentAllocator allocator, final int nodeId) {
        this.nodeId = nodeId;
        this.received = new ReceiveBatch(allocator);
        this.sending = allocator.allocate((long) MsghdrLayout.MMSGHDR_SIZE * SEND_BATCH_SIZE, 64);
        this.sendingParts = allocator.allocate((long) MsghdrLayout.IOVEC_SIZE * PARTS * SEND_BATCH_SIZE, 64);
        this.targets = allocator.allocate((long) Integer.BYTES * SEND_BATCH_SIZE, 4);
        this.token = allocator.allocate(KnetFrame.MESSAGE_MAX, 64);
    }

    /**
     * Attaches to a libknet data descriptor and installs the filter that drops looped-back frames.
     *
     * @param newKnet the handle that owns the descriptor
     * @return 0, or -errno
     */
    int attach(final KnetHandle newKnet, final int newFd) {
        knet = newKnet;
        fd = newFd;
        final ProgramBuilder ownFrame =
                new ProgramBuilder().loadWord(NODE_ID).dropIf(SocketFilter.BPF_JEQ, Integer.reverseBytes(nodeId));
        final ProgramBuilder frame =
                new ProgramBuilder().loadHalf(0).when(SocketFilter.BPF_JEQ, inNetworkOrder(MAGIC), ownFrame);
        return SocketFilter.attach(
                fd,
                new ProgramBuilder()
                        .loadLength()
                        .when(SocketFilter.BPF_JGE, TargetNodeIdField.END, frame)
                        .accept()
                        .program());
    }

    /** Detaches from the libknet handle. Later sends are dropped, and nothing more is received. */
    void end() {
        knet = null;
        fd = -1;
    }

    /** Queues a frame for all nodes. */
    void addFrame(final MemorySegment frame, final long offset, final int length) {
        final long part = begin();
        MsghdrLayout.setIovec(sendingParts, part, frame, offset, length);
        end(part, 1);
        framesAhead = true;
    }

    /**
     * Queues a token for one node, or sends it immediately if no frame must precede it. The target id is inserted into
     * the header on sending.
     */
    void addToken(final int target, final MemorySegment frame, final long offset, final int length) {
        if (queued == 0 && !framesAhead && knet != null) {
            MemorySegment.copy(frame, offset, token, 0, length);
            TargetNodeIdField.set(token, 0, target);
            knet.sendSync(token, length, KnetFrame.RING);
            return;
        }
        final long part = begin();
        final long targetOffset = (long) Integer.BYTES * queued;
        targets.set(ValueLayout.JAVA_INT, targetOffset, target);
        MsghdrLayout.setIovec(sendingParts, part, frame, offset, TargetNodeIdField.OFFSET);
        MsghdrLayout.setIovec(sendingParts, part + MsghdrLayout.IOVEC_SIZE, targets, targetOffset, Integer.BYTES);
        MsghdrLayout.setIovec(
                sendingParts,
                part + 2 * MsghdrLayout.IOVEC_SIZE,
                frame,
                offset + TargetNodeIdField.END,
                length - TargetNodeIdField.END);
        end(part, PARTS);
        framesAhead = false;
    }

    /**
     * Passes all queued frames to libknet. Frames that do not fit in its queue are counted and left to Totem's
     * retransmission.
     */
    void flush() {
        int at = 0;
        while (at < queued) {
            final int sent = Sockets.sendmmsg(fd, sending, at, queued - at, FLAGS);
            if (sent > 0) {
                at += sent;
            } else if (sent != -Errno.EINTR) {
                sendFailures++;
                at++;
            }
        }
        queued = 0;
    }

    /** Returns the number of frames dropped because libknet's queue was full. */
    long sendFailures() {
        return sendFailures;
    }

    /** Reads one batch, passes it to the ring and returns the number of frames. */
    int receive(final TransportListener input, final long nowNs) {
        final int taken = received.receive(fd);
        for (int i = received.advance(); i >= 0; i = received.advance()) {
            input.onFrame(received.buffer(), received.offset(i), received.length(i), nowNs);
        }
        return taken;
    }

    /**
     * Discards the rest of the current batch and all frames pending on the descriptor.
     *
     * @return true if any frame was discarded
     */
    boolean discard() {
        final boolean inBatch = received.remaining() > 0;
        received.discard();
        return UdpSockets.discard(fd) > 0 || inBatch;
    }

    private static int inNetworkOrder(final short value) {
        return Short.toUnsignedInt(Short.reverseBytes(value));
    }

    private long begin() {
        if (queued == SEND_BATCH_SIZE) {
            flush();
        }
        return (long) MsghdrLayout.IOVEC_SIZE * PARTS * queued;
    }

    private void end(final long part, final int parts) {
        MsghdrLayout.setIovecs(sending, header(queued), sendingParts.address() + part, parts);
        queued++;
    }

    private static long header(final int index) {
        return (long) MsghdrLayout.MMSGHDR_SIZE * index;
    }
}
