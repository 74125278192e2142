package org.gatun.engine.transport.knet.frame;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.LongSupplier;

/**
 * The statistics of one node that cover all its links. Written by the ring thread without allocating; other threads may
 * read slightly stale values.
 */
public final class KnetCounters {
    /** A counter, whose name in lower case is that of the statistic. libknet has all but those of sessions. */
    public enum Counter {
        TX_UNCOMPRESSED_PACKETS,
        TX_COMPRESSED_PACKETS,
        TX_COMPRESSED_ORIGINAL_BYTES,
        TX_COMPRESSED_SIZE_BYTES,
        RX_COMPRESSED_PACKETS,
        RX_COMPRESSED_ORIGINAL_BYTES,
        RX_COMPRESSED_SIZE_BYTES,
        TX_CRYPT_PACKETS,
        TX_CRYPT_BYTE_OVERHEAD,
        RX_CRYPT_PACKETS,
        /** The handshakes that this node has completed as the initiator. */
        SESSION_HANDSHAKES,
        SESSION_HANDSHAKE_FAILURES,
        SESSION_REKEYS,
        SESSION_DUPLICATES,
        SESSION_LEGACY_DROPPED
    }

    public final SampledTimer sealTime;
    public final SampledTimer openTime;
    final SampledTimer compressTime;
    final SampledTimer decompressTime;

    private final long[] counts = new long[Counter.values().length];

    /** Creates counters whose timers read nanoseconds from the stopwatch. */
    public KnetCounters(final LongSupplier stopwatch) {
        sealTime = new SampledTimer(stopwatch);
        openTime = new SampledTimer(stopwatch);
        compressTime = new SampledTimer(stopwatch);
        decompressTime = new SampledTimer(stopwatch);
    }

    public void add(final Counter counter, final long amount) {
        counts[counter.ordinal()] += amount;
    }

    /**
     * Returns a statistic by its name, such as {@code tx_crypt_packets} or {@code rx_compress_time_max}.
     *
     * @throws IllegalArgumentException if there is none of that name
     */
    public long statistic(final String name) {
        final int suffix = name.lastIndexOf('_') + 1;
        return switch (name.substring(0, suffix)) {
            case "tx_crypt_time_" -> sealTime.statistic(name.substring(suffix));
            case "rx_crypt_time_" -> openTime.statistic(name.substring(suffix));
            case "tx_compress_time_" -> compressTime.statistic(name.substring(suffix));
            case "rx_compress_time_" -> decompressTime.statistic(name.substring(suffix));
            default -> counts[Counter.valueOf(name.toUpperCase(Locale.ROOT)).ordinal()];
        };
    }

    public void clear() {
        Arrays.fill(counts, 0);
        List.of(sealTime, openTime, compressTime, decompressTime).forEach(SampledTimer::clear);
    }
}
