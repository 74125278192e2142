package org.gatun.sim.evs;

import java.util.List;

/** The kinds of trace events, each with its fields in storage and output order. */
enum EventKind {
    /** A configuration change is delivered. */
    CONF("conf", Field.ID, Field.PREV, Field.MEMBERS),
    /** A message is sent and gets its sequence number. */
    SEND("send", Field.M, Field.C, Field.SEQ, Field.SVC, Field.H),
    DLV("dlv", Field.M, Field.C, Field.SEQ, Field.H),
    /** The process crashes or shuts down. Recorded by the test that stopped it. */
    FAIL("fail", Field.C),
    /** The system is quiescent: no further faults, the same configuration everywhere, and no messages in flight. */
    SETTLED("settled"),
    /** The process reports whether a configuration that it has installed is quorate. */
    QUORUM("quorum", Field.C, Field.QUORATE, Field.OVERRIDE),
    /** The process leaves the operational state, and sends nothing until the next regular configuration. */
    GATHER("gather"),
    /** A token is accepted. The fields are those received. */
    TOKEN("token", Field.RING, Field.TSEQ, Field.SEQ, Field.ARU),
    /** The token is forwarded. The fields are those sent. */
    PASS("pass", Field.RING, Field.TSEQ, Field.SEQ, Field.ARU),
    /** A message of any sender is retransmitted. */
    REPEAT("repeat", Field.M, Field.RING, Field.SEQ, Field.H),
    /** The process adds a retransmit request to the token. The aru is the process's own. */
    ASK("ask", Field.RING, Field.SEQ, Field.ARU),
    /** All messages up to a sequence number are released from the retransmit buffer. */
    DISCARD("discard", Field.RING, Field.SEQ),
    /** The flow control limits in effect. */
    LIMITS("limits", Field.WINDOW, Field.VISIT),
    /** A client's call to join a group succeeds. */
    JOIN("join", Field.G),
    /** A client calls leave. */
    LEAVE("leave", Field.G),
    /** A client's process exits without leaving, while its node keeps running. */
    END("end"),
    /** A change of a group's membership is delivered, with the node's ring at that time if known. */
    VIEW("view", Field.G, Field.RING, Field.MEMBERS, Field.LEFT, Field.JOINED),
    /** The ring change callback is delivered. */
    RINGCHANGE("ringchange", Field.RING, Field.MEMBERS),
    /** The quorum service's notification of the ring. */
    QUORUMRING("quorumring", Field.RING),
    /** The engine accepts a client's send. */
    ACCEPTED("accepted", Field.G, Field.M, Field.H, Field.SYNC),
    /** The engine rejects a client's send with TRY_AGAIN. */
    REFUSED("refused", Field.G, Field.SYNC),
    /** A group message is delivered to a client. */
    GOT("got", Field.G, Field.M, Field.H);

    final String text;
    final List<Field> fields;
    private final int[] slots = new int[Field.values().length];

    EventKind(final String text, final Field... fields) {
        this.text = text;
        this.fields = List.of(fields);
        int slot = ProcessTrace.HEADER;
        for (final Field field : fields) {
            slots[field.ordinal()] = slot;
            slot += field.type.words;
        }
        if (slot > ProcessTrace.WORDS) {
            throw new IllegalArgumentException("too many fields: " + text);
        }
    }

    /** Returns a field's word offset in an event of this kind, or 0 if the kind has no such field. */
    int slot(final Field field) {
        return slots[field.ordinal()];
    }
}
