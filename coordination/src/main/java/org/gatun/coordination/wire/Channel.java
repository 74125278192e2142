package org.gatun.coordination.wire;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.gatun.Member;
import org.gatun.coordination.runtime.Scheduler;
import org.gatun.spi.Mailbox;
import org.jspecify.annotations.Nullable;

/**
 * One end of the connection between a client and a server. The engine provides the reliable transport. This class divides
 * long messages into frames, and limits the bytes in flight, so that a slow reader costs the engine little memory. It repairs
 * nothing: after a gap, the client opens another channel and repeats its calls. Guarded by its owner's monitor.
 */
public final class Channel {
    private static final int HEADER_BYTES = 64;
    private static final int WINDOW_BYTES = 8 * Mailbox.MAX_MESSAGE_BYTES;
    /** The longest message is one revision that fills a server's history, of 16 MiB. */
    private static final long MAX_MESSAGE_BYTES = 32 * 1024 * 1024;

    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(2);

    /** Supplies messages only when they can be sent. */
    public interface Owner {
        /** Returns the next message, or {@code null}. */
        byte @Nullable [] nextMessage();
    }

    public final Member peer;
    /** Grows with each channel of a client. */
    public final long id;

    private final Mailbox mailbox;
    private final Scheduler scheduler;
    private final Owner owner;
    private final List<byte[]> parts = new ArrayList<>();

    private byte[] outgoing = Wire.EMPTY;
    private int offset;
    private int incomingBytes;
    private long sent;
    private long receivedByPeer;
    private long received;
    private long reported;
    private boolean isRetryDue;
    private boolean isKeepaliveDue;
    private boolean isClosed;

    public Channel(
            final Mailbox mailbox, final Scheduler scheduler, final Owner owner, final Member peer, final long id) {
        this.mailbox = mailbox;
        this.scheduler = scheduler;
        this.owner = owner;
        this.peer = peer;
        this.id = id;
    }

    /** Sends what the window allows, without blocking. */
    public void flush() {
        if (!isClosed) {
            // An error may lose a message, which no later one must overtake.
            isClosed = true;
            sendFrames();
            isClosed = false;
        }
    }

    private void sendFrames() {
        while (!isRetryDue) {
            final boolean hasCredit = sent - receivedByPeer < WINDOW_BYTES;
            if (hasCredit && offset == outgoing.length) {
                outgoing = Objects.requireNonNullElse(owner.nextMessage(), Wire.EMPTY);
                offset = 0;
            }
            final int end =
                    hasCredit ? Math.min(outgoing.length, offset + Mailbox.MAX_MESSAGE_BYTES - HEADER_BYTES) : offset;
            if (end == offset && !isKeepaliveDue && received - reported < WINDOW_BYTES / 2) {
                return;
            }
            final byte[] part = Arrays.copyOfRange(outgoing, offset, end);
            if (mailbox.offer(peer, new Message.Frame(id, sent, received, end == outgoing.length, part).encode())) {
                sent += costOf(part);
                offset = end;
                reported = received;
                isKeepaliveDue = false;
            } else {
                isRetryDue = true;
                scheduler.runAfter(RETRY_NS, this::retry);
            }
        }
    }

    /** Sends a frame even if it is empty. */
    public void keepAlive() {
        isKeepaliveDue = true;
        flush();
    }

    private static int costOf(final byte[] part) {
        return part.length == 0 ? 0 : HEADER_BYTES + part.length;
    }

    private void retry() {
        synchronized (owner) {
            isRetryDue = false;
            flush();
        }
    }

    /**
     * Takes a frame of this channel. The caller must {@link #flush} afterwards.
     *
     * @return the message that the frame completes, or {@code null}
     * @throws UncheckedIOException after a gap or an invalid message, which end the channel
     */
    public <T> @Nullable T receive(final Message.Frame frame, final Wire.Reader<T> reader) {
        if (frame.sent() != received || incomingBytes > MAX_MESSAGE_BYTES) {
            throw new UncheckedIOException(new IOException("a frame is missing, or a message is too long"));
        }
        received += costOf(frame.bytes());
        receivedByPeer = frame.received();
        if (frame.bytes().length == 0) {
            return null;
        }
        parts.add(frame.bytes());
        incomingBytes += frame.bytes().length;
        if (!frame.isLast()) {
            return null;
        }
        final ByteBuffer message = ByteBuffer.allocate(incomingBytes);
        parts.forEach(message::put);
        parts.clear();
        incomingBytes = 0;
        return Wire.decode(message.flip(), reader);
    }

    /** Stops sending, and notifies the peer if that is possible now. */
    public void close() {
        isClosed = true;
        mailbox.offer(peer, new Message.Reset(id).encode());
    }
}
