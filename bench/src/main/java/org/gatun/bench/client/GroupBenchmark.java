package org.gatun.bench.client;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.time.Duration;
import org.gatun.Claim;
import org.gatun.Gatun;
import org.gatun.Group;
import org.gatun.SegmentListener;
import org.gatun.SendStatus;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.TearDown;

/** Measures {@link Group} with a {@link SegmentListener}, polled by the sending thread. */
public class GroupBenchmark extends OwnDeliveryBenchmark {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    @Param
    public LocalEngine engine;

    private final MemorySegment message = Arena.global().allocate(LENGTH);
    private LocalEngine.Running running;
    private Gatun gatun;
    private Group group;
    private boolean isDelivered;

    @Setup
    public void start() throws Exception {
        running = engine.start();
        gatun = Gatun.builder().endpoint(running.endpoint()).pollByCaller().connect();
        group = gatun.join(GROUP, (SegmentListener) (from, segment, offset, length) -> isDelivered = true);
    }

    @TearDown
    public void stop() throws Exception {
        gatun.close();
        running.stop().close();
    }

    @Benchmark
    public void blocking() {
        sendAndPoll(TIMEOUT);
    }

    @Benchmark
    public void busyPolling() {
        sendAndPoll(Duration.ZERO);
    }

    @Benchmark
    public void claimAndCommit() {
        SendStatus status;
        do {
            try (Claim claim = group.tryClaim(LENGTH)) {
                status = claim.status();
                if (status == SendStatus.OK) {
                    claim.segment().set(ValueLayout.JAVA_LONG_UNALIGNED, claim.offset(), 1);
                    status = claim.commit();
                }
            }
        } while (status != SendStatus.OK);
        pollUntilDelivered(Duration.ZERO);
    }

    private void sendAndPoll(final Duration timeout) {
        group.send(message, 0, LENGTH);
        pollUntilDelivered(timeout);
    }

    private void pollUntilDelivered(final Duration timeout) {
        isDelivered = false;
        while (!isDelivered) {
            gatun.poll(timeout);
        }
    }
}
