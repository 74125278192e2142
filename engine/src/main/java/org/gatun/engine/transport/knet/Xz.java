package org.gatun.engine.transport.knet;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import org.tukaani.xz.CorruptedInputException;
import org.tukaani.xz.LZMA2InputStream;
import org.tukaani.xz.LZMA2Options;
import org.tukaani.xz.XZ;
import org.tukaani.xz.XZOutputStream;

/**
 * What knet calls lzma. Apart from {@link Compression}, so that the library is loaded by those only who use it: the
 * Java VM does not start with an ahead-of-time cache that has classes of a sealed package. Stateless.
 *
 * <p>A message is one stream of one block, in the .xz format (tukaani.org/xz/xz-file-format.txt):
 * <pre>
 *  offset  size       field
 *       0    12       header of the stream
 *      12     1       h, length of the block's header in units of 4 bytes, less one
 *      13     1       flags: the lowest two bits 0 = one filter
 *      14   4h+2      the rest of that header
 *   16+4h             LZMA2 data; what follows them is not looked at
 * </pre>
 * The header says how much memory the block wants. It is not asked: no message looks back further than its own length.
 */
final class Xz {
    private static final int BLOCK = 12;
    private static final int MORE_FILTERS = 3;

    /** In the first byte of a chunk: the decoder begins anew; it gets its properties, too; the chunk is compressed. */
    private static final int RESET = 0xa0;
    private static final int PROPERTIES = 0xc0;
    private static final int COMPRESSED = 0x80;

    private Xz() {
    }

    static OutputStream compressing(final OutputStream to, final int level) throws IOException {
        final LZMA2Options options = new LZMA2Options(level);
        options.setDictSize(KnetFrame.MESSAGE_MAX);
        return new XZOutputStream(to, options, XZ.CHECK_NONE);
    }

    static InputStream opening(final byte[] from, final int length) throws IOException {
        final int header = length <= BLOCK + 1 ? 0 : ((from[BLOCK] & 0xff) + 1) * Integer.BYTES;
        if (header <= Integer.BYTES || BLOCK + header > length || (from[BLOCK + 1] & MORE_FILTERS) != 0) {
            throw new CorruptedInputException("expected an xz block with a single filter");
        }
        checkChunks(from, BLOCK + header, length);
        return new LZMA2InputStream(new ByteArrayInputStream(from, BLOCK + header, length - BLOCK - header),
            KnetFrame.MESSAGE_MAX);
    }

    /**
     * Refuses a second chunk for which the decoder begins anew: each takes 20 KB and many microseconds, and thousands
     * fit a message. Encoders make none before 60 KB are compressed.
     * <pre>
     *  offset  size  field
     *       0     1  control byte, 0 = end
     *       1     2  bytes less one, big-endian; of a compressed chunk: that it makes, without their highest bits
     *       3     2  of a compressed chunk: bytes less one, big-endian
     *       5     1  of one with properties: these
     * </pre>
     */
    private static void checkChunks(final byte[] from, final int begin, final int end) throws CorruptedInputException {
        boolean isBegun = false;
        int at = begin;
        while (at + 4 < end && from[at] != 0) {
            final int control = from[at] & 0xff;
            if (control >= RESET && isBegun) {
                throw new CorruptedInputException("unexpected second LZMA2 reset");
            }
            isBegun |= control >= RESET;
            final int size = control >= COMPRESSED ? at + 3 : at + 1;
            at = size + 2 + (control >= PROPERTIES ? 1 : 0) + 1
                + ((from[size] & 0xff) << Byte.SIZE | from[size + 1] & 0xff);
        }
    }
}
