package org.gatun.replica;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.gatun.Replica;
import org.gatun.ReplicaStatus;
import org.gatun.replica.host.GroupReplica;
import org.jspecify.annotations.NullMarked;

/**
 * The Micrometer meters of a {@link Replica}. Needs the artifact {@code io.micrometer:micrometer-core}. Thread-safe.
 *
 * <p>Each meter has the tag {@code replica}, with the name of the state:
 * <ul>
 * <li>{@code gatun.replica.role}: 1 for the current value of the tag {@code role}, which is {@code leader},
 * {@code follower} or, unless the replica is ready, {@code none}; otherwise 0.
 * <li>{@code gatun.replica.lag}: the number of committed commands that the state machine has not applied.
 * <li>{@code gatun.replica.commit}: the time from the submission of a command on this replica to its result.
 * <li>{@code gatun.replica.stalls}: the number of periods in which a call on this replica had been waiting for longer
 * than the {@linkplain org.gatun.ReplicaOptions#withStallBound stall bound}.
 * </ul>
 */
@NullMarked
@SuppressWarnings("exports") // Micrometer is optional, so only the modules that use this class require it.
public final class ReplicaMetrics implements MeterBinder, AutoCloseable {
    /** Less than any commit takes. The histogram's default minimum of 1 ms is more than a commit on a LAN. */
    private static final Duration MIN_LATENCY = Duration.ofNanos(50_000);

    private final GroupReplica replica;
    private final Queue<Runnable> removals = new ConcurrentLinkedQueue<>();

    /**
     * Creates the meters of a replica.
     *
     * @throws IllegalArgumentException if the replica is not from {@link org.gatun.Gatun#replicate}
     */
    public ReplicaMetrics(final Replica replica) {
        if (!(replica instanceof final GroupReplica own)) {
            throw new IllegalArgumentException("not a replica from Gatun.replicate: " + replica);
        }
        this.replica = own;
    }

    @Override
    public void bindTo(final MeterRegistry registry) {
        final Tags tags = Tags.of("replica", replica.name);
        final List<Meter> meters = new ArrayList<>();
        for (final String role : List.of("leader", "follower", "none")) {
            meters.add(Gauge.builder("gatun.replica.role", () -> role.equals(role()) ? 1 : 0)
                    .description("1 for the replica's current role")
                    .tags(tags.and("role", role))
                    .register(registry));
        }
        meters.add(Gauge.builder("gatun.replica.lag", replica::lag)
                .description("Committed commands that have not been applied")
                .tags(tags)
                .register(registry));
        meters.add(FunctionCounter.builder("gatun.replica.stalls", replica, GroupReplica::stalls)
                .description("Periods in which a call had been waiting for longer than the stall bound")
                .tags(tags)
                .register(registry));
        final Timer commits = Timer.builder("gatun.replica.commit")
                .description("Time from the submission of a command to its result")
                .tags(tags)
                .publishPercentileHistogram()
                .minimumExpectedValue(MIN_LATENCY)
                .register(registry);
        meters.add(commits);
        removals.add(() -> meters.forEach(registry::remove));
        final LongConsumer listener = latencyNs -> commits.record(latencyNs, TimeUnit.NANOSECONDS);
        replica.commitListeners.add(listener);
        removals.add(() -> replica.commitListeners.remove(listener));
    }

    private String role() {
        final ReplicaStatus status = replica.status();
        if (status.phase() != ReplicaStatus.Phase.READY) {
            return "none";
        }
        return status.leader().orElseThrow().equals(replica.self()) ? "leader" : "follower";
    }

    /** Removes the meters from their registries. Call it before binding a new replica of the same name. Idempotent. */
    @Override
    public void close() {
        for (Runnable removal = removals.poll(); removal != null; removal = removals.poll()) {
            removal.run();
        }
    }
}
