package org.gatun.engine.totem.srp.membership;

import java.util.Arrays;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.gatun.engine.totem.ProtocolExtension;
import org.gatun.engine.totem.QuorumRule;
import org.gatun.engine.totem.RingId;
import org.gatun.engine.totem.srp.state.RingContext;
import org.gatun.engine.totem.srp.state.RingState;
import org.gatun.engine.totem.srp.state.RingTimers;
import org.gatun.engine.totem.srp.wire.CommitToken;
import org.gatun.engine.totem.srp.wire.LinkStateAdvertisement;
import org.gatun.engine.totem.srp.wire.NodeSet;

/**
 * Bounds how long a node keeps the quorum of a ring that it has lost, whatever happens in the membership protocol.
 *
 * <p>A ring is <em>working</em> once its services have synchronised, and so reported its quorum. The deadline is token
 * + 2 consensus after the last token of a working ring: one consensus timeout after the survivors may exclude this
 * node. Frames, exit notices, new gathers, aborted commits and interrupted synchronisations cannot postpone it.
 * <pre>
 *  from     event                                        to       effect
 *  STOPPED  a working ring of several nodes is lost      RUNNING  the deadline is set
 *  RUNNING  this process resumes after a pause           RUNNING  at least one consensus timeout remains
 *  RUNNING  this node learns that a quorum evicted it    RUNNING  at most one consensus timeout remains
 *  RUNNING  the deadline has passed, and the node waits  RUNNING  checked again after one join interval
 *  RUNNING  that wait has just ended (see below)         RUNNING  the same
 *  RUNNING  the deadline has passed, otherwise           EXPIRED  the node forms a ring of its own
 *  RUNNING  evicted alone, it proposes no quorate ring   EXPIRED  the same
 *  any      it fails to receive                          EXPIRED  the same, through {@link #expire}
 *  any      a ring starts working                        STOPPED
 * </pre>
 * The node waits beyond the deadline while all members of the lost ring, or enough nodes to be quorate by the {@link
 * QuorumRule}, still try to form a ring with it. A node from outside counts once it has been in a complete commit token. No
 * other partition can be quorate then, and giving up would fence healthy nodes because of one slow link. If they need the
 * vote of a quorum device, it waits for twice the time. A ring that was installed in time may also finish waiting for the
 * device.
 *
 * <p>Under link-state rules, only an eviction ends that wait at once. Otherwise the node has one retransmission period in
 * which to form a ring with those that remain; see {@link #expiresSoonInMinority}. It would have waited at least as long if
 * it had missed the frame that ends the wait.
 *
 * <p>A member has <em>moved on</em> if it is in a ring that was installed without this node. This node is evicted if a
 * commit token shows that a member has been quorate since their last common ring. Without that proof, the members that
 * have moved on may merely have restarted, and their votes decide:
 * <pre>
 *  together they are        effect
 *  not quorate              none: they cannot be fencing this node
 *  quorate with the device  they do not count as present
 *  quorate by themselves    the same, because each restarted node begins in a ring of its own
 *  quorate in one ring      this node is evicted, and does not wait beyond the deadline
 * </pre>
 * Confined to the ring thread.
 */
public final class FencingDeadline {
    private enum State {
        STOPPED,
        RUNNING,
        EXPIRED
    }

    private static final long NANOS_PER_MS = 1_000_000;

    private final RingContext ring;
    /** The members of the working ring that was lost. */
    private final NodeSet members = new NodeSet();
    /** Those members, in the same order, and then the other nodes of any complete commit token since. */
    private final NodeSet partners = new NodeSet();
    /** For each of {@link #partners}, the time until which it counts as forming a ring with this node. */
    private final long[] presentUntilNs = new long[NodeSet.MAX];

    /** For each of {@link #members}, the sequence number of the last ring that this node has committed to with it. */
    private final long[] sharedSeq = new long[NodeSet.MAX];

    private final NodeSet movedOn = new NodeSet();

    private State state = State.STOPPED;

    private long deadlineNs;
    /** Until when this node waits, even if it learns meanwhile that too few nodes are present. */
    private long graceNs;
    /** When the next check is due. A late check reveals a pause of this process. */
    private long checkNs;
    /** When the last ring was installed. */
    private long installedNs;

    /** Whether the last installed ring cannot be quorate. */
    private boolean isMinority;

    private boolean wasPaused;
    /** Whether a quorum has continued without this node, and so may be fencing it. */
    private boolean isEvicted;

    FencingDeadline(final RingContext ring) {
        this.ring = ring;
    }

    /** Called when the installed ring leaves the operational state. Sets the deadline if that ring was working. */
    void onRingLost(final long lastTokenNs, final long nowNs) {
        if (state != State.STOPPED || ring.members().size() < 2 || !ring.offers(ProtocolExtension.LINK_STATE)) {
            return;
        }
        state = State.RUNNING;
        wasPaused = false;
        members.set(ring.members());
        partners.set(members);
        movedOn.clear();
        for (int i = 0; i < members.size(); i++) {
            presentUntilNs[i] = nowNs;
            sharedSeq[i] = ring.seq();
        }
        deadlineNs = lastTokenNs + timeoutNs();
        graceNs = nowNs;
        scheduleCheck(nowNs);
    }

    /** Called with a complete commit token, which names the ring that each node comes from. */
    void onCommitted(final CommitToken token, final long nowNs) {
        partners.merge(token.members);
        onToken(nowNs);
        IntStream.range(0, token.members.size())
                .boxed()
                .collect(Collectors.groupingBy(i -> new RingId(token.oldRep[i], token.oldSeq[i])))
                .forEach((id, entries) ->
                        onOtherRing(entries.stream().mapToInt(token.members::get), id.sequence(), nowNs));
        for (int i = 0; i < token.members.size(); i++) {
            final int index = members.indexOf(token.members.get(i));
            if (index >= 0) {
                if (token.quorateSeq[i] > sharedSeq[index]) {
                    onEvicted(nowNs);
                }
                sharedSeq[index] = token.ringSeq;
            }
        }
    }

    /** Called with the recent advertisement of any node, which names the members of the ring that it has installed. */
    void onAdvertisement(final LinkStateAdvertisement advertisement, final long nowNs) {
        if (advertisement.origin() != ring.myId && !advertisement.has(ring.myId, LinkStateAdvertisement.MEMBER)) {
            final IntStream peers =
                    advertisement.nodeIds().filter(nodeId -> advertisement.has(nodeId, LinkStateAdvertisement.MEMBER));
            onOtherRing(
                    IntStream.concat(IntStream.of(advertisement.origin()), peers)
                            .distinct(),
                    advertisement.ringSeq(),
                    nowNs);
        }
    }

    /** Records a ring that some nodes have installed. Each has moved on if that is later than its last common ring. */
    private void onOtherRing(final IntStream nodeIds, final long ringSeq, final long nowNs) {
        final int[] moved = nodeIds.filter(id -> members.contains(id) && ringSeq > sharedSeq[members.indexOf(id)])
                .toArray();
        Arrays.stream(moved).forEach(movedOn::add);
        if (!isEvicted && moved.length > 0 && ring.quorumRule().apply(moved) == QuorumRule.Outcome.UNCHANGED) {
            onEvicted(nowNs);
        }
    }

    private void onEvicted(final long nowNs) {
        if (state != State.STOPPED && ring.quorumRule().hasQuorumToLose()) {
            isEvicted = true;
            // The last token may be much older than it seemed, if it was queued during a pause.
            deadlineNs = nowNs + Math.min(deadlineNs - nowNs, ring.detector.consensusNs());
        }
    }

    /**
     * Called when link state has changed the proposed ring. An evicted node need not form a ring without quorum to report
     * that it has none, and a merge could interrupt that ring. But it does not leave members that were evicted with it.
     */
    void onProposal(final NodeSet candidates, final long nowNs) {
        if (state != State.RUNNING || !isEvicted) {
            return;
        }
        final boolean isEvictedAlone = Arrays.stream(candidates.toArray())
                .allMatch(id -> id == ring.myId || !members.contains(id) || movedOn.contains(id));
        if (isEvictedAlone && ring.quorumRule().apply(candidates.toArray()) == QuorumRule.Outcome.LOST) {
            expire(nowNs);
        }
    }

    void onInstall(final long nowNs) {
        installedNs = nowNs;
        isMinority = ring.quorumRule().apply(ring.members().toArray()) == QuorumRule.Outcome.LOST;
    }

    void onSynchronised() {
        state = State.STOPPED;
        isEvicted = false;
        ring.timers.cancel(RingTimers.FENCING);
    }

    /**
     * Records whether a node takes part in forming a ring with this one. That holds for token + consensus, which
     * outlasts a lost commit token and any outage that must be tolerated.
     */
    void setPresent(final int nodeId, final boolean present, final long nowNs) {
        final int index = partners.indexOf(nodeId);
        if (index >= 0) {
            presentUntilNs[index] = present ? nowNs + ring.detector.timeoutNs() : nowNs;
        }
    }

    /** Records when the token of a new ring arrived, which shows that all its members were present. */
    public void onToken(final long arrivalNs) {
        for (int i = 0; i < ring.newMembers().size(); i++) {
            setPresent(ring.newMembers().get(i), /* present= */ true, arrivalNs);
        }
    }

    /** Gives up the quorum without waiting for the deadline. */
    void expire(final long nowNs) {
        state = State.EXPIRED;
        ring.timers.arm(RingTimers.FENCING, 0, nowNs);
    }

    /**
     * Returns true from the moment that the node gives up its quorum until it has reported that. It ignores all other nodes
     * meanwhile, and so must not announce itself: they would wait for it, while a quorum device waits for their ring.
     */
    public boolean hasExpired() {
        return state == State.EXPIRED;
    }

    /** Returns true if a quorum has evicted this node, which is about to report that it has none. Its messages are then contested. */
    public boolean isReportingEviction() {
        return isEvicted && (hasExpired() || isMinority);
    }

    /** Handles the {@link RingTimers#FENCING} timer, and returns true if the node must form a ring of its own now. */
    boolean onTimer(final boolean usesLinkState, final long nowNs) {
        if (state == State.EXPIRED) {
            return true;
        }
        assert state == State.RUNNING;
        if (ring.state() == RingState.OPERATIONAL) {
            onToken(ring.counters.lastTokenRxNs);
        }
        if (nowNs - checkNs > (wasPaused ? ring.detector.consensusNs() : ring.detector.silenceNs())) {
            // All hosts may have been suspended together, so wait for their joins. Repeated short pauses do not count,
            // or a node that is short of CPU would keep its quorum.
            wasPaused = true;
            deadlineNs = nowNs + Math.max(deadlineNs - nowNs, ring.detector.consensusNs());
        }
        if (usesLinkState && !awaitsDevice() && mayWait(soonNs(nowNs))) {
            graceNs = soonNs(nowNs);
        }
        final boolean isInGracePeriod = !isEvicted && nowNs - graceNs < 0;
        if (nowNs - deadlineNs < 0 || mayWait(nowNs) || isInGracePeriod) {
            scheduleCheck(nowNs);
            return false;
        }
        state = State.EXPIRED;
        ring.trace.fencingDeadlineExpired();
        return true;
    }

    /**
     * Returns whether the deadline will expire within one retransmission period because too few nodes are present, unless
     * more return. The nodes that reach each other then stop waiting for the rest, and so give up their quorum together
     * instead of each alone. Their deadlines differ by one token hold at most, which is shorter than that period.
     */
    boolean expiresSoonInMinority(final long nowNs) {
        final boolean expiresSoon = state == State.RUNNING && soonNs(nowNs) - deadlineNs >= 0;
        return expiresSoon && !isEvicted && !mayWait(soonNs(nowNs));
    }

    /** Returns the time one retransmission period from now. */
    long soonNs(final long nowNs) {
        return nowNs + ring.parameters().tokenRetransmit() * NANOS_PER_MS;
    }

    private boolean mayWait(final long nowNs) {
        if (isEvicted) {
            return false;
        }
        final QuorumRule.Outcome others = ring.quorumRule().apply(movedOn.toArray());
        final NodeSet present = new NodeSet();
        for (int i = 0; i < partners.size(); i++) {
            final int nodeId = partners.get(i);
            final boolean isPresent = nodeId == ring.myId || presentUntilNs[i] - nowNs > 0;
            final boolean isInOtherQuorum = others != QuorumRule.Outcome.LOST && movedOn.contains(nodeId);
            if (isPresent && !isInOtherQuorum) {
                present.add(nodeId);
            }
        }
        final QuorumRule.Outcome outcome = ring.quorumRule().apply(present.toArray());
        if (members.isSubsetOf(present) || outcome == QuorumRule.Outcome.UNCHANGED) {
            return true;
        }
        final long limitNs = deadlineNs + (outcome == QuorumRule.Outcome.DEVICE_DECIDES ? timeoutNs() : 0);
        return (awaitsDevice() ? installedNs : nowNs) - limitNs < 0;
    }

    /** The synchronisation of an installed ring waits for the device's decision, within the device's own timeout. */
    private boolean awaitsDevice() {
        return ring.quorumRule().hasDevice() && ring.state() == RingState.OPERATIONAL;
    }

    private long timeoutNs() {
        return ring.detector.timeoutNs() + ring.detector.consensusNs();
    }

    /** Arms the timer for the deadline, or for one join interval if that ends first or the deadline has passed. */
    private void scheduleCheck(final long nowNs) {
        final long intervalNs = ring.parameters().join() * NANOS_PER_MS;
        checkNs = nowNs + (deadlineNs - nowNs > 0 ? Math.min(deadlineNs - nowNs, intervalNs) : intervalNs);
        ring.timers.armNs(RingTimers.FENCING, checkNs - nowNs, nowNs);
    }
}
