package org.gatun.engine.totem.srp.token;

import java.util.Arrays;
import org.gatun.engine.totem.ProtocolExtension;
import org.gatun.engine.totem.srp.buffer.SortQueue;
import org.gatun.engine.totem.srp.ordering.McastSender;
import org.gatun.engine.totem.srp.ordering.ReceiveWindow;
import org.gatun.engine.totem.srp.state.RingContext;
import org.gatun.engine.totem.srp.state.RingState;
import org.gatun.engine.totem.srp.state.RingTimers;
import org.gatun.engine.totem.srp.wire.ExtensionEnvelope;
import org.gatun.engine.totem.srp.wire.Frame;
import org.gatun.engine.totem.srp.wire.McastMessage;
import org.gatun.engine.totem.srp.wire.NodeSet;
import org.gatun.engine.totem.srp.wire.OrfToken;
import org.gatun.engine.totem.srp.wire.ReservationTable;
import org.gatun.engine.totem.srp.wire.SequenceNumbers;

/**
 * Numbers messages while the token is parked. The representative then reserves sequence numbers for the senders, which
 * multicast without waiting for the token. An owner skips its unused numbers as soon as it learns of a higher one.
 * {@code docs/PROTOCOL.md}, 2.1, has the invariants, and {@code src/test/spin/reservation.pml} the model.
 *
 * <pre>
 *  from      event                                                      to
 *  any       a new ring                                                 ROTATING
 *  any       a visit, and some member is busy                           ROTATING
 *  any       a visit, and no member is busy; not the representative     PARKED
 *  ROTATING  the same at the representative, and no message is missing  PARKED
 *  OVERDUE   a visit, and no member is busy                             PARKED
 *  PARKED    no visit for two probe timeouts after a message or request OVERDUE
 * </pre>
 *
 * <p>Only the representative adds numbers to the table, and only at its end, so no number has two owners. A request
 * that it cannot serve yet waits until the token is parked and the table has space, or else is left to the token.
 *
 * <p>A request and a grant are {@link ExtensionEnvelope}s whose body starts with the ring id (u32 rep, u64 seq). It is
 * followed by the i32 count of numbers wanted, negated by a busy sender, or by the whole {@link ReservationTable}. Each
 * token carries that table too, so no grant needs an acknowledgement. Confined to the ring thread; does not allocate.
 */
final class ReservationHandler {
    private enum State {
        /** Messages are numbered at token visits, as in C corosync. */
        ROTATING,
        /** Messages are numbered from reservations. The representative may not have parked the token yet. */
        PARKED,
        /** The node may be cut off, and keeps further messages for the next token or ring. */
        OVERDUE
    }

    private static final int CONTENT = ExtensionEnvelope.RING_BODY;

    /** The rest of this rotation and the whole next one, in which a busy member can renew its demand. */
    private static final int BUSY_ROTATIONS = 2;

    /** The fewest numbers for each owner of a range. */
    private static final int ROUNDS = 8;

    /** The {@link #credit} after a request has been refused. */
    private static final int REFUSED = -1;

    /** The numbers for one visit if {@code window_size} is not set. Those of several visits must fit the receive window. */
    private static final int NUMBERS_MAX = SortQueue.SIZE / 8;

    private final RingContext ring;
    private final ReceiveWindow receiveWindow;
    private final McastSender sender;
    private final SkipRelay relay;
    private final AnswerTimer answers;
    private final ReservationPolicy policy;
    /** The owner of a reservation for one request. */
    private final int[] requester = new int[1];
    /** The representative's table, or the latest copy of it. */
    private final ReservationTable table = new ReservationTable();

    private final ReservationTable received = new ReservationTable();

    private final Frame control;
    /** The count of each member's waiting request, negative if it is busy, or 0. Indexed by position in the ring. */
    private final int[] requested = new int[NodeSet.MAX];

    private boolean hasRequests;
    /** The position of the member whose waiting request was considered last. */
    private int lastServed;
    /** The range length that the last request has called for, or 0. It doubles when an owner runs out of numbers. */
    private int demand;

    private State state = State.ROTATING;
    /** The visits and timeouts since this node last sent, at which a message was waiting for a number. */
    private int unservedVisits;
    /** How many more messages the representative may admit before its next visit, or {@link #REFUSED}. */
    private int credit;

    ReservationHandler(
            final RingContext ring,
            final ReceiveWindow receiveWindow,
            final McastSender sender,
            final SkipRelay relay) {
        this.ring = ring;
        this.relay = relay;
        this.answers = new AnswerTimer(ring, receiveWindow.acknowledgements);
        this.policy = new ReservationPolicy(ring);
        this.receiveWindow = receiveWindow;
        this.sender = sender;
        this.control = new Frame(ring.options.arena().allocate(CONTENT + ReservationTable.LENGTH_MAX, 8));
    }

    void beginRing() {
        state = State.ROTATING;
        table.clear();
        policy.clear();
        answers.beginRing();
        demand = 0;
        clearRequests();
    }

    /** Returns whether this node expects its next sequence number from a reservation. */
    boolean isParked() {
        return state != State.ROTATING && ring.state() == RingState.OPERATIONAL;
    }

    /** Returns whether the representative has refused a request since its last visit, so that senders need the token. */
    boolean hasRefused() {
        return credit == REFUSED;
    }

    boolean isOverdue() {
        return state == State.OVERDUE;
    }

    /** Returns whether an installed ring uses reservations. */
    boolean isActive() {
        return ring.state() == RingState.OPERATIONAL && ring.usesReservations();
    }

    // ---- token visits

    /**
     * Raises the seq of a parked token that has arrived to the highest number in use. If this node has sent and the token
     * did not know that number, it takes another rotation to confirm the message.
     */
    void onToken(final OrfToken token, final long nowNs) {
        token.parked = ring.isRep() ? isParked() : token.parked && isActive();
        final boolean awaitsConfirmation = ring.timers.isArmed(RingTimers.CONFIRMATION) || isOverdue();
        ring.timers.cancel(RingTimers.CONFIRMATION);
        if (raiseSeq(token) && awaitsConfirmation) {
            awaitConfirmation(nowNs);
        }
    }

    private boolean raiseSeq(final OrfToken token) {
        final boolean raises = token.parked && SequenceNumbers.less(token.seq, receiveWindow.highSeq());
        if (raises) {
            sender.advanceSeq(token, receiveWindow.highSeq());
        }
        return raises;
    }

    /**
     * Begins a visit: learns the token's reservations, and records whether this node needs the token to rotate. The
     * representative then unparks a token that any member needs.
     *
     * @return true if this node is the representative, and no member needs the token
     */
    boolean beginVisit(final OrfToken token, final boolean isBusy, final long nowNs) {
        if (!ring.usesReservations()) {
            token.rotations = 0;
            return false;
        }
        if (token.parked && !ring.isRep() && token.rotationUs > 0) {
            // Only the representative can time a parked token.
            ring.lossRecovery.estimator.addSample(token.rotationUs * 1000L);
        }
        credit = ring.parameters().isWindowSizeSet() ? ring.parameters().windowSize() : NUMBERS_MAX;
        adopt(token.reservations);
        reportLateMembers(token, nowNs);
        // One visit may overtake a grant. A second one shows that requests do not reach the representative.
        unservedVisits = token.parked && sender.hasBacklog() ? unservedVisits + 1 : 0;
        token.rotations = Math.max(token.rotations, isBusy || unservedVisits > 1 ? BUSY_ROTATIONS : 0);
        final boolean isIdle = token.rotations == 0;
        if (ring.isRep() && !isIdle) {
            unpark(token, token.rotations);
        }
        state = (ring.isRep() ? token.parked : isIdle) ? State.PARKED : State.ROTATING;
        skipUpTo(token.seq, nowNs);
        raiseSeq(token);
        return ring.isRep() && isIdle;
    }

    private void reportLateMembers(final OrfToken token, final long nowNs) {
        answers.update(nowNs);
        token.late |= answers.takeLate();
        if (ring.isRep()) {
            policy.onLate(token.late);
            token.late = 0;
        }
    }

    /** Continues the visit of a token that the representative has held, and unparks it if this node needs it. */
    void continueVisit(final OrfToken token, final boolean isBusy, final long nowNs) {
        raiseSeq(token);
        if (token.parked && isBusy) {
            unpark(token, BUSY_ROTATIONS);
            skipUpTo(token.seq, nowNs);
        }
    }

    /** Returns the numbering to the token, beyond all reserved numbers. Their owners skip them at the token's visit. */
    private void unpark(final OrfToken token, final int rotations) {
        token.rotations = rotations - 1;
        token.parked = false;
        sender.advanceSeq(token, table.end(token.seq));
        state = State.ROTATING;
    }

    /** Takes the numbering from the token. Only the representative calls this, at a visit, with no message missing. */
    void park(final OrfToken token) {
        token.parked = true;
        state = State.PARKED;
        serveRequests();
        updateOwners();
    }

    /** Writes the reservations into a token that is about to be sent, or held if {@code isSent} is false. */
    void endVisit(final OrfToken token, final boolean isSent, final long nowNs) {
        // Loss makes the token number most messages, so those must show it too.
        if (sender.hasSentNew() && isActive() && ring.supports(ProtocolExtension.RELAYED_SKIPS)) {
            timeAnswers(token.seq, nowNs);
        }
        skipUnused(nowNs);
        table.prune(receiveWindow.aru());
        if (!token.parked) {
            // The token serves them.
            clearRequests();
        }
        if (ring.isRep()) {
            token.rotationUs = token.parked ? ring.lossRecovery.sampleUs() : 0;
            // Only a token that is sent tells the owners of the new numbers, so a held one extends nothing.
            if (token.parked && isSent && hasPreferredOwners()) {
                extend();
            }
        }
        token.reservations.copy(table, 0);
    }

    // ---- owners

    /**
     * Multicasts the queued messages with this node's reserved numbers, and requests more if it needs them.
     *
     * @return false if the remaining messages must wait for a token visit
     */
    boolean send(final long nowNs) {
        ring.listener.onTokenReceived();
        if (!sender.hasBacklog()) {
            return true;
        }
        // After a pause of this process, messages are served before the confirmation timer expires.
        if (isOverdue() || ring.tokenTimers.isLate(nowNs) || !ring.quorumRule().allowsReservations()) {
            return false;
        }
        awaitConfirmation(nowNs);
        if (ring.isRep()) {
            grant(ring.myId, wanted());
        }
        final boolean hasSent = useNumbers(nowNs);
        while (ring.isRep() && sender.hasBacklog() && grant(ring.myId, wanted())) {
            useNumbers(nowNs);
        }
        if (hasSent) {
            unservedVisits = 0;
            onSender(ring.myId);
        }
        if (sender.hasBacklog() && !ring.isRep() && !hasNumber(ring.myId)) {
            ring.beginFrame(control, ExtensionEnvelope.RESERVATION_REQUEST);
            control.putInt(CONTENT, wanted());
            ring.transport.sendToken(ring.rep(), control.segment(), 0, CONTENT + Integer.BYTES);
            ring.transport.flush();
            ring.counters.reservationRequests++;
            return true;
        }
        return !sender.hasBacklog();
    }

    /** Returns the count for a request: the queued frames, negated if this node is busy. */
    private int wanted() {
        return sender.isBusy() ? -sender.queuedFrames() : sender.queuedFrames();
    }

    /** Sends with the lowest unused numbers, which keeps this node's messages in order. Returns whether any was sent. */
    private boolean useNumbers(final long nowNs) {
        boolean hasSent = false;
        for (int entry = 0; entry < table.size(); entry++) {
            if (table.ownerCount(entry) > ReservationPolicy.FEW_OWNERS && sender.queuedFrames() > 1) {
                // It requests a range of its own instead.
                skip(entry, table.last(entry), nowNs);
            }
            for (int seq = nextUnused(entry, ring.myId);
                    SequenceNumbers.lessOrEqual(seq, table.last(entry));
                    seq = nextUnused(entry, ring.myId)) {
                if (!sender.sendReserved(seq, nowNs)) {
                    return hasSent;
                }
                timeAnswers(seq, nowNs);
                hasSent = true;
            }
        }
        return hasSent;
    }

    private void timeAnswers(final int seq, final long nowNs) {
        final Frame frame = receiveWindow.frame(seq);
        if (frame != null && requestsAcknowledgements(frame)) {
            answers.onSent(seq, nowNs);
        }
    }

    /** The representative holds the token for up to one probe timeout, and a rotation takes up to another. */
    private void awaitConfirmation(final long nowNs) {
        ring.timers.armNoLaterThan(RingTimers.CONFIRMATION, 2 * ring.lossRecovery.timeoutNs(), nowNs);
    }

    /** Handles the {@link RingTimers#CONFIRMATION} timer while the token is parked. */
    void onConfirmationTimer() {
        state = State.OVERDUE;
        unservedVisits++;
    }

    /** Skips the numbers for which other members wait: those below a used number, or in a reservation that has been replaced. */
    void skipUnused(final long nowNs) {
        answers.update(nowNs);
        skipUpTo(receiveWindow.highSeq(), nowNs);
    }

    private void skipUpTo(final int used, final long nowNs) {
        for (int entry = 0; entry < table.size() && ring.state() == RingState.OPERATIONAL; entry++) {
            skip(entry, isReplaced(entry) ? table.last(entry) : used, nowNs);
        }
    }

    /**
     * Returns whether the next message will have a number beyond an entry. That does not follow from the request of a slow member,
     * after which the same owners continue. They use their earlier numbers meanwhile, instead of waiting for its message. In a ring that
     * relays skips, a new owner collects those with its first message.
     */
    private boolean isReplaced(final int entry) {
        final int latest = table.size() - 1;
        final boolean mayContinue = table.ownerCount(entry) == table.ownerCount(latest) || ring.relaysSkips();
        return entry < latest && !(mayContinue && table.positionOf(latest, ring.myId) >= 0);
    }

    /** Multicasts a skip of this node's unused numbers in an entry, up to a limit. */
    private void skip(final int entry, final int limit, final long nowNs) {
        final int seq = nextUnused(entry, ring.myId);
        final int count = countUpTo(entry, seq, limit);
        if (count > 0) {
            sender.skip(seq, table.ownerCount(entry), count, nowNs);
        }
    }

    /** Like {@link #skip} for all entries, but leaves it to the sender of a message to relay the skips. */
    private void withholdSkips(final int used) {
        boolean isInOrder = true;
        for (int entry = 0; entry < table.size() && isInOrder; entry++) {
            final int seq = nextUnused(entry, ring.myId);
            final int count = countUpTo(entry, seq, used);
            isInOrder = count <= 0 || relay.withhold(seq, table.ownerCount(entry), count);
        }
    }

    /** Returns how many numbers of an entry the owner of {@code seq} has from there to a limit; 0 or less if it has none. */
    private int countUpTo(final int entry, final int seq, final int limit) {
        return Math.floorDiv(SequenceNumbers.min(limit, table.last(entry)) - seq, table.ownerCount(entry)) + 1;
    }

    /** Returns a node's lowest number in an entry for which no frame is known here, or a number beyond the entry. */
    private int nextUnused(final int entry, final int nodeId) {
        final int position = table.positionOf(entry, nodeId);
        int seq = position < 0 ? table.last(entry) + 1 : table.first(entry) + position;
        // All numbers up to the aru are used.
        seq += Math.max(0, receiveWindow.aru() - seq) / table.ownerCount(entry) * table.ownerCount(entry);
        while (SequenceNumbers.lessOrEqual(seq, table.last(entry)) && receiveWindow.hasReceived(seq)) {
            seq += table.ownerCount(entry);
        }
        return seq;
    }

    private boolean hasNumber(final int nodeId) {
        for (int entry = 0; entry < table.size(); entry++) {
            if (SequenceNumbers.lessOrEqual(nextUnused(entry, nodeId), table.last(entry))) {
                return true;
            }
        }
        return false;
    }

    /** Handles a new frame of another member, and returns whether this node may have numbers to skip. */
    boolean onMessage(final Frame frame) {
        if (!isActive()) {
            return false;
        }
        table.prune(receiveWindow.aru());
        serveRequests();
        if (McastMessage.isSafe(frame)) {
            policy.onCostlyMessage();
        }
        // The frames of a long message count as one.
        if (McastMessage.isUniform(frame) ? requestsAcknowledgements(frame) : !McastMessage.isSkip(frame)) {
            onSender(McastMessage.systemFrom(frame));
        }
        if (isParked() && ring.relaysSkips() && McastMessage.isUniform(frame)) {
            withholdSkips(McastMessage.seq(frame));
        }
        return isParked() || table.size() > 0;
    }

    private static boolean requestsAcknowledgements(final Frame frame) {
        return McastMessage.hasFlag(frame, McastMessage.ACKNOWLEDGE_TO_SENDER | McastMessage.ACKNOWLEDGE_TO_ALL);
    }

    /** Learns the table in a grant, and returns whether the frame was valid. */
    boolean onGrant(final Frame frame) {
        if (!isForThisRing(frame)) {
            return false;
        }
        received.decode(frame, CONTENT);
        adopt(received);
        return true;
    }

    /** Returns whether this node has a message, and a number for it. */
    boolean canSend() {
        return isParked() && sender.hasBacklog() && hasNumber(ring.myId);
    }

    /** The end of the representative's table only grows, so a copy that ends no later than the known one is stale. */
    private void adopt(final ReservationTable copy) {
        final int aru = receiveWindow.aru();
        table.prune(aru);
        boolean isValid = !ring.isRep() && SequenceNumbers.less(table.end(aru), copy.end(aru));
        for (int entry = 0; entry < copy.size(); entry++) {
            isValid &= receiveWindow.isNear(copy.first(entry)) && receiveWindow.isNear(copy.last(entry));
        }
        if (isValid) {
            table.copy(copy, 0);
            table.prune(aru);
        }
    }

    // ---- the representative

    /** Returns whether this node is the representative, and a frame is a valid request from another member. */
    boolean isRequest(final Frame frame) {
        return isForThisRing(frame) && ring.isRep() && isOtherMember(frame.nodeId());
    }

    private boolean isOtherMember(final int nodeId) {
        return nodeId != ring.myId && ring.members().contains(nodeId);
    }

    /** Serves a valid request. One that has overtaken the token, or finds the table full, waits. */
    void onRequest(final Frame frame) {
        if (isParked() && hasNumber(frame.nodeId())) {
            // The requester may have missed its grant.
            sendGrant(frame.nodeId());
        } else {
            requested[ring.members().indexOf(frame.nodeId())] = frame.getInt(CONTENT);
            hasRequests = true;
            serveRequests();
        }
    }

    /** Serves the waiting requests round robin, and leaves the last entry of the table to this node. */
    private void serveRequests() {
        if (!hasRequests || !isParked()) {
            return;
        }
        table.prune(receiveWindow.aru());
        for (int i = 0; i < ring.members().size(); i++) {
            // Many senders must not burst at once, so requests wait while a window of numbers is in flight.
            final int inFlight = table.end(receiveWindow.aru()) - receiveWindow.aru();
            final boolean isWindowFull = table.size() > 1
                    && policy.ownerCount() == 0
                    && inFlight >= ring.parameters().windowSize();
            if (table.remaining(1) <= 1 || isWindowFull) {
                return;
            }
            lastServed = (lastServed + 1) % ring.members().size();
            if (requested[lastServed] != 0) {
                grant(ring.members().get(lastServed), requested[lastServed]);
                requested[lastServed] = 0;
            }
        }
        hasRequests = false;
    }

    private void clearRequests() {
        if (hasRequests) {
            Arrays.fill(requested, 0);
            hasRequests = false;
        }
    }

    /** Reserves numbers for a node unless it has some, or the load calls for the token. Returns whether it did. */
    private boolean grant(final int nodeId, final int wanted) {
        final int count = Math.clamp(Math.abs((long) wanted), 1, maxRangeLength());
        if (wanted < 0) {
            // A busy sender needs the token, which must not wait behind more than a window.
            credit = Math.min(credit, ring.parameters().windowSize());
        }
        table.prune(receiveWindow.aru());
        if (hasNumber(nodeId)) {
            return false;
        }
        if (wanted != 1) {
            policy.onCostlyMessage();
        }
        // A refused node must own the next reservation, which may again take all the credit.
        policy.onRequest(nodeId);
        if (table.remaining(1) == 0 || credit <= 0) {
            credit = REFUSED;
            return false;
        }
        if (!canAddRange() || policy.isSlow(nodeId)) {
            reserveFor(nodeId, count);
            return true;
        }
        // The table is empty if a long message has used up the last range.
        final boolean hasRunOut = hasPreferredOwners() || (table.size() == 0 && count > 1);
        demand = wanted < 0 ? 0 : count * policy.ownerCount() + (hasRunOut ? 2 * rangeLength() : 0);
        if (hasPreferredOwners()) {
            announce(extend());
        } else {
            announce(addRange());
        }
        return true;
    }

    private void onSender(final int nodeId) {
        if (ring.isRep()) {
            policy.onMessage(nodeId);
            if (isParked()) {
                updateOwners();
            }
        }
    }

    /**
     * Extends a reservation that is half used, so that its owners need not wait for numbers. Changes the owners if the
     * policy prefers others, but only after the previous change has completed.
     */
    private void updateOwners() {
        table.prune(receiveWindow.aru());
        if (credit <= 0 || policy.ownerCount() == 0) {
            return;
        }
        if (hasPreferredOwners()) {
            if (table.last(table.size() - 1) - receiveWindow.highSeq() < rangeLength() / 2) {
                announce(extend());
            }
        } else if (table.size() <= 1) {
            announce(addRange());
        }
    }

    /** Returns whether the final reservation has the owners that the policy prefers. */
    private boolean hasPreferredOwners() {
        final int count = policy.ownerCount();
        boolean isSame = table.size() > 0 && table.ownerCount(table.size() - 1) == count;
        for (int i = 0; isSame && i < count; i++) {
            isSame = table.positionOf(table.size() - 1, policy.owners()[i]) >= 0;
        }
        return isSame;
    }

    /** A range is one flow control window, unless its owners have run out of that. Unused numbers cost skips. */
    private int rangeLength() {
        final int least = Math.max(ring.parameters().windowSize(), ROUNDS * policy.ownerCount());
        return Math.clamp(Math.max(demand, least), ReservationPolicy.FEW_OWNERS, maxRangeLength());
    }

    /** An owner must be able to skip a range with one frame. */
    private int maxRangeLength() {
        return ring.parameters().isWindowSizeSet()
                ? Math.clamp(ring.parameters().windowSize(), ReservationPolicy.FEW_OWNERS, McastMessage.SKIP_MAX)
                : McastMessage.SKIP_MAX;
    }

    /** Reserves numbers for a node that is no owner. The owners get the range after those. */
    private void reserveFor(final int nodeId, final int count) {
        final int end = table.end(receiveWindow.highSeq());
        requester[0] = nodeId;
        table.add(end + 1, end + count, requester, 1);
        announce(canAddRange() ? count + addRange() : count);
    }

    private boolean canAddRange() {
        return policy.ownerCount() > 0 && table.remaining(policy.ownerCount()) > 0;
    }

    /** Appends a range for the owners that the policy prefers, and returns its length. */
    private int addRange() {
        final int end = table.end(receiveWindow.highSeq());
        table.add(end + 1, end + rangeLength(), policy.owners(), policy.ownerCount());
        return rangeLength();
    }

    /** Extends the final reservation to one range beyond the numbers in use, and returns by how many numbers. */
    private int extend() {
        final int last = table.last(table.size() - 1);
        table.extend(SequenceNumbers.max(receiveWindow.highSeq(), table.first(table.size() - 1) - 1) + rangeLength());
        return table.last(table.size() - 1) - last;
    }

    /** Charges new numbers to the credit, and sends the table to their owners and to those of the previous reservation. */
    private void announce(final int length) {
        final int latest = table.size() - 1;
        // Where window_size applies, so does max_messages.
        final int usable = credit <= ring.parameters().windowSize()
                ? Math.min(length, table.ownerCount(latest) * ring.parameters().maxMessages())
                : length;
        credit = Math.max(0, credit - usable);
        for (int entry = latest; entry >= Math.max(0, latest - 1); entry--) {
            for (int position = 0; position < table.ownerCount(entry); position++) {
                final int owner = table.owner(entry, position);
                if (owner != ring.myId && (entry == latest || table.positionOf(latest, owner) < 0)) {
                    sendGrant(owner);
                }
            }
        }
    }

    private void sendGrant(final int nodeId) {
        ring.beginFrame(control, ExtensionEnvelope.RESERVATION_GRANT);
        ring.transport.sendToken(nodeId, control.segment(), 0, table.encode(control, CONTENT));
        ring.transport.flush();
    }

    private boolean isForThisRing(final Frame frame) {
        return isActive() && ring.isMyFrame(frame, CONTENT + Integer.BYTES);
    }
}
