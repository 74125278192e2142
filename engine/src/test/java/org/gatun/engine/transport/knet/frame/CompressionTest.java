package org.gatun.engine.transport.knet.frame;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import java.lang.foreign.MemorySegment;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Random;
import java.util.zip.Deflater;
import org.gatun.engine.config.model.KnetSettings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CompressionTest {
    private final KnetCounters counters = new KnetCounters(System::nanoTime);
    private final Compression compression = new Compression(counters);
    private final byte[] decompressed = new byte[KnetFrame.MESSAGE_MAX];

    private void use(final String model) {
        compression.configure(new KnetSettings("passive", null, model, 0, 5, 30, 0, null));
    }

    private int decompress(final int method, final byte[] bytes) {
        return compression.decompress(
                method, MemorySegment.ofArray(bytes), 0, bytes.length, MemorySegment.ofArray(decompressed));
    }

    @ParameterizedTest
    @ValueSource(strings = {"zlib", "lz4", "lz4hc", "lzo2"})
    void shouldReuseTheCodecEvenAfterInvalidInput(final String model) {
        final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        final MemorySegment message = MemorySegment.ofArray(new byte[600]).fill((byte) 'A');
        final MemorySegment result = MemorySegment.ofArray(decompressed);
        use(model.equals("lzo2") ? "lz4" : "lzo2");
        compression.compress(message, 0, 600);
        use(model);
        long leastAllocated = Long.MAX_VALUE;
        for (int i = 0; i < 100; i++) {
            assertEquals(0, decompress(compression.method(), new byte[] {-1, -1, -1}));
            final long before = threads.getCurrentThreadAllocatedBytes();
            final int size = compression.compress(message, 0, 600);
            final int length = compression.decompress(compression.method(), compression.compressed(), 0, size, result);
            leastAllocated = Math.min(leastAllocated, threads.getCurrentThreadAllocatedBytes() - before);
            assertEquals(-1, message.mismatch(result.asSlice(0, length)));
        }
        assertEquals(0, leastAllocated);
    }

    /** The test vectors are a 600-byte message compressed by libknet 1.25. */
    @ParameterizedTest
    @CsvSource({
        "1, 789c0b35721c05a380ea0000ebd9985e",
        "2, 3f55324101 00ffff3f504141414141",
        "3, 3f55324101 00ffff3f504141414141",
        "4, 035532414141412000002500000b4141414141414141414141414141110000",
        "5, fd377a585a000000ff12d941020021011c00000010cf58cce00257000c5d002a8c843bffefff9e2603cd0000000120d80400000024721ef2a8000afc02000000000059"
                + "5a",
        "6, 425a683931415926535982b147250000070e0090002000060000082000212006682e251199c5dc914e142420ac51c940",
        "7, 28b52ffd60580155000018553241010052 2a3004"
    })
    void shouldDecompressLibknetMessages(final int method, final String bytes) {
        final byte[] message = new byte[600];
        Arrays.fill(message, (byte) 'A');
        message[0] = 'U';
        message[1] = '2';
        assertEquals(600, decompress(method, HexFormat.of().parseHex(bytes.replace(" ", ""))));
        assertArrayEquals(message, Arrays.copyOf(decompressed, 600));
    }

    @ParameterizedTest
    @ValueSource(strings = {"zlib", "lz4", "lz4hc", "lzo2", "lzma", "bzip2", "zstd"})
    void shouldRoundTripMessages(final String model) {
        use(model);
        final byte[] message = new byte[KnetFrame.MESSAGE_MAX];
        final Random random = new Random(1);
        for (int i = 0; i < message.length; i++) {
            message[i] = (byte) random.nextInt(4);
        }
        final int size = compression.compress(MemorySegment.ofArray(message), 0, message.length);
        assertTrue(size > 0 && size < message.length, () -> model + ": " + size);
        final byte[] bytes = new byte[size];
        MemorySegment.copy(compression.compressed(), 0, MemorySegment.ofArray(bytes), 0, size);
        assertEquals(message.length, decompress(compression.method(), bytes));
        assertArrayEquals(message, decompressed);
        assertEquals(1, counters.statistic("tx_compressed_packets"));
        assertEquals(size, counters.statistic("rx_compressed_size_bytes"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "zlib", "lz4", "lzma", "zstd"})
    void shouldNotCompressShortOrIncompressibleMessages(final String model) {
        use(model);
        final byte[] message = new byte[5000];
        assertEquals(0, compression.compress(MemorySegment.ofArray(message), 0, 100));
        new Random(1).nextBytes(message);
        assertEquals(0, compression.compress(MemorySegment.ofArray(message), 0, message.length));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8, -1})
    void shouldHandleRandomInputSafely(final int method) {
        final Random random = new Random(method);
        for (int i = 0; i < 2000; i++) {
            final byte[] bytes = new byte[1 + random.nextInt(200)];
            random.nextBytes(bytes);
            final int size = decompress(method, bytes);
            assertTrue(size >= 0 && size <= KnetFrame.MESSAGE_MAX);
        }
    }

    @Test
    void shouldRejectOutputAboveMaximumMessageSize() {
        for (final String model : new String[] {"zlib", "lzma", "bzip2"}) {
            use(model);
            final int size = compression.compress(
                    MemorySegment.ofArray(new byte[KnetFrame.MESSAGE_MAX]), 0, KnetFrame.MESSAGE_MAX);
            assertTrue(size > 0);
        }
        // 128 KiB of zeros.
        assertEquals(0, decompress(1, deflated(128 << 10)));
    }

    /** Each stream or block can cost megabytes or microseconds, and thousands of them fit in one message. */
    @ParameterizedTest
    @CsvSource({
        "5, fd377a585a000000ff12d941, 020021011c00000010cf58cc00000000",
        "5, fd377a585a000000ff12d941020021011c00000010cf58cc, e0000000055d000000000000",
        "5, fd377a585a000000ff12d941020021011c00000010cf58cce0000000055d000000000000, a000000005000000000000",
        "6, '', 425a683931415926535982b147250000070e0090002000060000082000212006682e251199c5dc914e142420ac51c940",
        "6, '', 425a683917724538509000000000"
    })
    void shouldRejectDecompressionBombs(final int method, final String start, final String part) {
        final String parts = part.repeat((KnetFrame.MESSAGE_MAX * 2 - start.length()) / part.length());
        final byte[] bytes = HexFormat.of().parseHex(start + parts);
        final long startNs = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        assertEquals(0, decompress(method, bytes));
        final Duration cpuTime =
                Duration.ofNanos(ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - startNs);
        assertTrue(cpuTime.toMillis() < 100, () -> "CPU time: " + cpuTime);
    }

    /** The bzip2 header may request 900,000-byte blocks, as it does at libknet's level 9. */
    @Test
    void shouldLimitBzip2AllocationRegardlessOfHeader() {
        final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        final byte[] bytes = HexFormat.of()
                .parseHex("425a6839"
                        + "31415926535982b147250000070e0090002000060000082000212006682e251199c5dc914e142420ac51c940");
        assertEquals(600, decompress(6, bytes));
        final long before = threads.getCurrentThreadAllocatedBytes();
        assertEquals(600, decompress(6, bytes));
        final long allocated = threads.getCurrentThreadAllocatedBytes() - before;
        assertTrue(allocated < 1 << 20, () -> "allocated: " + allocated);
    }

    private static byte[] deflated(final int length) {
        final Deflater deflater = new Deflater();
        deflater.setInput(new byte[length]);
        deflater.finish();
        final byte[] bytes = new byte[1000];
        return Arrays.copyOf(bytes, deflater.deflate(bytes));
    }
}
