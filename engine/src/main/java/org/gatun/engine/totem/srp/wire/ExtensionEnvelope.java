package org.gatun.engine.totem.srp.wire;

/**
 * The one format for data that only Gatun nodes read. An envelope follows a complete Totem frame, where C corosync
 * ignores it without a log message.
 * <pre>
 *  offset  size  field    type  meaning
 *       0     4  magic    u32   "Gatn" in a little-endian frame
 *       4     1  version  u8    1
 *       5     1  type     u8    selects the layout of the body
 *       6     2  (zeros)
 *       8     n  body           extends to the end of the frame
 * </pre>
 * Joins, merge detects and commit tokens carry an envelope of type {@link #CAPABILITIES}, and ORF tokens one of type
 * {@link #TOKEN}. Every other envelope is a frame of its own: its carrier is a {@link HoldCancelMessage} for ring 0,
 * which no node is a member of. Receivers ignore unknown versions and types. Types 2, 3 and 7 are retired. Stateless.
 */
public final class ExtensionEnvelope {
    /** Envelope type of data that is not a Gatun extension, or has an unknown version. */
    public static final int NONE = 0;
    /** Envelope type whose body starts with a u32 mask of the protocol extensions that the sender supports. */
    static final int CAPABILITIES = 1;
    /** Envelope type without a body, by which an isolated node announces itself without disturbing any ring. */
    public static final int BEACON = 4;
    /** Envelope type without a body, which requests the journal of every member. */
    public static final int JOURNAL_REQUEST = 5;
    /** Envelope type whose body is the sender's journal, as text. */
    public static final int JOURNAL_REPLY = 6;
    /** Envelope type whose body holds the additional fields of an {@link OrfToken}. */
    static final int TOKEN = 8;
    /** Envelope type whose body is a segment of a retransmitted mcast. */
    public static final int SEGMENT = 9;
    /** Envelope type by which a member asks the representative to reserve sequence numbers. */
    public static final int RESERVATION_REQUEST = 10;
    /** Envelope type whose body holds the representative's {@link ReservationTable}. */
    public static final int RESERVATION_GRANT = 11;
    /** Envelope type without a body, which requests the state of every member's links. */
    public static final int LINKS_REQUEST = 12;
    /** Envelope type whose body is the state of the sender's links, as text. */
    public static final int LINKS_REPLY = 13;
    /** Envelope type by which a member acknowledges the messages that it holds. */
    public static final int ACKNOWLEDGEMENT = 14;
    /** Envelope type whose body is a link-state probe. */
    public static final int PROBE = 15;
    /** Envelope type whose body is a service's datagram to one member: u32 service id, then the service's fields. */
    public static final int DATAGRAM = 16;
    /** Envelope type that follows a window of datagrams and reports to one member: u64 id. */
    public static final int CREDIT_REQUEST = 17;
    /** Envelope type that echoes the id of a {@link #CREDIT_REQUEST}, and so allows the next window. */
    public static final int CREDIT_GRANT = 18;
    /** Envelope type without a body, which requests every member's report of its own problems. */
    public static final int HEALTH_REQUEST = 19;
    /** Envelope type whose body is that report, as text. */
    public static final int HEALTH_REPLY = 20;

    static final int HEADER_LENGTH = 8;
    /** Offset of the body in an envelope that is a frame of its own. */
    public static final int BODY = HoldCancelMessage.LENGTH + HEADER_LENGTH;
    /** Offset of the rest of a body that starts with a ring id: u32 rep, u64 seq. */
    public static final int RING_BODY = BODY + Integer.BYTES + Long.BYTES;
    /** Length of an envelope that holds only a mask of capabilities. */
    public static final int CAPABILITIES_LENGTH = HEADER_LENGTH + Integer.BYTES;

    private static final int MAGIC = 0x6e746147;
    private static final int VERSION = 1;

    private ExtensionEnvelope() {}

    /**
     * Starts a Gatun-only frame: writes a hold cancel that C corosync ignores, and then the extension header. The
     * caller writes the body at {@link #BODY}.
     */
    public static void beginFrame(final Frame frame, final int nodeId, final int type) {
        putHeader(frame, HoldCancelMessage.encode(frame, nodeId, 0, 0), type);
    }

    /** Returns the type of the envelope in a received hold cancel, or {@link #NONE} for an ordinary hold cancel. */
    public static int frameType(final Frame frame) {
        return typeAt(frame, HoldCancelMessage.LENGTH);
    }

    /**
     * Appends a mask of capabilities to a frame. An empty mask is not written.
     *
     * @return the new length of the frame
     */
    public static int appendCapabilities(final Frame frame, final int length, final int capabilities) {
        if (capabilities == 0) {
            return length;
        }
        putHeader(frame, length, CAPABILITIES);
        frame.putInt(length + HEADER_LENGTH, capabilities);
        return length + CAPABILITIES_LENGTH;
    }

    /** Returns the capabilities that follow a Totem message of {@code end} bytes, or 0 if there are none. */
    public static int capabilities(final Frame frame, final int end) {
        return frame.length() - end >= CAPABILITIES_LENGTH && typeAt(frame, end) == CAPABILITIES
                ? frame.getInt(end + HEADER_LENGTH)
                : 0;
    }

    /** Writes the header of an envelope into a little-endian frame. */
    static void putHeader(final Frame frame, final int at, final int type) {
        frame.putLong(at, MAGIC | (long) VERSION << Integer.SIZE | (long) type << (Integer.SIZE + Byte.SIZE));
    }

    static int typeAt(final Frame frame, final int at) {
        return frame.length() - at >= HEADER_LENGTH && frame.getInt(at) == MAGIC && frame.getByte(at + 4) == VERSION
                ? frame.getByte(at + 5)
                : NONE;
    }
}
