package org.gatun.engine.totem.srp.token;

import org.gatun.engine.totem.srp.membership.Membership;
import org.gatun.engine.totem.srp.state.GatherReason;
import org.gatun.engine.totem.srp.state.RingContext;
import org.gatun.engine.totem.srp.state.RingState;
import org.gatun.engine.totem.srp.state.RingTimers;
import org.gatun.engine.totem.srp.wire.ExtensionEnvelope;
import org.gatun.engine.totem.srp.wire.Frame;
import org.gatun.engine.totem.srp.wire.MergeDetectMessage;

/** Announces an idle ring to other rings, and acts on their announcements. Confined to the ring thread; does not allocate. */
public final class MergeDetector {
    private final RingContext ring;
    private final Membership membership;
    private final Runnable holdCancel;
    private final Frame control;

    /** The token visits since the last rotation check began. */
    private int visitsSinceCheck;

    MergeDetector(final RingContext ring, final Membership membership, final Runnable holdCancel) {
        this.ring = ring;
        this.membership = membership;
        this.holdCancel = holdCancel;
        this.control = new Frame(
                ring.options.arena().allocate(MergeDetectMessage.LENGTH + ExtensionEnvelope.CAPABILITIES_LENGTH, 8));
    }

    public void onMergeDetect(final Frame frame, final long nowNs) {
        final int systemFrom =
                frame.length() < MergeDetectMessage.LENGTH ? 0 : frame.getInt(MergeDetectMessage.SYSTEM_FROM);
        if (systemFrom == 0) {
            ring.counters.rxMsgDropped++;
            return;
        }
        if (membership.predatesOperationalRing(systemFrom, frame.getLong(MergeDetectMessage.RING_SEQ))) {
            startRotationCheck(nowNs);
        } else if (!ring.isMyRing(frame, MergeDetectMessage.RING_ID)) {
            membership.onForeignMergeDetect(
                    systemFrom, ExtensionEnvelope.capabilities(frame, MergeDetectMessage.LENGTH), nowNs);
        }
    }

    /**
     * Checks whether a member's stale frame is a replay, or the member has restarted with a low ring sequence number.
     * Only in the first case can the token still make a rotation.
     */
    public void startRotationCheck(final long nowNs) {
        if (!ring.timers.isArmed(RingTimers.ROTATION_CHECK)) {
            ring.timers.arm(RingTimers.ROTATION_CHECK, ring.parameters().join(), nowNs);
            visitsSinceCheck = 0;
            holdCancel.run();
        }
    }

    public void onRotationCheckTimer(final long nowNs) {
        if (!isRotationChecked() && ring.state() == RingState.OPERATIONAL) {
            membership.enterGather(GatherReason.FOREIGN_MESSAGE_IN_OPERATIONAL, nowNs);
        }
    }

    /** Returns whether the token must keep rotating, because a check still waits for it. */
    boolean isCheckingRotation() {
        return ring.timers.isArmed(RingTimers.ROTATION_CHECK) && !isRotationChecked();
    }

    void onVisit() {
        visitsSinceCheck++;
    }

    /** It takes two visits, because the first token may have passed the member before it restarted. */
    private boolean isRotationChecked() {
        return visitsSinceCheck > 1;
    }

    public void onMergeTimer(final long nowNs) {
        final boolean representsRing = ring.state() == RingState.OPERATIONAL && ring.isRep();
        final boolean mayMerge = !ring.isIsolated(nowNs) && !membership.deadline.hasExpired();
        if (representsRing && !ring.transport.isBackPressured() && mayMerge) {
            ring.counters.membMergeDetectTx++;
            ring.multicastControl(
                    control,
                    ExtensionEnvelope.appendCapabilities(
                            control,
                            MergeDetectMessage.encode(control, ring.myId, ring.rep(), ring.seq()),
                            ring.capabilities()));
        }
    }
}
