package org.gatun.client;

/** Selects the notifications that a quorum or votequorum client receives. */
public enum Tracking {
    /** The client is notified once, of the current quorum state. */
    CURRENT(1),
    /** The client is notified of the current quorum state, and then of all changes. */
    CHANGES(2),
    /** The client is notified only of later changes to the quorum state. */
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
