package org.gatun.impl;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.gatun.Member;
import org.gatun.client.Cpg;
import org.gatun.client.CpgListener;
import org.gatun.client.CpgMember;
import org.gatun.client.CsException;
import org.gatun.ipc.api.ClientEndpoint;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.client.Connector;
import org.gatun.ipc.message.MailboxMessages;
import org.gatun.spi.FullHeap;
import org.gatun.spi.Mailbox;
import org.gatun.spi.OpenMailboxes;

/** The implementation of {@link Mailbox}. It owns its event loop, and rejoins with the same address after an engine restart. */
final class JoinedMailbox extends Subscription<Cpg> implements Mailbox {
    private static final SecureRandom RANDOM = new SecureRandom();

    private final String group;
    private final Listener listener;
    private final Consumer<JoinedMailbox> onClosed;
    private final byte[] secret = new byte[MailboxMessages.SECRET_LENGTH];
    private final long incarnation;
    /** Serializes the offers. It is never held during a call that waits for the engine. */
    private final Object offers = new Object();
    /** Set by the first thread that ends the mailbox, which alone may call {@link Listener#onClose}. */
    private final AtomicBoolean isClosing = new AtomicBoolean();

    private volatile Member self;
    private volatile boolean isOpened;

    /**
     * Creates a mailbox that has not joined yet.
     *
     * @param onClosed called once, when it has ended and {@link Listener#onClose} has returned
     */
    JoinedMailbox(
            final EventLoop loop,
            final String group,
            final Role role,
            final Listener listener,
            final Consumer<JoinedMailbox> onClosed) {
        super(loop);
        this.group = group;
        this.listener = listener;
        this.onClosed = onClosed;
        do {
            RANDOM.nextBytes(secret);
        } while (MailboxMessages.isServer(MailboxMessages.incarnation(secret)) != (role == Role.SERVER));
        incarnation = MailboxMessages.incarnation(secret);
    }

    @Override
    Cpg open(final ClientEndpoint endpoint) throws CsException {
        return Cpg.open(endpoint, new CpgHandler(), /* initialTotemConfiguration= */ false);
    }

    @Override
    void subscribe(final Cpg opened) throws CsException {
        self = new Member(opened.localNodeId(), MailboxMessages.pid(incarnation), incarnation);
        final CsError error = opened.joinAsMailbox(group, secret);
        if (error != CsError.OK) {
            // The engine may still list the previous connection as a member.
            final CsException failure = new CsException("join", error == CsError.EXIST ? CsError.TRY_AGAIN : error);
            if (error == CsError.NOT_SUPPORTED) {

                end(failure);
            }
            throw failure;
        }
    }

    /** Handles the events of one connection. */
    private final class CpgHandler implements CpgListener {
        /** The members that were reported before this mailbox's own join. */
        private final Set<Member> earlier = new TreeSet<>();

        private boolean hasJoined;

        @Override
        public void deliver(
                final int nodeId, final int pid, final MemorySegment message, final long offset, final int length) {
            // The sender is not a mailbox.
        }

        @Override
        public void mailboxMessage(final CpgMember from, final MemorySegment message) {
            if (isReady() && !isEnded()) {
                listener.onMessage(member(from), ByteBuffer.wrap(message.toArray(ValueLayout.JAVA_BYTE)));
            }
        }

        /** A mailbox cannot ask for its members again, so it must miss no event. */
        @Override
        public void eventFailed(final Error error) {
            if (isEnded() || !FullHeap.isCauseOf(error)) {
                throw error;
            }
            listener.onFullHeap(error);
            FullHeap.awaitSpace(error);
        }

        @Override
        public void mailboxExited(final long exited) {
            if (isReady() && !isEnded()) {
                listener.onExit(exited);
            }
        }

        @Override
        public void configurationChange(
                final List<CpgMember> none, final List<CpgMember> leaves, final List<CpgMember> joins) {
            if (isEnded()) {
                return;
            }
            final List<Member> joined =
                    joins.stream().map(JoinedMailbox::member).toList();
            final List<Member> left = leaves.stream().map(JoinedMailbox::member).toList();
            if (hasJoined) {
                listener.onChange(joined, left);
                return;
            }
            left.forEach(earlier::remove);
            earlier.addAll(joined);
            if (earlier.remove(self)) {
                deliverState(this::reportMembers);
                hasJoined = true;
            }
        }

        private void reportMembers() {
            if (!isOpened) {
                listener.onOpen(JoinedMailbox.this);
                isOpened = true;
                OpenMailboxes.add(JoinedMailbox.this, loop.engine.endpoint, listener);
            }
            if (!isEnded()) {
                listener.onChange(List.copyOf(earlier), List.of());
            } else {
                OpenMailboxes.remove(JoinedMailbox.this);
            }
        }

        @Override
        public void totemConfigurationChange(final int ringNodeId, final long ringSequence, final int[] nodeIds) {
            if (hasJoined && !isEnded()) {
                listener.onChange(List.of(), List.of());
            }
        }
    }

    private static Member member(final CpgMember record) {
        return new Member(record.nodeId(), record.pid(), record.incarnation());
    }

    @Override
    void onDisconnected() {
        if (!isEnded()) {
            listener.onDisconnect();
        }
    }

    @Override
    public Member self() {
        return self;
    }

    @Override
    public int pid() {
        return Connector.pidAt(loop.engine.endpoint);
    }

    @Override
    public boolean isConnected() {
        final Cpg current = connection();
        return current != null && isReady() && !loop.isClosed() && current.isConnected();
    }

    @Override
    public boolean offer(final Member to, final byte[] message) {
        synchronized (offers) {
            final Cpg current = connection();
            return current != null
                    && isReady()
                    && current.sendToMailbox(to.nodeId(), to.incarnation(), message) == CsError.OK;
        }
    }

    @Override
    void close(final Cpg last) {
        final boolean isMember;
        // Waits for the last offer. Later ones find no connection.
        synchronized (offers) {
            isMember = isReady();
        }
        if (isMember) {
            last.shortenTimeout(loop.engine.leaveTimeoutMs());
            last.leave();
        }
        last.close();
    }

    @Override
    void onListenerFailure(final Throwable failure) {
        if (failure instanceof final Error error && FullHeap.isCauseOf(error)) {
            // The loop repeats the step.
            throw error;
        }
        try {
            listener.onFailure(failure);
        } finally {
            super.onListenerFailure(failure);
        }
    }

    @Override
    void onEnded() {
        OpenMailboxes.remove(this);
        loop.close();
        notifyAndClose();
    }

    /** Calls {@link Listener#onClose} and then ends the mailbox, unless it is closing already. */
    void notifyAndClose() {
        if (isClosing.compareAndSet(false, true)) {
            try {
                if (isOpened) {
                    listener.onClose();
                }
            } catch (final RuntimeException e) {
                EventLoop.report(e);
            } finally {
                end(null);
                onClosed.accept(this);
            }
        }
    }

    @Override
    public void close() {
        final boolean isFirst = isClosing.compareAndSet(false, true);
        end(null);
        if (isFirst) {
            onClosed.accept(this);
        }
    }
}
