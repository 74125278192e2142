package org.gatun.engine.service;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.gatun.engine.totem.RingId;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.message.Marshal;
import org.gatun.ipc.message.RequestHeader;
import org.gatun.ipc.message.ResponseHeader;
import org.gatun.ipc.server.ConnectedClient;
import org.gatun.natives.memory.SegmentView;

/**
 * Builds one response, event or executive message at a time. Fields are addressed by their offset in the message, and
 * the header is written when it is sent. The buffer is reused, and allocates only to grow. Not thread-safe.
 */
public final class MessageWriter {

    private int capacity = 256;
    private final SegmentView view = new SegmentView(Arena.ofAuto().allocate(capacity, Long.BYTES));
    private final SegmentView source = new SegmentView();
    private int length;

    /** Starts a message of the given number of bytes, including its header. All of them are zero. */
    public MessageWriter begin(final int messageLength) {
        length = messageLength;
        if (length > capacity) {
            capacity = Math.max(Math.ceilDiv(length, Long.BYTES) * Long.BYTES, 2 * capacity);
            view.wrap(Arena.ofAuto().allocate(capacity, Long.BYTES));
        }
        for (long at = 0; at < length; at += Long.BYTES) {
            view.putLong(at, 0);
        }
        return this;
    }

    /** Returns the buffer, in which the message starts at offset 0. It is valid until the next {@link #begin}. */
    public MemorySegment segment() {
        return view.segment();
    }

    public int length() {
        return length;
    }

    public MessageWriter putU8(final long field, final int value) {
        view.putByte(field, (byte) value);
        return this;
    }

    public MessageWriter putInt(final long field, final int value) {
        view.putInt(field, value);
        return this;
    }

    public MessageWriter putInts(final long field, final int[] values) {
        for (int i = 0; i < values.length; i++) {
            putInt(field + (long) Integer.BYTES * i, values[i]);
        }
        return this;
    }

    public MessageWriter putLong(final long field, final long value) {
        view.putLong(field, value);
        return this;
    }

    /** Writes a {@code mar_name_t}. */
    public MessageWriter putName(final long field, final String name) {
        Marshal.putName(segment(), field, name);
        return this;
    }

    /** Writes a NUL-terminated string, truncated to a field of {@code capacity} bytes. */
    public MessageWriter putText(final long field, final int capacity, final String text) {
        Marshal.putText(segment(), field, capacity, text);
        return this;
    }

    public MessageWriter putRingId(final long field, final RingId id) {
        RingIdCodec.write(id, segment(), field);
        return this;
    }

    public MessageWriter putBytes(final long field, final MemorySegment bytes) {
        view.putBytes(field, source.wrap(bytes), 0, (int) bytes.byteSize());
        return this;
    }

    /** Writes a {@link RequestHeader}, including its padding. */
    MessageWriter putHeader(final int id, final int size) {
        putLong(RequestHeader.ID, Integer.toUnsignedLong(id));
        return putLong(RequestHeader.SIZE, Integer.toUnsignedLong(size));
    }

    /** Writes a {@link ResponseHeader}, including its padding. */
    public MessageWriter putHeader(final int id, final int size, final CsError error) {
        return putHeader(id, size).putLong(ResponseHeader.ERROR, Integer.toUnsignedLong(error.code()));
    }

    /** Sends the message as the response to a client's current or pending request. */
    public void reply(final ConnectedClient client, final int id, final CsError error) {
        putHeader(id, length, error);
        client.respond(segment(), 0, length);
    }

    /** Discards the message, and sends a response that consists of a header. */
    public void replyStatus(final ConnectedClient client, final int id, final CsError error) {
        length = ResponseHeader.LENGTH;
        reply(client, id, error);
    }

    /** Sends the message as an event. It can then be sent again to another client. */
    public void sendEvent(final ConnectedClient client, final int id, final CsError error) {
        putHeader(id, length, error);
        client.event(segment(), 0, length, segment(), 0, 0);
    }
}
