package org.gatun.bench.client;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import org.gatun.client.Cpg;
import org.gatun.client.CpgClaim;
import org.gatun.ipc.api.CsError;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.TearDown;

/** Measures {@link Cpg}. */
public class CpgBenchmark extends OwnDeliveryBenchmark {
    /** The number of messages in flight in {@link #pipelined}. */
    private static final int WINDOW = 1024;

    @Param
    public LocalEngine engine;

    private final MemorySegment message = Arena.global().allocate(LENGTH);
    private final CpgClaim claim = new CpgClaim();
    private LocalEngine.Running running;
    private Cpg cpg;
    private long sent;
    private long delivered;

    @Setup
    public void start() throws Exception {
        running = engine.start();
        cpg = Cpg.open(
                running.endpoint(),
                (nodeId, pid, segment, offset, length) -> delivered++,
                /* initialTotemConfiguration= */ false);
        while (!isAccepted(cpg.join(GROUP))) {
            Thread.onSpinWait();
        }
        check(cpg.dispatch(1, -1));
    }

    @TearDown
    public void stop() throws Exception {
        cpg.close();
        running.stop().close();
    }

    @Benchmark
    public void blocking() {
        send();
        while (delivered < sent) {
            check(cpg.dispatch(1, -1));
        }
    }

    @Benchmark
    public void busyPolling() {
        send();
        pollUntilDelivered(sent);
    }

    @Benchmark
    public void claimAndCommit() {
        while (!isAccepted(cpg.tryClaim(LENGTH, claim))) {
            Thread.onSpinWait();
        }
        claim.segment().set(ValueLayout.JAVA_LONG_UNALIGNED, claim.offset(), sent);
        sent += isAccepted(claim.commit()) ? 1 : 0;
        pollUntilDelivered(sent);
    }

    @Benchmark
    @BenchmarkMode(Mode.Throughput)
    public void pipelined() {
        send();
        pollUntilDelivered(sent - WINDOW);
    }

    private void send() {
        while (!isAccepted(cpg.multicast(message, 0, LENGTH))) {
            check(cpg.poll(WINDOW));
        }
        sent++;
    }

    private void pollUntilDelivered(final long count) {
        while (delivered < count) {
            check(cpg.poll(WINDOW));
            Thread.onSpinWait();
        }
    }

    private static boolean isAccepted(final CsError error) {
        if (error != CsError.OK && error != CsError.TRY_AGAIN) {
            throw new IllegalStateException("the request failed: error=" + error);
        }
        return error == CsError.OK;
    }

    private static void check(final int events) {
        if (events < 0) {
            throw new IllegalStateException("the dispatch failed: error=" + -events);
        }
    }
}
