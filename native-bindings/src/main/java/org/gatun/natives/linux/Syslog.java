package org.gatun.natives.linux;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.gatun.natives.link.CFunction;

/**
 * Bindings for {@code syslog(3)}, which has one connection per process. A missing syslog daemon is not an error.
 * Thread-safe, except that {@link #openlog} must not run concurrently with other calls.
 */
public final class Syslog {
    private static final CFunction OPENLOG = Libc.function("openlog");
    private static final CFunction SYSLOG = Libc.function("syslog");
    private static final MemorySegment FORMAT = Arena.global().allocateFrom("%s");

    private static Arena identArena;

    private Syslog() {}

    /** Calls {@code openlog(3)}. Keeps the ident string allocated, because libc retains the pointer. */
    public static synchronized void openlog(final String ident, final int options, final int facility) {
        final Arena next = Arena.ofShared();
        OPENLOG.call(Libc.address(next.allocateFrom(ident)), options, facility);
        if (identArena != null) {
            identArena.close();
        }
        identArena = next;
    }

    /** Logs a message with {@code syslog(3)}. May block on the syslog daemon's socket. */
    public static void syslog(final int priority, final String message) {
        try (Arena arena = Arena.ofConfined()) {
            SYSLOG.call(priority, Libc.address(FORMAT), Libc.address(arena.allocateFrom(message)));
        }
    }
}
