package org.gatun.session;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.gatun.ClusterQuorum;
import org.gatun.GatunException;
import org.gatun.QuorumState;
import org.gatun.QuorumWatcher;
import org.gatun.Votes;
import org.gatun.client.Quorum;
import org.gatun.client.QuorumListener;
import org.gatun.client.QuorumModel;
import org.gatun.client.VoteQuorum;
import org.gatun.client.VoteQuorumInfo;
import org.gatun.client.VoteQuorumListener;
import org.gatun.ipc.api.CsError;

/** Implements {@link ClusterQuorum}, opening a new connection for each query. */
final class SessionQuorum implements ClusterQuorum {
    private static final String QUORUM = "quorum";
    /** Time within which a running engine reports the quorum state, unless the membership is changing. */
    private static final long INITIAL_STATE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(1);

    private final EventLoop loop;
    private QuorumWatch groupWatch;

    SessionQuorum(final EventLoop loop) {
        this.loop = loop;
    }

    @Override
    public QuorumState state() {
        try (QuorumWatch watch = watch(state -> {})) {
            return watch.state();
        }
    }

    @Override
    public boolean await(final Predicate<QuorumState> condition, final Duration timeout) {
        final long timeoutNs = TimeUnit.NANOSECONDS.convert(timeout);
        final long startNs = System.nanoTime();
        try (QuorumWatch watch = new QuorumWatch(loop, state -> {})) {
            loop.add(watch);
            watch.await(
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

    @Override
    public QuorumWatch watch(final QuorumWatcher watcher) {
        final QuorumWatch watch = new QuorumWatch(loop, watcher);
        watch.start(QUORUM);
        return watch;
    }

    @Override
    public Votes votes() {
        return loop.engine.retry("votes", engine -> {
            loop.checkOpen();
            // Without a quorum provider, the votequorum service is missing, which would look like a missing engine.
            try (Quorum quorum = engine.open(at -> Quorum.open(at, QuorumModel.V1, new QuorumListener() {}))) {
                if (!quorum.hasProvider()) {
                    throw new GatunException("votes: the cluster has no quorum provider", CsError.NOT_EXIST);
                }
            }
            try (VoteQuorum votes = engine.open(at -> VoteQuorum.open(at, new VoteQuorumListener() {}))) {
                final VoteQuorumInfo info = votes.info(0);
                return new Votes(info.votes(), info.totalVotes(), info.highestExpected(), info.quorum());
            }
        });
    }
}
