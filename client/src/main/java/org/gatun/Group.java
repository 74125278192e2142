package org.gatun;

import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * This process's membership in a process group. All members receive all messages, including their own, and all views in
 * the same total order. Thread-safe.
 */
public interface Group extends AutoCloseable {
    String name();

    /**
     * Returns this process's identity in the group. It changes only if the node gets another id, or switches between
     * Gatun and C corosync; see {@link Member}.
     */
    Member self();

    /**
     * Returns the guarantee currently in effect for this process's messages. It is {@link DeliveryGuarantee#SAFE} if
     * that was requested on joining and all nodes in the ring run Gatun. If any runs C corosync, it is
     * {@link DeliveryGuarantee#AGREED}.
     *
     * @throws GatunException on timeout while waiting for an engine
     */
    DeliveryGuarantee deliveryGuarantee();

    /**
     * Returns the last view passed to {@link GroupListener#onView} or {@link GroupListener#onQuorum}. The view is not
     * quorate while the engine is down or after the group is closed, because the other members may continue without
     * this process.
     *
     * <p>The group's listener sees the view at its current position in the message order. Other callers also get a
     * non-quorate view if the ring has changed since. Such a change is not noticed while a listener is running or
     * between polls.
     */
    View view();

    /**
     * Sends a message to all members. Blocks under backpressure and while the engine is down, so the message may be
     * delivered in a later view than the last one reported.
     *
     * @param message the bytes from position to limit, of any length; position and limit are not changed
     * @throws GatunException BAD_HANDLE if the group is closed; TOO_BIG if the message is too long for an engine
     *     configured with {@code system.qb_ipc_type: socket}; INTERRUPT if interrupted, in which case nothing was sent;
     *     LIBRARY if the engine is down and only the calling thread could reconnect, that is, in a listener or with
     *     caller polling
     */
    default void send(final ByteBuffer message) {
        send(MemorySegment.ofBuffer(message), 0, message.remaining());
    }

    /**
     * Sends {@code length} bytes of a heap or native segment without allocating; see {@link #send(ByteBuffer)}.
     *
     * @throws IndexOutOfBoundsException if the range is outside the segment
     */
    void send(MemorySegment message, long offset, int length);

    /** Sends a byte array to the group; see {@link #send(ByteBuffer)}. */
    default void send(final byte[] message) {
        send(ByteBuffer.wrap(message));
    }

    /** Sends a string to the group in UTF-8; see {@link #send(ByteBuffer)}. */
    default void send(final String message) {
        send(message.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Sends a message if the engine can accept it now. A message over one megabyte is sent in fragments, each of which
     * the engine must acknowledge. A process that joins between fragments does not receive the message, although the
     * other members do.
     *
     * @param message see {@link #send(ByteBuffer)}
     * @return {@code false} if nothing was sent because of backpressure or because the engine is down
     * @throws GatunException BAD_HANDLE if the group is closed; TOO_BIG if the message is too long
     */
    default boolean offer(final ByteBuffer message) {
        return offer(MemorySegment.ofBuffer(message), 0, message.remaining());
    }

    /**
     * Tries to send {@code length} bytes of a heap or native segment without allocating; see {@link #offer(ByteBuffer)}.
     *
     * @throws IndexOutOfBoundsException if the range is outside the segment
     */
    default boolean offer(final MemorySegment message, final long offset, final int length) {
        return trySend(message, offset, length) == SendStatus.OK;
    }

    /** Tries to send a byte array to the group; see {@link #offer(ByteBuffer)}. */
    default boolean offer(final byte[] message) {
        return offer(ByteBuffer.wrap(message));
    }

    /** Tries to send a string to the group in UTF-8; see {@link #offer(ByteBuffer)}. */
    default boolean offer(final String message) {
        return offer(message.getBytes(StandardCharsets.UTF_8));
    }

    /** Tries to send like {@link #offer(MemorySegment, long, int)}, and returns why nothing was sent. */
    SendStatus trySend(MemorySegment message, long offset, int length);

    /**
     * Claims space for a message that the caller writes in place, without allocating. The caller must commit or close the claim.
     *
     * @param length the exact length of the message in bytes, 0..1,047,552
     * @throws GatunException BAD_HANDLE if the group is closed
     */
    Claim tryClaim(int length);

    /**
     * Returns whether this process has left the group or its listener has failed. Losing the engine does not close a
     * group.
     */
    boolean isClosed();

    /**
     * Blocks until the group is closed and its listener has returned from its last call. With
     * {@link GatunBuilder#pollByCaller}, this call polls while it waits, unless the last poll was on another thread.
     *
     * @throws GatunException FAILED_OPERATION if the group was closed by an exception from the listener, which is the
     *     cause; INTERRUPT if interrupted
     * @throws IllegalStateException if called from a listener, which would deadlock
     */
    void awaitClosed();

    /**
     * Leaves the group. The listener is not called afterwards, but a call in progress completes. Idempotent. May be
     * called from any thread, including from the listener.
     *
     * <p>Waits until the engine has taken the messages that were sent, unless another thread is sending. They may be lost
     * if the engine takes none for 2 seconds, or for 30 seconds while its flow control is on.
     */
    @Override
    void close();
}
