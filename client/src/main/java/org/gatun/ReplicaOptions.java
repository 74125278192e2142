package org.gatun;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The settings of a {@link Replica}. Immutable: each {@code with} method returns a changed copy. */
public final class ReplicaOptions {
    private static final Duration MIN_STALL_BOUND = Duration.ofMillis(10);
    private static final ReplicaOptions DEFAULTS =
            new ReplicaOptions(null, null, Duration.ofSeconds(1), Duration.ofNanos(Long.MAX_VALUE));

    private final @Nullable PartitionPolicy policy;
    private final @Nullable Path directory;
    private final Duration stallBound;
    private final Duration startTimeout;

    private ReplicaOptions(
            final @Nullable PartitionPolicy policy,
            final @Nullable Path directory,
            final Duration stallBound,
            final Duration startTimeout) {
        this.policy = policy;
        this.directory = directory;
        this.stallBound = stallBound;
        this.startTimeout = startTimeout;
    }

    /** Returns the settings for a state in memory, with a majority of the configured nodes as its quorum. */
    public static ReplicaOptions defaults() {
        return DEFAULTS;
    }

    /** Sets the policy for network partitions. The default is {@link PartitionPolicy#majority} of all configured nodes. */
    public ReplicaOptions withPolicy(final PartitionPolicy policy) {
        return new ReplicaOptions(Objects.requireNonNull(policy), directory, stallBound, startTimeout);
    }

    /**
     * Makes the replica durable: it votes for a command only when the command is on disk, and recovers its state at the
     * next start. Needs the artifact {@code org.rocksdb:rocksdbjni} at run time, whose module is {@code rocksdbjni}.
     *
     * <p>The directory records what its node has promised the other voters. An outdated one can therefore lose
     * committed commands: never restore it from a backup, and delete it if the node has since run this replica without
     * it. An empty directory is safe.
     *
     * @param directory a directory on a local disk, for one replica of one node. It is created if it does not exist
     */
    public ReplicaOptions withDirectory(final Path directory) {
        return new ReplicaOptions(policy, Objects.requireNonNull(directory), stallBound, startTimeout);
    }

    /**
     * Sets how long a minority of hung replicas can delay the commands of the others. The default is one second. It
     * should be the same on all replicas, and at least ten times the latency of a command. A leader that pauses for
     * more than 40 % of it may be replaced, which restarts any state transfer. If the policy needs no majority, the delay
     * can be four times the bound.
     *
     * @throws IllegalArgumentException if the bound is less than 10 ms
     */
    public ReplicaOptions withStallBound(final Duration stallBound) {
        if (stallBound.compareTo(MIN_STALL_BOUND) < 0) {
            throw new IllegalArgumentException("stallBound must be at least 10 ms: " + stallBound);
        }
        return new ReplicaOptions(policy, directory, stallBound, startTimeout);
    }

    /** Sets how long {@link Gatun#replicate} waits for the state before it throws TIMEOUT. The default is no limit. */
    public ReplicaOptions withStartTimeout(final Duration startTimeout) {
        return new ReplicaOptions(policy, directory, stallBound, Objects.requireNonNull(startTimeout));
    }

    /** Returns the policy, or an empty value for the default. */
    public Optional<PartitionPolicy> policy() {
        return Optional.ofNullable(policy);
    }

    /** Returns the directory, or an empty value if the state is in memory only. */
    public Optional<Path> directory() {
        return Optional.ofNullable(directory);
    }

    /** Returns the value of {@link #withStallBound}. */
    public Duration stallBound() {
        return stallBound;
    }

    /** Returns the value of {@link #withStartTimeout}. */
    public Duration startTimeout() {
        return startTimeout;
    }
}
