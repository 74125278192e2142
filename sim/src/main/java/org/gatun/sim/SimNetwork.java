package org.gatun.sim;

import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.Random;

/** A simulated full-mesh network with independent faults on each directed link. */
final class SimNetwork {
    /**
     * Baseline jitter in nanoseconds. Without it, two rings can interrupt each other in lockstep forever and never
     * merge.
     */
    private static final int JITTER_NS = 20_000;

    private static final int WIRE_NS = 50_000;
    /** Maximum extra delay of a reordered frame, in nanoseconds. */
    private static final int REORDER_DELAY_NS = 8_000_000;

    /** One direction of a link. */
    private static final class Link {
        private boolean cut;
        private boolean multicastCut;
        private double loss;
        private double duplication;
        private double corruption;
        private double reordering;
        private int jitterNs;
        private int delayNs;
        private long lastArrivalNs;
    }

    /** Callback for frames that will arrive and frames that are lost. */
    interface Receiver {
        void schedule(int from, int to, long atNs, byte[] frame);

        /** Returns true if another frame may be queued for a node. */
        boolean hasCapacity(int to);

        void lost(int from, int to, byte type);
    }

    private final Link[][] links;
    private final Random random;
    private final Receiver receiver;
    private final FaultCounts faults;

    SimNetwork(final int nodes, final Random random, final Receiver receiver, final FaultCounts faults) {
        this.random = random;
        this.receiver = receiver;
        this.faults = faults;
        links = new Link[nodes + 1][nodes + 1];
        for (final Link[] row : links) {
            for (int i = 0; i < row.length; i++) {
                row[i] = new Link();
            }
        }
    }

    void send(
            final int from,
            final int to,
            final MemorySegment segment,
            final long offset,
            final int length,
            final long nowNs) {
        final Link link = links[from][to];
        final boolean cut = link.cut || link.multicastCut && TotemFrameFields.isMcast(segment, offset);
        final boolean lost = !cut && (link.loss > 0 && random.nextDouble() < link.loss || !receiver.hasCapacity(to));
        if (cut || lost) {
            faults.count(lost ? SimFault.FRAME_LOST : SimFault.FRAME_CUT);
            receiver.lost(from, to, TotemFrameFields.type(segment, offset));
            return;
        }
        int copies = 1;
        if (link.duplication > 0 && random.nextDouble() < link.duplication) {
            faults.count(SimFault.FRAME_DOUBLED);
            copies = 2;
        }
        for (int i = 0; i < copies; i++) {
            final byte[] frame = new byte[length];
            MemorySegment.copy(segment, offset, MemorySegment.ofArray(frame), 0, length);
            final byte[] arrived =
                    link.corruption > 0 && random.nextDouble() < link.corruption ? corrupt(frame) : frame;
            final long atNs = nowNs + WIRE_NS + delay(link);
            if (atNs - link.lastArrivalNs >= 0) {
                link.lastArrivalNs = atNs;
            } else if (link.lastArrivalNs - atNs > JITTER_NS) {
                faults.count(SimFault.FRAME_OVERTAKEN);
            }
            receiver.schedule(from, to, atNs, arrived);
        }
    }

    private long delay(final Link link) {
        final boolean held = link.reordering > 0 && random.nextDouble() < link.reordering;
        if (link.jitterNs > 0 || link.delayNs > 0 || held) {
            faults.count(SimFault.FRAME_DELAYED);
        }
        return (long) link.delayNs
                + random.nextInt(JITTER_NS + link.jitterNs)
                + (held ? random.nextInt(REORDER_DELAY_NS) : 0);
    }

    private byte[] corrupt(final byte[] frame) {
        faults.count(SimFault.FRAME_CORRUPTED);
        switch (random.nextInt(3)) {
            case 0 -> {
                return Arrays.copyOf(frame, random.nextInt(frame.length));
            }
            case 1 -> random.nextBytes(frame);
            default -> {
                for (int i = random.nextInt(4); i >= 0; i--) {
                    frame[random.nextInt(frame.length)] ^= (byte) (1 << random.nextInt(8));
                }
            }
        }
        return frame;
    }

    void cut(final int from, final int to, final boolean cut) {
        links[from][to].cut = cut;
    }

    boolean isCut(final int from, final int to) {
        return links[from][to].cut;
    }

    /** Drops all mcast frames to a node while tokens still arrive, as when a switch loses its IGMP snooping state. */
    void cutMulticast(final int to) {
        for (final Link[] from : links) {
            from[to].multicastCut = true;
        }
    }

    /** Cuts the links between groups and restores those within a group. {@code group[id]} is the group of a node. */
    void partition(final int[] group) {
        for (int a = 1; a < group.length; a++) {
            for (int b = 1; b < group.length; b++) {
                links[a][b].cut = group[a] != group[b];
            }
        }
    }

    /** Assigns new random faults to one direction of a link. */
    void disturb(final int from, final int to, final boolean corrupting) {
        final Link link = links[from][to];
        link.loss = random.nextInt(3) == 0 ? 0 : random.nextDouble() * 0.25;
        link.duplication = random.nextBoolean() ? 0 : random.nextDouble() * 0.2;
        link.jitterNs = random.nextBoolean() ? 0 : random.nextInt(2_000_000);
        link.delayNs = random.nextInt(3) == 0 ? random.nextInt(3_000_000) : 0;
        link.reordering = random.nextInt(3) == 0 ? random.nextDouble() * 0.1 : 0;
        link.corruption = corrupting ? random.nextDouble() * 0.02 : 0;
    }

    void heal() {
        for (final Link[] row : links) {
            for (int i = 0; i < row.length; i++) {
                row[i] = new Link();
            }
        }
    }
}
