package org.gatun.test.faults;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.gatun.test.engines.Await;

/**
 * The test's end of the control socket to the engine's {@code FaultInjector}. A background thread reads the engine's
 * messages. Not thread-safe.
 */
final class FaultControl implements AutoCloseable {

    private final Path directory;
    private final ServerSocketChannel server;
    private final Consumer<NativeCallSite> onNewCallSite;
    /** The call sites at which a fault has triggered, in order of first occurrence. */
    private final Set<NativeCallSite> triggered = Collections.synchronizedSet(new LinkedHashSet<>());

    private final BlockingQueue<String> responses = new LinkedBlockingQueue<>();
    private SocketChannel engine;
    private Thread listener;

    /**
     * Opens the control socket.
     *
     * @param onNewCallSite called on the background thread when the engine first uses a call site
     */
    FaultControl(final Consumer<NativeCallSite> onNewCallSite) {
        this.onNewCallSite = onNewCallSite;
        try {
            directory = Files.createTempDirectory("gatun-faults");
            server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
            server.bind(UnixDomainSocketAddress.of(directory.resolve("control")));
            server.configureBlocking(false);
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the socket path for the engine's GATUN_FAULTS environment variable. */
    String socket() {
        return directory.resolve("control").toString();
    }

    /**
     * Waits for the started engine to connect, arms the faults and lets it proceed. Returns early if the engine exits
     * first.
     */
    void accept(final List<NativeCallFault> faults, final BooleanSupplier isRunning) {
        triggered.clear();
        final SocketChannel[] accepted = new SocketChannel[1];
        if (!Await.holdsWithin(
                Await.TIMEOUT,
                Duration.ofMillis(1),
                () -> (accepted[0] = server.accept()) != null || !isRunning.getAsBoolean())) {
            throw new AssertionError(
                    "the engine has no injector: the image may be from a different build than the tests");
        }
        if (accepted[0] == null) {
            return;
        }
        engine = accepted[0];
        listener = Thread.ofPlatform().name("faults").daemon().start(() -> listen(accepted[0]));
        arm(faults);
        write("go");
    }

    private void listen(final SocketChannel from) {
        try (BufferedReader lines = new BufferedReader(Channels.newReader(from, StandardCharsets.US_ASCII))) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                final String[] words = line.split(" ");
                switch (words[0]) {
                    case "seen" -> onNewCallSite.accept(new NativeCallSite(words[1], words[2]));
                    case "struck" -> triggered.add(new NativeCallSite(words[1], words[2]));
                    default -> responses.add(line);
                }
            }
        } catch (final IOException e) {
            responses.add("gone " + e.getMessage());
        }
        // Wake a thread that waits for a response, so that it notices that the engine has exited.
        responses.add("gone");
    }

    void arm(final List<NativeCallFault> faults) {
        triggered.clear();
        for (final NativeCallFault fault : faults) {
            command("arm " + fault.callSite().function() + " "
                    + fault.callSite().site() + " " + fault.errno()
                    + " " + fault.delayMs() + " "
                    + fault.times());
        }
    }

    void disarm() {
        command("disarm");
    }

    private void command(final String line) {
        responses.clear();
        write(line);
        try {
            if (responses.poll(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS) == null) {
                throw new AssertionError("the engine's injector does not respond");
            }
        } catch (final InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private void write(final String line) {
        try {
            engine.write(ByteBuffer.wrap((line + "\n").getBytes(StandardCharsets.US_ASCII)));
        } catch (final IOException e) {
            responses.add("gone");
        }
    }

    /** Waits until all messages of an engine that has exited have been read. */
    void awaitDisconnect() {
        try {
            if (listener != null) {
                listener.join();
            }
        } catch (final InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns the call sites at which faults have triggered since they were armed, in order. */
    List<NativeCallSite> triggered() {
        synchronized (triggered) {
            return List.copyOf(triggered);
        }
    }

    @Override
    public void close() {
        try {
            server.close();
            if (engine != null) {
                engine.close();
            }
            Files.deleteIfExists(directory.resolve("control"));
            Files.deleteIfExists(directory);
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
