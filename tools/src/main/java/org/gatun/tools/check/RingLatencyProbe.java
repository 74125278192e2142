package org.gatun.tools.check;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.HdrHistogram.Histogram;
import org.gatun.client.Cpg;
import org.gatun.client.CpgListener;
import org.gatun.client.CsException;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.api.IpcEndpoint;

/**
 * Measures the latency of CPG messages through a ring. Each message needs the token to rotate, so a delay on any node
 * shows up. One message is in flight at a time, at most 100 per second, in a private group. Works with Gatun and C
 * corosync. Not thread-safe.
 */
public final class RingLatencyProbe implements CpgListener {
    private static final String GROUP = "gatun-advise";
    private static final long INTERVAL_NS = 10_000_000;
    /** Delivery timeout, longer than any realistic token timeout. */
    private static final int DELIVERY_TIMEOUT_MS = 60_000;

    private static final int DIGITS = 3;

    private final Histogram histogram = new Histogram(DIGITS);
    private int ownId;
    private long delivered;
    private int rings;

    private RingLatencyProbe() {}

    /**
     * The result of a measurement.
     *
     * @param messages the number of messages measured
     * @param p99Ms the 99th percentile of the latency
     * @param membershipChanged whether the membership changed during the measurement
     */
    public record Rotations(long messages, double medianMs, double p99Ms, double maxMs, boolean membershipChanged) {}

    /**
     * Measures for the given number of seconds.
     *
     * @throws CsException if the engine is not running or denies access
     */
    public static Rotations measure(final IpcEndpoint endpoint, final long seconds) throws CsException {
        final RingLatencyProbe probe = new RingLatencyProbe();
        try (Arena arena = Arena.ofConfined();
                Cpg cpg = Cpg.open(endpoint, probe, true)) {
            probe.ownId = cpg.localNodeId();
            retry("join", () -> cpg.join(GROUP), INTERVAL_NS);
            probe.run(cpg, arena.allocate(ValueLayout.JAVA_LONG), seconds);
        }
        final Histogram found = probe.histogram;
        // The first ring notification only reports the existing ring.
        return new Rotations(
                found.getTotalCount(),
                found.getValueAtPercentile(50) / 1e6,
                found.getValueAtPercentile(99) / 1e6,
                found.getMaxValue() / 1e6,
                probe.rings > 1);
    }

    private static void retry(final String operation, final Supplier<CsError> call, final long pauseNs)
            throws CsException {
        for (CsError error = call.get(); error != CsError.OK; error = call.get()) {
            if (error != CsError.TRY_AGAIN) {
                throw new CsException(operation, error);
            }
            Thread.yield();
            LockSupport.parkNanos(pauseNs);
        }
    }

    private void run(final Cpg cpg, final MemorySegment message, final long seconds) throws CsException {
        final long endNs = System.nanoTime() + seconds * 1_000_000_000;
        // The first message is not measured, because it waits for the join.
        send(cpg, message, 1);
        for (long number = 2; System.nanoTime() - endNs < 0; number++) {
            final long sentNs = System.nanoTime();
            send(cpg, message, number);
            histogram.recordValue(System.nanoTime() - sentNs);
            LockSupport.parkNanos(sentNs + INTERVAL_NS - System.nanoTime());
        }
    }

    private void send(final Cpg cpg, final MemorySegment message, final long number) throws CsException {
        message.set(ValueLayout.JAVA_LONG, 0, number);
        retry("send probe message", () -> cpg.multicast(message, 0, Long.BYTES), 0);
        while (delivered != number) {
            if (cpg.dispatch(Integer.MAX_VALUE, DELIVERY_TIMEOUT_MS) <= 0) {
                throw new CsException("send probe message", CsError.LIBRARY);
            }
        }
    }

    @Override
    public void deliver(
            final int nodeId, final int pid, final MemorySegment message, final long offset, final int length) {
        if (nodeId == ownId && pid == (int) ProcessHandle.current().pid() && length == Long.BYTES) {
            delivered = message.get(ValueLayout.JAVA_LONG_UNALIGNED, offset);
        }
    }

    @Override
    public void totemConfigurationChange(final int ringNodeId, final long ringSequence, final int[] nodeIds) {
        rings++;
    }
}
