package org.gatun.test.faults;

/** How the engine reacted to an injected fault. */
enum FaultOutcome {
    NOT_TRIGGERED("the call did not come", true),
    CONTINUED("goes on", true),
    CLIENT_DISCONNECTED("goes on, a client was cut off", true),
    RING_LEFT("was out of the ring, and came back", true),
    REFUSED_TO_START("did not start, and said why", true),
    EXITED("ENDED", false),
    EXITED_SILENTLY("ENDED WITHOUT A WORD", false),
    NEVER_REJOINED("DOES NOT COME BACK", false),
    HANGS("DOES NOT END", false),
    LOST_MESSAGES("LOST MESSAGES", false),
    BROKE_OTHER_NODES("THE OTHERS' RING FELL", false),
    FLOODED_LOG("FLOODS THE LOG", false);

    private final String description;
    private final boolean isGood;

    FaultOutcome(final String description, final boolean isGood) {
        this.description = description;
        this.isGood = isGood;
    }

    boolean isGood() {
        return isGood;
    }

    @Override
    public String toString() {
        return description;
    }
}
