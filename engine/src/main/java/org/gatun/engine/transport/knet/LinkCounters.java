package org.gatun.engine.transport.knet;

import java.util.Arrays;

/**
 * Datagrams of one link, as libknet counts them. Written by the ring's thread, read by any: a figure may be a moment
 * old.
 */
final class LinkCounters {
    /** What datagrams hold; {@code PMTU} are probes and their answers. */
    enum Kind { DATA, PING, PONG, PMTU }

    private static final int KINDS = Kind.values().length;

    private final long[] sent = new long[KINDS];
    private final long[] sentBytes = new long[KINDS];
    private final long[] errors = new long[KINDS];
    private final long[] received = new long[KINDS];
    private final long[] receivedBytes = new long[KINDS];

    void sent(final Kind kind, final int bytes) {
        sent[kind.ordinal()]++;
        sentBytes[kind.ordinal()] += bytes;
    }

    void failed(final Kind kind) {
        errors[kind.ordinal()]++;
    }

    void received(final Kind kind, final int bytes) {
        received[kind.ordinal()]++;
        receivedBytes[kind.ordinal()] += bytes;
    }

    void clear() {
        for (final long[] figures : new long[][] {sent, sentBytes, errors, received, receivedBytes}) {
            Arrays.fill(figures, 0);
        }
    }

    /**
     * A figure by libknet's name, as {@code tx_ping_bytes} or {@code rx_total_packets}; 0 for those that there are not.
     */
    long figure(final String name) {
        final String[] words = name.split("_");
        if (words.length != 3) {
            return 0;
        }
        final long[] figures = switch (words[0] + words[2]) {
            case "txpackets" -> sent;
            case "txbytes" -> sentBytes;
            case "txerrors" -> errors;
            case "rxpackets" -> received;
            case "rxbytes" -> receivedBytes;
            default -> new long[KINDS];
        };
        return switch (words[1]) {
            case "data" -> figures[Kind.DATA.ordinal()];
            case "ping" -> figures[Kind.PING.ordinal()];
            case "pong" -> figures[Kind.PONG.ordinal()];
            case "pmtu" -> figures[Kind.PMTU.ordinal()];
            case "total" -> Arrays.stream(figures).sum();
            default -> 0;
        };
    }
}
