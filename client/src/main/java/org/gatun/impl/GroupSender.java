package org.gatun.impl;

import java.lang.foreign.MemorySegment;
import java.util.concurrent.locks.ReentrantLock;
import org.gatun.Claim;
import org.gatun.DeliveryGuarantee;
import org.gatun.GatunException;
import org.gatun.SendStatus;
import org.gatun.client.Cpg;
import org.gatun.client.CpgClaim;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.message.CpgMessages;

/** Sends the messages of a {@link JoinedGroup}, on whichever connection that has. It is also the group's open claim. Thread-safe. */
final class GroupSender implements Claim {
    private static final Claim BACKPRESSURE = new Refusal(SendStatus.BACKPRESSURE);
    private static final Claim NO_ENGINE = new Refusal(SendStatus.NO_ENGINE);

    /** Serializes requests, since a connection accepts them from one thread at a time. An open claim holds it. */
    final ReentrantLock requests = new ReentrantLock();

    private final JoinedGroup group;
    private final DeliveryGuarantee guarantee;
    // Guarded by the lock.
    private final CpgClaim space = new CpgClaim();
    /** The length of the open claim, or -1. */
    private int claimedLength = -1;
    /** The application's messages since this process joined. */
    private long sent;

    private record Refusal(SendStatus status) implements Claim {
        @Override
        public MemorySegment segment() {
            throw new IllegalStateException("the claim was refused: " + status);
        }

        @Override
        public long offset() {
            throw new IllegalStateException("the claim was refused: " + status);
        }

        @Override
        public SendStatus commit() {
            throw new IllegalStateException("the claim was refused: " + status);
        }

        @Override
        public void close() {
            // It holds nothing.
        }
    }

    GroupSender(final JoinedGroup group, final DeliveryGuarantee guarantee) {
        this.group = group;
        this.guarantee = guarantee;
    }

    SendStatus trySend(final MemorySegment message, final long offset, final int length) {
        requests.lock();
        try {
            final Cpg connection = readyConnection();
            if (connection == null) {
                return SendStatus.NO_ENGINE;
            }
            final SendStatus status = statusOf(
                    guarantee == DeliveryGuarantee.SAFE
                            ? connection.multicastSafe(message, offset, length)
                            : connection.multicast(message, offset, length),
                    length);
            sent += status == SendStatus.OK && !group.isControl(message, offset, length) ? 1 : 0;
            return status;
        } finally {
            requests.unlock();
        }
    }

    boolean offerDatagram(final int nodeId, final MemorySegment bytes, final int length) {
        requests.lock();
        try {
            final Cpg connection = readyConnection();
            return connection != null
                    && statusOf(connection.sendDatagram(nodeId, bytes, 0, length), length) == SendStatus.OK;
        } finally {
            requests.unlock();
        }
    }

    Claim tryClaim(final int length) {
        SendStatus status = SendStatus.NO_ENGINE;
        requests.lock();
        try {
            final Cpg connection = readyConnection();
            status = connection == null ? status : statusOf(connection.tryClaim(length, space), length);
            if (status != SendStatus.OK) {
                return status == SendStatus.BACKPRESSURE ? BACKPRESSURE : NO_ENGINE;
            }
            claimedLength = length;
            return this;
        } finally {
            if (status != SendStatus.OK) {
                requests.unlock();
            }
        }
    }

    @Override
    public SendStatus status() {
        return SendStatus.OK;
    }

    @Override
    public MemorySegment segment() {
        return space.segment();
    }

    @Override
    public long offset() {
        return space.offset();
    }

    @Override
    public SendStatus commit() {
        if (!isClaimedByCaller()) {
            throw new IllegalStateException("this thread has no open claim");
        }
        try {
            group.checkMessage(segment(), offset(), claimedLength);
            if (guarantee == DeliveryGuarantee.SAFE) {
                CpgMessages.putGuarantee(segment(), offset() - CpgMessages.MULTICAST_DATA, CpgMessages.GUARANTEE_SAFE);
            }
            final SendStatus status = statusOf(space.commit(), claimedLength);
            sent += status == SendStatus.OK ? 1 : 0;
            return status;
        } finally {
            close();
        }
    }

    private boolean isClaimedByCaller() {
        return requests.isHeldByCurrentThread() && claimedLength >= 0;
    }

    @Override
    public void close() {
        if (isClaimedByCaller()) {
            space.abort();
            claimedLength = -1;
            requests.unlock();
        }
    }

    /** Returns the number of the application's messages since the last call. */
    long takeSent() {
        requests.lock();
        try {
            final long count = sent;
            sent = 0;
            return count;
        } finally {
            requests.unlock();
        }
    }

    /** Returns the connection on which to send, or {@code null} while the engine is down. */
    private Cpg readyConnection() {
        if (group.isEnded()) {
            throw new GatunException("group " + group.name() + " is closed", CsError.BAD_HANDLE);
        }
        final Cpg connection = group.connection();
        return group.isReady() ? connection : null;
    }

    private SendStatus statusOf(final CsError error, final int length) {
        if (error == CsError.OK) {
            return SendStatus.OK;
        }
        if (!EngineAccess.RETRIABLE_ERRORS.contains(error)) {
            throw new GatunException("send to group " + group.name() + ": length=" + length, error);
        }
        // An engine that dies can leave its flow control on, or its queue full.
        final Cpg connection = group.connection();
        return connection != null && connection.isConnected() ? SendStatus.BACKPRESSURE : SendStatus.NO_ENGINE;
    }
}
