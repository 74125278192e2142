package org.gatun.sim.evs;

/** The result of checking one property against a trace. */
public enum Verdict {
    HELD,
    VIOLATED,
    /** Inconclusive: not violated, but the trace ends before the system has settled. */
    OPEN,
    /** The property's precondition never occurred. */
    NOT_EXERCISED
}
