package org.gatun.engine.totem.srp.ordering;

import static org.gatun.engine.totem.RingCorruptionError.check;

import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import org.gatun.engine.totem.srp.buffer.FramePool;
import org.gatun.engine.totem.srp.buffer.FrameQueue;
import org.gatun.engine.totem.srp.buffer.SortQueue;
import org.gatun.engine.totem.srp.state.OldRingState;
import org.gatun.engine.totem.srp.state.RingContext;
import org.gatun.engine.totem.srp.wire.McastMessage;
import org.gatun.engine.totem.srp.wire.TotemHeader;

/**
 * Manages the encapsulating frames that carry the old ring's messages during recovery. Nothing is freed until recovery
 * ends, so to avoid storing a message twice, only the outer header is kept and the full frame is rebuilt for sending.
 * Does not allocate. Confined to the ring thread.
 */
final class RecoveryFrames {
    private static final int MASK = SortQueue.SIZE - 1;
    /** Maximum number of rebuilt frames per token visit. */
    private static final int BORROWED_CAPACITY = 256;

    private final RingContext ring;
    private final FramePool frames;
    private final OldRingState oldRing;
    /** The sort queue of the new ring. */
    private SortQueue recovery;
    /** The sort queue of the old ring. */
    private SortQueue old;
    /**
     * For header-only entries, the old sequence number of the encapsulated message, indexed by new sequence number
     * modulo the window size.
     */
    private final int[] carried = new int[SortQueue.SIZE];

    private final boolean[] isHeader = new boolean[SortQueue.SIZE];
    /**
     * Whether another member has already retransmitted a message, indexed by old sequence number modulo the window
     * size.
     */
    private final boolean[] retransmitted = new boolean[SortQueue.SIZE];
    /** Rebuilt frames that the transport may read until the next flush. */
    private final FrameQueue borrowed = new FrameQueue(BORROWED_CAPACITY);

    private int next;
    private int remaining;
    private boolean skipsResent;

    RecoveryFrames(final RingContext ring) {
        this.ring = ring;
        this.frames = ring.frames;
        this.oldRing = ring.oldRing;
    }

    void begin(final SortQueue newRingQueue, final SortQueue oldRingQueue) {
        recovery = newRingQueue;
        old = oldRingQueue;
        Arrays.fill(isHeader, false);
        Arrays.fill(retransmitted, false);
        remaining = 0;
    }

    /**
     * Schedules the retransmission of the locally held old-ring messages from {@code low} + 1 to {@code high}.
     *
     * @param skipResent whether to skip messages that another member has retransmitted. C corosync does not. If a mixed
     *     ring did, it would overload a slow link again, and evict the node behind it, sooner than a C ring.
     * @return the number of messages scheduled
     */
    int originate(final int low, final int high, final boolean skipResent) {
        skipsResent = skipResent;
        next = low + 1;
        for (int seq = next; seq - 1 != high; seq++) {
            remaining += old.contains(seq) ? 1 : 0;
        }
        return remaining;
    }

    /** Returns the number of messages still to be retransmitted. */
    int remaining() {
        return remaining;
    }

    /**
     * Skips messages that another member has already retransmitted. That copy reaches all members, or the recovery
     * fails.
     */
    void skipRetransmitted() {
        while (remaining > 0 && (!old.contains(next) || skipsResent && retransmitted[next & MASK])) {
            remaining -= old.contains(next) ? 1 : 0;
            next++;
        }
    }

    /**
     * Encapsulates the next message to retransmit. The caller must stamp the header.
     *
     * @return the frame, or {@link FramePool#NONE} if no message is left or no buffer is available
     */
    int wrapNext() {
        skipRetransmitted();
        final int frame = remaining == 0 ? FramePool.NONE : copyWithHeaderSpace(old.get(next));
        if (frame != FramePool.NONE) {
            McastMessage.write(
                    frames.segment(frame),
                    frames.offset(frame),
                    TotemHeader.ENCAPSULATED,
                    ring.myId,
                    McastMessage.AGREED);
        }
        return frame;
    }

    /** Records that the frame from {@link #wrapNext} was sent under the given sequence number. */
    void sent(final int seq, final int frame) {
        check(remaining > 0, "only scheduled messages of the old ring are retransmitted");
        keepHeader(seq, frames.segment(frame), frames.offset(frame), next);
        next++;
        remaining--;
    }

    /**
     * Stores only the header of a recovery frame if this node already has the encapsulated message.
     *
     * @return {@code false} for any other frame, which is not stored
     */
    boolean storeIfKnown(final int seq, final MemorySegment s, final long o, final int length) {
        if (!carriesOld(s, o, length) || !old.contains(innerSeq(s, o))) {
            return false;
        }
        final int inner = innerSeq(s, o);
        keepHeader(seq, s, o, inner);
        retransmitted[inner & MASK] |= mergeOwedFlag(s, o + McastMessage.LENGTH, inner);
        return true;
    }

    /**
     * Copies the owed flag from a received copy of a message to the local one.
     *
     * @return false if only the local copy is marked as owed
     */
    private boolean mergeOwedFlag(final MemorySegment s, final long o, final int seq) {
        final int handle = old.get(seq);
        final MemorySegment mine = frames.segment(handle);
        final long at = frames.offset(handle);
        final boolean bigEndian = TotemHeader.isBigEndian(mine, at);
        if (McastMessage.isOwed(s, o, TotemHeader.isBigEndian(s, o))) {
            McastMessage.setOwed(mine, at, bigEndian);
            return true;
        }
        return !McastMessage.isOwed(mine, at, bigEndian);
    }

    /**
     * Returns the recovery frame with the given sequence number for retransmission, or {@link FramePool#NONE} if it is
     * missing or no buffer is available.
     */
    int frame(final int seq) {
        final int kept = recovery.get(seq);
        if (kept == FramePool.NONE || !isHeader[seq & MASK]) {
            return kept;
        }
        final int frame = copyWithHeaderSpace(old.get(carried[seq & MASK]));
        if (frame != FramePool.NONE) {
            frames.copy(kept, frame, 0, McastMessage.LENGTH);
        }
        return frame;
    }

    /** Frees the rebuilt frames after the transport has been flushed. */
    void flushed() {
        borrowed.clear(frames);
    }

    /** Moves the recovered old-ring messages, up to the given aru, into the old ring's queue. */
    void unpack(final int aru) {
        for (int seq = ring.firstSeq + 1; seq - 1 != aru && recovery.inRange(seq); seq++) {
            final int handle = recovery.get(seq);
            if (handle != FramePool.NONE && !isHeader[seq & MASK]) {
                unpack(seq, handle);
            }
        }
    }

    private void unpack(final int seq, final int handle) {
        final MemorySegment s = frames.segment(handle);
        final long o = frames.offset(handle);
        final int length = frames.length(handle);
        if (!carriesOld(s, o, length)) {
            return;
        }
        final int inner = innerSeq(s, o);
        if (old.contains(inner)) {
            mergeOwedFlag(s, o + McastMessage.LENGTH, inner);
            return;
        }
        recovery.take(seq);
        keepHeader(seq, s, o, inner);
        MemorySegment.copy(s, o + McastMessage.LENGTH, s, o, length - McastMessage.LENGTH);
        frames.setLength(handle, length - McastMessage.LENGTH);
        old.put(inner, frames.compact(handle));
        oldRing.raiseHighSeq(inner);
    }

    /** Copies a message into a new frame with space for an outer header. The frame is valid until {@link #flushed}. */
    private int copyWithHeaderSpace(final int message) {
        final int length = McastMessage.LENGTH + frames.length(message);
        final int frame = borrowed.isFull() ? FramePool.NONE : frames.allocateUrgent(length);
        if (frame != FramePool.NONE) {
            borrowed.add(frame);
            frames.copy(message, frame, McastMessage.LENGTH, frames.length(message));
        }
        return frame;
    }

    /**
     * Stores only the outer header of a recovery frame. Allocation cannot fail, because there are enough small slots
     * for both windows.
     */
    private void keepHeader(final int seq, final MemorySegment s, final long o, final int inner) {
        final int header = frames.allocate(McastMessage.LENGTH);
        MemorySegment.copy(s, o, frames.segment(header), frames.offset(header), McastMessage.LENGTH);
        recovery.put(seq, header);
        isHeader[seq & MASK] = true;
        carried[seq & MASK] = inner;
    }

    /** Returns whether a recovery frame encapsulates an old-ring message within the old queue's window. */
    private boolean carriesOld(final MemorySegment s, final long frame, final int frameLength) {
        final long o = frame + McastMessage.LENGTH;
        final int length = frameLength - McastMessage.LENGTH;
        if (length < McastMessage.LENGTH
                || !TotemHeader.isValid(s, o, length)
                || TotemHeader.type(s, o) != TotemHeader.MCAST) {
            return false;
        }
        final boolean bigEndian = TotemHeader.isBigEndian(s, o);
        return oldRing.is(McastMessage.ringRep(s, o, bigEndian), McastMessage.ringSeq(s, o, bigEndian))
                && old.inRange(McastMessage.seq(s, o, bigEndian));
    }

    private static int innerSeq(final MemorySegment s, final long frame) {
        final long o = frame + McastMessage.LENGTH;
        return McastMessage.seq(s, o, TotemHeader.isBigEndian(s, o));
    }
}
