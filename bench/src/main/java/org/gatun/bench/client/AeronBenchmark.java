package org.gatun.bench.client;

import io.aeron.Aeron;
import io.aeron.CommonContext;
import io.aeron.Publication;
import io.aeron.Subscription;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.logbuffer.FragmentHandler;
import java.nio.ByteBuffer;
import org.agrona.concurrent.SleepingMillisIdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.TearDown;

/** Measures a round trip over Aeron IPC to an echo thread. Both threads busy-poll. */
public class AeronBenchmark extends OwnDeliveryBenchmark {
    private static final int REQUESTS = 1;
    private static final int REPLIES = 2;

    private final UnsafeBuffer message = new UnsafeBuffer(ByteBuffer.allocateDirect(LENGTH));
    private final FragmentHandler discard = (buffer, offset, length, header) -> {};
    private MediaDriver driver;
    private Aeron aeron;
    private Publication requests;
    private Subscription replies;
    private Thread echo;

    @Setup
    public void start() {
        // The driver is not on the data path, and must not take a CPU from the two threads that are.
        driver = MediaDriver.launchEmbedded(new MediaDriver.Context()
                .threadingMode(ThreadingMode.SHARED)
                .sharedIdleStrategy(new SleepingMillisIdleStrategy())
                .dirDeleteOnShutdown(true));
        aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(driver.aeronDirectoryName()));
        requests = aeron.addExclusivePublication(CommonContext.IPC_CHANNEL, REQUESTS);
        replies = aeron.addSubscription(CommonContext.IPC_CHANNEL, REPLIES);
        echo = Thread.ofPlatform().start(this::echo);
    }

    private void echo() {
        try (Subscription from = aeron.addSubscription(CommonContext.IPC_CHANNEL, REQUESTS);
                Publication to = aeron.addExclusivePublication(CommonContext.IPC_CHANNEL, REPLIES)) {
            final FragmentHandler reply = (buffer, offset, length, header) -> {
                while (to.offer(buffer, offset, length) < 0) {
                    Thread.onSpinWait();
                }
            };
            while (from.poll(reply, 1) > 0 || !Thread.interrupted()) {
                Thread.onSpinWait();
            }
        }
    }

    @TearDown
    public void stop() throws InterruptedException {
        echo.interrupt();
        echo.join();
        aeron.close();
        driver.close();
    }

    @Benchmark
    public void busyPolling() {
        while (requests.offer(message) < 0) {
            Thread.onSpinWait();
        }
        while (replies.poll(discard, 1) == 0) {
            Thread.onSpinWait();
        }
    }
}
