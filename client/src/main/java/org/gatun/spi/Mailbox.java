package org.gatun.spi;

import java.nio.ByteBuffer;
import java.util.List;
import org.gatun.Member;

/**
 * A membership in a process group whose messages can go to a single member. A message for a member of the same node never
 * leaves that node. Any other travels in the ring, and only its addressee receives it. The messages from one member to another
 * arrive at most once and in order. They are lost only around a change of the ring or a disconnection, or if a server is far behind.
 *
 * <p>A mailbox has its own connection and event thread, so no listener of the application can delay it. A process may have
 * several in one group. It needs a Gatun engine on its node. Thread-safe.
 */
public interface Mailbox extends AutoCloseable {
    /** The maximum length of a message in bytes. */
    int MAX_MESSAGE_BYTES = 32 * 1024;

    /** What a mailbox learns about the others. */
    enum Role {
        /** It is notified of all members, and of their exits. It must limit what it sends to a slow reader. */
        SERVER,
        /** It is notified only of servers. Its offers are refused while a local server reads more slowly than it sends. */
        CLIENT
    }

    /** Opens mailboxes. Every {@link org.gatun.Gatun} of this library implements it. */
    interface Provider {
        /** Joins a group, and blocks and fails like {@link org.gatun.Gatun#join}. Throws NOT_SUPPORTED on C corosync. */
        Mailbox openMailbox(String group, Role role, Listener listener);
    }

    /**
     * Receives the events of a mailbox. All but the last two run on its event thread, and must not block. A call that meets a
     * {@linkplain FullHeap full heap} is repeated.
     */
    interface Listener {
        /** Called once, before any other method. */
        void onOpen(Mailbox mailbox);

        /** Called with an array-backed buffer, which the listener may keep. */
        void onMessage(Member from, ByteBuffer message);

        /**
         * Called when other members have joined or left. The first call of each connection reports all as joined. With two empty
         * lists, it may report a change of the ring. It reports neither quorum nor gaps.
         */
        void onChange(List<Member> joined, List<Member> left);

        /** Called when the connection to the engine is lost. The next event is a change. */
        void onDisconnect();

        /**
         * Called in a server with proof that the process of a former member has exited. A lost connection, a stopped engine or a silent
         * node is no such proof. The call may be repeated, and is missed by members outside that node's ring.
         *
         * @param incarnation the member's {@link Member#incarnation}
         */
        default void onExit(final long incarnation) {}

        /** Called before such a repetition. It must not allocate. */
        default void onFullHeap(final Error error) {}

        /** Called if another method has thrown anything else, before the mailbox ends. */
        default void onFailure(final Throwable failure) {}

        /**
         * Called on a thread of its own if the JVM shuts down with an embedded engine, while the other mailboxes still work. It
         * may block. The application's threads still run. {@link #onClose} follows.
         */
        default void onShutdown() {}

        /**
         * Called if anything but {@link #close} ends the mailbox. If that is {@link org.gatun.Gatun#close} or a shutdown, it runs
         * on the caller's thread and may block, and the mailbox works until it returns. Only a shutdown may repeat the call.
         */
        void onClose();
    }

    /** Returns this mailbox's address. Its incarnation never changes, and its process id need not be the real one. */
    Member self();

    /** Returns the real id of this process. */
    int pid();

    /** Returns whether the mailbox is open and has an engine. */
    boolean isConnected();

    /**
     * Sends a message to one member, without blocking. It is dropped if there is no such member.
     *
     * @return {@code false} if nothing was sent, because of backpressure, a lost connection or too long a message
     */
    boolean offer(Member to, byte[] message);

    /** Leaves the group. Idempotent. May be called from any thread. */
    @Override
    void close();
}
