package org.gatun.sim.evs;

import java.util.Locale;

/** The fields of trace events, with their names and types in the text format. */
enum TraceEventField {
    /** The configuration being installed. */
    ID(Type.CONFIGURATION),
    /** The previous configuration, or {@code -} at the start of an incarnation. */
    PREV(Type.CONFIGURATION),
    MEMBERS(Type.PROCESSES),
    /** A message id: origin, counter epoch and counter. */
    M(Type.MESSAGE),
    /** The configuration in which the event occurs. */
    C(Type.CONFIGURATION),
    /** The sequence number on the ring, unsigned 32-bit. */
    SEQ(Type.NUMBER),
    SVC(Type.SERVICE),
    /** Hash of the payload. */
    H(Type.HASH),
    QUORATE(Type.NUMBER),
    /** Whether an operator forced quorum, for example by lowering the expected votes. */
    OVERRIDE(Type.NUMBER),
    /** The ring of a token or of a retransmit request. */
    RING(Type.CONFIGURATION),
    /** The token sequence number, unsigned 32-bit. */
    TSEQ(Type.NUMBER),
    /** The all-received-up-to sequence number, unsigned 32-bit. */
    ARU(Type.NUMBER),
    /** The maximum number of messages per token rotation. */
    WINDOW(Type.NUMBER),
    /** The maximum number of messages per token visit. */
    VISIT(Type.NUMBER),
    /** Process group. */
    G(Type.GROUP),
    LEFT(Type.CHANGES),
    JOINED(Type.CHANGES),
    /** Whether the node is still synchronizing with the others. */
    SYNC(Type.NUMBER);

    /** How a field is stored and formatted. */
    enum Type {
        CONFIGURATION,
        /** Takes two words, unlike all other types. */
        MESSAGE,
        NUMBER,
        HASH,
        SERVICE,
        PROCESSES,
        GROUP,
        CHANGES
    }

    final String text = name().toLowerCase(Locale.ROOT);
    final Type type;

    TraceEventField(final Type type) {
        this.type = type;
    }
}
