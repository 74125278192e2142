package org.gatun.client;

/** The reason why a process is listed in a configuration change. */
public enum CpgReason {
    /** No reason: used in the member list and for unknown codes. */
    UNDEFINED(0),
    /** The process joined the group. */
    JOIN(1),
    /** The process left the group. */
    LEAVE(2),
    /** The process's node left the cluster. */
    NODE_DOWN(3),
    /** The process's node joined the cluster. */
    NODE_UP(4),
    /** The process disconnected without leaving the group. */
    PROCESS_DOWN(5);

    private static final CpgReason[] BY_NUMBER = values();

    private final int number;

    CpgReason(final int number) {
        this.number = number;
    }

    /** Returns the code used in IPC messages. */
    public int number() {
        return number;
    }

    static CpgReason of(final int number) {
        return number >= 0 && number < BY_NUMBER.length ? BY_NUMBER[number] : UNDEFINED;
    }
}
