package org.gatun.engine.totem.pg;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import org.junit.jupiter.api.Test;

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
            assertTrue(node.layer.isSynchronising());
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
            node.layer.onConfigurationChange(true, node.ring.ringId(), node.ring.members(), new int[0], new int[0]);
            node.ring.sender().synchronising();
            assertTrue(node.layer.isSynchronising());
            node.run(300);
            assertEquals(0, node.messages.size());
            node.ring.synchronisationComplete();
            node.run(300);
            assertEquals(1, node.messages.size());
        }
    }
}
