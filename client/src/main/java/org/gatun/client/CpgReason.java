package org.gatun.client;

/** The reason why a process is listed in a configuration change, in the order of the IPC codes. */
public enum CpgReason {
    /** No reason: used in the member list and for unknown codes. */
    UNDEFINED,
    /** The process joined the group. */
    JOIN,
    /** The process left the group. */
    LEAVE,
    /** The process's node left the cluster. */
    NODE_DOWN,
    /** The process's node joined the cluster. */
    NODE_UP,
    /** The process disconnected without leaving the group. */
    PROCESS_DOWN;

    private static final CpgReason[] BY_NUMBER = values();

    /** Returns the code used in IPC messages. */
    public int number() {
        return ordinal();
    }

    static CpgReason of(final int number) {
        return number >= 0 && number < BY_NUMBER.length ? BY_NUMBER[number] : UNDEFINED;
    }
}
