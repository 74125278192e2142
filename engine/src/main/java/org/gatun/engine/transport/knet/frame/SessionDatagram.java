package org.gatun.engine.transport.knet.frame;

/**
 * Wire format of a {@link KnetFrame} under a session key. Integers are big-endian.
 * <pre>
 *  offset  size  field    meaning
 *       0     2  from     sender's node id
 *       2     2  to       receiver's node id, or 0 for all nodes
 *       4     8  counter  the lowest bit is the stream: 0 = data, 1 = control. The others count its datagrams from 1
 *      12     4  key id   random, never 0
 *      16     n  body     AES-256-GCM of the frame
 *    16+n    16  tag
 * </pre>
 * The first 12 bytes are the nonce, and the key id selects the key, so the tag covers the whole header. Control frames
 * have their own stream because a ping on a slow link may be overtaken by any amount of data on a fast one.
 *
 * <p>Source: the deterministic nonce construction of NIST SP 800-38D, section 8.2.1. Stateless and thread-safe.
 */
public final class SessionDatagram {
    public static final int FROM = 0;
    public static final int TO = 2;
    static final int COUNTER = 4;
    public static final int KEY_ID = 12;
    public static final int HEADER_LENGTH = 16;
    static final int TAG_LENGTH = 16;
    /** The number of bytes that sealing adds to a frame. */
    public static final int OVERHEAD = HEADER_LENGTH + TAG_LENGTH;

    public static final int TO_ALL = 0;
    public static final int NO_KEY = 0;

    public static final int DATA_STREAM = 0;
    public static final int CONTROL_STREAM = 1;
    public static final int STREAMS = 2;

    private SessionDatagram() {}

    public static void putCounter(final byte[] header, final int stream, final long count) {
        KnetFrame.putLong(header, COUNTER, count << 1 | stream);
    }

    public static int stream(final byte[] header) {
        return header[COUNTER + Long.BYTES - 1] & 1;
    }

    public static long count(final byte[] header) {
        return KnetFrame.getLong(header, COUNTER) >>> 1;
    }

    /**
     * Returns a negative number that identifies the message of a data frame. Its fragments have consecutive counts, and
     * {@code SessionKey.Outbound.BYTES_MAX} keeps those below 2^32. knet's sequence number would repeat after a snapshot.
     */
    public static long messageId(final byte[] header, final byte[] frame) {
        final long firstCount = count(header) - (frame[KnetFrame.FRAGMENT] & 0xff);
        return Long.MIN_VALUE | ((long) KnetFrame.getInt(header, KEY_ID) << Integer.SIZE) + firstCount;
    }
}
