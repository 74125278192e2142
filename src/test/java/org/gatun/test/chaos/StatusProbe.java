package org.gatun.test.chaos;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import org.gatun.client.Cpg;
import org.gatun.client.CsException;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.api.IpcEndpoint;
import org.gatun.tools.health.ClusterHealth;
import org.gatun.tools.observe.EngineSnapshotReader;

/**
 * A program that sends one message at a time, or that assesses the health as {@code gatun status} does. It survives
 * restarts of the engine. Each line of its output has a start and an end on {@link RingProbe#nowMs}, and then either
 * {@link #WAITED}, or the severity and the problems. A late thread shortens a wait and lengthens a query, so it causes no
 * false finding.
 */
final class StatusProbe {
    /** Marks a time in which the engine kept refusing a message, or had not delivered it. */
    static final String WAITED = "waited";

    private static final int INTERVAL_MS = 150;
    private static final int POLL_MS = 20;

    private final MemorySegment message = Arena.global().allocate(Long.BYTES);
    private boolean isDelivered;

    private StatusProbe() {}

    /** Runs until it is killed. It sends if it is given the name of a group, which must have no other member. */
    public static void main(final String[] arguments) {
        if (arguments.length == 0) {
            query();
        }
        while (true) {
            try {
                new StatusProbe().send(arguments[0]);
            } catch (final CsException | InternalError e) {
                // The engine is down, or its shared memory is full.
            }
            FaultRunner.sleepUntil(RingProbe.nowMs() + INTERVAL_MS);
        }
    }

    private static void query() {
        final EngineSnapshotReader reader = new EngineSnapshotReader(
                IpcEndpoint.abstractNames(), Duration.ofSeconds(1), EngineSnapshotReader.Extra.CLUSTER);
        while (true) {
            final long startMs = FaultRunner.sleepUntil(RingProbe.nowMs() + INTERVAL_MS);
            ClusterHealth health;
            try {
                health = ClusterHealth.of(reader.read());
            } catch (final CsException | RuntimeException e) {
                health = ClusterHealth.ofFailure(e);
            }
            print(startMs, RingProbe.nowMs(), health.severity() + " " + health.problems());
        }
    }

    private void send(final String group) throws CsException {
        try (Cpg cpg = Cpg.open(
                IpcEndpoint.abstractNames(),
                (_, _, _, _, _) -> isDelivered = true,
                /* initialTotemConfiguration= */ false)) {
            boolean isConnected = cpg.join(group) == CsError.OK;
            while (isConnected) {
                FaultRunner.sleepUntil(RingProbe.nowMs() + INTERVAL_MS);
                isConnected = offer(cpg) && awaitDelivery(cpg);
            }
        }
    }

    private boolean offer(final Cpg cpg) {
        isDelivered = false;
        CsError error = cpg.multicast(message, 0, Long.BYTES);
        final long startMs = RingProbe.nowMs();
        long refusedMs = startMs;
        for (long beforeMs = startMs; error == CsError.TRY_AGAIN; error = cpg.multicast(message, 0, Long.BYTES)) {
            refusedMs = beforeMs;
            beforeMs = FaultRunner.sleepUntil(beforeMs + POLL_MS);
        }
        print(startMs, refusedMs, WAITED);
        return error == CsError.OK;
    }

    private boolean awaitDelivery(final Cpg cpg) {
        final long startMs = RingProbe.nowMs();
        long missingMs = startMs;
        int events = 0;
        while (!isDelivered && events >= 0) {
            final long beforeMs = RingProbe.nowMs();
            events = cpg.dispatch(1, POLL_MS);
            missingMs = events == 0 ? beforeMs : missingMs;
        }
        print(startMs, missingMs, WAITED);
        return isDelivered;
    }

    private static void print(final long startMs, final long endMs, final String text) {
        // One write for each line, because two probes append to one file.
        System.out.print(startMs + " " + endMs + ' ' + text + '\n');
    }
}
