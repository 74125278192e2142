package org.gatun;

import java.time.Duration;
import java.util.function.Predicate;

/**
 * The quorum state of the local partition. When a cluster is partitioned, at most one partition stays quorate, which
 * prevents split brain. But a node that is cut off or paused reports its old state until it notices, which can be after
 * the others have continued without it. Protect shared resources by fencing or fencing tokens.
 *
 * <p>Some configurations allow several quorate partitions. With {@code two_node}, either node stays quorate on its own,
 * and without a quorum provider every partition is quorate. Lowered expected votes can have the same effect, and so can
 * {@code last_man_standing}, {@code allow_downscale} and {@code auto_tie_breaker} after successive failures.
 *
 * <p>A node without a running engine is not quorate. Thread-safe.
 */
public interface ClusterQuorum {
    /**
     * Returns the current quorum state. During a membership change, blocks until the votes have been counted.
     *
     * @throws GatunException on timeout while waiting for an engine or for the vote count
     */
    QuorumState state();

    /**
     * Blocks until the local partition is quorate, even if no engine is running.
     *
     * @throws GatunException INTERRUPT if interrupted; BAD_HANDLE if the connection is closed; ACCESS if this user is
     *     not allowed to connect
     */
    default void await() {
        await(Duration.ofNanos(Long.MAX_VALUE));
    }

    /**
     * Blocks like {@link #await()}, with a timeout.
     *
     * @return {@code true} if the local partition is quorate
     */
    default boolean await(final Duration timeout) {
        return await(QuorumState::isQuorate, timeout);
    }

    /**
     * Blocks until a condition holds, such as {@code state -> state.nodeIds().size() == 3}. A running engine is always
     * queried, for at most one second, so {@link Duration#ZERO} tests whether the condition holds now.
     *
     * @return {@code false} on timeout
     * @throws GatunException see {@link #await()}
     */
    boolean await(Predicate<QuorumState> condition, Duration timeout);

    /**
     * Registers a quorum watcher. It receives the current state before this method returns, and then every change until
     * the watch is closed.
     */
    Watch watch(QuorumWatcher watcher);

    /**
     * Returns the current vote counts.
     *
     * @throws GatunException NOT_EXIST if the cluster has no quorum provider; also on timeout while waiting for an
     *     engine
     */
    Votes votes();
}
