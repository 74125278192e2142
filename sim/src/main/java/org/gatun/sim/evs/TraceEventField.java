package org.gatun.sim.evs;

/** The fields of trace events, with their names and types in the text format. */
enum TraceEventField {
    /** The configuration being installed. */
    ID("id", Type.CONFIGURATION),
    /** The previous configuration, or {@code -} at the start of an incarnation. */
    PREV("prev", Type.CONFIGURATION),
    MEMBERS("members", Type.PROCESSES),
    /** A message id: origin, counter epoch and counter. */
    M("m", Type.MESSAGE),
    /** The configuration in which the event occurs. */
    C("c", Type.CONFIGURATION),
    /** The sequence number on the ring, unsigned 32-bit. */
    SEQ("seq", Type.NUMBER),
    SVC("svc", Type.SERVICE),
    /** Hash of the payload. */
    H("h", Type.HASH),
    QUORATE("quorate", Type.NUMBER),
    /** Whether an operator forced quorum, for example by lowering the expected votes. */
    OVERRIDE("override", Type.NUMBER),
    /** The ring of a token or of a retransmit request. */
    RING("ring", Type.CONFIGURATION),
    /** The token sequence number, unsigned 32-bit. */
    TSEQ("tseq", Type.NUMBER),
    /** The all-received-up-to sequence number, unsigned 32-bit. */
    ARU("aru", Type.NUMBER),
    /** The maximum number of messages per token rotation. */
    WINDOW("window", Type.NUMBER),
    /** The maximum number of messages per token visit. */
    VISIT("visit", Type.NUMBER),
    /** Process group. */
    G("g", Type.GROUP),
    LEFT("left", Type.CHANGES),
    JOINED("joined", Type.CHANGES),
    /** Whether the node is still synchronizing with the others. */
    SYNC("sync", Type.NUMBER);

    /** How a field is stored and formatted. */
    enum Type {
        CONFIGURATION(1),
        MESSAGE(2),
        NUMBER(1),
        HASH(1),
        SERVICE(1),
        PROCESSES(1),
        GROUP(1),
        CHANGES(1);

        final int words;

        Type(final int words) {
            this.words = words;
        }
    }

    final String text;
    final Type type;

    TraceEventField(final String text, final Type type) {
        this.text = text;
        this.type = type;
    }
}
