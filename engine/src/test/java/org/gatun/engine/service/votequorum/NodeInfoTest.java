package org.gatun.engine.service.votequorum;

import java.lang.foreign.MemorySegment;
import java.util.Map;
import org.gatun.engine.totem.GroupName;
import org.gatun.ipc.message.Marshal;
import org.gatun.ipc.message.RequestHeader;
import org.junit.jupiter.api.Test;

/**
 * Tests node info messages that a correct engine never sends. Expected views list: quorate, expected votes, highest
 * expected, total votes, quorum.
 */
final class NodeInfoTest {
    private final InMemoryQuorumCluster ring =
            InMemoryQuorumCluster.of(3, Map.of()).start(1, 2, 3).ring(1, 2, 3);

    /** Delivers to node 1 a message from {@code from} claiming that node {@code id} has one vote. */
    private void deliverNodeInfo(final int from, final int id) {
        final MemorySegment message = MemorySegment.ofArray(new byte[VoteMessages.NODE_INFO_LENGTH]);
        RequestHeader.put(
                message, 0, VoteQuorumService.ID << 16 | VoteMessages.NODE_INFO, VoteMessages.NODE_INFO_LENGTH);
        Marshal.putInt(message, 16, id);
        Marshal.putInt(message, 20, 1);
        Marshal.putInt(message, 24, 3);
        ring.node(1)
                .manager()
                .onDeliver(
                        GroupName.SERVICES, from, message, 0, VoteMessages.NODE_INFO_LENGTH, /* foreignOrder= */ false);
    }

    @Test
    void shouldAcceptVotesOnlyFromTheNodeItself() {
        deliverNodeInfo(2, 4);
        ring.expect("yes 3 3 3 2", 1, 2, 3);
        deliverNodeInfo(4, 4);
        ring.expect("yes 4 4 4 3", 1);
    }

    @Test
    void shouldLimitNodeListToMaximumRingSize() {
        for (int id = 1000; id < 1390; id++) {
            deliverNodeInfo(id, id);
        }
        ring.expect("yes 384 384 384 193", 1);
    }

    @Test
    void shouldEvictDeadNodeWhenNodeListIsFull() {
        ring.ring(1, 2);
        for (int id = 1000; id < 1390; id++) {
            deliverNodeInfo(id, id);
        }
        ring.expect("yes 384 384 384 193", 1);
    }
}
