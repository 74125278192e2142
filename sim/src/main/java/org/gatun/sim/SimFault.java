package org.gatun.sim;

import java.util.Locale;

/** The kinds of fault that are injected into a simulated cluster. */
public enum SimFault {
    FRAME_LOST,
    FRAME_CUT,
    FRAME_DOUBLED,
    FRAME_DELAYED,
    FRAME_OVERTAKEN,
    FRAME_CORRUPTED,
    PARTITION,
    ONE_WAY_CUT,
    MULTICAST_CUT,
    LINKS_DISTURBED,
    INTERFACE_CHANGE,
    HEALING,
    CRASH,
    LEAVE,
    RESTART,
    RESTART_WITHOUT_RING_ID,
    PAUSE,
    RESUME,
    SLOW_NODE,
    CLOCK_JUMP,
    DISK_FULL,
    CLIENT_DEATH;

    /** Returns true if this fault affects a single frame on a link that was cut or degraded earlier. */
    boolean isFrameFault() {
        return ordinal() <= FRAME_CORRUPTED.ordinal();
    }

    /** Returns true if this fault is a side effect of another one rather than injected directly. */
    boolean isConsequence() {
        return this == FRAME_CUT || this == FRAME_OVERTAKEN;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
