package org.gatun.engine.transport.udp;

import static org.junit.jupiter.api.Assertions.fail;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.gatun.engine.config.model.NodeEntry;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.transport.LocalInterface;

/** A test node: a UDP transport on the loopback interface, with a manual clock. */
final class UdpTestNode implements AutoCloseable {
    static final long MS = 1_000_000L;
    private static final int LOOPBACK_INDEX = 1;
    private static final AtomicInteger NEXT_PORT =
            new AtomicInteger((int) (ProcessHandle.current().pid() * 2 % 20_000));
    /**
     * TCP sockets that reserve the chosen port numbers against other JVMs running the same tests, until this JVM exits.
     */
    private static final List<ServerSocket> RESERVED = new CopyOnWriteArrayList<>();

    final RecordingTransportListener input = new RecordingTransportListener();
    final TotemSettings settings;
    final SocketTransport transport;
    final Arena arena = Arena.ofConfined();
    long nowNs;

    UdpTestNode(final TotemSettings settings) {
        this.settings = settings;
        transport = SocketTransport.create(settings);
        setInterfaceUp(true);
    }

    /** Sets the state of the interface, which takes effect with {@link #advance}. */
    UdpTestNode setInterfaceUp(final boolean up) {
        transport.setInterface(
                0, new LocalInterface(address(settings.localNode()), LOOPBACK_INDEX, up, /* needsJoin= */ false));
        return this;
    }

    static UdpTestNode unicast(final int nodeId, final int port, final NodeEntry... members) {
        final NodeEntry local = Stream.of(members)
                .filter(member -> member.nodeId() == nodeId)
                .findFirst()
                .orElseThrow();
        return new UdpTestNode(UdpTestSettings.unicast(local, port, List.of(members)));
    }

    static NodeEntry member(final int nodeId, final String address) {
        return new NodeEntry(0, nodeId, null, List.of(address), List.of(InetAddress.ofLiteral(address)), 1);
    }

    static InetAddress address(final NodeEntry member) {
        return member.addresses().getFirst();
    }

    /** Returns a port outside the ephemeral range such that both it and the port below it are free. */
    static int freePort() throws IOException {
        for (int attempt = 0; attempt < 1000; attempt++) {
            final int port = 10_000 + NEXT_PORT.getAndAdd(2) % 20_000;
            try {
                RESERVED.add(new ServerSocket(port));
                try (DatagramSocket upper = new DatagramSocket(port);
                        DatagramSocket lower = new DatagramSocket(port - 1)) {
                    if (upper.isBound() && lower.isBound()) {
                        return port;
                    }
                }
            } catch (final IOException e) {
                // In use: try the next port.
                continue;
            }
        }
        throw new IOException("no two neighbouring ports are free");
    }

    UdpTestNode start() {
        transport.start(input, nowNs);
        return advance(100);
    }

    /** Advances the clock and runs the timers that are due. */
    UdpTestNode advance(final long ms) {
        nowNs += ms * MS;
        transport.doWork(nowNs);
        return this;
    }

    /** Returns a frame whose first byte is {@code kind}. */
    MemorySegment frame(final int kind, final int length) {
        final MemorySegment frame = arena.allocate(length);
        for (int i = 0; i < length; i++) {
            frame.set(ValueLayout.JAVA_BYTE, i, (byte) (kind + i));
        }
        return frame;
    }

    void multicast(final int kind, final int length) {
        transport.multicast(frame(kind, length), 0, length);
    }

    void token(final int nodeId, final int kind, final int length) {
        transport.sendToken(nodeId, frame(kind, length), 0, length);
    }

    /** Polls until the given number of frames has been received. */
    void await(final int frames) {
        await("frames=" + frames, () -> input.frames.size() >= frames);
    }

    void await(final String what, final BooleanSupplier condition) {
        final long deadline = System.nanoTime() + 10_000 * MS;
        while (!condition.getAsBoolean()) {
            if (transport.receive(0, nowNs) == 0) {
                if (System.nanoTime() - deadline > 0) {
                    fail("timed out: " + what + ", frames so far=" + input.frames.size());
                }
                Thread.onSpinWait();
            }
        }
    }

    @Override
    public void close() {
        transport.close();
        arena.close();
    }
}
