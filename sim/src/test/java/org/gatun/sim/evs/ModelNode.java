package org.gatun.sim.evs;

import java.util.BitSet;

/** A process of a {@link ModelCluster}. */
final class ModelNode {
    final int id;
    final ProcessTrace trace;
    boolean alive;
    ModelRing ring;
    /** The messages received, by position in the ring's order. */
    BitSet received = new BitSet();

    private int delivered;
    private int incarnation = -1;
    private long counter;

    ModelNode(final int id, final ProcessTrace trace) {
        this.id = id;
        this.trace = trace;
    }

    void start() {
        alive = true;
        ring = null;
        trace.begin(++incarnation);
        trace.limits(50, 17, /* whileParked= */ true);
    }

    void enter(final ModelRing next) {
        ring = next;
        ring.present.add(this);
        received = new BitSet();
        delivered = 0;
        trace.install(ConfigurationId.regular(next.id), next.memberIds());
    }

    /** Returns whether token events are recorded, which they are not for a node that is alone. */
    private boolean isTokenVisible() {
        return ring.members.size() > 1;
    }

    void takeToken() {
        if (isTokenVisible()) {
            trace.token(ring.id, ring.tokenSeq, ring.highestSeq(), ring.aru, /* parked= */ false);
            final int aru = received.nextClearBit(0);
            for (int position = aru; position < ring.messages.size(); position = received.nextClearBit(position + 1)) {
                trace.requestRetransmit(ring.id, ring.seqOf(position), ring.seqOf(aru - 1));
            }
        }
    }

    void passToken() {
        if (isTokenVisible()) {
            ring.aru = ring.received();
            trace.passToken(ring.id, ++ring.tokenSeq, ring.highestSeq(), ring.aru, /* parked= */ false);
        }
    }

    /** Retransmits a message if this node has it. */
    void retransmit(final int position) {
        if (received.get(position)) {
            final ModelRing.Message message = ring.messages.get(position);
            trace.retransmit(
                    message.sender().id,
                    message.incarnation(),
                    message.counter(),
                    ring.id,
                    ring.seqOf(position),
                    message.hash());
        }
    }

    void send(final boolean safe, final long hash) {
        final int position = ring.messages.size();
        ring.messages.add(new ModelRing.Message(this, incarnation, counter, safe, hash));
        received.set(position);
        trace.send(incarnation, counter++, ring.seqOf(position), safe, hash);
    }

    int deliverable() {
        return ring.deliverable(received.nextClearBit(0));
    }

    /** Delivers all messages before the given position. */
    void deliver(final int end) {
        while (delivered < end) {
            deliverOne(delivered++);
        }
    }

    void deliverOne(final int position) {
        final ModelRing.Message message = ring.messages.get(position);
        trace.deliver(
                message.sender().id, message.incarnation(), message.counter(), ring.seqOf(position), message.hash());
    }

    void fail() {
        alive = false;
        if (ring != null) {
            ring.acknowledge(this, received.nextClearBit(0));
            ring.present.remove(this);
        }
        trace.fail();
    }
}
