package org.gatun.engine.totem.srp.token;

import org.gatun.engine.totem.srp.ordering.ReceiveWindow;
import org.gatun.engine.totem.srp.state.RingContext;
import org.gatun.engine.totem.srp.wire.Frame;
import org.gatun.engine.totem.srp.wire.SequenceNumbers;

/**
 * Carries skips in acknowledgements, because in a large ring the multicasts of all owners would be too many. An owner only stores the
 * skips that a message causes. It reports them to the sender, whose acknowledgement to all repeats them.
 *
 * <p><b>Invariant:</b> only its owner turns a number into a skip, and a node reports only the skips that it has stored. A skip has no
 * content, so any copy is as good as the owner's. The token's retransmit list repairs the loss of a report. The model is
 * {@code src/test/spin/reservation.pml}. A report has this form:
 * <pre>
 *  offset  size  field    type   meaning
 *       0     4  base     u32    a multiple of 64
 *       4   8*n  skipped  u64[]  bit i: base + i is a skip
 * </pre>
 * Confined to the ring thread; does not allocate.
 */
final class SkipRelay {
    /** How many of the latest numbers a report covers. Each change of the owners advances them by a whole range. */
    private static final int REPORTED = 1024;

    /** The longest report in bytes. */
    static final int LENGTH_MAX = Integer.BYTES + (REPORTED / Long.SIZE + 1) * Long.BYTES;

    private final RingContext ring;
    private final ReceiveWindow receiveWindow;
    private boolean hasWithheld;
    private boolean hasUnrelayed;

    SkipRelay(final RingContext ring, final ReceiveWindow receiveWindow) {
        this.ring = ring;
        this.receiveWindow = receiveWindow;
    }

    /** Stores a skip of this node's numbers without sending it. Returns false if they are too old for a report. */
    boolean withhold(final int first, final int stride, final int count) {
        // The rest is for the numbers that arrive before the sender has relayed the skip.
        final boolean isRecent = receiveWindow.highSeq() - first < REPORTED * 3 / 4;
        final Frame skip = isRecent ? receiveWindow.storeSkip(first, stride, count) : null;
        if (skip != null) {
            ring.listener.onWithheld(skip.segment(), skip.offset(), skip.length());
            hasWithheld = true;
            hasUnrelayed = true;
        }
        return skip != null;
    }

    /** Returns whether a skip has been withheld since the last call. */
    boolean takeWithheld() {
        final boolean result = hasWithheld;
        hasWithheld = false;
        return result;
    }

    /** Returns whether this node may know skips that no multicast has carried. */
    boolean hasUnrelayed() {
        return hasUnrelayed;
    }

    /** Records that a report has been multicast. */
    void onRelayed() {
        hasUnrelayed = false;
    }

    /** Writes a report of the skips that some member may lack, and returns its end. That is the offset if there are none. */
    int encode(final Frame frame, final int offset) {
        final int highSeq = receiveWindow.highSeq();
        final int base = (SequenceNumbers.max(receiveWindow.safeEnd(), highSeq - REPORTED) + 1) & -Long.SIZE;
        frame.putInt(offset, base);
        int end = offset;
        int at = offset + Integer.BYTES;
        for (int seq = base; SequenceNumbers.lessOrEqual(seq, highSeq); seq += Long.SIZE, at += Long.BYTES) {
            final long skipped = receiveWindow.skips(seq);
            frame.putLong(at, skipped);
            end = skipped == 0 ? end : at + Long.BYTES;
        }
        return end;
    }

    /** Stores the missing skips of the report, if any, that begins at an offset of a frame. */
    void decode(final Frame frame, final int offset) {
        final int end = Math.min(frame.length(), offset + LENGTH_MAX);
        for (int at = offset + Integer.BYTES; at + Long.BYTES <= end; at += Long.BYTES) {
            final int base = frame.getInt(offset) + (at - offset - Integer.BYTES) * Byte.SIZE;
            final boolean mayHaveNews = SequenceNumbers.less(receiveWindow.aru(), base + Long.SIZE - 1);
            long missing = mayHaveNews ? frame.getLong(at) & ~receiveWindow.skips(base) : 0;
            for (; missing != 0; missing &= missing - 1) {
                hasUnrelayed |= receiveWindow.storeSkip(base + Long.numberOfTrailingZeros(missing), 0, 1) != null;
            }
        }
    }
}
