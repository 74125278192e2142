package org.gatun.bench.client;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import org.gatun.Gatun;
import org.gatun.Group;
import org.gatun.SegmentListener;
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

    private void sendAndPoll(final Duration timeout) {
        isDelivered = false;
        group.send(message, 0, LENGTH);
        while (!isDelivered) {
            gatun.poll(timeout);
        }
    }
}
