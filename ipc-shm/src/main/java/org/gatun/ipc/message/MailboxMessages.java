package org.gatun.ipc.message;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * Wire format of the messages that Gatun adds to {@link CpgMessages} for mailboxes. A client may send them once the engine
 * has confirmed datagrams. No field has padding.
 * <pre>
 *  message          id  length   offset  type      field
 *  request JOIN      0     184      168  16 bytes  secret; the rest is a usual JOIN
 *  request SEND     14    32+n       16  u64       incarnation of the addressee
 *                                    24  u32       its node id
 *                                    32  n bytes   data
 *  event MESSAGE    67    40+n       24  u64       incarnation of the sender
 *                                    32  u32       its node id
 *                                    36  u32       its pid
 *                                    40  n bytes   data
 *  event EXIT       68      40       24  u64       incarnation of a mailbox whose process has exited
 * </pre>
 * SEND has no response. The CONFIGURATION events of a mailbox list only the changes, which for a client are those of servers.
 * The first ones report the other members as joined, and then the mailbox itself. Only servers get EXIT. Stateless and thread-safe.
 */
public final class MailboxMessages {
    public static final int JOIN_SECRET = CpgMessages.JOIN_LENGTH;
    public static final int SECRET_LENGTH = 16;
    public static final int JOIN_LENGTH = JOIN_SECRET + SECRET_LENGTH;

    public static final int SEND = 14;
    public static final int SEND_INCARNATION = 16;
    public static final int SEND_NODE_ID = 24;
    public static final int SEND_DATA = 32;
    /** Maximum length of a message's data in bytes. */
    public static final int DATA_MAX = 32 * 1024;

    public static final int MESSAGE_EVENT = 67;
    public static final int EXIT_EVENT = 68;
    public static final int EVENT_INCARNATION = 24;
    public static final int EVENT_NODE_ID = 32;
    public static final int EVENT_PID = 36;
    public static final int EVENT_DATA = 40;

    /** Above every process id of Linux, which has at most 22 bits. */
    private static final int FIRST_PID = 1 << 30;

    /** Set in the incarnation of a server, so that every node knows a mailbox's role. */
    private static final long SERVER_BIT = 0x8000;

    private MailboxMessages() {}

    /** Returns whether a mailbox is a server, and not a client. It has chosen its secret accordingly. */
    public static boolean isServer(final long incarnation) {
        return (incarnation & SERVER_BIT) != 0;
    }

    /**
     * Returns the incarnation of a mailbox, which is never 0. It is a hash, so that no process can join with the incarnation
     * of another, and have its own exit taken for that one's.
     */
    public static long incarnation(final byte[] secret) {
        try {
            return ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(secret))
                            .getLong()
                    | 1;
        } catch (final NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java runtime provides SHA-256", e);
        }
    }

    /** Returns the pid with which a mailbox joins. The real one would allow a process only one mailbox in a group. */
    public static int pid(final long incarnation) {
        return FIRST_PID | ((int) (incarnation >>> Integer.SIZE) & FIRST_PID - 1);
    }

    /** Returns whether a group member with this pid and incarnation is a mailbox. */
    public static boolean isMailbox(final int pid, final long incarnation) {
        return incarnation != 0 && pid == pid(incarnation);
    }

    /** Returns whether a group member's pid is that of a mailbox, and so identifies no process. */
    public static boolean isMailboxPid(final int pid) {
        return pid >= FIRST_PID;
    }
}
