package org.gatun.session;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.gatun.ClusterQuorum;
import org.gatun.GatunException;
import org.gatun.QuorumState;
import org.gatun.QuorumWatcher;
import org.gatun.Votes;
import org.gatun.Watch;
import org.gatun.client.CsException;
import org.gatun.client.VoteQuorumInfo;
import org.gatun.ipc.api.CsError;

/** Implements {@link ClusterQuorum}, opening a new connection for each query. */
final class SessionQuorum implements ClusterQuorum {
    private static final String QUORUM = "quorum";
    /** Time within which a running engine reports the quorum state, unless the membership is changing. */
    private static final long INITIAL_STATE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(1);

    private final EventLoop loop;
    private final RetryPolicy retryPolicy;
    private QuorumWatch groupWatch;

    SessionQuorum(final EventLoop loop, final RetryPolicy retryPolicy) {
        this.loop = loop;
        this.retryPolicy = retryPolicy;
    }

    @Override
    public QuorumState state() {
        try (QuorumWatch watch = start(state -> {})) {
            return watch.state();
        }
    }

    @Override
    public void await() {
        await(Duration.ofNanos(Long.MAX_VALUE));
    }

    @Override
    public boolean await(final Predicate<QuorumState> condition, final Duration timeout) {
        final long timeoutNs = Session.nanos(timeout);
        final long startNs = System.nanoTime();
        try (QuorumWatch watch = new QuorumWatch(loop, state -> {})) {
            watch.start(
                    QUORUM,
                    () -> watch.state() != null || watch.hasConnectFailed(),
                    Math.max(timeoutNs, INITIAL_STATE_TIMEOUT_NS));
            return watch.await(
                    QUORUM,
                    () -> watch.state() != null && condition.test(watch.state()),
                    timeoutNs - (System.nanoTime() - startNs));
        }
    }

    /** Returns the quorum watch that all groups share, creating it on first use. */
    synchronized QuorumWatch groupWatch() {
        if (groupWatch == null || groupWatch.isEnded()) {
            groupWatch = new QuorumWatch(loop, state -> {}) {
                @Override
                boolean isRetriable(final CsError error) {
                    return true;
                }
            };
            loop.add(groupWatch);
        }
        return groupWatch;
    }

    private QuorumWatch start(final QuorumWatcher watcher) {
        final QuorumWatch watch = new QuorumWatch(loop, watcher);
        watch.start(QUORUM, retryPolicy.timeoutNs());
        return watch;
    }

    @Override
    public Watch watch(final QuorumWatcher watcher) {
        return start(watcher);
    }

    @Override
    public Votes votes() {
        final String operation = "votes";
        return retryPolicy.execute(operation, () -> {
            loop.checkOpen();
            try {
                final VoteQuorumInfo info = loop.engine().votes();
                return new Votes(info.votes(), info.totalVotes(), info.highestExpected(), info.quorum());
            } catch (final CsException e) {
                if (e.error() == CsError.NOT_EXIST) {
                    throw new GatunException(operation + ": the cluster has no quorum provider", e.error(), e);
                }
                throw e;
            }
        });
    }
}
