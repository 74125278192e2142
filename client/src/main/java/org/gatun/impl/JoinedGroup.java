package org.gatun.impl;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.gatun.Claim;
import org.gatun.DeliveryGuarantee;
import org.gatun.Gap;
import org.gatun.GatunException;
import org.gatun.GroupListener;
import org.gatun.Keys;
import org.gatun.Member;
import org.gatun.SegmentListener;
import org.gatun.SendStatus;
import org.gatun.StatefulListener;
import org.gatun.View;
import org.gatun.client.CmapValue;
import org.gatun.client.Cpg;
import org.gatun.client.CpgListener;
import org.gatun.client.CpgMember;
import org.gatun.client.CpgReason;
import org.gatun.client.CsException;
import org.gatun.ipc.api.ClientEndpoint;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.api.RingId;
import org.gatun.ipc.client.Connector;
import org.gatun.spi.DatagramGroup;
import org.gatun.spi.DatagramListener;

/** A group membership that rejoins automatically after an engine restart. */
final class JoinedGroup extends Subscription<Cpg> implements DatagramGroup {
    private static final SecureRandom RANDOM = new SecureRandom();
    /** Initial backoff under backpressure, which ends either at the next token visit or much later. */
    private static final long MIN_BACKOFF_NS = TimeUnit.MICROSECONDS.toNanos(20);

    private static final long MAX_BACKOFF_NS = TimeUnit.MILLISECONDS.toNanos(1);

    /** The cmap key that reports whether all engines of the ring support safe delivery. C corosync has no such key. */
    private static final String SAFE_DELIVERY = "runtime.safe_delivery";

    /** Reasons for which members join or leave together with their node. */
    private static final Set<CpgReason> RING_REASONS = EnumSet.of(CpgReason.NODE_UP, CpgReason.NODE_DOWN);

    private final Keys keys;
    private final QuorumWatch quorum;
    private final String name;
    private final DeliveryGuarantee requestedGuarantee;
    private final GroupListener listener;
    private final long incarnation = newIncarnation();
    private final GroupSender sender;
    /** Stands between the group and a {@link StatefulListener}, or is {@code null}. */
    private final StateTransfer transfer;

    /** Number of sent messages that have come back, even between rings. Confined to the loop thread. */
    private long confirmed;
    /** Whether the engine has marked the rest of this ring's messages as without quorum. Confined to the loop thread. */
    private boolean hasLostQuorum;

    private long lostNs;
    /** The last ring that the engine reported to this group membership. Confined to the loop thread. */
    private RingId ring;
    /** The membership changes of the current ring change, or {@code null}. Confined to the loop thread. */
    private PendingChange change;
    /** Whether the engine has reported the end of a ring, but not yet the next ring. Confined to the loop thread. */
    private boolean isBetweenRings;

    /** The node id of the current connection. Confined to the loop thread. */
    private int localNodeId;
    /** The members that the engine reported last, which the view may not have yet. Confined to the loop thread. */
    private List<Member> senders = List.of();

    /** This member as the engine reports it, which is without the incarnation if that is C corosync. */
    private volatile Member self;

    private volatile View view;
    /** The ring of the last view. */
    private volatile RingId viewRing;

    JoinedGroup(
            final EventLoop loop,
            final Keys keys,
            final QuorumWatch quorum,
            final String name,
            final DeliveryGuarantee requestedGuarantee,
            final GroupListener listener) {
        super(loop);
        this.keys = keys;
        this.quorum = quorum;
        this.name = name;
        this.requestedGuarantee = requestedGuarantee;
        sender = new GroupSender(this, requestedGuarantee);
        transfer = listener instanceof final StatefulListener stateful ? new StateTransfer(this, stateful) : null;
        this.listener = transfer == null ? listener : transfer;
    }

    private static long newIncarnation() {
        final long random = RANDOM.nextLong();
        return random == 0 ? 1 : random;
    }

    @Override
    Cpg open(final ClientEndpoint endpoint) throws CsException {
        return Cpg.open(endpoint, new CpgHandler(), /* initialTotemConfiguration= */ true);
    }

    @Override
    void subscribe(final Cpg group) throws CsException {
        loop.engine.isUnresponsive = false;
        localNodeId = group.localNodeId();
        ring = null;
        change = null;
        isBetweenRings = false;
        if (listener instanceof DatagramListener) {
            enableDatagrams(group);
        }
        final CsError error = group.join(name, incarnation);
        if (error != CsError.OK) {
            // On a rejoin, the engine may still list the old connection as a member, so retry.
            throw new CsException("join", error == CsError.EXIST && view != null ? CsError.TRY_AGAIN : error);
        }
    }

    /** Ends the subscription if the engine has no datagrams, even on a reconnection, since a retry cannot succeed. */
    private void enableDatagrams(final Cpg group) throws CsException {
        final CsError error = group.enableDatagrams();
        if (error != CsError.OK) {
            final CsException failure = new CsException("enable datagrams", error);
            if (error == CsError.NOT_SUPPORTED) {

                end(failure);
            }
            throw failure;
        }
    }

    /** Passes a message to a listener, in place if that can take it so. */
    static void deliver(
            final GroupListener to,
            final Member from,
            final MemorySegment message,
            final long offset,
            final int length) {
        if (to instanceof final SegmentListener inPlace) {
            inPlace.onMessage(from, message, offset, length);
        } else {
            to.onMessage(from, copy(message, offset, length));
        }
    }

    static ByteBuffer copy(final MemorySegment source, final long offset, final int length) {
        final byte[] bytes = new byte[length];
        MemorySegment.copy(source, ValueLayout.JAVA_BYTE, offset, bytes, 0, length);
        return ByteBuffer.wrap(bytes);
    }

    private final class CpgHandler implements CpgListener {
        @Override
        public void deliver(
                final int nodeId, final int pid, final MemorySegment message, final long offset, final int length) {
            final Member from = member(nodeId, pid);
            if (from.equals(self) && !isControl(message, offset, length)) {
                confirmed++;
            }
            if (isEnded() || isBetweenRings) {
                return;
            }
            JoinedGroup.deliver(listener, from, message, offset, length);
        }

        @Override
        public void datagram(
                final int nodeId, final int pid, final MemorySegment datagram, final long offset, final int length) {
            if (isReady() && !isEnded() && listener instanceof final DatagramListener receiver) {
                receiver.onDatagram(member(nodeId, pid), copy(datagram, offset, length));
            }
        }

        @Override
        public void quorumLost() {
            hasLostQuorum = true;
            if (isReady() && change == null) {
                notifyQuorum();
            }
        }

        /** Starts a pending change, so that the next ring yields a view even if the members stay the same. */
        @Override
        public void ringEnd() {
            final boolean isFirst = !isBetweenRings;
            isBetweenRings = true;
            if (isFirst && isReady() && !isEnded() && listener instanceof final DatagramListener receiver) {
                change = new PendingChange();
                change.members = view.members();
                receiver.onRingEnd();
            }
        }

        /**
         * Returns the sender of a message. A process may send to a group without being a member, and the engine lists
         * only 128 members.
         */
        private Member member(final int nodeId, final int pid) {
            for (int i = 0; i < senders.size(); i++) {
                if (is(senders.get(i), nodeId, pid)) {
                    return senders.get(i);
                }
            }
            return self != null && is(self, nodeId, pid) ? self : new Member(nodeId, pid);
        }

        private static boolean is(final Member member, final int nodeId, final int pid) {
            return member.nodeId() == nodeId && member.pid() == pid;
        }

        @Override
        public void configurationChange(
                final List<CpgMember> members, final List<CpgMember> left, final List<CpgMember> joined) {
            if (change == null) {
                change = new PendingChange();
            }
            change.add(members, left, joined);
            senders = change.members;
            joined.stream()
                    .map(PendingChange::member)
                    .filter(member -> is(member, localNodeId, Connector.pidAt(loop.engine.endpoint)))
                    .forEach(member -> self = member);
            if (!change.isRingChange && !isBetweenRings && ring != null) {
                notifyView();
            }
        }

        /** Called after all group changes caused by a ring change have been reported. */
        @Override
        public void totemConfigurationChange(final int ringNodeId, final long ringSequence, final int[] nodeIds) {
            ring = new RingId(ringNodeId, ringSequence);
            hasLostQuorum = false;
            isBetweenRings = false;
            if (change != null) {
                notifyView();
            } else if (isReady()) {
                quorum.await(ring);
                viewRing = ring;
                notifyQuorum();
            }
        }
    }

    /**
     * The membership changes since the last view. The engine reports a ring change in two steps: first the members that
     * left, then those that joined.
     */
    private static final class PendingChange {
        private final Map<Member, CpgReason> reasons = new HashMap<>();
        private final Set<Member> joinedMembers = new HashSet<>();
        private final Set<Member> leftMembers = new HashSet<>();
        private List<Member> members;
        private boolean isRingChange;

        private void add(final List<CpgMember> now, final List<CpgMember> left, final List<CpgMember> joined) {
            members = now.stream().map(PendingChange::member).sorted().toList();
            left.forEach(record -> add(record, leftMembers));
            joined.forEach(record -> add(record, joinedMembers));
        }

        private void add(final CpgMember record, final Set<Member> changed) {
            changed.add(member(record));
            if (record.reason() != CpgReason.UNDEFINED) {
                reasons.put(member(record), record.reason());
            }
            isRingChange |= RING_REASONS.contains(record.reason());
        }

        private static Member member(final CpgMember record) {
            return new Member(record.nodeId(), record.pid(), record.incarnation());
        }

        private View view(final boolean isQuorate) {
            return new View(
                    members,
                    members.stream().filter(joinedMembers::contains).toList(),
                    leftMembers.stream().sorted().toList(),
                    reasons,
                    Optional.empty(),
                    isQuorate);
        }
    }

    private boolean isRingQuorate() {
        return !hasLostQuorum && quorum.isQuorate(ring);
    }

    private void notifyView() {
        final PendingChange reported = change;
        change = null;
        quorum.await(ring);
        if (isEnded()) {
            return;
        }
        final boolean isQuorate = isRingQuorate();
        final boolean isFirst = view == null;
        view = isFirst || isReady() ? reported.view(isQuorate) : afterGap(view, reported.members, isQuorate);
        viewRing = ring;
        deliverState(() -> {
            if (isFirst) {
                listener.onJoin(this);
            }
            if (!isEnded()) {
                listener.onView(view);
            }
        });
    }

    /**
     * Notifies the listener if quorum has changed while the members have not.
     *
     * @return true if the listener was notified
     */
    private boolean notifyQuorum() {
        if (isEnded() || isRingQuorate() == view.isQuorate()) {
            return false;
        }
        view = withQuorum(view, !view.isQuorate());
        listener.onQuorum(view);
        return true;
    }

    /**
     * Dispatches the group's events and then checks for quorum changes, because votes may be counted late or recounted.
     */
    @Override
    int dispatch(final Cpg group, final int timeoutMs) {
        final boolean wasReady = isReady();
        final int events = timeoutMs == BUSY_POLL ? group.poll(maxEvents()) : super.dispatch(group, timeoutMs);
        if (events > 0) {
            loop.engine.isUnresponsive = false;
        }
        final boolean isSettled = events >= 0 && wasReady && isReady() && change == null;
        return isSettled && notifyQuorum() ? events + 1 : events;
    }

    static View withQuorum(final View last, final boolean isQuorate) {
        return new View(last.members(), List.of(), List.of(), Map.of(), Optional.empty(), isQuorate);
    }

    /**
     * Builds the first view after a reconnect. Joins and leaves are computed from this process's previous view, which
     * the new engine does not know.
     */
    private View afterGap(final View before, final List<Member> members, final boolean isQuorate) {
        return new View(
                members,
                without(members, before.members()),
                without(before.members(), members),
                Map.of(),
                Optional.of(new Gap(Duration.ofNanos(System.nanoTime() - lostNs), unconfirmed())),
                isQuorate);
    }

    private static List<Member> without(final List<Member> members, final List<Member> others) {
        return members.stream().filter(member -> !others.contains(member)).toList();
    }

    private long unconfirmed() {
        final long unconfirmed = sender.takeSent() - confirmed;
        confirmed = 0;
        return unconfirmed;
    }

    /** Waits for an open claim, whose memory belongs to the connection. */
    @Override
    void closeLost(final Cpg dead) {
        sender.requests.lock();
        try {
            dead.close();
        } finally {
            sender.requests.unlock();
        }
    }

    @Override
    void onEnded() {
        if (transfer != null) {
            transfer.releaseSnapshots();
        }
    }

    /** Returns the sequence number of the last view's ring. */
    long ringSequence() {
        return viewRing.sequence();
    }

    @Override
    void onDisconnected() {
        lostNs = System.nanoTime();
        if (!isEnded()) {
            listener.onDisconnect();
        }
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public Member self() {
        return self;
    }

    @Override
    public DeliveryGuarantee deliveryGuarantee() {
        final boolean isSafe = requestedGuarantee == DeliveryGuarantee.SAFE
                && keys.get(SAFE_DELIVERY).map(CmapValue::asLong).orElse(0L) == 1;
        return isSafe ? DeliveryGuarantee.SAFE : DeliveryGuarantee.AGREED;
    }

    @Override
    public View view() {
        final View reported = view;
        final Cpg group = connection();
        final boolean isConfirmedQuorate = group != null
                && isReady()
                && (isInListener() || (group.isConnected() && quorum.isStillQuorate(viewRing)));
        return reported.isQuorate() && !isConfirmedQuorate ? withQuorum(reported, /* isQuorate= */ false) : reported;
    }

    @Override
    public SendStatus trySend(final MemorySegment message, final long offset, final int length) {
        checkMessage(message, offset, length);
        return sender.trySend(message, offset, length);
    }

    @Override
    public Claim tryClaim(final int length) {
        return sender.tryClaim(length);
    }

    /** Returns whether a message belongs to a state transfer. */
    boolean isControl(final MemorySegment message, final long offset, final int length) {
        return transfer != null && TransferMessages.isControl(message, offset, length);
    }

    /** In a group with state, a member that joins between two fragments would miss a message. */
    void checkMessage(final MemorySegment message, final long offset, final int length) {
        if (transfer != null && length > Cpg.atomicMessageMax()) {
            throw new GatunException("send to group " + name + ", which has state: length=" + length, CsError.TOO_BIG);
        }
        if (isControl(message, offset, length)) {
            throw new IllegalArgumentException("the message begins like one of a state transfer");
        }
    }

    @Override
    public boolean offerDatagram(final int nodeId, final ByteBuffer datagram) {
        final int length = datagram.remaining();
        if (length > MAX_DATAGRAM_BYTES) {
            throw new IllegalArgumentException("datagram exceeds " + MAX_DATAGRAM_BYTES + " bytes: length=" + length);
        }
        return sender.offerDatagram(nodeId, MemorySegment.ofBuffer(datagram), length);
    }

    @Override
    public void send(final MemorySegment message, final long offset, final int length) {
        checkMessage(message, offset, length);
        sendUnchecked(message, offset, length);
    }

    void sendUnchecked(final MemorySegment message, final long offset, final int length) {
        long backoffNs = MIN_BACKOFF_NS;
        while (sender.trySend(message, offset, length) != SendStatus.OK) {
            EventLoop.checkInterrupt();
            final Cpg group = connection();
            if (loop.dependsOnCaller() && (group == null || !group.isConnected())) {
                throw new GatunException("send to group " + name + ": disconnected from the engine", CsError.LIBRARY);
            }
            LockSupport.parkNanos(backoffNs);
            backoffNs = Math.min(2 * backoffNs, MAX_BACKOFF_NS);
        }
    }

    @Override
    public boolean isClosed() {
        return isEnded();
    }

    @Override
    public void awaitClosed() {
        awaitEnd("group " + name);
    }

    /**
     * Leaves the group before closing, so that other members see a voluntary departure. The leave is skipped if another
     * thread is busy sending a long message.
     */
    @Override
    void close(final Cpg last) {
        sender.close();
        if (isReady() && sender.requests.tryLock()) {
            try {
                last.shortenTimeout(loop.engine.leaveTimeoutMs());
                last.leave();
                loop.engine.isUnresponsive = !last.isConnected();
            } finally {
                sender.requests.unlock();
            }
        }
        last.close();
    }

    @Override
    public String toString() {
        return name + ": " + view;
    }
}
