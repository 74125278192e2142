package org.gatun.engine.totem.pg;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.gatun.engine.config.model.TotemParametersBuilder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A sender with a full queue goes through configuration changes. It is its own old member; the new member is a receiver
 * that gets only the packets of the last ring, and that drops broken chains exactly as C corosync does.
 */
final class FragmentResendBufferTest {
    @ParameterizedTest(name = "messages of {0} bytes, {1} changes")
    @CsvSource({"100, 1", "1000, 1", "3000, 1", "3000, 3", "200000, 1", "200000, 6", "1048576, 4"})
    void shouldDeliverTheSameMessagesToOldAndNewMembers(final int length, final int changes) {
        // With few packets on each visit, later changes interrupt the restart of a long message.
        final TotemParametersBuilder slow = new TotemParametersBuilder(1).with("max_messages", 1);
        try (SingleNodeRing node = new SingleNodeRing(SingleNodeRing.NET_MTU, slow).started()) {
            final List<byte[]> sent = fillQueue(node, length);
            node.runUntilNextPacket();
            for (int i = 0; i < changes; i++) {
                node.gather();
                node.installRing();
            }
            final int deliveredBefore = node.messages.size();
            assertTrue(deliveredBefore < sent.size(), "the queue must not be empty yet");
            node.run(2000);

            final RecordingPacketReceiver newMember = new RecordingPacketReceiver();
            node.packets.forEach(newMember::packet);
            assertMessages(sent, node.messages);
            assertMessages(sent.subList(deliveredBefore, sent.size()), newMember.messages);
            assertEquals(0, newMember.counters.rxMsgDropped);
        }
    }

    /** The packet that is still in the packer must not be sent with the synchronisation, ahead of the queue. */
    @ParameterizedTest
    @CsvSource({"100", "1000"})
    void shouldKeepTheOrderWhenTheQueueIsFullAtAChange(final int length) {
        try (SingleNodeRing node = new SingleNodeRing().started()) {
            node.gather();
            final List<byte[]> sent = fillQueue(node, length);
            node.installRing();
            node.run(2000);
            assertMessages(sent, node.messages);
        }
    }

    private static List<byte[]> fillQueue(final SingleNodeRing node, final int length) {
        final Random random = new Random(length);
        final List<byte[]> sent = new ArrayList<>();
        while (true) {
            final byte[] message = new byte[length];
            random.nextBytes(message);
            if (!node.send(MemorySegment.ofArray(message), 0, length)) {
                return sent;
            }
            sent.add(message);
        }
    }

    private static void assertMessages(final List<byte[]> expected, final List<byte[]> actual) {
        assertEquals(expected.size(), actual.size());
        for (int i = 0; i < expected.size(); i++) {
            assertArrayEquals(expected.get(i), actual.get(i));
        }
    }
}
