package org.gatun.test.coordination;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.File;
import java.io.IOException;
import java.net.DatagramSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.gatun.Gatun;
import org.gatun.coordination.LockGrant;
import org.gatun.coordination.Store;
import org.gatun.coordination.StoreServer;
import org.gatun.embedded.GatunEngine;
import org.gatun.test.engines.JavaPrograms;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Ends a JVM whose program closes neither its engine nor its store. */
@Timeout(60)
class EmbeddedShutdownTest {
    @TempDir
    Path directory;

    private Process start(final String mode) throws IOException {
        final int port;
        try (DatagramSocket socket = new DatagramSocket()) {
            port = socket.getLocalPort();
        }
        return new ProcessBuilder(JavaPrograms.command(Program.class, mode, "" + port, directory.toString()))
                .redirectErrorStream(true)
                .start();
    }

    @ParameterizedTest
    @ValueSource(strings = {"signal", "exit", "polling job"})
    void shouldLeaveAfterTheHooksAndReleaseAfterTheHolders(final String mode) throws Exception {
        final Process process = start(mode);
        final List<String> events = new ArrayList<>();
        try {
            process.inputReader().lines().forEach(line -> {
                if (line.equals("> leading") && !mode.equals("exit")) {
                    process.toHandle().destroy();
                }
                if (line.startsWith("> ") || line.startsWith("Exception")) {
                    events.add(line);
                }
            });
        } finally {
            process.destroyForcibly().waitFor();
        }
        assertEquals(
                List.of(
                        "> locks: 0",
                        "> leading",
                        "> the hook has written",
                        "> the job stops",
                        "> the holder stops",
                        "> the engine has left"),
                events);

        // The lease is too long to have expired.
        final Process next = start("signal");
        try {
            assertEquals(
                    Optional.of("> locks: 0"),
                    next.inputReader()
                            .lines()
                            .filter(line -> line.startsWith("> "))
                            .findFirst());
        } finally {
            next.destroyForcibly().waitFor();
        }
    }

    /** A node with a job, a plain lock, and a slow shutdown hook. The arguments are the mode, the port and the directory. */
    static final class Program {
        private static final Duration WORK = Duration.ofMillis(300);

        private static final int HOOKS = 8;

        private Program() {}

        public static void main(final String[] arguments) throws Exception {
            final GatunEngine engine = GatunEngine.builder()
                    .node(1, "127.0.0.1")
                    .port(Integer.parseInt(arguments[1]))
                    .start();
            engine.terminated().thenRun(() -> System.out.println("> the engine has left"));
            final Gatun gatun = engine.connect();
            final Path state = Path.of(arguments[2], "store");
            StoreServer.start(gatun, "jobs", StoreServer.Options.of(state).withLease(Duration.ofHours(1)))
                    .create();
            final Store store = Store.open(gatun, "jobs");
            System.out.println("> locks: " + store.admin().locks().size());
            Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().unstarted(() -> {
                new File(arguments[2], "absent").deleteOnExit();
                work("> the hook has written", () -> store.put("last", new byte[1]));
            }));
            // The order of hooks is arbitrary, so with several, some come before the engine's and some after it.
            for (int i = 0; i < HOOKS; i++) {
                Runtime.getRuntime()
                        .addShutdownHook(Thread.ofPlatform().unstarted(() -> store.put("early", new byte[1])));
            }
            final LockGrant plain = store.lock("plain").acquire();
            plain.whenLost().thenRun(() -> {
                work("> the holder stops", () -> {});
                plain.close();
            });
            store.election("job").run(grant -> {
                System.out.println("> leading");
                if (arguments[0].equals("exit")) {
                    Thread.startVirtualThread(() -> System.exit(0));
                }
                if (arguments[0].equals("polling job")) {
                    while (grant.isHeld()) {
                        Thread.interrupted();
                        LockSupport.parkNanos(WORK.toNanos());
                    }
                    work("> the job stops", () -> {});
                    return;
                }
                try {
                    new CountDownLatch(1).await();
                } catch (final InterruptedException e) {
                    work("> the job stops", new File(arguments[2], "absent")::deleteOnExit);
                }
            });
        }

        /** Takes long enough for a shutdown that does not wait to overtake it. */
        private static void work(final String event, final Runnable lastStep) {
            new CompletableFuture<>()
                    .completeOnTimeout(true, WORK.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
            lastStep.run();
            System.out.println(event);
        }
    }
}
