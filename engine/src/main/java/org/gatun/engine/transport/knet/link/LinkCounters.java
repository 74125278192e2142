package org.gatun.engine.transport.knet.link;

import java.util.Arrays;

/**
 * Datagram counters of one link, matching libknet's. Written by the ring thread; other threads may read slightly stale
 * values.
 */
public final class LinkCounters {
    /** The datagram category. {@code PMTU} covers MTU probes and their replies. */
    public enum Kind {
        DATA,
        PING,
        PONG,
        PMTU
    }

    private static final int KINDS = Kind.values().length;

    private final long[] sent = new long[KINDS];
    private final long[] sentBytes = new long[KINDS];
    private final long[] errors = new long[KINDS];
    private final long[] retries = new long[KINDS];
    private final long[] received = new long[KINDS];
    private final long[] receivedBytes = new long[KINDS];

    public void sent(final Kind kind, final int bytes) {
        sent[kind.ordinal()]++;
        sentBytes[kind.ordinal()] += bytes;
    }

    void failed(final Kind kind) {
        errors[kind.ordinal()]++;
    }

    void retried(final Kind kind) {
        retries[kind.ordinal()]++;
    }

    public void received(final Kind kind, final int bytes) {
        received[kind.ordinal()]++;
        receivedBytes[kind.ordinal()] += bytes;
    }

    /** Returns the bytes of data that were sent and received. */
    long dataBytes() {
        return sentBytes[Kind.DATA.ordinal()] + receivedBytes[Kind.DATA.ordinal()];
    }

    public void clear() {
        for (final long[] counts : new long[][] {sent, sentBytes, errors, retries, received, receivedBytes}) {
            Arrays.fill(counts, 0);
        }
    }

    /**
     * Returns a statistic by its libknet name, such as {@code tx_ping_bytes} or {@code rx_total_packets}, or 0 if it is
     * not supported.
     */
    public long statistic(final String name) {
        final String[] words = name.split("_");
        if (words.length != 3) {
            return 0;
        }
        final long[] counts = switch (words[0] + words[2]) {
            case "txpackets" -> sent;
            case "txbytes" -> sentBytes;
            case "txerrors" -> errors;
            case "txretries" -> retries;
            case "rxpackets" -> received;
            case "rxbytes" -> receivedBytes;
            default -> new long[KINDS];
        };
        return switch (words[1]) {
            case "data" -> counts[Kind.DATA.ordinal()];
            case "ping" -> counts[Kind.PING.ordinal()];
            case "pong" -> counts[Kind.PONG.ordinal()];
            case "pmtu" -> counts[Kind.PMTU.ordinal()];
            case "total" -> Arrays.stream(counts).sum();
            default -> 0;
        };
    }
}
