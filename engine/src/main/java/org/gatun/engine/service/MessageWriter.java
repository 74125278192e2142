package org.gatun.engine.service;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.gatun.engine.totem.RingId;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.message.Marshal;
import org.gatun.ipc.message.ResponseHeader;
import org.gatun.ipc.server.ClientSession;

/**
 * Builds one response, event or executive message at a time. Fields are addressed by their offset in the message, and
 * the header is written when it is sent. The buffer is reused, and allocates only to grow. Not thread-safe.
 */
public final class MessageWriter {
    private static final MemorySegment ZEROS = Arena.global().allocate(4096);

    private MemorySegment segment = Arena.ofAuto().allocate(256, 8);
    private int length;

    /** Starts a message of the given number of bytes, including its header. All of them are zero. */
    public MessageWriter begin(final int messageLength) {
        length = messageLength;
        if (length > segment.byteSize()) {
            segment = Arena.ofAuto().allocate(Math.max(length, 2 * segment.byteSize()), 8);
        }
        // MemorySegment.fill would need a slice, which is an allocation.
        for (long at = 0; at < length; at += ZEROS.byteSize()) {
            MemorySegment.copy(ZEROS, 0, segment, at, Math.min(ZEROS.byteSize(), length - at));
        }
        return this;
    }

    /** Returns the buffer, in which the message starts at offset 0. It is valid until the next {@link #begin}. */
    public MemorySegment segment() {
        return segment;
    }

    public int length() {
        return length;
    }

    public MessageWriter putU8(final long field, final int value) {
        Marshal.putU8(segment, field, value);
        return this;
    }

    public MessageWriter putInt(final long field, final int value) {
        Marshal.putInt(segment, field, value);
        return this;
    }

    public MessageWriter putInts(final long field, final int[] values) {
        for (int i = 0; i < values.length; i++) {
            putInt(field + (long) Integer.BYTES * i, values[i]);
        }
        return this;
    }

    public MessageWriter putLong(final long field, final long value) {
        Marshal.putLong(segment, field, value);
        return this;
    }

    /** Writes a {@code mar_name_t}. */
    public MessageWriter putName(final long field, final String name) {
        Marshal.putName(segment, field, name);
        return this;
    }

    /** Writes a NUL-terminated string, truncated to a field of {@code capacity} bytes. */
    public MessageWriter putText(final long field, final int capacity, final String text) {
        Marshal.putText(segment, field, capacity, text);
        return this;
    }

    public MessageWriter putRingId(final long field, final RingId id) {
        RingIdCodec.write(id, segment, field);
        return this;
    }

    public MessageWriter putBytes(final long field, final MemorySegment bytes) {
        MemorySegment.copy(bytes, 0, segment, field, bytes.byteSize());
        return this;
    }

    /** Sends the message as the response to a client's current or pending request. */
    public void reply(final ClientSession session, final int id, final CsError error) {
        ResponseHeader.put(segment, 0, id, length, error);
        session.respond(segment, 0, length);
    }

    /** Discards the message, and sends a response that consists of a header. */
    public void replyStatus(final ClientSession session, final int id, final CsError error) {
        length = ResponseHeader.LENGTH;
        reply(session, id, error);
    }

    /** Sends the message as an event. It can then be sent again to another client. */
    public void sendEvent(final ClientSession session, final int id, final CsError error) {
        ResponseHeader.put(segment, 0, id, length, error);
        session.event(segment, 0, length, segment, 0, 0);
    }
}
