package org.gatun.engine.transport.knet.frame;

import org.gatun.engine.totem.ProtocolExtension;

/**
 * Wire format of knet version 1 frames, before encryption. Integers are big-endian, except those that only their sender
 * reads.
 * <pre>
 *  offset  size  field      meaning
 *       0     1  version    1
 *       1     1  type       0x00 data, 0x81 ping, 0x82 pong, 0x83 MTU probe, 0x84 probe reply
 *       2     2  node       sender's node id
 *       4     1  (zero)
 *       5     1  offered    Gatun, in a ping: a {@link ProtocolExtension} mask, which libknet ignores and echoes.
 *                           In a pong: 0x80 if its sender supports session keys. Otherwise 0
 *  data:
 *       6     2  sequence   message sequence number, equal in all fragments; 0 is invalid
 *       8     1  method     compression algorithm, 0 = none
 *       9     1  (zero)
 *      10     1  broadcast  1 = sent to all nodes
 *      11     1  fragments  fragment count
 *      12     1  fragment   index from 1, or 0 if not fragmented
 *      13     1  channel    0..31
 *      14     n  payload
 *  ping and pong:
 *       6     1  link       link number, the same at both ends
 *       7    16  time       opaque to the receiver, and echoed in the pong. libknet: a struct timespec in its own byte
 *                           order. Gatun: 8 bytes of nanoseconds, and a random instance id of 8 bytes
 *      23     2  sequence   sequence number of the sender's last message
 *      25     1  timed      1 = periodic ping, 0 = sequence number announcement
 *                           Gatun: 2 = quality ping, 3 = ping after a black hole probe, 5 = session challenge;
 *                           libknet reads all three as 1.
 *                           Gatun answers 2 with 4, and with its count of quality pings in the sequence field.
 *                           6 = path challenge, which is padded; 7 and 8 answer it. Their time field holds a hash of
 *                           the source and destination addresses, and the challenge's nonce
 *  MTU probe, and its 9-byte reply:
 *       6     1  link
 *       7     2  size       probe size, echoed unchanged
 *       9     n  (zeros)
 * </pre>
 * Source: kronosnet 1.25, {@code libknet/onwire.h}; frames from that version serve as test vectors. Stateless and
 * thread-safe.
 */
public final class KnetFrame {
    public static final int VERSION = 1;
    public static final int DATA = 0x00;
    public static final int PING = 0x81;
    public static final int PONG = 0x82;
    public static final int PROBE = 0x83;
    public static final int PROBE_REPLY = 0x84;

    public static final int TYPE = 1;
    static final int NODE = 2;
    public static final int OFFERED = 5;
    /** The {@link #OFFERED} bit that marks a pong as no proof of a legacy peer. Pings never have it. */
    public static final byte HAS_SESSIONS = (byte) 0x80;

    public static final int SEQUENCE = 6;
    public static final int METHOD = 8;
    public static final int BROADCAST = 10;
    public static final int FRAGMENTS = 11;
    public static final int FRAGMENT = 12;
    public static final int CHANNEL = 13;
    public static final int PAYLOAD = 14;

    public static final int LINK = 6;
    public static final int TIME = 7;
    public static final int INSTANCE = 15;
    public static final int PING_SEQUENCE = 23;
    public static final int TIMED = 25;
    public static final int PING_LENGTH = 26;

    /** The {@link #TIMED} value of a {@code LinkMeasurement}'s ping, and of libknet's pong to it. */
    public static final byte QUALITY_PING = 2;
    /** The {@link #TIMED} value of a {@code BlackHoleDetector}'s ping and its pong. */
    public static final byte BLACK_HOLE_PING = 3;
    /** The {@link #TIMED} value of a pong whose {@link #PING_SEQUENCE} is the count of quality pings received. */
    public static final byte COUNTING_PONG = 4;
    /** The {@link #TIMED} value of a ping that only queries whether the peer supports session keys, and of its reply. */
    public static final byte CHALLENGE = 5;

    /** The {@link #TIMED} value of a {@code PathMigration}'s ping, and of libknet's pong to it. */
    public static final byte PATH_CHALLENGE = 6;
    /** The {@link #TIMED} value of the answer from a node that receives on the path, but has not moved to it. */
    public static final byte PATH_OPEN = 7;
    /** The {@link #TIMED} value of the answer from a node that has configured the path, and sends on it. */
    public static final byte PATH_IN_USE = 8;

    public static final int PATH = TIME;
    public static final int NONCE = INSTANCE;

    public static final int PROBE_SIZE = 7;
    public static final int PROBE_LENGTH = 9;

    /** Maximum message length in bytes. */
    public static final int MESSAGE_MAX = 65_536;
    /** Maximum datagram length in bytes, before or after sealing. */
    public static final int DATAGRAM_MAX = 65_536;

    public static final int FRAGMENTS_MAX = 254;
    public static final int CHANNELS = 32;
    /** The channel that carries Totem messages. */
    public static final int RING = 0;

    public static final int LINKS = 8;

    /** The instance id of a libknet node. */
    public static final long NO_INSTANCE = 0;
    /**
     * The bits that are set in every process instance id, to distinguish it from the {@code tv_nsec} that libknet sends
     * in this field. No {@code tv_nsec} has both bits, in either byte order.
     */
    public static final long INSTANCE_MARK = 1L << 56 | 1L;

    private KnetFrame() {}

    /** Writes the common six-byte header. */
    public static void putHeader(final byte[] frame, final int type, final int nodeId) {
        frame[0] = VERSION;
        frame[TYPE] = (byte) type;
        putShort(frame, NODE, nodeId);
        frame[4] = 0;
        frame[OFFERED] = 0;
    }

    public static int type(final byte[] frame) {
        return frame[TYPE] & 0xff;
    }

    public static int node(final byte[] frame) {
        return getShort(frame, NODE);
    }

    /** Returns whether a ping or pong is part of the heartbeat, which alone decides whether a link is up. */
    public static boolean isHeartbeat(final byte[] frame) {
        return frame[TIMED] < QUALITY_PING || frame[TIMED] > CHALLENGE;
    }

    /** Returns whether a ping has a valid length. Only a {@link #QUALITY_PING} may be padded. */
    public static boolean hasPingLength(final byte[] ping, final int length) {
        return length == PING_LENGTH || (length > PING_LENGTH && ping[TIMED] == QUALITY_PING);
    }

    /** Returns whether a frame of this length is a path challenge or an answer to one. */
    public static boolean isPathFrame(final byte[] frame, final int length) {
        return (type(frame) == PING || type(frame) == PONG)
                && length >= PING_LENGTH
                && frame[TIMED] >= PATH_CHALLENGE
                && frame[TIMED] <= PATH_IN_USE;
    }

    public static boolean offersSessionKeys(final byte[] ping) {
        return ProtocolExtension.SESSION_KEYS.isIn(ping[OFFERED]) && instance(ping) != NO_INSTANCE;
    }

    /** Returns the instance id of the process that sent a ping, from the ping or its pong, or {@link #NO_INSTANCE}. */
    public static long instance(final byte[] frame) {
        final long instance = getLong(frame, INSTANCE);
        return (instance & INSTANCE_MARK) == INSTANCE_MARK ? instance : NO_INSTANCE;
    }

    public static int getShort(final byte[] bytes, final int offset) {
        return (bytes[offset] & 0xff) << 8 | (bytes[offset + 1] & 0xff);
    }

    public static void putShort(final byte[] bytes, final int offset, final int value) {
        bytes[offset] = (byte) (value >>> 8);
        bytes[offset + 1] = (byte) value;
    }

    public static int getInt(final byte[] bytes, final int offset) {
        return getShort(bytes, offset) << Short.SIZE | getShort(bytes, offset + Short.BYTES);
    }

    public static void putInt(final byte[] bytes, final int offset, final int value) {
        putShort(bytes, offset, value >>> Short.SIZE);
        putShort(bytes, offset + Short.BYTES, value);
    }

    /** Reads a big-endian long. */
    public static long getLong(final byte[] bytes, final int offset) {
        return (long) getInt(bytes, offset) << Integer.SIZE
                | Integer.toUnsignedLong(getInt(bytes, offset + Integer.BYTES));
    }

    /** Writes a big-endian long. */
    public static void putLong(final byte[] bytes, final int offset, final long value) {
        putInt(bytes, offset, (int) (value >>> Integer.SIZE));
        putInt(bytes, offset + Integer.BYTES, (int) value);
    }
}
