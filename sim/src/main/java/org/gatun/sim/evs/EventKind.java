package org.gatun.sim.evs;

import java.util.List;
import java.util.Locale;

/** The kinds of trace events, each with its fields in storage and output order. */
enum EventKind {
    /** A configuration change is delivered. */
    CONF(TraceEventField.ID, TraceEventField.PREV, TraceEventField.MEMBERS),
    /** A message is sent and gets its sequence number. */
    SEND(TraceEventField.M, TraceEventField.C, TraceEventField.SEQ, TraceEventField.SVC, TraceEventField.H),
    /** The next message continues a packet that was split, and does not count towards flow control. */
    PART,
    DLV(TraceEventField.M, TraceEventField.C, TraceEventField.SEQ, TraceEventField.H),
    /** The process crashes or shuts down. Recorded by the test that stopped it. */
    FAIL(TraceEventField.C),
    /** The system is quiescent: no further faults, the same configuration everywhere, and no messages in flight. */
    SETTLED,
    /** The process reports whether a configuration that it has installed is quorate. */
    QUORUM(TraceEventField.C, TraceEventField.QUORATE, TraceEventField.OVERRIDE),
    /** The process leaves the operational state, and sends nothing until the next regular configuration. */
    GATHER,
    /** A token is accepted. The fields are those received. */
    TOKEN(TraceEventField.RING, TraceEventField.TSEQ, TraceEventField.SEQ, TraceEventField.ARU),
    /** The token is forwarded. The fields are those sent. */
    PASS(TraceEventField.RING, TraceEventField.TSEQ, TraceEventField.SEQ, TraceEventField.ARU),
    /** A message of any sender is retransmitted. */
    REPEAT(TraceEventField.M, TraceEventField.RING, TraceEventField.SEQ, TraceEventField.H),
    /** The process adds a retransmit request to the token. The aru is the process's own. */
    ASK(TraceEventField.RING, TraceEventField.SEQ, TraceEventField.ARU),
    /** The flow control limits in effect. */
    LIMITS(TraceEventField.WINDOW, TraceEventField.VISIT),
    /** A client's call to join a group succeeds. */
    JOIN(TraceEventField.G),
    /** A client calls leave. */
    LEAVE(TraceEventField.G),
    /** A client's process exits without leaving, while its node keeps running. */
    END,
    /** A change of a group's membership is delivered, with the node's ring at that time if known. */
    VIEW(
            TraceEventField.G,
            TraceEventField.RING,
            TraceEventField.MEMBERS,
            TraceEventField.LEFT,
            TraceEventField.JOINED),
    /** The ring change callback is delivered. */
    RINGCHANGE(TraceEventField.RING, TraceEventField.MEMBERS),
    /** The quorum service's notification of the ring. */
    QUORUMRING(TraceEventField.RING),
    /** The engine accepts a client's send. */
    ACCEPTED(TraceEventField.G, TraceEventField.M, TraceEventField.H, TraceEventField.SYNC),
    /** The engine rejects a client's send with TRY_AGAIN. */
    REFUSED(TraceEventField.G, TraceEventField.SYNC),
    /** A group message is delivered to a client. */
    GOT(TraceEventField.G, TraceEventField.M, TraceEventField.H);

    final String text = name().toLowerCase(Locale.ROOT);
    final List<TraceEventField> fields;
    private final int[] slots = new int[TraceEventField.values().length];

    EventKind(final TraceEventField... fields) {
        this.fields = List.of(fields);
        int slot = ProcessTrace.HEADER;
        for (final TraceEventField field : fields) {
            slots[field.ordinal()] = slot;
            slot += field.type == TraceEventField.Type.MESSAGE ? 2 : 1;
        }
        if (slot > ProcessTrace.WORDS) {
            throw new IllegalArgumentException("too many fields: " + text);
        }
    }

    /** Returns a field's word offset in an event of this kind, or 0 if the kind has no such field. */
    int slot(final TraceEventField field) {
        return slots[field.ordinal()];
    }
}
