package org.gatun.client;

import org.gatun.ipc.message.CfgMessages;

/** The kind of a shutdown request. */
public enum CfgShutdown {
    /** Shuts down only if all tracking clients agree. */
    REQUEST(CfgMessages.SHUTDOWN_REQUEST),
    /** Consults all tracking clients, then shuts down regardless of their replies. */
    REGARDLESS(CfgMessages.SHUTDOWN_REGARDLESS),
    /** Shuts down immediately, without consulting any client. */
    IMMEDIATE(CfgMessages.SHUTDOWN_IMMEDIATE);

    private static final CfgShutdown[] KINDS = values();

    private final int flags;

    CfgShutdown(final int flags) {
        this.flags = flags;
    }

    /** Returns the value used in IPC messages. */
    public int flags() {
        return flags;
    }

    static CfgShutdown of(final int flags) {
        for (final CfgShutdown kind : KINDS) {
            if (kind.flags == flags) {
                return kind;
            }
        }
        return REQUEST;
    }
}
