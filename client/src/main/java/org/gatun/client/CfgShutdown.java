package org.gatun.client;

/** The kind of a shutdown request, in the order of the IPC codes. */
public enum CfgShutdown {
    /** Shuts down only if all tracking clients agree. */
    REQUEST,
    /** Consults all tracking clients, then shuts down regardless of their replies. */
    REGARDLESS,
    /** Shuts down immediately, without consulting any client. */
    IMMEDIATE;

    private static final CfgShutdown[] KINDS = values();

    /** Returns the value used in IPC messages. */
    public int flags() {
        return ordinal();
    }

    static CfgShutdown of(final int flags) {
        return flags >= 0 && flags < KINDS.length ? KINDS[flags] : REQUEST;
    }
}
