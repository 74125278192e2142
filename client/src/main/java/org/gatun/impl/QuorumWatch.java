package org.gatun.impl;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import org.gatun.QuorumState;
import org.gatun.QuorumWatcher;
import org.gatun.client.CsException;
import org.gatun.client.Quorum;
import org.gatun.client.QuorumListener;
import org.gatun.client.QuorumModel;
import org.gatun.client.Tracking;
import org.gatun.ipc.api.ClientEndpoint;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.api.RingId;

/**
 * A quorum watch that survives engine restarts. On a membership change, the engine notifies groups first and counts
 * votes afterwards, and meanwhile reports the previous ring's quorum state. Watchers do not receive that stale state.
 */
class QuorumWatch extends Subscription<Quorum> implements QuorumListener {
    private static final QuorumState NO_ENGINE = new QuorumState(/* isQuorate= */ false, List.of());
    /**
     * How long to wait for a ring's quorum state. Counting votes takes a few token rotations. With a quorum device it
     * may take longer, and groups are then notified later.
     */
    private static final long QUORUM_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(1);

    private static final QuorumWatcher NO_WATCHER = _ -> {};

    private static final int STEP_MS = 1;
    /** Number of rings whose quorum state is kept for lagging listeners. Older rings count as not quorate. */
    private static final int RINGS_MAX = 64;

    private final QuorumWatcher watcher;
    /**
     * The node's current ring, or {@code null} without a quorum provider. Confined to the loop thread, like
     * {@link #quorumByRing} and {@link #overdue}.
     */
    private RingId ring;
    /** Quorum state by ring, oldest first. Without a quorum provider, {@link RingId#NONE} represents all rings. */
    private final SequencedMap<RingId, Boolean> quorumByRing = new LinkedHashMap<>();
    /** A ring whose quorum state one group has already timed out on, so that other groups do not wait too. */
    private RingId overdue;
    /** The ring of the latest quorum state if that is quorate, otherwise {@code null}. */
    private volatile RingId quorateRing;

    private volatile QuorumState state;
    /** Whether the engine has no quorum provider, so that the next dispatch must report a quorate state itself. */
    private boolean isInitialStateDue;

    QuorumWatch(final EventLoop loop, final QuorumWatcher watcher) {
        super(loop);
        this.watcher = watcher;
    }

    /** Creates a watch of the library's own, which any thread may dispatch. */
    QuorumWatch(final EventLoop loop) {
        this(loop, NO_WATCHER);
    }

    @Override
    boolean callsApplication() {
        return !watcher.equals(NO_WATCHER);
    }

    /** Returns the state last reported to the watcher. */
    QuorumState state() {
        return state;
    }

    /** Returns whether the latest quorum state is quorate and belongs to this ring. Thread-safe. */
    boolean isStillQuorate(final RingId targetRing) {
        final RingId last = quorateRing;
        return last != null && (last.equals(targetRing) || last.equals(RingId.NONE));
    }

    @Override
    Quorum open(final ClientEndpoint endpoint) throws CsException {
        return Quorum.open(endpoint, QuorumModel.V1, this);
    }

    @Override
    void subscribe(final Quorum quorum) throws CsException {
        isInitialStateDue = !quorum.hasProvider();
        final CsError error = isInitialStateDue ? CsError.OK : quorum.trackStart(Tracking.CHANGES);
        if (error != CsError.OK) {
            throw new CsException("track quorum", error);
        }
        ring = null;
        quorumByRing.clear();
        overdue = null;
    }

    @Override
    int dispatch(final Quorum quorum, final int timeoutMs) {
        if (!isInitialStateDue) {
            return super.dispatch(quorum, timeoutMs);
        }
        isInitialStateDue = false;
        quorum(/* isQuorate= */ true, RingId.NONE, new int[0]);
        return 1;
    }

    @Override
    public void nodeList(final RingId ringId, final int[] members, final int[] joined, final int[] left) {
        ring = ringId;
        if (!ringId.equals(quorateRing)) {
            quorateRing = null;
        }
    }

    @Override
    public void quorum(final boolean isQuorate, final RingId ringId, final int[] members) {
        remember(ringId, isQuorate);
        if (ring == null || ring.equals(ringId)) {
            final QuorumState next = stateOf(isQuorate, members);
            deliverState(() -> notifyIfChanged(next));
        }
    }

    static QuorumState stateOf(final boolean isQuorate, final int[] members) {
        return new QuorumState(isQuorate, Arrays.stream(members).boxed().toList());
    }

    private void remember(final RingId targetRing, final boolean isQuorate) {
        quorateRing = isQuorate ? targetRing : null;
        // Without a ring, "not quorate" means that votes have not been counted yet.
        if (isQuorate || !targetRing.equals(RingId.NONE)) {
            quorumByRing.putLast(targetRing, isQuorate);
            if (quorumByRing.size() > RINGS_MAX) {
                quorumByRing.pollFirstEntry();
            }
        }
    }

    private void notifyIfChanged(final QuorumState next) {
        if (!isEnded() && !next.equals(state)) {
            state = next;
            watcher.onQuorum(next);
            loop.signalChange();
        }
    }

    /** Returns whether a ring's votes have been counted and make it quorate. Call only on the loop thread. */
    boolean isQuorate(final RingId targetRing) {
        return quorumByRing.getOrDefault(targetRing, quorumByRing.containsKey(RingId.NONE));
    }

    /** Returns whether a ring's votes have been counted, or never will be because a newer ring has replaced it. */
    private boolean isDecided(final RingId targetRing) {
        return quorumByRing.containsKey(targetRing)
                || quorumByRing.containsKey(RingId.NONE)
                || (ring != null && ring.sequence() > targetRing.sequence());
    }

    /** Waits briefly for a ring's votes to be counted. Call only on the loop thread. */
    void await(final RingId targetRing) {
        final long deadlineNs = System.nanoTime() + QUORUM_TIMEOUT_NS;
        do {
            step(isDecided(targetRing) ? 0 : STEP_MS);
            if (isDecided(targetRing) || targetRing.equals(overdue) || connection() == null) {
                return;
            }
        } while (System.nanoTime() - deadlineNs < 0);
        overdue = targetRing;
    }

    @Override
    void onDisconnected() {
        quorateRing = null;
        notifyIfChanged(NO_ENGINE);
    }
}
