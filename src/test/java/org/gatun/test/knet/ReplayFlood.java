package org.gatun.test.knet;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.gatun.test.hosts.Datagram;
import org.gatun.test.hosts.DatagramCapture;
import org.gatun.test.hosts.HostThread;
import org.gatun.test.hosts.SwitchedNetwork;

/**
 * An attacker without the key who resends an old recording and the current traffic of three hosts, until it is closed.
 * Its thread waits for the engines to read each batch, so the flood does not overflow their sockets. Thread-safe.
 */
final class ReplayFlood implements AutoCloseable {
    private static final int BATCH = 1000;
    /** The next batch waits until no socket has more bytes than this in its receive queue. */
    private static final long BACKLOG_MAX = 64 * 1024;

    private static final long POLL_NS = 1_000_000;

    private final SwitchedNetwork network;
    private final List<HostThread> hosts;
    private final DatagramCapture capture;
    private final Consumer<List<Datagram>> observer;
    private final Random random = new Random(1);
    private final AtomicLong injected = new AtomicLong();
    private final CompletableFuture<Void> done;
    private volatile boolean closed;

    private enum Attack {
        IN_ORDER,
        REORDERED,
        /** To the sender, from the receiver's address. */
        REFLECTED,
        /** To the third node. */
        REDIRECTED,
        /** From the third node's address. */
        SPOOFED,
        OTHER_LINK,
        TRUNCATED
    }

    /**
     * Starts the flood, and ends any running capture.
     *
     * @param observer receives all that the hosts send meanwhile, on the flood's thread
     */
    ReplayFlood(
            final SwitchedNetwork network, final List<Datagram> recording, final Consumer<List<Datagram>> observer) {
        this.network = network;
        this.observer = observer;
        hosts = network.hosts().stream().map(HostThread::new).toList();
        capture = network.startCapture();
        done = CompletableFuture.runAsync(
                () -> run(recording), Thread.ofPlatform().daemon().name("replay-flood")::start);
    }

    /** Returns the number of datagrams sent so far. Throws the flood's exception if it has failed. */
    long injected() {
        done.getNow(null);
        return injected.get();
    }

    private void run(final List<Datagram> recording) {
        final Attack[] attacks = Attack.values();
        for (int pass = 0; !closed; pass++) {
            final Attack attack = attacks[pass % attacks.length];
            final List<Datagram> datagrams = new ArrayList<>(recording);
            if (attack == Attack.REORDERED) {
                Collections.shuffle(datagrams, random);
            }
            for (int start = 0; start < datagrams.size() && !closed; start += BATCH) {
                datagrams
                        .subList(start, Math.min(start + BATCH, datagrams.size()))
                        .forEach(old -> inject(attack, old));
                final List<Datagram> current = capture.drain();
                observer.accept(current);
                current.reversed().stream()
                        .limit(BATCH)
                        .forEach(fresh -> inject(attacks[random.nextInt(attacks.length)], fresh));
                while (!closed && hosts.stream().anyMatch(host -> host.call(ReplayFlood::hasBacklog))) {
                    LockSupport.parkNanos(POLL_NS);
                }
            }
        }
        observer.accept(capture.drain());
    }

    private void inject(final Attack attack, final Datagram datagram) {
        final int from = datagram.from();
        final int to = datagram.to();
        final int third = 1 + 2 + 3 - from - to;
        network.inject(
                switch (attack) {
                    case IN_ORDER, REORDERED -> datagram;
                    case REFLECTED -> datagram.between(to, from);
                    case REDIRECTED -> datagram.between(from, third);
                    case SPOOFED -> datagram.between(third, to);
                    case OTHER_LINK -> {
                        // Link 1 uses IPv6 and the port after that of link 0.
                        final int port = datagram.destinationPort() + (datagram.ipv6() ? -1 : 1);
                        yield new Datagram(from, to, !datagram.ipv6(), port, port, datagram.payload());
                    }
                    case TRUNCATED -> datagram.truncated(random.nextInt(Math.max(1, datagram.payload().length)));
                });
        injected.incrementAndGet();
    }

    /** Reads the column {@code tx_queue:rx_queue} of the UDP sockets in the calling thread's namespace. */
    private static boolean hasBacklog() throws IOException {
        for (final String table : List.of("udp", "udp6")) {
            if (Files.readAllLines(Path.of("/proc/thread-self/net", table)).stream()
                    .skip(1)
                    .anyMatch(line -> Long.parseLong(line.strip().split(" +")[4].split(":")[1], 16) > BACKLOG_MAX)) {
                return true;
            }
        }
        return false;
    }

    @Override
    public void close() {
        closed = true;
        try {
            done.join();
        } finally {
            network.stopCapture();
            hosts.forEach(HostThread::close);
        }
    }
}
