package org.gatun.test.faults;

/** How the engine reacted to an injected fault. */
enum FaultOutcome {
    NOT_TRIGGERED("not triggered", true),
    CONTINUED("continued", true),
    CLIENT_DISCONNECTED("continued, but disconnected a client", true),
    RING_LEFT("left the ring and rejoined", true),
    REFUSED_TO_START("did not start, and logged the reason", true),
    EXITED("EXITED", false),
    EXITED_SILENTLY("EXITED SILENTLY", false),
    NEVER_REJOINED("DID NOT REJOIN", false),
    HANGS("DID NOT EXIT", false),
    LOST_MESSAGES("LOST MESSAGES", false),
    BROKE_OTHER_NODES("BROKE THE OTHER NODES' RING", false),
    FLOODED_LOG("FLOODED THE LOG", false);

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
