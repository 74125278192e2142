package org.gatun.sim.evs;

/**
 * The properties that the checker verifies. The numbered ones are those of extended virtual synchrony; the others are
 * guarantees of the ring below it and of the process groups above it.
 */
public enum EvsProperty {
    /** No event transitively precedes itself. */
    PARTIAL_ORDER("1.1", "precedence is a partial order"),
    /** Event indices have no gaps, and an incarnation starts only after the previous one has failed. */
    SEQUENTIAL("1.2", "a process is sequential"),
    /** A delivered message was sent in the regular configuration in or right after which it is delivered. */
    SENT("1.3", "only sent messages are delivered"),
    /**
     * A message is sent once, by one process, in a regular configuration, and each process delivers it at most once.
     */
    ONCE("1.4", "no duplicates"),
    /** All members of a process's final configuration end in that configuration. */
    LAST_CONFIGURATION("2.1", "agreement on the last configuration"),
    /** An event occurs in its process's current configuration, and the process is a member of it. */
    CLAIMED_CONFIGURATION("2.2", "events belong to the configuration they claim"),
    /** What precedes or follows a configuration change at one process does so at all processes. */
    ONE_MOMENT("2.3/2.4", "configuration changes are consistently ordered"),
    SELF_DELIVERY("3", "self-delivery"),
    FAILURE_ATOMICITY("4", "failure atomicity"),
    CAUSAL_ORDER("5", "causal delivery"),
    TOTAL_ORDER("6.1/6.2", "total order"),
    NO_HOLES("6.3", "no gaps in regular configurations"),
    NO_HOLES_BUT_DEPARTED("6.3-T", "transitional configurations omit only messages of departed nodes"),
    SAFE("7.1", "a safe message is delivered by every member that does not fail"),
    SAFE_INSTALLED("7.2", "safe delivery implies that all members installed the configuration"),
    PRIMARY_UNIQUE("2.8-U", "primary components are ordered"),
    PRIMARY_CONTINUOUS("2.8-C", "consecutive primary components share a member"),
    /** All processes that install a configuration agree on its members. */
    CONSENSUS("consensus", "one set of members for a configuration"),
    /** A process installs a configuration at most once, and an id identifies one configuration. */
    UNIQUE_CONFIGURATION("uniqueness", "a configuration is installed once"),
    /** Once idle, all members of the final configuration have delivered the same messages. */
    RELIABLE("reliability", "the final members delivered the same messages"),
    /** Messages are delivered in sequence number order. */
    RING_ORDER("order", "delivery in sequence number order"),
    /** A ring's sequence number identifies one message, with the same sender and payload everywhere. */
    ONE_MESSAGE_A_NUMBER("G1", "a sequence number identifies one message"),
    RINGS_GROW("G2", "ring ids increase, also across restarts"),
    /**
     * Only the holder of an unparked token assigns sequence numbers, continuing from the token's without gaps. Only the
     * representative parks the token. It then assigns the numbers itself, and unparks the token after the last of them.
     */
    HOLDER_NUMBERS("G3", "only the token holder assigns sequence numbers"),
    TOKENS_GROW("G4", "token sequence numbers increase"),
    /**
     * A token's aru does not exceed its seq, and messages are released only up to the lower aru of two consecutive
     * visits.
     */
    ARU_BOUNDED("G5", "the aru never exceeds the highest sequence number"),
    /** A retransmit request is for the token's ring and for a number above the process's aru, up to the token's seq. */
    REQUESTS("G6", "retransmit requests are for missing messages"),
    WINDOWS("G7", "flow control limits per visit and per rotation hold"),
    NO_SEND_BETWEEN("G8", "nothing is sent between two regular configurations"),
    /** The results do not depend on the initial sequence numbers. Checked by {@link CheckReport#compareStart}. */
    ANY_START("G9", "results do not depend on initial sequence numbers"),
    /** The representative reserves a number for one node, which alone may use it, once it has been announced. */
    RESERVED("G10", "a reserved number is used only by its owner"),
    /** A message or skip has a higher number than all that any process has delivered in the regular configuration. */
    NUMBERED_AFTER_DELIVERY("G11", "a new number is above all delivered ones"),
    C1("C1", "views match their joins and leaves"),
    C2("C2", "reason codes match the events"),
    C3("C3", "messages come from members of the view"),
    C4("C4", "total order within a group"),
    C5("C5", "the same messages between the same views"),
    C6("C6", "accepted messages are delivered to their sender"),
    C7("C7", "no stale members"),
    C8("C8", "ring ids in callbacks agree and increase"),
    C9("C9", "no send is accepted while nodes synchronise");

    final String number;
    final String title;

    EvsProperty(final String number, final String title) {
        this.number = number;
        this.title = title;
    }
}
