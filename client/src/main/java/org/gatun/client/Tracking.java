package org.gatun.client;

/** Selects the notifications that a quorum or votequorum client receives. */
public enum Tracking {
    /** The current state only, once. */
    CURRENT(1),
    /** The current state, followed by all changes. */
    CHANGES(2),
    /** Changes only. */
    CHANGES_ONLY(4);

    private final int flags;

    Tracking(final int flags) {
        this.flags = flags;
    }

    /** Returns the value used in IPC messages. */
    public int flags() {
        return flags;
    }
}
