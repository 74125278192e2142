package org.gatun.engine.runtime.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.List;
import org.gatun.engine.totem.GroupName;
import org.gatun.engine.totem.RingId;
import org.gatun.engine.totem.TestPacket;
import org.gatun.engine.totem.TotemGroupListener;
import org.gatun.engine.totem.pg.GroupCounters;
import org.gatun.engine.totem.pg.MessageUnpacker;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests fragmented messages around the end of a synchronisation, which the services detect only after the ring has
 * queued further deliveries.
 */
final class SynchronisationEndTest {
    private static final int SENDER = 2;
    private static final byte LAST_OF_SYNCHRONISATION = 0;

    private final Arena arena = Arena.ofShared();
    private final DeliveryQueue deliveries = new DeliveryQueue();
    private final List<String> seen = new ArrayList<>();
    private final Services services = new Services();
    private final MessageUnpacker unpacker = new MessageUnpacker(services, new GroupCounters());
    private final CommandQueue multicasts =
            new CommandQueue(arena, new RecordingSendQueue(), () -> unpacker.onSynchronisation(false));

    @BeforeEach
    void beginSynchronisation() {
        deliveries.onSynchronisation(true);
        deliveries.onConfigurationChange(false, new RingId(1, 8), new int[] {1, SENDER}, new int[0], new int[0]);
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
        deliveries.onPacket(new TestPacket(SENDER, packet.toByteArray()));
    }

    private void poll() {
        deliveries.deliverTo(unpacker, change -> multicasts.configurationReported(change.number()));
        deliveries.poll(100);
    }

    @Test
    void shouldDeliverFragmentsStartedBeforeServicesSawSyncEnd() {
        packet(0, 0, LAST_OF_SYNCHRONISATION);
        packet(1, 0, 5);
        poll();
        packet(0, 1, 6);
        poll();
        assertEquals(List.of("[0]", "[5, 6]"), seen);
    }

    @Test
    void shouldDeliverSyncMessageThatInterruptsFragmentedMessage() {
        packet(0, 0, LAST_OF_SYNCHRONISATION);
        packet(1, 0, 5);
        deliveries.onSynchronisation(true);
        deliveries.onConfigurationChange(false, new RingId(1, 12), new int[] {1, SENDER}, new int[0], new int[0]);
        packet(0, 0, LAST_OF_SYNCHRONISATION);
        packet(0, 1, 6);
        poll();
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
                multicasts.synchronisationComplete();
            }
        }

        @Override
        public void onConfigurationChange(
                final boolean transitional,
                final RingId ringId,
                final int[] members,
                final int[] left,
                final int[] joined) {
            // The membership does not change in these tests.
        }

        @Override
        public void onUnacknowledgedMessages() {}

        @Override
        public void onTokenSent() {
            throw new AssertionError("unexpected token callback");
        }
    }
}
