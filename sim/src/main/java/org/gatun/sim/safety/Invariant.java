package org.gatun.sim.safety;

import java.util.Locale;

/** The rules of {@link SafetyChecker}. See docs/GUARANTEES.md. */
public enum Invariant {
    FENCING_ORDER,
    FENCING_DEADLINE,
    SHORT_OUTAGE,
    NO_BYSTANDERS,
    MOST_VOTES,
    BOUNDED_STALL,
    VIEWS_SETTLE,
    NO_FORGERY,
    NO_REPLAY,
    SESSIONS_PERSIST,
    FAST_FAILOVER,
    HARMLESS_EXIT,
    HARMLESS_RESET,
    BOUNDED_JOIN,
    HARMLESS_RELOAD,
    NO_FALSE_DUPLICATE;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
