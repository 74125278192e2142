package org.gatun.engine.service.cpg;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.gatun.engine.AllocationAssertions;
import org.gatun.engine.DaemonJvmExtension;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.service.FakeClientRegistry;
import org.gatun.engine.service.ServiceManager;
import org.gatun.engine.service.TestConnection;
import org.gatun.engine.service.TestNode;
import org.gatun.engine.service.TestRing;
import org.gatun.engine.service.stats.StatisticsMap;
import org.gatun.engine.totem.GroupName;
import org.gatun.engine.totem.MessageKind;
import org.gatun.engine.totem.QuorumRule;
import org.gatun.engine.totem.RingId;
import org.gatun.engine.totem.SendQueueLevel;
import org.gatun.engine.totem.TotemGroupSender;
import org.gatun.ipc.message.CpgMessages;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(DaemonJvmExtension.class)
final class CpgAllocationTest {
    private static final int MESSAGES = 100_000;
    private static final int NAME_BLOCKS = 7;

    /** A single-node ring that buffers one message and delivers it on the next call of {@link #deliver}. */
    private static final class LoopbackRing implements TotemGroupSender {
        private final MemorySegment buffer = Arena.ofAuto().allocate(8192);
        private ServiceManager manager;
        private GroupName pending;
        private int length;
        private boolean tokenCallback;

        @Override
        public int localNodeId() {
            return 1;
        }

        @Override
        public boolean multicast(
                final MessageKind kind,
                final GroupName group,
                final MemorySegment head,
                final long headOffset,
                final int headLength,
                final MemorySegment body,
                final long bodyOffset,
                final int bodyLength) {
            MemorySegment.copy(head, headOffset, buffer, 5, headLength);
            MemorySegment.copy(body, bodyOffset, buffer, 5 + headLength, bodyLength);
            pending = group;
            length = headLength + bodyLength;
            return true;
        }

        boolean deliver() {
            if (pending == null && !tokenCallback) {
                return false;
            }
            if (pending != null) {
                final GroupName group = pending;
                pending = null;
                manager.onDeliver(group, 1, buffer, 5, length, /* foreignOrder= */ false);
            }
            if (tokenCallback) {
                tokenCallback = false;
                manager.onTokenSent();
            }
            return true;
        }

        @Override
        public void sendDatagram(
                final int nodeId,
                final MemorySegment head,
                final int headLength,
                final MemorySegment body,
                final long bodyOffset,
                final int bodyLength) {
            MemorySegment.copy(head, 0, buffer, 5, headLength);
            MemorySegment.copy(body, bodyOffset, buffer, 5 + headLength, bodyLength);
            manager.onDatagram(1, buffer, 5, headLength + bodyLength);
        }

        @Override
        public int reserve(final int bodyBytes) {
            return 1;
        }

        @Override
        public void release(final int units) {
            assertEquals(1, units);
        }

        @Override
        public SendQueueLevel queueLevel() {
            return SendQueueLevel.LOW;
        }

        @Override
        public void synchronisationComplete() {
            assertTrue(pending == null);
        }

        @Override
        public void requestTokenCallback() {
            tokenCallback = true;
        }

        @Override
        public void updateQuorumRule(final QuorumRule rule) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void forceGather() {
            throw new UnsupportedOperationException();
        }
    }

    @Test
    void shouldAllocateNothingPerMessageWhenWarm() {
        assertSendsWithoutAllocation(startRing(), "group");
    }

    @Test
    void shouldAllocateNothingPerMessageWhenOtherClientsChooseCollidingNames() {
        final LoopbackRing loop = startRing();
        for (int i = 1; i < 1 << NAME_BLOCKS; i++) {
            join(loop, collidingName(i));
        }
        assertSendsWithoutAllocation(loop, collidingName(0));
    }

    @Test
    void shouldAllocateNothingPerDatagram() {
        final LoopbackRing loop = startRing();
        final TestConnection client = join(loop, "group");
        final MemorySegment enable = CpgClient.enableRequest();
        loop.manager.dispatcher().request(CpgService.ID, client, enable, 0, CpgMessages.ENABLE_LENGTH);
        client.discardEvents();
        final MemorySegment datagram = Arena.ofAuto().allocate(CpgMessages.DATAGRAM_DATA + 4);
        datagram.copyFrom(CpgClient.datagramRequest(1, "vote", 4));
        send(loop, client, datagram);
        AllocationAssertions.assertNone(() -> send(loop, client, datagram));
        assertTrue(client.discarded() > MESSAGES);
    }

    /** Returns one of many names that have the same {@code ByteBuffer} hash code. */
    private static String collidingName(final int number) {
        final StringBuilder name = new StringBuilder();
        for (int block = 0; block < NAME_BLOCKS; block++) {
            name.append((number >> block & 1) == 0 ? "aA" : "BB");
        }
        return name.toString();
    }

    private static LoopbackRing startRing() {
        final LoopbackRing loop = new LoopbackRing();
        final TestNode environment = new TestNode(new TestRing(), 1);
        loop.manager = new ServiceManager(
                loop,
                new FakeClientRegistry(),
                new ConfigMap(),
                environment,
                environment,
                new StatisticsMap(),
                () -> 0);
        loop.manager.load(new CpgService());
        loop.manager.onConfigurationChange(
                /* transitional= */ true, new RingId(1, 4), new int[0], new int[0], new int[0]);
        loop.manager.onConfigurationChange(
                /* transitional= */ false, new RingId(1, 4), new int[] {1}, new int[0], new int[] {1});
        drain(loop);
        return loop;
    }

    private static TestConnection join(final LoopbackRing loop, final String group) {
        final TestConnection client = new TestConnection(10);
        loop.manager.dispatcher().connected(CpgService.ID, client);
        final MemorySegment request = Arena.ofAuto().allocate(CpgMessages.JOIN_LENGTH);
        CpgMessages.putJoin(request, 0, CpgClient.bytes(group), 10, 0);
        loop.manager.dispatcher().request(CpgService.ID, client, request, 0, CpgMessages.JOIN_LENGTH);
        drain(loop);
        return client;
    }

    private static void assertSendsWithoutAllocation(final LoopbackRing loop, final String group) {
        final TestConnection client = join(loop, group);
        client.discardEvents();
        final MemorySegment multicast = Arena.ofAuto().allocate(CpgMessages.MULTICAST_DATA + 64);
        CpgMessages.putMulticastHead(multicast, 0, 64);
        send(loop, client, multicast);

        final long discardedBefore = client.discarded();
        AllocationAssertions.assertNone(() -> send(loop, client, multicast));
        assertEquals(0, (client.discarded() - discardedBefore) % ((CpgMessages.DELIVER_DATA + 64L) * MESSAGES));
        assertTrue(client.discarded() > discardedBefore);
    }

    private static void send(final LoopbackRing loop, final TestConnection client, final MemorySegment multicast) {
        for (int i = 0; i < MESSAGES; i++) {
            loop.manager.dispatcher().request(CpgService.ID, client, multicast, 0, CpgMessages.MULTICAST_DATA + 64);
            loop.deliver();
        }
    }

    private static void drain(final LoopbackRing loop) {
        boolean busy = true;
        while (busy) {
            busy = loop.deliver();
        }
    }
}
