package org.gatun.replica.host;

import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.gatun.GatunException;
import org.gatun.Keys;
import org.gatun.ReplicaStatus;

/**
 * Publishes a replica's status in the local engine's cmap, where {@code gatun status} finds it, even after the process
 * has crashed. Thread-safe.
 */
final class HealthKey {
    private static final long CLOSE_TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private final Keys keys;
    private final String key;
    private final String group;
    /** A write waits for an engine, so it has a thread of its own. */
    private final TaskThread writer = new TaskThread("gatun-replica-health");

    private volatile String latest = "";
    /** What the engine is known to have. */
    private volatile String written = "";

    HealthKey(final Keys keys, final String name, final String group) {
        this.keys = keys;
        this.group = group;
        key = "replica." + name.replaceAll("[^a-zA-Z0-9_-]", "_");
    }

    void publish(final ReplicaStatus status) {
        final String value = status.phase() + " voters=" + join(status.voters()) + " diverged="
                + join(status.divergedNodes()) + " group=" + group;
        // A replica that has been refused has no voters, and must not hide those that its predecessor has published.
        if (!status.voters().isEmpty() && !value.equals(latest)) {
            latest = value;
            writer.execute(this::write);
        }
    }

    private static String join(final Set<Integer> nodes) {
        return nodes.stream().sorted().map(Integer::toUnsignedString).collect(Collectors.joining(","));
    }

    private void write() {
        final String value = latest;
        try {
            if (!value.equals(written)) {
                keys.set(key, value);
                written = value;
            }
        } catch (final GatunException e) {
            // The engine is down, and the next view publishes the status again.
        }
    }

    /** Makes the next status be written even if it is the same, because a restarted engine has lost the key. */
    void invalidate() {
        latest = "";
        written = "";
    }

    /** Waits briefly for the last write. */
    void close() {
        writer.shutdown();
        writer.awaitTermination(CLOSE_TIMEOUT_NS);
    }
}
