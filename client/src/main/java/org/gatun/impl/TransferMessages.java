package org.gatun.impl;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.gatun.GatunException;
import org.gatun.ipc.api.CsError;

/** Frames the messages of a {@link StateTransfer}, which travel among those of the application. Thread-safe. */
final class TransferMessages {
    /** Random bytes that begin each message of this protocol. The kind and an id follow. */
    private static final MemorySegment MAGIC =
            MemorySegment.ofArray(new long[] {0x8f3c_51d7_e2a9_064bL, 0x1db6_c470_9a5e_f328L});

    private static final int HEADER_BYTES = 2 * Long.BYTES + 1 + Long.BYTES;
    static final byte CALL = 1;
    static final byte ANSWER = 2;
    static final byte FETCH = 3;
    static final byte CHUNK = 4;
    static final byte FAILURE = 5;
    /** Only one chunk is under way, so an ordinary message waits for no more than that. Only heavy traffic makes it more. */
    static final int MIN_CHUNK_BYTES = 8192;

    static final int MAX_CHUNK_BYTES = 1_000_000;
    private static final ValueLayout.OfLong ID = ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);

    private TransferMessages() {}

    static boolean isControl(final MemorySegment message, final long offset, final int length) {
        return length >= HEADER_BYTES
                && message.get(ValueLayout.JAVA_LONG_UNALIGNED, offset) == MAGIC.get(ValueLayout.JAVA_LONG, 0)
                && message.get(ValueLayout.JAVA_LONG_UNALIGNED, offset + Long.BYTES)
                        == MAGIC.get(ValueLayout.JAVA_LONG, Long.BYTES);
    }

    static byte kind(final MemorySegment message, final long offset) {
        return message.get(ValueLayout.JAVA_BYTE, offset + MAGIC.byteSize());
    }

    static long id(final MemorySegment message, final long offset) {
        return message.get(ID, offset + MAGIC.byteSize() + 1);
    }

    static ByteBuffer copyBody(final MemorySegment message, final long offset, final int length) {
        return JoinedGroup.copy(message, offset + HEADER_BYTES, length - HEADER_BYTES);
    }

    static void send(final JoinedGroup group, final byte kind, final long id, final ByteBuffer body) {
        final ByteBuffer message = ByteBuffer.allocate(HEADER_BYTES + body.remaining())
                .put(MAGIC.toArray(ValueLayout.JAVA_BYTE))
                .put(kind)
                .putLong(id)
                .put(body);
        try {
            group.sendUnchecked(MemorySegment.ofArray(message.array()), 0, message.capacity());
        } catch (final GatunException e) {
            // After the loss of the engine, the next view restarts the transfer.
            if (e.error() != CsError.LIBRARY && !group.isEnded()) {
                throw e;
            }
        }
    }
}
