package org.gatun.engine.totem.srp.membership;

import java.util.stream.IntStream;
import org.gatun.engine.totem.ProtocolExtension;
import org.gatun.engine.totem.QuorumRule;
import org.gatun.engine.totem.srp.state.RingContext;
import org.gatun.engine.totem.srp.state.RingState;
import org.gatun.engine.totem.srp.state.RingTimers;
import org.gatun.engine.totem.srp.wire.CommitToken;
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
 *  RUNNING  a member has moved on                        RUNNING  the deadline may move forward
 *  RUNNING  the deadline has passed, and the node waits  RUNNING  checked again after one join interval
 *  RUNNING  the deadline has passed, otherwise           EXPIRED  the node forms a ring of its own
 *  any      {@link #expire}                              EXPIRED  the same
 *  any      a ring starts working                        STOPPED
 * </pre>
 * The node waits beyond the deadline while all members of the lost ring, or enough of them to be quorate by the {@link
 * QuorumRule}, still try to form a ring with it. No other partition can be quorate then, and giving up would fence
 * healthy nodes because of one slow link. If they need the vote of a quorum device, it waits for twice the time. A ring
 * that was installed in time may also finish waiting for the device.
 *
 * <p>A member that has <em>moved on</em>, by installing a ring without this node, may have been quorate there and may be
 * fencing this node. It never counts as present again, and the device may have voted for it. Confined to the ring thread.
 */
final class FencingDeadline {
    private enum State {
        STOPPED,
        RUNNING,
        EXPIRED
    }

    private static final long NANOS_PER_MS = 1_000_000;

    private final RingContext ring;
    /** The members of the working ring that was lost. */
    private final NodeSet members = new NodeSet();
    /** For each of {@link #members}, the time until which it counts as forming a ring with this node. */
    private final long[] presentUntilNs = new long[NodeSet.MAX];

    private final NodeSet movedOn = new NodeSet();

    private State state = State.STOPPED;
    private QuorumRule rule = QuorumRule.NONE;
    private long lostNs;
    private long deadlineNs;
    /** When the next check is due. A late check reveals a pause of this process. */
    private long checkNs;
    /** When the last ring was installed. */
    private long installedNs;

    /** The sequence number of the last complete commit token. No later ring can have had this node as a member. */
    private long committedSeq;

    private boolean wasPaused;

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
        movedOn.clear();
        for (int i = 0; i < members.size(); i++) {
            presentUntilNs[i] = nowNs;
        }
        lostNs = nowNs;
        deadlineNs = lastTokenNs + timeoutNs();
        scheduleCheck(nowNs);
    }

    void setRule(final QuorumRule latest) {
        rule = latest;
    }

    /** Called with a complete commit token, which names the ring that each node comes from. */
    void onCommitted(final CommitToken token) {
        for (int i = 0; i < token.members.size(); i++) {
            if (token.oldSeq[i] > committedSeq) {
                onMovedOn(token.members.get(i));
            }
        }
        committedSeq = token.ringSeq;
    }

    /** Records that a node has installed a ring without this one. */
    void onMovedOn(final int nodeId) {
        if (ring.members().contains(nodeId) && movedOn.add(nodeId) && !wasPaused) {
            // The last token may be much older than it seemed, if it was queued during a pause.
            deadlineNs = lostNs + Math.min(deadlineNs - lostNs, Math.max(ring.detector.timeoutNs(), 2 * consensusNs()));
        }
    }

    void onInstall(final long nowNs) {
        installedNs = nowNs;
    }

    /** Called when the services have reported the quorum of the installed ring. */
    void onSynchronised() {
        if (ring.state() == RingState.OPERATIONAL) {
            state = State.STOPPED;
            ring.timers.cancel(RingTimers.FENCING);
        }
    }

    /**
     * Records whether a node takes part in forming a ring with this one. That holds for token + consensus, which
     * outlasts a lost commit token and any outage that must be tolerated.
     */
    void setPresent(final int nodeId, final boolean present, final long nowNs) {
        final int index = members.indexOf(nodeId);
        if (index >= 0) {
            presentUntilNs[index] = present ? nowNs + ring.detector.timeoutNs() : nowNs;
        }
    }

    /** Records when the token of a new ring arrived, which shows that all its members were present. */
    void onToken(final long arrivalNs) {
        for (int i = 0; i < ring.newMembers().size(); i++) {
            setPresent(ring.newMembers().get(i), true, arrivalNs);
        }
    }

    /** Gives up the quorum without waiting for the deadline. */
    void expire(final long nowNs) {
        state = State.EXPIRED;
        ring.timers.arm(RingTimers.FENCING, 0, nowNs);
    }

    /** Returns true from the moment that the node gives up its quorum until it has reported that. */
    boolean hasExpired() {
        return state == State.EXPIRED;
    }

    /** Handles the {@link RingTimers#FENCING} timer, and returns true if the node must form a ring of its own now. */
    boolean onTimer(final long nowNs) {
        if (state == State.EXPIRED) {
            return true;
        }
        assert state == State.RUNNING;
        if (ring.state() == RingState.OPERATIONAL) {
            onToken(ring.counters.lastTokenRxNs);
        }
        if (nowNs - checkNs > (wasPaused ? consensusNs() : ring.detector.silenceNs())) {
            // All hosts may have been suspended together, so wait for their joins. Repeated short pauses do not count,
            // or a node that is short of CPU would keep its quorum.
            wasPaused = true;
            deadlineNs = nowNs + Math.max(deadlineNs - nowNs, consensusNs());
        }
        if (nowNs - deadlineNs < 0 || mayWait(nowNs)) {
            scheduleCheck(nowNs);
            return false;
        }
        state = State.EXPIRED;
        ring.trace.fencingDeadlineExpired();
        return true;
    }

    private boolean mayWait(final long nowNs) {
        final int[] present = IntStream.range(0, members.size())
                .filter(i -> members.get(i) == ring.myId || presentUntilNs[i] - nowNs > 0)
                .map(members::get)
                .filter(nodeId -> !movedOn.contains(nodeId))
                .toArray();
        final QuorumRule.Outcome outcome = rule.apply(present);
        if (present.length == members.size() || outcome == QuorumRule.Outcome.UNCHANGED) {
            return true;
        }
        if (movedOn.size() > 0) {
            return false;
        }
        final long limitNs = deadlineNs + (outcome == QuorumRule.Outcome.DEVICE_DECIDES ? timeoutNs() : 0);
        // The synchronisation of an installed ring waits for the device's decision, within the device's own timeout.
        final boolean awaitsDevice = rule.hasDevice() && ring.state() == RingState.OPERATIONAL;
        return (awaitsDevice ? installedNs : nowNs) - limitNs < 0;
    }

    private long timeoutNs() {
        return ring.detector.timeoutNs() + consensusNs();
    }

    private long consensusNs() {
        return ring.parameters().consensus() * NANOS_PER_MS;
    }

    /** Arms the timer for the deadline, or for one join interval if that ends first or the deadline has passed. */
    private void scheduleCheck(final long nowNs) {
        final long intervalNs = ring.parameters().join() * NANOS_PER_MS;
        checkNs = nowNs + (deadlineNs - nowNs > 0 ? Math.min(deadlineNs - nowNs, intervalNs) : intervalNs);
        ring.timers.armNs(RingTimers.FENCING, checkNs - nowNs, nowNs);
    }
}
