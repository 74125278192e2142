package org.gatun.sim.evs;

import java.util.List;

/** The kinds of trace events, each with the names of its fields in a trace file. */
enum EventKind {
    /** A configuration change is delivered. */
    CONF("id", "prev", "members"),
    /** A message is sent and gets its sequence number. */
    SEND("m", "c", "seq", "svc", "h"),
    /** The next message continues a packet that was split, and does not count towards flow control. */
    PART,
    /** A reserved sequence number is given up. It counts as a message that no process delivers. */
    SKIP("m", "c", "seq"),
    /** The process announces that the numbers from seq to last belong to the members, round robin. */
    RESERVE("ring", "seq", "last", "members"),
    /** A process that has kept the token gets a further opportunity to send. */
    BURST,
    DLV("m", "c", "seq", "h"),
    /** The process crashes or shuts down. Recorded by the test that stopped it. */
    FAIL("c"),
    /** The system is quiescent: no further faults, the same configuration everywhere, and no messages in flight. */
    SETTLED,
    /** The process reports whether a configuration that it has installed is quorate. */
    QUORUM("c", "quorate"),
    /** The process leaves the operational state, and sends nothing until the next regular configuration. */
    GATHER,
    /** A token is accepted. The fields are those received. */
    TOKEN("ring", "tseq", "seq", "aru", "parked"),
    /** The token is forwarded. The fields are those sent. */
    PASS("ring", "tseq", "seq", "aru", "parked"),
    /** A message of any sender is retransmitted. */
    REPEAT("m", "ring", "seq", "h"),
    /** The process adds a retransmit request to the token. The aru is the process's own. */
    ASK("ring", "seq", "aru"),
    /** The flow control limits in effect. */
    LIMITS("window", "visit", "parked"),
    /** A client's call to join a group succeeds. */
    JOIN("g"),
    /** A client calls leave. */
    LEAVE("g"),
    /** A client's process exits without leaving, while its node keeps running. */
    END,
    /** A change of a group's membership is delivered, with the node's ring at that time if known. */
    VIEW("g", "ring", "members", "left", "joined"),
    /** The ring change callback is delivered. */
    RINGCHANGE("ring", "members"),
    /** The quorum service's notification of the ring. */
    QUORUMRING("ring"),
    /** The engine accepts a client's send. */
    ACCEPTED("g", "m", "h", "sync"),
    /** The engine rejects a client's send with TRY_AGAIN. */
    REFUSED("g", "sync"),
    /** A group message is delivered to a client. */
    GOT("g", "m", "h");

    final List<String> fields;

    EventKind(final String... fields) {
        this.fields = List.of(fields);
    }
}
