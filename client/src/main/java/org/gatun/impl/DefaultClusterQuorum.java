package org.gatun.impl;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.gatun.ClusterQuorum;
import org.gatun.GatunException;
import org.gatun.QuorumState;
import org.gatun.QuorumWatcher;
import org.gatun.Votes;
import org.gatun.client.CsException;
import org.gatun.client.Quorum;
import org.gatun.client.QuorumListener;
import org.gatun.client.QuorumModel;
import org.gatun.client.Tracking;
import org.gatun.client.VoteQuorum;
import org.gatun.client.VoteQuorumInfo;
import org.gatun.client.VoteQuorumListener;
import org.gatun.ipc.api.ClientEndpoint;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.api.RingId;

/** Implements {@link ClusterQuorum}. Queries need no event loop, so they run no listener. */
final class DefaultClusterQuorum implements ClusterQuorum {
    private static final String QUORUM = "quorum";
    /** Time within which a running engine reports the quorum state, unless the membership is changing. */
    private static final int INITIAL_STATE_TIMEOUT_MS = 1000;

    private final EventLoop loop;
    private final CurrentState current = new CurrentState();
    private final SharedConnection<Quorum> states;
    private final SharedConnection<VoteQuorum> votes;
    private QuorumWatch groupWatch;

    /** Asks for the state once. A subscription would collect events that nobody reads. Guarded by the connection. */
    private static final class CurrentState implements QuorumListener {
        private RingId ring;
        private QuorumState state;
        private boolean isCounted;

        QuorumState query(final Quorum quorum) throws CsException {
            if (!quorum.hasProvider()) {
                // This only shows that the engine still runs.
                final boolean _ = quorum.isQuorate();
                return new QuorumState(/* isQuorate= */ true, List.of());
            }
            ring = null;
            state = null;
            final CsError error = quorum.trackStart(Tracking.CURRENT);
            if (error != CsError.OK) {
                throw new CsException(QUORUM, error);
            }
            while (state == null) {
                if (quorum.dispatch(1, INITIAL_STATE_TIMEOUT_MS) <= 0) {
                    throw new CsException(QUORUM, CsError.LIBRARY);
                }
            }
            if (!isCounted) {
                throw new CsException("the votes have not been counted", CsError.TRY_AGAIN);
            }
            return state;
        }

        @Override
        public void nodeList(final RingId ringId, final int[] members, final int[] joined, final int[] left) {
            ring = ringId;
        }

        @Override
        public void quorum(final boolean isQuorate, final RingId ringId, final int[] members) {
            isCounted = ring == null || ring.equals(ringId);
            state = QuorumWatch.stateOf(isQuorate, members);
        }
    }

    DefaultClusterQuorum(final EventLoop loop) {
        this.loop = loop;
        states = new SharedConnection<>(loop, at -> Quorum.open(at, QuorumModel.V1, current));
        votes = new SharedConnection<>(loop, DefaultClusterQuorum::openVotes);
    }

    @Override
    public QuorumState state() {
        return states.execute(QUORUM, current::query);
    }

    @Override
    public boolean await(final Predicate<QuorumState> condition, final Duration timeout) {
        final long timeoutNs = TimeUnit.NANOSECONDS.convert(timeout);
        final long startNs = System.nanoTime();
        try {
            final boolean holds = condition.test(states.attempt(current::query));
            if (holds || timeoutNs <= 0) {
                return holds;
            }
        } catch (final CsException e) {
            // The watch waits for an engine, or reports why there is none.
        }
        try (QuorumWatch watch = new QuorumWatch(loop)) {
            loop.add(watch);
            watch.await(
                    QUORUM,
                    () -> watch.state() != null || watch.hasConnectFailed(),
                    Math.max(timeoutNs, TimeUnit.MILLISECONDS.toNanos(INITIAL_STATE_TIMEOUT_MS)));
            return watch.await(
                    QUORUM,
                    () -> watch.state() != null && condition.test(watch.state()),
                    timeoutNs - (System.nanoTime() - startNs));
        }
    }

    /** Returns the quorum watch that all groups share, creating it on first use. */
    synchronized QuorumWatch groupWatch() {
        if (groupWatch == null || groupWatch.isEnded()) {
            groupWatch = new QuorumWatch(loop) {
                @Override
                boolean isRetriable(final CsError error) {
                    return true;
                }
            };
            loop.add(groupWatch);
        }
        return groupWatch;
    }

    @Override
    public QuorumWatch watch(final QuorumWatcher watcher) {
        final QuorumWatch watch = new QuorumWatch(loop, watcher);
        watch.start(QUORUM);
        return watch;
    }

    @Override
    public Votes votes() {
        final VoteQuorumInfo info = votes.execute("votes", service -> service.info(0));
        return new Votes(info.votes(), info.totalVotes(), info.highestExpected(), info.quorum());
    }

    private static VoteQuorum openVotes(final ClientEndpoint at) throws CsException {
        // Without a quorum provider, the votequorum service is missing, which would look like a missing engine.
        try (Quorum quorum = Quorum.open(at, QuorumModel.V1, new QuorumListener() {})) {
            if (!quorum.hasProvider()) {
                throw new GatunException("votes: the cluster has no quorum provider", CsError.NOT_EXIST);
            }
        }
        return VoteQuorum.open(at, new VoteQuorumListener() {});
    }

    void disconnect() {
        states.disconnect();
        votes.disconnect();
    }
}
