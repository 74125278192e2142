package org.gatun.bench.local;

import io.aeron.Aeron;
import io.aeron.CommonContext;
import io.aeron.Publication;
import io.aeron.Subscription;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.logbuffer.FragmentHandler;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;
import org.gatun.Gatun;
import org.gatun.Group;
import org.gatun.embedded.GatunEngine;
import org.gatun.ipc.api.ClientEndpoint;
import org.gatun.ipc.api.IpcEndpoint;

/** The path that a message takes from the benchmark to another thread and back. */
public enum LocalTransport {
    /** Messages travel through the local Gatun daemon. */
    DAEMON("Gatun's daemon") {
        @Override
        RoundTrip open(final int bytes) {
            return new GroupRoundTrip(IpcEndpoint.abstractNames(), bytes, () -> {});
        }
    },
    /** Messages travel through a Gatun engine embedded in this process. */
    EMBEDDED("embedded Gatun") {
        @Override
        RoundTrip open(final int bytes) {
            final GatunEngine engine =
                    GatunEngine.builder().node(1, "127.0.0.1").start();
            return new GroupRoundTrip(engine.endpoint(), bytes, engine::close);
        }
    },
    /** Messages travel through Aeron IPC and an echo thread. Waiting threads spin before they park. */
    AERON("Aeron IPC (busy spin)") {
        @Override
        RoundTrip open(final int bytes) {
            return new AeronRoundTrip(bytes);
        }
    };

    private final String text;

    LocalTransport(final String text) {
        this.text = text;
    }

    public String text() {
        return text;
    }

    abstract RoundTrip open(int bytes);

    /** Performs round trips one at a time. Not thread-safe. */
    interface RoundTrip extends AutoCloseable {
        /** Sends one message and waits for its return. */
        void run();

        @Override
        void close();
    }

    private static final class GroupRoundTrip implements RoundTrip {
        private final Runnable after;
        private final Gatun gatun;
        private final Group group;
        private final byte[] message;
        private boolean isBack;

        GroupRoundTrip(final ClientEndpoint engine, final int bytes, final Runnable after) {
            this.after = after;
            message = new byte[bytes];
            gatun = Gatun.builder().endpoint(engine).pollByCaller().connect();
            group = gatun.join("gatun-bench", (from, text) -> isBack = true);
        }

        @Override
        public void run() {
            isBack = false;
            group.send(message);
            while (!isBack) {
                gatun.poll(Duration.ofSeconds(1));
            }
        }

        @Override
        public void close() {
            gatun.close();
            after.run();
        }
    }

    private static final class AeronRoundTrip implements RoundTrip {
        private static final int THERE = 1;
        private static final int BACK = 2;

        private final MediaDriver driver = MediaDriver.launchEmbedded(
                new MediaDriver.Context().threadingMode(ThreadingMode.SHARED).dirDeleteOnShutdown(true));
        private final Aeron aeron = Aeron.connect(new Aeron.Context().aeronDirectoryName(driver.aeronDirectoryName()));
        private final Publication there = aeron.addPublication(CommonContext.IPC_CHANNEL, THERE);
        private final Subscription back = aeron.addSubscription(CommonContext.IPC_CHANNEL, BACK);
        private final IdleStrategy idle = new BackoffIdleStrategy();
        private final FragmentHandler arrival = (buffer, offset, length, header) -> {};
        private final UnsafeBuffer message;
        private final Thread echo = Thread.ofPlatform().start(this::echo);

        AeronRoundTrip(final int bytes) {
            message = new UnsafeBuffer(ByteBuffer.allocateDirect(bytes));
        }

        private void echo() {
            final IdleStrategy pause = new BackoffIdleStrategy();
            try (Subscription from = aeron.addSubscription(CommonContext.IPC_CHANNEL, THERE);
                    Publication to = aeron.addPublication(CommonContext.IPC_CHANNEL, BACK)) {
                final FragmentHandler reply = (buffer, offset, length, header) -> {
                    while (to.offer(buffer, offset, length) < 0) {
                        Thread.onSpinWait();
                    }
                };
                while (!Thread.currentThread().isInterrupted()) {
                    pause.idle(from.poll(reply, 1));
                }
            }
        }

        @Override
        public void run() {
            while (there.offer(message) < 0) {
                Thread.onSpinWait();
            }
            int arrived = 0;
            while (arrived == 0) {
                arrived = back.poll(arrival, 1);
                idle.idle(arrived);
            }
        }

        @Override
        public void close() {
            echo.interrupt();
            aeron.close();
            driver.close();
        }
    }
}
