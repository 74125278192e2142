package org.gatun.sim.evs;

import java.util.Arrays;
import java.util.Objects;

/** A message of a ring or of a process group, as a check sees it. */
final class Message {
    /** The id of the sending process, and the epoch and counter by which that identifies the message. */
    record Id(ProcessId origin, int epoch, long counter) {
        @Override
        public String toString() {
            return origin + "." + epoch + '.' + counter;
        }
    }

    final Id id;
    /** The event in which the message was sent or accepted, or {@code null} if there is none. */
    TraceEvent send;
    /**
     * The regular configuration in which the message was sent or, if that is unknown, in or right after which it was
     * delivered. May be {@code null}.
     */
    Configuration ring;
    /** The first event that gave the {@link #ring}, the sequence number and the hash. */
    TraceEvent firstMention;
    /** The position in the ring's order, or -1. */
    int position = -1;
    /** The length of the gap-free prefix of the ring's order that the sender had delivered when it sent the message. */
    int prefixSeen;
    /** The same sender's previous message on the same ring, or {@code null}. */
    Message previousOwn;

    private final TraceEvent[] deliveries;

    Message(final Id id, final int processes) {
        this.id = id;
        deliveries = new TraceEvent[processes];
    }

    int originNode() {
        return id.origin.nodeId();
    }

    void addDelivery(final TraceEvent event) {
        if (deliveryAt(event.process) == null) {
            deliveries[event.process.number] = event;
        }
    }

    /** Returns the first delivery at a process, or {@code null}. */
    TraceEvent deliveryAt(final ProcessHistory process) {
        return deliveries[process.number];
    }

    /** Returns whether the process of an event has delivered the message in or before that event. */
    boolean isDeliveredBy(final TraceEvent event) {
        final TraceEvent delivery = deliveryAt(event.process);
        return delivery != null && delivery.position <= event.position;
    }

    /** Returns the number of processes that delivered the message. */
    long receivers() {
        return Arrays.stream(deliveries).filter(Objects::nonNull).count();
    }
}
