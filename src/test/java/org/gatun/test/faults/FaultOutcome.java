package org.gatun.test.faults;

/** How the engine reacted to an injected fault. */
enum FaultOutcome {
    NOT_TRIGGERED("not triggered", Verdict.GOOD),
    CONTINUED("continued", Verdict.GOOD),
    CLIENT_DISCONNECTED("continued, but disconnected a client", Verdict.GOOD),
    RING_LEFT("left the ring and rejoined", Verdict.GOOD),
    REFUSED_TO_START("did not start, and logged the reason", Verdict.GOOD),
    EXITED("EXITED", Verdict.BAD),
    EXITED_SILENTLY("EXITED SILENTLY", Verdict.BAD),
    NEVER_REJOINED("DID NOT REJOIN", Verdict.BAD),
    HANGS("DID NOT EXIT", Verdict.BAD),
    LOST_MESSAGES("LOST MESSAGES", Verdict.BAD),
    BROKE_OTHER_NODES("BROKE THE OTHER NODES' RING", Verdict.BAD),
    FLOODED_LOG("FLOODED THE LOG", Verdict.BAD);

    private enum Verdict {
        GOOD,
        BAD
    }

    private final String description;
    private final Verdict verdict;

    FaultOutcome(final String description, final Verdict verdict) {
        this.description = description;
        this.verdict = verdict;
    }

    boolean isGood() {
        return verdict == Verdict.GOOD;
    }

    @Override
    public String toString() {
        return description;
    }
}
