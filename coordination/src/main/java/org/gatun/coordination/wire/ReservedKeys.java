package org.gatun.coordination.wire;

import org.gatun.Member;

/**
 * The layout of the keys that applications cannot name, because they begin with a NUL. Stateless.
 * <pre>
 *  session        NUL "session/" incarnation "." node "." pid "." number
 *  lock request   NUL name NUL session-id "/" number
 *  leader's value NUL name NUL NUL
 * </pre>
 * The incarnation is that of the client's mailbox, in base 36. The name begins with {@code lock/} or {@code election/}.
 */
public final class ReservedKeys {
    /** The prefix of all reserved keys. */
    public static final String PREFIX = "\0";

    public static final String SESSIONS = PREFIX + "session/";
    /** After a recovery, this session precedes all waiters until it expires. It stands for the holders of the lost state. */
    public static final String BARRIER = session(new Member(0, 0, 0), 0);

    private static final char SEPARATOR = 0;

    private ReservedKeys() {}

    public static boolean isReserved(final String key) {
        return key.startsWith(PREFIX);
    }

    /** Returns the prefix of the keys of one client's sessions. */
    public static String sessionsOf(final long incarnation) {
        return SESSIONS + Long.toUnsignedString(incarnation, Character.MAX_RADIX) + ".";
    }

    /** Returns the key of a session. */
    public static String session(final Member client, final long number) {
        return sessionsOf(client.incarnation()) + Integer.toUnsignedString(client.nodeId()) + "." + client.pid() + "."
                + number;
    }

    /** Returns the name of a session for operators. */
    public static String idOf(final String session) {
        return session.substring(SESSIONS.length());
    }

    public static Member memberOf(final String session) {
        final String[] parts = idOf(session).split("\\.", -1);
        return new Member(
                Integer.parseUnsignedInt(parts[1]),
                Integer.parseInt(parts[2]),
                Long.parseUnsignedLong(parts[0], Character.MAX_RADIX));
    }

    /** Returns the prefix of the requests for a lock. */
    public static String queue(final String lock) {
        return PREFIX + lock + SEPARATOR;
    }

    /** Returns the key of the value that the holder of a lock has published. */
    public static String valueOf(final String queue) {
        return queue + SEPARATOR;
    }

    /** Returns whether a key that a session owns is such a value, and not a request. */
    public static boolean isValue(final String key) {
        return key.charAt(key.length() - 1) == SEPARATOR;
    }

    /** Returns the key of a request for a lock. */
    public static String request(final String queue, final String session, final long number) {
        return queue + idOf(session) + "/" + number;
    }

    /** Returns the prefix that a request shares with the others of its lock. */
    public static String queueOf(final String request) {
        return request.substring(0, request.lastIndexOf(SEPARATOR) + 1);
    }

    /** Returns the name of a request's lock. */
    public static String lockOf(final String request) {
        return request.substring(PREFIX.length(), request.lastIndexOf(SEPARATOR));
    }
}
