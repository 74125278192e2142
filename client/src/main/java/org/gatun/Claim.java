package org.gatun;

import java.lang.foreign.MemorySegment;

/**
 * Space in the engine's queue, into which a message is written without a copy; see {@link Group#tryClaim}.
 * {@snippet :
 * try (Claim claim = group.tryClaim(Long.BYTES)) {
 *     if (claim.status() == SendStatus.OK) {
 *         claim.segment().set(ValueLayout.JAVA_LONG_UNALIGNED, claim.offset(), nextValue());
 *         claim.commit();
 *     }
 * }
 * }
 *
 * <p>It belongs to the thread that has claimed it, and is reused afterwards. Until it ends, other senders of the group wait, and
 * this thread must neither send nor poll.
 */
public interface Claim extends AutoCloseable {
    /** Returns OK if there is space. Otherwise the other methods, except {@link #close}, throw {@link IllegalStateException}. */
    SendStatus status();

    /** Returns the whole queue. Only the claimed bytes may be written. An access fails if the group is closed meanwhile. */
    MemorySegment segment();

    /** Returns the offset of the message in the segment, a multiple of 4. */
    long offset();

    /** Sends the message, and ends the claim whatever the result. */
    SendStatus commit();

    /** Ends the claim without sending, unless it has ended. */
    @Override
    void close();
}
