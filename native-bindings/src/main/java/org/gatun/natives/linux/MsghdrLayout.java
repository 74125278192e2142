package org.gatun.natives.linux;

import static org.gatun.natives.linux.Libc.C_INT;
import static org.gatun.natives.linux.Libc.C_LONG;

import java.lang.foreign.MemorySegment;

/**
 * Accessors for {@code struct msghdr}, {@code struct mmsghdr}, {@code struct iovec} and control messages on 64-bit
 * Linux. The caller owns the segments, which must be 8-byte aligned. Stateless and allocation-free.
 * <pre>
 *  msghdr (56)                              mmsghdr (64)           iovec (16)
 *   0  8  name, pointer                      0  56  msghdr         0  8  base, pointer
 *   8  4  length of the name                56   4  bytes moved    8  8  length
 *  16  8  iovecs, pointer
 *  24  8  number of iovecs                  cmsghdr (16)
 *  32  8  control, pointer                   0  8  length with this header
 *  40  8  length of the control data         8  4  level
 *  48  4  flags of a received message       12  4  type
 * </pre>
 * Source: glibc bits/socket.h, Linux include/linux/socket.h.
 */
public final class MsghdrLayout {
    public static final int MSGHDR_SIZE = 56;
    public static final int MMSGHDR_SIZE = 64;
    public static final int IOVEC_SIZE = 16;
    /** Size of {@code struct cmsghdr}, which precedes the data of a control message. */
    public static final int CMSGHDR_SIZE = 16;

    public static final int SCM_RIGHTS = 1;
    public static final int SCM_CREDENTIALS = 2;
    /** Size of {@code struct ucred}: i32 pid, u32 uid, u32 gid. */
    public static final int UCRED_SIZE = 12;

    private static final int NAME_LENGTH = 8;
    private static final int IOVECS = 16;
    private static final int IOVEC_COUNT = 24;
    private static final int CONTROL = 32;
    private static final int CONTROL_LENGTH = 40;
    private static final int FLAGS = 48;
    private static final int TRANSFERRED = 56;

    private MsghdrLayout() {}

    /** Points an iovec at memory; the memory must outlive its use. */
    public static void setIovec(final MemorySegment segment, final long offset, final long address, final long length) {
        segment.set(C_LONG, offset, address);
        segment.set(C_LONG, offset + 8, length);
    }

    /**
     * Points an iovec at {@code length} bytes of a native segment, which must stay open and reachable until its use.
     *
     * @throws IndexOutOfBoundsException the bytes are not all in {@code data}
     */
    public static void setIovec(
            final MemorySegment segment,
            final long offset,
            final MemorySegment data,
            final long dataOffset,
            final long length) {
        setIovec(segment, offset, Libc.address(data, dataOffset, length), length);
    }

    /** Sets the pointer to a message's peer address and its length. Pass 0 and 0 for none. */
    public static void setName(final MemorySegment segment, final long offset, final long address, final int length) {
        segment.set(C_LONG, offset, address);
        segment.set(C_INT, offset + NAME_LENGTH, length);
    }

    /** Sets the list of iovecs of a message. */
    public static void setIovecs(final MemorySegment segment, final long offset, final long address, final long count) {
        segment.set(C_LONG, offset + IOVECS, address);
        segment.set(C_LONG, offset + IOVEC_COUNT, count);
    }

    /**
     * Sets the pointer to a message's control data and its length (the capacity, when receiving). Pass 0 and 0 for
     * none.
     */
    public static void setControl(
            final MemorySegment segment, final long offset, final long address, final long length) {
        segment.set(C_LONG, offset + CONTROL, address);
        segment.set(C_LONG, offset + CONTROL_LENGTH, length);
    }

    /** Returns the length of the control data received with a message. */
    public static long controlLength(final MemorySegment segment, final long offset) {
        return segment.get(C_LONG, offset + CONTROL_LENGTH);
    }

    /** Returns the MSG_* flags of a received message, such as MSG_TRUNC and MSG_CTRUNC. */
    public static int flags(final MemorySegment segment, final long offset) {
        return segment.get(C_INT, offset + FLAGS);
    }

    /** Returns the number of bytes sent or received for message {@code index} of an mmsghdr vector. */
    public static int transferred(final MemorySegment vector, final int index) {
        return vector.get(C_INT, (long) index * MMSGHDR_SIZE + TRANSFERRED);
    }

    /** Returns the space that a control message with this data length occupies, like {@code CMSG_SPACE}. */
    public static int controlSpace(final int dataLength) {
        return CMSGHDR_SIZE + align(dataLength);
    }

    /**
     * Writes the header of a control message at {@code offset}.
     *
     * @return the offset of its data
     */
    public static long setControlHeader(
            final MemorySegment control, final long offset, final int level, final int type, final int dataLength) {
        control.set(C_LONG, offset, CMSGHDR_SIZE + (long) dataLength);
        control.set(C_INT, offset + 8, level);
        control.set(C_INT, offset + 12, type);
        return offset + CMSGHDR_SIZE;
    }

    /**
     * Finds the first control message with the given level and type and at least {@code dataLength} bytes of data.
     *
     * @param length the length of the control data, from {@link #controlLength}
     * @return the offset of its data, or -1 if there is none
     */
    public static long findControl(
            final MemorySegment control, final long length, final int level, final int type, final int dataLength) {
        final long end = Math.min(length, control.byteSize());
        for (long at = 0; end - at >= CMSGHDR_SIZE; ) {
            final long size = control.get(C_LONG, at);
            if (size < CMSGHDR_SIZE || size > end - at) {
                return -1;
            }
            if (control.get(C_INT, at + 8) == level
                    && control.get(C_INT, at + 12) == type
                    && size >= CMSGHDR_SIZE + (long) dataLength) {
                return at + CMSGHDR_SIZE;
            }
            at += (size + 7) & ~7L;
        }
        return -1;
    }

    private static int align(final int length) {
        return (length + 7) & ~7;
    }
}
