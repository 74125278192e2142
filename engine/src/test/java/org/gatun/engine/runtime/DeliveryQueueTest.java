package org.gatun.engine.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.gatun.engine.config.model.TotemParameters;
import org.gatun.engine.config.model.TotemParametersBuilder;
import org.gatun.engine.service.ClientRequestDispatcher;
import org.gatun.engine.totem.GroupName;
import org.gatun.engine.totem.MessageKind;
import org.gatun.engine.totem.RingId;
import org.gatun.engine.totem.StubRingHost;
import org.gatun.engine.totem.TestPacket;
import org.gatun.engine.totem.TotemGroupListener;
import org.gatun.engine.totem.pg.GroupLayer;
import org.gatun.engine.totem.srp.SingleRing;
import org.gatun.engine.totem.srp.buffer.FramePool;
import org.gatun.engine.totem.srp.buffer.FramePool.PooledFrame;
import org.gatun.engine.totem.srp.state.RingCounters;
import org.gatun.engine.totem.srp.state.RingEventListener;
import org.gatun.engine.totem.srp.state.RingState;
import org.gatun.ipc.server.RequestRateLimit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a group layer and services that lag behind their ring of one node. */
final class DeliveryQueueTest {
    /** Long enough to count against the budget of the pool. */
    private static final int FRAME_LENGTH = FramePool.SMALL_SLOT + 1;

    private static final int SENDER = 2;
    private static final byte LAST_OF_SYNCHRONISATION = 0;

    private final Arena arena = Arena.ofShared();
    private final FramePool frames = new FramePool(arena);
    private final List<String> seen = new ArrayList<>();
    private final TotemParameters parameters = new TotemParametersBuilder(1).build(1);
    private final GroupLayer groups = new GroupLayer(arena, 1, parameters.netMtu());
    private final DeliveryQueue deliveries = new DeliveryQueue(groups, new NoClients(), _ -> {});
    private final StubRingHost host = new StubRingHost() {
        @Override
        public void multicast(final MemorySegment segment, final long offset, final int length) {}

        @Override
        public void sendToken(final int nodeId, final MemorySegment segment, final long offset, final int length) {}
    };
    private final SingleRing ring = new SingleRing(
            parameters,
            host,
            host,
            deliveries,
            new RingCounters(),
            new RingEventListener() {},
            StubRingHost.options(arena, _ -> 0));
    private long nowNs = 1_000_000_000L;

    @BeforeEach
    void beginSynchronisation() {
        groups.bind(ring, new Services(), new RingCounters());
        ring.start(nowNs);
        installRing();
        deliveries.drain();
    }

    /** Returns as soon as the ring has queued the configuration changes. */
    private void installRing() {
        ring.onInterfaceChange(/* up= */ true, nowNs);
        while (ring.state() != RingState.OPERATIONAL) {
            ring.doWork(nowNs += 1_000_000);
        }
    }

    private void run() {
        for (int i = 0; i < 1000; i++) {
            deliveries.beforeVisit();
            ring.doWork(nowNs += 1_000_000);
        }
    }

    private void send(final int value) {
        send(value, 1);
    }

    private void send(final int value, final int length) {
        final MemorySegment bytes = arena.allocate(length).fill((byte) value);
        assertTrue(groups.multicast(MessageKind.AGREED, GroupName.SERVICES, bytes, 0, length, bytes, 0, 0));
    }

    @AfterEach
    void close() {
        arena.close();
    }

    /** Delivers a packet that holds either a whole service message or one of its two fragments. */
    private void packet(final int fragmented, final int continuation, final int value) {
        final ByteArrayOutputStream piece = new ByteArrayOutputStream();
        if (continuation == 0) {
            piece.writeBytes(new byte[] {1, 0, (byte) GroupName.SERVICES.length(), 0});
            for (int i = 0; i < GroupName.SERVICES.length(); i++) {
                piece.write(GroupName.SERVICES.byteAt(i));
            }
        }
        piece.write(value);
        final byte[] bytes = piece.toByteArray();
        final ByteArrayOutputStream packet = new ByteArrayOutputStream();
        packet.writeBytes(
                new byte[] {0, 0, 0, 0, (byte) fragmented, (byte) continuation, 1, 0, (byte) bytes.length, 0});
        packet.writeBytes(bytes);
        final TestPacket received = new TestPacket(SENDER, packet.toByteArray());
        final PooledFrame frame = frames.allocate(FRAME_LENGTH);
        received.copyTo(frame, 0, received.length());
        frame.setLength(received.length());
        deliveries.onPacket(frame);
        // The ring frees its frames when it installs the next one.
        frame.free();
    }

    @Test
    void shouldDeliverEventsInOrder() {
        packet(0, 0, 1);
        deliveries.onTokenSent();
        packet(0, 0, 2);
        assertEquals(List.of(), seen);
        deliveries.drain();
        assertEquals(List.of("[1]", "token", "[2]"), seen);
        assertTrue(deliveries.isEmpty());
    }

    @Test
    void shouldDeliverTheOldestEventsWhenQueueIsFull() {
        final int[] values = IntStream.range(0, DeliveryQueue.SLOTS + 100)
                .map(i -> 1 + i % 127)
                .toArray();
        IntStream.of(values).forEach(value -> packet(0, 0, value));
        assertEquals(100, seen.size());
        deliveries.drain();
        assertEquals(IntStream.of(values).mapToObj(value -> "[" + value + "]").toList(), seen);
    }

    @Test
    void shouldKeepAFrameThatTheRingHasFreedUntilItIsDelivered() {
        final int slots = frames.remaining(FRAME_LENGTH);
        packet(0, 0, 1);
        packet(0, 0, 2);
        assertEquals(slots - 2, frames.remaining(FRAME_LENGTH));
        deliveries.drain();
        assertEquals(List.of("[1]", "[2]"), seen);
        assertEquals(slots, frames.remaining(FRAME_LENGTH));
    }

    @Test
    void shouldKeepOlderMessagesOutOfASynchronisation() {
        send(LAST_OF_SYNCHRONISATION);
        run();
        installRing();
        send(1);
        deliveries.drain();
        send(2);
        run();
        assertEquals(List.of("[0]", "[2]"), seen);
        send(LAST_OF_SYNCHRONISATION);
        run();
        assertEquals(List.of("[0]", "[2]", "[0]", "[1]"), seen);
    }

    @Test
    void shouldIgnoreTheEndOfASupersededSynchronisation() {
        installRing();
        groups.synchronisationComplete();
        send(1);
        deliveries.drain();
        send(2);
        run();
        assertEquals(List.of("[2]"), seen);
        groups.synchronisationComplete();
        send(3);
        run();
        assertEquals(List.of("[2]", "[1]", "[3]"), seen);
    }

    /** The message is pending in the packer, as a whole or with its last fragment. */
    @ParameterizedTest
    @ValueSource(ints = {1, 250})
    void shouldKeepTheOrderOfASupersededSynchronisation(final int length) {
        installRing();
        send(1, parameters.netMtu() - 100);
        send(2, length);
        groups.synchronisationComplete();
        deliveries.drain();
        send(3);
        run();
        assertEquals(
                List.of('1', '2', '3'),
                seen.stream().map(message -> message.charAt(1)).toList());
    }

    @Test
    void shouldCancelTheTokenHoldForMessagesThatHaveWaitedForASynchronisation() {
        installRing();
        groups.synchronisationComplete();
        send(1);
        run();
        groups.synchronisationComplete();
        for (int i = 0; i < 10; i++) {
            deliveries.beforeVisit();
            ring.doWork(nowNs);
        }
        assertEquals(List.of("[1]"), seen);
    }

    @Test
    void shouldDeliverFragmentsStartedBeforeServicesSawSyncEnd() {
        packet(0, 0, LAST_OF_SYNCHRONISATION);
        packet(1, 0, 5);
        deliveries.drain();
        packet(0, 1, 6);
        deliveries.drain();
        assertEquals(List.of("[0]", "[5, 6]"), seen);
    }

    @Test
    void shouldDeliverSyncMessageThatInterruptsFragmentedMessage() {
        packet(0, 0, LAST_OF_SYNCHRONISATION);
        packet(1, 0, 5);
        deliveries.onSynchronisation();
        deliveries.onConfigurationChange(
                /* transitional= */ false, new RingId(1, 12), new int[] {1, SENDER}, new int[0], new int[0]);
        packet(0, 0, LAST_OF_SYNCHRONISATION);
        packet(0, 1, 6);
        deliveries.drain();
        assertEquals(List.of("[0]", "[0]", "[5, 6]"), seen);
    }

    /** Completes the synchronisation when its last message is delivered. */
    private final class Services implements TotemGroupListener {
        @Override
        public void onDeliver(
                final GroupName group,
                final int nodeId,
                final MemorySegment message,
                final long offset,
                final int length,
                final boolean foreignOrder) {
            final List<Byte> bytes = new ArrayList<>();
            for (int i = 0; i < length; i++) {
                bytes.add(message.get(ValueLayout.JAVA_BYTE, offset + i));
            }
            seen.add(bytes.toString());
            if (bytes.getFirst() == LAST_OF_SYNCHRONISATION) {
                groups.synchronisationComplete();
            }
        }

        @Override
        public void onConfigurationChange(
                final boolean transitional,
                final RingId ringId,
                final int[] members,
                final int[] left,
                final int[] joined) {}

        @Override
        public void onUnconfirmedMessages() {}

        @Override
        public void onTokenSent() {
            seen.add("token");
        }
    }

    private static final class NoClients implements ClientServer {
        @Override
        public void setDispatcher(final ClientRequestDispatcher dispatcher) {}

        @Override
        public void wakeClients() {}

        @Override
        public void setRate(final int serviceId, final RequestRateLimit rate) {}

        @Override
        public void open(final int serviceId, final String socketName) {}

        @Override
        public void close(final int serviceId) {}

        @Override
        public int doWork(final long nowNs) {
            return 0;
        }
    }
}
