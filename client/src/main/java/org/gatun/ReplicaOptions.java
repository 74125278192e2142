package org.gatun;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The settings of a {@link Replica}. Immutable: each {@code with} method returns a changed copy. */
public final class ReplicaOptions {
    private static final Duration MIN_STALL_BOUND = Duration.ofMillis(10);
    private static final ReplicaOptions DEFAULTS = new ReplicaOptions(
            OptionalInt.empty(),
            null,
            Duration.ofSeconds(1),
            Duration.ofNanos(Long.MAX_VALUE),
            /* isDirectoryReplaced= */ false,
            Set.of());

    private final OptionalInt voterCount;
    private final @Nullable Path directory;
    private final Duration stallBound;
    private final Duration startTimeout;
    private final boolean isDirectoryReplaced;
    private final Set<Long> skippedIndexes;

    private ReplicaOptions(
            final OptionalInt voterCount,
            final @Nullable Path directory,
            final Duration stallBound,
            final Duration startTimeout,
            final boolean isDirectoryReplaced,
            final Set<Long> skippedIndexes) {
        this.voterCount = voterCount;
        this.directory = directory;
        this.stallBound = stallBound;
        this.startTimeout = startTimeout;
        this.isDirectoryReplaced = isDirectoryReplaced;
        this.skippedIndexes = skippedIndexes;
    }

    /** Returns the settings for a state in memory, with a majority of the configured nodes as its quorum. */
    public static ReplicaOptions defaults() {
        return DEFAULTS;
    }

    /**
     * Sets the number of nodes that must run a replica before a state is created or counts as lost, because any one of them
     * could hold it. Those nodes become the voters of a new state. The default is the number of configured nodes; lower it
     * if only some nodes run the application. A number below that of the nodes which do can create a second state.
     *
     * <p>A command is committed once a majority of the voters hold it. {@link Replica#changeVoters} changes the voters of
     * an existing state.
     *
     * @throws IllegalArgumentException if the number is not positive
     */
    public ReplicaOptions withVoterCount(final int voterCount) {
        if (voterCount < 1) {
            throw new IllegalArgumentException("voterCount must be positive: voterCount=" + voterCount);
        }
        return new ReplicaOptions(
                OptionalInt.of(voterCount), directory, stallBound, startTimeout, isDirectoryReplaced, skippedIndexes);
    }

    /**
     * Makes the replica durable: it votes for a command only when the command is on disk, and recovers its state at the
     * next start. Needs the artifact {@code org.rocksdb:rocksdbjni} at run time, whose module is {@code rocksdbjni}.
     *
     * <p>The voters record which directory each of them uses. A replica with another one, an empty one, or an outdated
     * copy stops with an error, and its directory stays as it is; see {@link #withReplacedDirectory}.
     *
     * @param directory a directory on a local disk, for one replica of one node. It is created if it does not exist, but
     *     its parent is not
     */
    public ReplicaOptions withDirectory(final Path directory) {
        return new ReplicaOptions(
                voterCount,
                Objects.requireNonNull(directory),
                stallBound,
                startTimeout,
                isDirectoryReplaced,
                skippedIndexes);
    }

    /**
     * Sets how long a minority of hung replicas can delay the commands of the others. The default is one second. It
     * should be the same on all replicas, and at least ten times the latency of a command. A replica that pauses for
     * more than 40 % of it while it sends its state may be replaced as the source, which restarts the transfer.
     *
     * @throws IllegalArgumentException if the bound is less than 10 ms
     */
    public ReplicaOptions withStallBound(final Duration stallBound) {
        if (stallBound.compareTo(MIN_STALL_BOUND) < 0) {
            throw new IllegalArgumentException("stallBound must be at least 10 ms: " + stallBound);
        }
        return new ReplicaOptions(voterCount, directory, stallBound, startTimeout, isDirectoryReplaced, skippedIndexes);
    }

    /** Sets how long {@link Gatun#replicate} waits for the state before it throws TIMEOUT. The default is no limit. */
    public ReplicaOptions withStartTimeout(final Duration startTimeout) {
        return new ReplicaOptions(
                voterCount,
                directory,
                stallBound,
                Objects.requireNonNull(startTimeout),
                isDirectoryReplaced,
                skippedIndexes);
    }

    /**
     * Confirms that the directory with which this node has voted is lost for good, as after the failure of a disk. The
     * replica then catches up and votes with its new directory, or without one. Set this for one start only: while it
     * is set, a volume that is not mounted goes unnoticed. It never lets the data of another state be overwritten.
     * Unless a majority of the voters still has its directories, the state counts as lost.
     */
    public ReplicaOptions withReplacedDirectory() {
        return new ReplicaOptions(
                voterCount, directory, stallBound, startTimeout, /* isDirectoryReplaced= */ true, skippedIndexes);
    }

    /**
     * Makes the commands at these log indexes fail without a call of the state machine. This is the way out if a command
     * makes {@link StateMachine#apply} throw an {@link Error} on every replica; the error message names the index. All
     * replicas need the same indexes, or their states differ. Keep them set, because each start replays the log.
     */
    public ReplicaOptions withSkippedIndexes(final Set<Long> indexes) {
        return new ReplicaOptions(
                voterCount, directory, stallBound, startTimeout, isDirectoryReplaced, Set.copyOf(indexes));
    }

    /** Returns whether {@link #withReplacedDirectory} is set. */
    public boolean isDirectoryReplaced() {
        return isDirectoryReplaced;
    }

    /** Returns the value of {@link #withSkippedIndexes}, which is empty by default. */
    public Set<Long> skippedIndexes() {
        return skippedIndexes;
    }

    /** Returns the value of {@link #withVoterCount}, or an empty value for the number of configured nodes. */
    public OptionalInt voterCount() {
        return voterCount;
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
