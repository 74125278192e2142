package org.gatun.test.coordination;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Constructor;
import java.net.DatagramSocket;
import java.net.URL;
import java.net.URLClassLoader;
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
import org.gatun.embedded.GatunEngineBuilder;
import org.gatun.test.engines.JavaPrograms;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Ends a JVM whose program closes neither its engine nor its store. */
@Timeout(60)
class EmbeddedShutdownTest {
    @TempDir
    Path directory;

    private static int freePort() {
        try (DatagramSocket socket = new DatagramSocket()) {
            return socket.getLocalPort();
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Process start(final String mode) throws IOException {
        final int port = freePort();
        return new ProcessBuilder(JavaPrograms.command(Program.class, mode, "" + port, directory.toString()))
                .redirectErrorStream(true)
                .start();
    }

    @ParameterizedTest
    @ValueSource(strings = {"signal", "exit", "polling job", "own hook"})
    void shouldLeaveAfterTheJobsAndHoldersHaveStopped(final String mode) throws Exception {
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
        final List<String> stops = mode.equals("own hook")
                ? List.of("> the hook has written", "> the job stops")
                : List.of("> the job stops", "> the holder stops");
        assertEquals(List.of("> locks: 0", "> leading", stops.get(0), stops.get(1), "> the engine has left"), events);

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

    @Test
    void shouldExitWithEnginesInTwoClassLoaders() throws Exception {
        final Process process = new ProcessBuilder(JavaPrograms.command(TwoApplications.class))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            assertEquals(0, process.waitFor());
        } finally {
            process.destroyForcibly();
        }
    }

    /** Loads the library twice, as two web applications do. */
    static final class TwoApplications implements Runnable {
        /** Called by reflection. */
        public TwoApplications() {}

        @Override
        public void run() {
            GatunEngine.builder().node(1, "127.0.0.1").port(freePort()).start();
        }

        public static void main(final String[] arguments) throws Exception {
            final List<URL> path = new ArrayList<>();
            for (final String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
                path.add(Path.of(entry).toUri().toURL());
            }
            for (int copy = 0; copy < 2; copy++) {
                final ClassLoader loader =
                        new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
                final Constructor<?> constructor =
                        loader.loadClass(TwoApplications.class.getName()).getConstructor();
                constructor.setAccessible(true);
                ((Runnable) constructor.newInstance()).run();
            }
            System.exit(0);
        }
    }

    /** A node with a job, a plain lock, and perhaps a shutdown hook of its own. The arguments are the mode, the port and the directory. */
    static final class Program {
        private static final Duration WORK = Duration.ofMillis(300);

        private Program() {}

        public static void main(final String[] arguments) throws Exception {
            final boolean hasOwnHook = arguments[0].equals("own hook");
            final GatunEngineBuilder builder =
                    GatunEngine.builder().node(1, "127.0.0.1").port(Integer.parseInt(arguments[1]));
            final GatunEngine engine = (hasOwnHook ? builder.withoutShutdownHook() : builder).start();
            engine.terminated().thenRun(() -> System.out.println("> the engine has left"));
            final Gatun gatun = engine.connect();
            final Path state = Path.of(arguments[2], "store");
            StoreServer.start(gatun, "jobs", StoreServer.Options.of(state).withLease(Duration.ofHours(1)))
                    .create();
            final Store store = Store.open(gatun, "jobs");
            System.out.println("> locks: " + store.admin().locks().size());
            final LockGrant plain = store.lock("plain").acquire();
            if (hasOwnHook) {
                Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().unstarted(() -> {
                    work("> the hook has written", () -> store.put("last", new byte[1]));
                    plain.close();
                    store.close();
                    gatun.close();
                    engine.close();
                }));
                Thread.currentThread().setUncaughtExceptionHandler((_, _) -> {});
            } else {
                plain.whenLost().thenRun(() -> {
                    work("> the holder stops", () -> {});
                    plain.close();
                });
            }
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
                    work("> the job stops", () -> {});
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
