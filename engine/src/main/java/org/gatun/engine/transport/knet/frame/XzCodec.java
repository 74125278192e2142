package org.gatun.engine.transport.knet.frame;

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
 * The codec that knet calls lzma. It is separate from {@link Compression} so that the library is loaded only when used:
 * the JVM does not start with an AOT cache that contains classes from a sealed package. Stateless.
 *
 * <p>A message is one stream with one block, in the .xz format (tukaani.org/xz/xz-file-format.txt):
 * <pre>
 *  offset  size       field
 *       0    12       stream header
 *      12     1       h: block header length in units of 4 bytes, minus one
 *      13     1       flags; the lowest two bits are 0 for a single filter
 *      14   4h+2      rest of the block header
 *   16+4h             LZMA2 data; trailing bytes are ignored
 * </pre>
 * The dictionary size in the block header is ignored, because a back-reference cannot exceed the maximum message size.
 */
final class XzCodec {
    private static final int BLOCK = 12;
    private static final int MORE_FILTERS = 3;

    /** The lowest control byte of an LZMA2 chunk that resets the decoder. */
    private static final int RESET = 0xa0;

    /** The lowest control byte of an LZMA2 chunk that resets the decoder and sets new properties. */
    private static final int PROPERTIES = 0xc0;
    /** The lowest control byte of a compressed LZMA2 chunk. */
    private static final int COMPRESSED = 0x80;

    private XzCodec() {}

    static OutputStream newOutputStream(final OutputStream to, final int level) throws IOException {
        final LZMA2Options options = new LZMA2Options(level);
        options.setDictSize(KnetFrame.MESSAGE_MAX);
        return new XZOutputStream(to, options, XZ.CHECK_NONE);
    }

    static InputStream newInputStream(final byte[] from, final int length) throws IOException {
        final int header = length <= BLOCK + 1 ? 0 : ((from[BLOCK] & 0xff) + 1) * Integer.BYTES;
        if (header <= Integer.BYTES || BLOCK + header > length || (from[BLOCK + 1] & MORE_FILTERS) != 0) {
            throw new CorruptedInputException("expected an xz block with a single filter");
        }
        checkChunks(from, BLOCK + header, length);
        return new LZMA2InputStream(
                new ByteArrayInputStream(from, BLOCK + header, length - BLOCK - header), KnetFrame.MESSAGE_MAX);
    }

    /**
     * Rejects a second chunk that resets the decoder. Each reset costs 20 KB and many microseconds, and thousands fit
     * in one message. Encoders emit none within the first 60 KB of compressed data.
     * <pre>
     *  offset  size  field
     *       0     1  control byte, 0 = end
     *       1     2  uncompressed size minus one, big-endian; without its high bits in a compressed chunk
     *       3     2  compressed chunks only: compressed size minus one, big-endian
     *       5     1  properties, if present
     * </pre>
     */
    private static void checkChunks(final byte[] from, final int begin, final int end) throws CorruptedInputException {
        boolean resetSeen = false;
        int at = begin;
        while (at + 4 < end && from[at] != 0) {
            final int control = from[at] & 0xff;
            if (control >= RESET && resetSeen) {
                throw new CorruptedInputException("unexpected second LZMA2 reset");
            }
            resetSeen |= control >= RESET;
            final int size = control >= COMPRESSED ? at + 3 : at + 1;
            at = size
                    + 2
                    + (control >= PROPERTIES ? 1 : 0)
                    + 1
                    + ((from[size] & 0xff) << Byte.SIZE | (from[size + 1] & 0xff));
        }
    }
}
