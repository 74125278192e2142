package org.gatun.engine.transport.libknet;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.gatun.engine.config.HostResolver;
import org.gatun.engine.config.TotemConfigReader;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.config.parser.ConfigFile;
import org.gatun.engine.config.parser.ConfigurationException;
import org.gatun.engine.totem.TransportListener;
import org.gatun.engine.transport.RingTransport;

/** A test node: a knet transport on 127.0.0.ID that records what it receives. Not thread-safe. */
public final class KnetNode implements AutoCloseable, TransportListener {
    static final String KEY = "key: " + "0123456789abcdef".repeat(10);
    public static final String ENCRYPTED = "crypto_cipher: aes256\ncrypto_hash: sha256\n" + KEY;
    private static final int MARK_LENGTH = 100;
    private static final int MARK_AT = 20;
    private static final long RESEND_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(30);
    private static final long PAUSE_NS = TimeUnit.MICROSECONDS.toNanos(200);

    final List<byte[]> frames = new ArrayList<>();
    final List<String> reports = new ArrayList<>();
    /** The libknet transport, or {@code null} if the node was given another transport. */
    final LibknetTransport transport;

    private final RingTransport wire;
    boolean recording = true;
    long received;
    private final Arena arena = Arena.ofShared();
    private final MemorySegment mark = arena.allocate(MARK_LENGTH);
    private int marks;

    KnetNode(final TotemSettings settings) {
        final LibknetTransport libknet = new LibknetTransport(settings, /* fallbackAllowed= */ true);
        this(libknet, libknet);
    }

    /** Creates a node on the given transport, which may be either knet implementation. */
    KnetNode(final RingTransport wire) {
        this(wire, null);
    }

    private KnetNode(final RingTransport wire, final LibknetTransport transport) {
        this.wire = wire;
        this.transport = transport;
        wire.start(this, System.nanoTime());
    }

    /**
     * Returns the settings of node {@code id} in a cluster of nodes 1 to {@code nodes}. Link 1 exists only if
     * {@code totem} configures it.
     */
    public static TotemSettings settings(
            final Path directory, final int id, final int nodes, final int port, final String totem) {
        final StringBuilder text = new StringBuilder(
                        "totem {\nversion: 2\nsecauth: off\ntoken: 1000\ntransport: knet\n")
                .append("interface {\nlinknumber: 0\nmcastport: ")
                .append(port)
                .append("\n}\n")
                .append(totem)
                .append("\n}\nnodelist {\n");
        for (int node = 1; node <= nodes; node++) {
            text.append("node {\nnodeid: ")
                    .append(node)
                    .append("\nring0_addr: 127.0.0.")
                    .append(node)
                    .append(totem.contains("linknumber: 1") ? "\nname: n" + node + "\nring1_addr: 127.0.1." + node : "")
                    .append("\n}\n");
        }
        try {
            final Path file = Files.writeString(directory.resolve("corosync" + id + ".conf"), text.append("}\n"));
            return new TotemConfigReader(ConfigFile.read(file), new OneAddress("127.0.0." + id)).read();
        } catch (final IOException | ConfigurationException e) {
            throw new AssertionError(e);
        }
    }

    /** Polls the nodes until the condition holds, and fails after 30 seconds. */
    static void await(final BooleanSupplier condition, final KnetNode... nodes) {
        final long end = System.nanoTime() + TIMEOUT_NS;
        while (!condition.getAsBoolean()) {
            assertTrue(System.nanoTime() - end < 0, "not within 30 s");
            for (final KnetNode node : nodes) {
                node.work();
            }
            // Yield the CPU to libknet's threads and the other nodes.
            LockSupport.parkNanos(PAUSE_NS);
        }
    }

    /** Asserts that a unique frame sent by the other node arrives at this node. */
    void assertReceivesFrom(final KnetNode other) {
        final byte[] frame = new byte[MARK_LENGTH];
        ByteBuffer.wrap(frame).putInt(MARK_AT, ++marks);
        final MemorySegment mark = MemorySegment.ofArray(frame);
        MemorySegment.copy(mark, 0, other.mark, 0, MARK_LENGTH);
        final long[] sentNs = {System.nanoTime() - RESEND_INTERVAL_NS};
        await(
                () -> {
                    if (System.nanoTime() - sentNs[0] >= RESEND_INTERVAL_NS) {
                        sentNs[0] = System.nanoTime();
                        other.wire.multicast(other.mark, 0, MARK_LENGTH);
                        other.wire.flush();
                    }
                    return frames.stream().anyMatch(received -> Arrays.equals(frame, received));
                },
                this,
                other);
        frames.clear();
        other.frames.clear();
    }

    boolean reaches(final int nodeId) {
        return wire.knetLinks().isReachable(nodeId);
    }

    void work() {
        wire.doWork(System.nanoTime());
        wire.receive(0, System.nanoTime());
        wire.flush();
    }

    MemorySegment segment(final byte[] bytes) {
        return arena.allocateFrom(ValueLayout.JAVA_BYTE, bytes);
    }

    @Override
    public void onFrame(final MemorySegment segment, final long offset, final int length, final long nowNs) {
        received++;
        if (recording) {
            frames.add(segment.asSlice(offset, length).toArray(ValueLayout.JAVA_BYTE));
        }
    }

    @Override
    public void onInterfaceChange(final boolean up, final long nowNs) {
        reports.add(up ? "up" : "down");
    }

    @Override
    public void close() {
        wire.close();
        arena.close();
    }

    /** A fake host with one address and no reverse DNS name. */
    private record OneAddress(String address) implements HostResolver {
        @Override
        public String nodeName() {
            return "host";
        }

        @Override
        public List<InetAddress> interfaceAddresses() {
            return List.of(InetAddress.ofLiteral(address));
        }

        @Override
        public List<InetAddress> resolve(final String name) {
            return List.of(InetAddress.ofLiteral(name));
        }

        @Override
        public String nameOf(final InetAddress unnamed) {
            return null;
        }
    }
}
