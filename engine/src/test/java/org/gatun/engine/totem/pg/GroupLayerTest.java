package org.gatun.engine.totem.pg;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.util.stream.IntStream;
import org.gatun.engine.totem.SendQueueLevel;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class GroupLayerTest {
    /** At this frame size, the send queue has more places than the pool has large slots. */
    @Test
    void shouldSynchroniseWhileOrdinaryMessagesFillTheFramePool() {
        try (SingleNodeRing node = new SingleNodeRing(1900).started()) {
            final MemorySegment message = MemorySegment.ofArray(new byte[1800]);
            node.gather();
            while (node.send(message, 0, 1800)) {
                continue;
            }
            node.run(1000);
            assertTrue(node.layer.available() > 0);
            assertTrue(node.send(message, 16, 0));
            node.run(300);
            assertEquals(1, node.messages.size());
        }
    }

    /** A full delivery queue runs the services while a ring is being installed, after the token visit has begun. */
    @Test
    void shouldKeepAPendingMessageOutOfTheSynchronisation() {
        try (SingleNodeRing node = new SingleNodeRing().started()) {
            assertTrue(node.send(MemorySegment.ofArray(new byte[32]), 16, 16));
            node.layer.onConfigurationChange(
                    /* transitional= */ true, node.ring.ringId(), node.ring.members(), new int[0], new int[0]);
            node.ring.sender().synchronising();
            node.run(300);
            assertEquals(0, node.messages.size());
            node.completeSynchronisation();
            node.run(300);
            assertEquals(1, node.messages.size());
        }
    }

    /** A rejected multicast has no response, so the level must stop the clients before a reservation fails. */
    @ParameterizedTest
    @ValueSource(ints = {410, 1410, 1900, 8910, 65_446})
    void shouldQueueWhatCannotBeRetriedAfterClientsHaveBeenStopped(final int netMtu) {
        try (SingleNodeRing node = new SingleNodeRing(netMtu).started()) {
            final MemorySegment message = MemorySegment.ofArray(new byte[1 << 20]);
            int sent = 0;
            for (; node.layer.queueLevel() != SendQueueLevel.CRITICAL; sent++) {
                assertTrue(node.send(message, 0, 300));
            }
            assertEquals(1, node.layer.reserve(300));
            for (; node.layer.available() > 0; sent++) {
                assertTrue(node.send(message, 0, 300));
            }
            assertEquals(0, node.layer.reserve(300));
            for (int i = 0; i < 4096; i++, sent++) {
                assertTrue(node.sendInNewPacket(message, 168));
            }
            assertTrue(node.send(message, 0, 1 << 20));
            node.run(5000);
            assertEquals(sent + 1, node.messages.size());
            assertEquals(SendQueueLevel.LOW, node.layer.queueLevel());
        }
    }

    /** Each of these messages takes a slot of 64 KiB. */
    @Test
    void shouldLimitTheQueueByItsMemory() {
        try (SingleNodeRing node = new SingleNodeRing(65_446).started()) {
            final MemorySegment message = MemorySegment.ofArray(new byte[2000]);
            for (int round = 0; round < 2; round++) {
                int sent = 0;
                while (sent < 1000 && node.sendInNewPacket(message, 2000)) {
                    sent++;
                }
                assertEquals(194, sent);
                node.run(1000);
            }
        }
    }

    @Test
    void shouldSendWhatIsLeftOfASynchronisationAfterTheOlderMessages() {
        final int length = 1000;
        try (SingleNodeRing node = new SingleNodeRing().started()) {
            node.gather();
            assertTrue(node.send(MemorySegment.ofArray(new byte[length]), 0, length));
            node.run(1000);
            for (int i = 1; i <= 20; i++) {
                assertTrue(node.send(MemorySegment.ofArray(new byte[length + i]), 0, length + i));
            }
            node.completeSynchronisation();
            node.run(300);
            assertEquals(
                    IntStream.rangeClosed(length, length + 20).boxed().toList(),
                    node.messages.stream().map(message -> message.length).toList());
        }
    }

    /** The counts end the token visit before, at and after the last complete packet. */
    @Test
    void shouldLoseNothingWhereverASynchronisationEnds() {
        final MemorySegment message = MemorySegment.ofArray(new byte[160]);
        for (int count = 130; count <= 200; count += 5) {
            try (SingleNodeRing node = new SingleNodeRing().started()) {
                node.gather();
                node.run(1000);
                for (int i = 0; i < count; i++) {
                    assertTrue(node.send(message, 0, 160));
                }
                node.runUntilNextPacket();
                assertTrue(node.send(message, 0, 160));
                node.completeSynchronisation();
                node.run(300);
                node.gather();
                node.run(1000);
                assertTrue(node.send(message, 0, 160));
                node.run(300);
                assertEquals(count + 2, node.messages.size());
            }
        }
    }
}
