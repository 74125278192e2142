package org.gatun.ipc.queue;

/**
 * The format of the blackbox (flight recorder) file, a dump of recent log records that the engine writes on request or
 * on failure. It is libqb's format, which {@code qb-blackbox} prints. Integers are in native byte order.
 * <pre>
 *  offset  size  field
 *       0    20  u32 0, 0xCCBBCCBB, 0xBBCCBBCC, 2, 0
 *      20     4  n: data size in words, a whole number of pages
 *      24     4  word index after the newest chunk, modulo n
 *      28     4  word index of the oldest chunk
 *      32     4  1
 *      36     4  sum of the previous four fields
 *      40   4*n  chunks: u32 length, u32 0xA1A1A1A1, a record padded to a word
 *  record
 *       0     4  source line number
 *       4     4  tags
 *       8     1  priority, 0..8
 *       9     4  f: length of the function name, including its NUL
 *      13     f  function name
 *    13+f    16  time: i64 seconds since 1970, i64 nanoseconds
 *    29+f     4  length of the remainder, 1..512
 *    33+f        NUL-terminated printf format, then its arguments in order: numbers in their in-memory
 *                representation, strings NUL-terminated
 * </pre>
 * Source: libqb lib/log_blackbox.c, lib/ringbuffer.c, lib/log_format.c.
 */
public final class BlackboxFormat {
    /** Value of the first word of the file header. */
    public static final int START = 0;
    /** Value of the second word of the file header. */
    public static final int MAGIC_READ = 0xccbbccbb;
    /** Value of the third word of the file header. */
    public static final int MAGIC_WRITE = 0xbbccbbcc;
    /** The file format version, in the fourth word of the file header. */
    public static final int VERSION = 2;
    /** Offset of the ring buffer header, in bytes. */
    public static final int RING = 20;
    /** The version in the ring buffer header. */
    public static final int RING_VERSION = 1;
    /** Offset of the chunk data, in bytes. */
    public static final int DATA = 40;
    /** The data size is a multiple of this many bytes. */
    public static final int PAGE = 4096;
    /** Length of the chunk header that precedes each record, in bytes. */
    public static final int CHUNK_HEADER = 8;
    /** Value of the second word of a completely written chunk. */
    public static final int CHUNK_MAGIC = QueueLayout.MAGIC_COMMITTED;
    /** Length of a record without its variable-length fields, in bytes. */
    public static final int RECORD_FIXED = 33;
    /** Maximum length of a format string with its arguments, in bytes. */
    public static final int MESSAGE_MAX = 512;
    /** Maximum length of a record, in bytes. */
    public static final int RECORD_MAX = 1024;

    private BlackboxFormat() {}
}
