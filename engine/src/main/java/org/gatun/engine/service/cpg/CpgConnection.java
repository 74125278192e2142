package org.gatun.engine.service.cpg;

import org.gatun.ipc.message.CpgMessages;
import org.gatun.ipc.message.MailboxMessages;
import org.gatun.ipc.server.ConnectedClient;

/** Per-client state of the cpg service. Not thread-safe. */
final class CpgConnection {
    enum State {
        UNJOINED,
        JOIN_STARTED,
        JOIN_COMPLETED,
        LEAVE_STARTED
    }

    final ConnectedClient client;
    /** A connection id that increases with each connection. */
    final long number;

    final ZeroCopyBuffers zeroCopy;
    State state = State.UNJOINED;
    /** The client's process group from its join request until its leave completes, and {@code null} otherwise. */
    CpgGroup group;

    int pid;
    /** The incarnation of the last join, or 0. Only a client that has one is told those of others. */
    long incarnation;

    /** Whether the last join was that of a mailbox; see {@link CpgMailboxes}. */
    boolean isMailbox;

    /** What a mailbox has added to overflow queues since it last waited; see {@link MailboxBackpressure}. */
    long queuedBytes;
    /** The events that a mailbox had read when a sender last gave up waiting for it, or -1. */
    long eventsWhenStuck = -1;

    boolean isFinalised;
    /** Whether {@link CpgEventGate} queues the events of this client. */
    boolean isDeferred;
    /** Whether the client has enabled datagrams and the end-of-ring marker. */
    boolean hasDatagrams;
    /** Whether the last join has requested the initial ring configuration. */
    boolean wantsInitialTotemConfiguration;
    /** Whether the initial ring configuration has been sent, which happens once per connection. */
    boolean hasInitialTotemConfiguration;
    /** Whether the group's membership has changed since the first fragment of the last fragmented message. */
    boolean isInterrupted;

    CpgConnection(final ConnectedClient client, final long number, final ZeroCopyBuffers zeroCopy) {
        this.client = client;
        this.number = number;
        this.zeroCopy = zeroCopy;
    }

    void joinStarted(final CpgGroup joined, final int joiningPid, final long joiningIncarnation, final int flags) {
        state = State.JOIN_STARTED;
        group = joined;
        pid = joiningPid;
        incarnation = joiningIncarnation;
        wantsInitialTotemConfiguration = (flags & CpgMessages.FLAG_INITIAL_TOTEM_CONFIGURATION) != 0;
        joined.add(this);
    }

    /** Records that the client has left its process group, after which it can join another. */
    void leaveCompleted() {
        state = State.UNJOINED;
        if (group != null) {
            group.remove(this);
            group = null;
        }
    }

    boolean isServerMailbox() {
        return isMailbox && MailboxMessages.isServer(incarnation);
    }

    /** Returns whether this client may multicast to its group. */
    boolean canSend() {
        return state == State.JOIN_STARTED || state == State.JOIN_COMPLETED;
    }

    /** Returns whether this client receives its group's messages and configuration changes. */
    boolean receives() {
        return !isFinalised && (state == State.JOIN_COMPLETED || state == State.LEAVE_STARTED);
    }
}
