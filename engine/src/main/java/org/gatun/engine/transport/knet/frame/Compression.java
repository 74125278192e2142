package org.gatun.engine.transport.knet.frame;

import io.airlift.compress.v3.Compressor;
import io.airlift.compress.v3.Decompressor;
import io.airlift.compress.v3.MalformedInputException;
import io.airlift.compress.v3.bzip2.BZip2HadoopStreams;
import io.airlift.compress.v3.lz4.Lz4JavaCompressor;
import io.airlift.compress.v3.lz4.Lz4JavaDecompressor;
import io.airlift.compress.v3.lzo.LzoCompressor;
import io.airlift.compress.v3.lzo.LzoDecompressor;
import io.airlift.compress.v3.zstd.ZstdJavaCompressor;
import io.airlift.compress.v3.zstd.ZstdJavaDecompressor;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.List;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;
import org.gatun.engine.config.model.KnetSettings;
import org.gatun.engine.transport.knet.frame.KnetCounters.Counter;

/**
 * Compresses messages with the configured algorithm, and decompresses them with the algorithm named in their header.
 * Decompressed output is limited to {@value KnetFrame#MESSAGE_MAX} bytes. The libraries of lzma, bzip2 and zstd allocate
 * for each message, and the others only for the first. Not thread-safe.
 */
public final class Compression {
    /** Algorithm names, indexed by their id on the wire. */
    private static final List<String> METHODS =
            List.of("none", "zlib", "lz4", "lz4hc", "lzo2", "lzma", "bzip2", "zstd");

    private static final int ZLIB = 1;
    private static final int LZ4 = 2;
    private static final int LZ4HC = 3;
    private static final int LZO = 4;
    private static final int LZMA = 5;
    private static final int BZIP2 = 6;
    private static final int ZSTD = 7;
    private static final int THRESHOLD = 100;
    /** Length of a bzip2 stream signature: "BZh", the block size, and a six-byte block or end-of-stream marker. */
    private static final int BZIP2_SIGNATURE = 10;
    /** Offset of the block size in the bzip2 header. The size is in units of 100,000 bytes. */
    private static final int BZIP2_BLOCKS = 3;

    private final KnetCounters counters;
    /** The buffer for an uncompressed message. It is allocated on first use, because most clusters do not compress. */
    private byte[] clear;

    private byte[] packed;
    private MemorySegment packedSegment;
    private int method;
    private int level;
    private long threshold;

    // The codecs that can be reused, or null.
    private Compressor compressor;
    private Deflater deflater;
    private Inflater inflater;
    private final Decompressor[] decompressors = new Decompressor[METHODS.size()];

    public Compression(final KnetCounters counters) {
        this.counters = counters;
    }

    private void allocateBuffers() {
        if (clear == null) {
            clear = new byte[KnetFrame.MESSAGE_MAX];
            packed = new byte[2 * KnetFrame.MESSAGE_MAX];
            packedSegment = MemorySegment.ofArray(packed);
        }
    }

    public void configure(final KnetSettings settings) {
        method = METHODS.indexOf(settings.compressionModel());
        level = settings.compressionLevel();
        compressor = null;
        if (deflater != null) {
            deflater.close();
            deflater = null;
        }
        threshold = settings.compressionThreshold() == 0 ? THRESHOLD : settings.compressionThreshold();
    }

    /** Returns the wire id of the configured algorithm. */
    public int method() {
        return method;
    }

    /** Returns the buffer that holds the output of {@link #compress}. */
    public MemorySegment compressed() {
        return packedSegment;
    }

    /**
     * Compresses a message.
     *
     * @return the compressed length, or 0 if the message should be sent uncompressed
     */
    public int compress(final MemorySegment message, final long offset, final int length) {
        if (method == 0 || length <= threshold) {
            counters.add(Counter.TX_UNCOMPRESSED_PACKETS, method == 0 ? 0 : 1);
            return 0;
        }
        allocateBuffers();
        final long beginNs = counters.compressTime.begin();
        MemorySegment.copy(message, ValueLayout.JAVA_BYTE, offset, clear, 0, length);
        final int size;
        try {
            size = compress(length);
        } catch (final IOException | RuntimeException e) {
            // Compression failed, for example because of an unsupported level. Send the message uncompressed.
            return 0;
        }
        counters.compressTime.end(beginNs);
        if (size <= 0 || size >= length) {
            counters.add(Counter.TX_UNCOMPRESSED_PACKETS, 1);
            return 0;
        }
        counters.add(Counter.TX_COMPRESSED_PACKETS, 1);
        counters.add(Counter.TX_COMPRESSED_ORIGINAL_BYTES, length);
        counters.add(Counter.TX_COMPRESSED_SIZE_BYTES, size);
        return size;
    }

    private int compress(final int length) throws IOException {
        return switch (method) {
            case ZLIB -> deflate(length);
            case LZ4, LZ4HC, LZO -> {
                if (compressor == null) {
                    compressor = method == LZO ? new LzoCompressor() : new Lz4JavaCompressor();
                }
                yield compress(compressor, length);
            }
            case ZSTD -> compress(new ZstdJavaCompressor(), length);
            case LZMA -> write(length, to -> XzCodec.newOutputStream(to, level));
            default -> write(length, to -> new BZip2HadoopStreams().createOutputStream(to));
        };
    }

    private int compress(final Compressor codec, final int length) {
        return codec.compress(clear, 0, length, packed, 0, packed.length);
    }

    private int deflate(final int length) {
        if (deflater == null) {
            deflater = new Deflater(level == 0 ? Deflater.DEFAULT_COMPRESSION : level);
        }
        deflater.reset();
        deflater.setInput(clear, 0, length);
        deflater.finish();
        final int size = deflater.deflate(packed);
        return deflater.finished() ? size : 0;
    }

    private interface StreamCompressor {
        OutputStream into(OutputStream to) throws IOException;
    }

    private int write(final int length, final StreamCompressor streamCompressor) throws IOException {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream(length);
        try (OutputStream stream = streamCompressor.into(bytes)) {
            stream.write(clear, 0, length);
        }
        if (bytes.size() >= length) {
            return 0;
        }
        System.arraycopy(bytes.toByteArray(), 0, packed, 0, bytes.size());
        return bytes.size();
    }

    /**
     * Decompresses a message from another node.
     *
     * @param methodId the wire id of the algorithm
     * @param to the destination, which may be the source segment
     * @return the decompressed length, or 0 if the message is invalid
     */
    public int decompress(
            final int methodId,
            final MemorySegment message,
            final long offset,
            final int length,
            final MemorySegment to) {
        allocateBuffers();
        final long beginNs = counters.decompressTime.begin();
        MemorySegment.copy(message, ValueLayout.JAVA_BYTE, offset, packed, 0, length);
        final int size;
        try {
            size = decompress(methodId, length);
        } catch (final IOException | DataFormatException | RuntimeException e) {
            // The compressed data is malformed, or expands beyond the maximum message size.
            return 0;
        }
        counters.decompressTime.end(beginNs);
        if (size > 0) {
            counters.add(Counter.RX_COMPRESSED_PACKETS, 1);
            counters.add(Counter.RX_COMPRESSED_ORIGINAL_BYTES, size);
            counters.add(Counter.RX_COMPRESSED_SIZE_BYTES, length);
            MemorySegment.copy(clear, 0, to, ValueLayout.JAVA_BYTE, 0, size);
        }
        return size;
    }

    private int decompress(final int methodId, final int length) throws IOException, DataFormatException {
        return switch (methodId) {
            case ZLIB -> inflate(length);
            case LZ4, LZ4HC, LZO -> {
                if (decompressors[methodId] == null) {
                    decompressors[methodId] = methodId == LZO ? new LzoDecompressor() : new Lz4JavaDecompressor();
                }
                yield decompress(decompressors[methodId], length);
            }
            case ZSTD -> decompress(new ZstdJavaDecompressor(), length);
            case LZMA -> read(XzCodec.newInputStream(packed, length));
            case BZIP2 -> hasSecondBzip2(length) ? 0 : read(openBzip2(length));
            default -> 0;
        };
    }

    /**
     * Returns whether a second bzip2 stream follows the first. libknet never sends one, and each stream allocates a
     * megabyte.
     */
    private boolean hasSecondBzip2(final int length) {
        for (int i = 1; i <= length - BZIP2_SIGNATURE; i++) {
            if (packed[i] == 'B'
                    && packed[i + 1] == 'Z'
                    && packed[i + 2] == 'h'
                    && ((packed[i + 4] == 0x31 && packed[i + 5] == 0x41 && packed[i + 6] == 0x59)
                            || (packed[i + 4] == 0x17 && packed[i + 5] == 0x72 && packed[i + 6] == 0x45))) {
                return true;
            }
        }
        return false;
    }

    /**
     * Opens a bzip2 stream with the smallest block size, which fits any message. The decoder would otherwise allocate
     * for the size in the header, up to 900,000 bytes.
     */
    private InputStream openBzip2(final int length) throws IOException {
        packed[BZIP2_BLOCKS] = '1';
        return new BZip2HadoopStreams().createInputStream(new ByteArrayInputStream(packed, 0, length));
    }

    private int decompress(final Decompressor decompressor, final int length) throws MalformedInputException {
        return decompressor.decompress(packed, 0, length, clear, 0, clear.length);
    }

    private int inflate(final int length) throws DataFormatException {
        if (inflater == null) {
            inflater = new Inflater();
        }
        inflater.reset();
        inflater.setInput(packed, 0, length);
        final int size = inflater.inflate(clear);
        return inflater.finished() ? size : 0;
    }

    private int read(final InputStream stream) throws IOException {
        try (stream) {
            final int size = stream.readNBytes(clear, 0, clear.length);
            return stream.read() < 0 ? size : 0;
        }
    }
}
