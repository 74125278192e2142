package org.gatun.engine.transport.udp;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.gatun.engine.AllocationAssertions;
import org.gatun.engine.DaemonJvmExtension;
import org.gatun.engine.config.model.NodeEntry;
import org.gatun.engine.totem.TransportListener;
import org.gatun.engine.transport.CountingTransportListener;
import org.gatun.engine.transport.LocalInterface;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Checks that sending and receiving allocate nothing. */
@Timeout(value = 1, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class UdpAllocationTest {
    private static final int ROUNDS = 5_000;

    @Test
    @ExtendWith(DaemonJvmExtension.class)
    void shouldAllocateNothingWhenSendingAndReceiving() throws IOException {
        final int port = UdpTestNode.freePort();
        final CountingTransportListener input = new CountingTransportListener();
        try (Arena arena = Arena.ofConfined();
                SocketTransport one = transport(1, port, input);
                SocketTransport two = transport(2, port, input)) {
            final MemorySegment frame = arena.allocate(1410);
            AllocationAssertions.assertNone(() -> run(one, two, frame, input, ROUNDS));
            assertEquals(0, two.rxDropped());
        }
    }

    private static SocketTransport transport(final int nodeId, final int port, final TransportListener input) {
        final List<NodeEntry> members = List.of(UdpTestNode.member(1, "127.0.0.1"), UdpTestNode.member(2, "127.0.0.2"));
        final NodeEntry local = members.get(nodeId - 1);
        final SocketTransport transport = SocketTransport.create(UdpTestSettings.unicast(local, port, members));
        transport.setInterface(
                0, new LocalInterface(UdpTestNode.address(local), 1, /* up= */ true, /* needsJoin= */ false));
        transport.start(input, 0);
        transport.doWork(100 * UdpTestNode.MS);
        return transport;
    }

    private static void run(
            final SocketTransport one,
            final SocketTransport two,
            final MemorySegment frame,
            final CountingTransportListener input,
            final int rounds) {
        for (int i = 0; i < rounds; i++) {
            final long expected = input.frames() + 2;
            one.multicast(frame, 0, 1410);
            one.sendToken(2, frame, 10, 73);
            one.flush();
            while (input.frames() < expected) {
                two.receive(0, i);
            }
            two.doWork(i);
        }
    }
}
