package org.gatun.impl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.gatun.DeliveryGuarantee;
import org.gatun.Gatun;
import org.gatun.Group;
import org.gatun.Member;
import org.gatun.client.CmapValue;
import org.gatun.client.CpgReason;
import org.gatun.ipc.api.CsError;
import org.junit.jupiter.api.Test;

/** Tests joining groups, and sending and receiving messages. */
class JoinedGroupTest extends DefaultGatunTestBase {
    @Test
    void shouldBeAMemberWhenJoinReturns() {
        final RecordingListener recorded = new RecordingListener();
        try (Gatun gatun = polled(engine1);
                Group group = gatun.join("g", recorded)) {
            assertEquals(List.of("[1] +[1] -[]"), recorded.take());
            assertEquals(new Member(1, PID, group.self().incarnation()), group.self());
            assertNotEquals(0, group.self().incarnation());
            assertEquals(List.of(group.self()), group.view().members());
            assertEquals(
                    Optional.of(CpgReason.JOIN),
                    Optional.ofNullable(group.view().reasons().get(group.self())));
        }
    }

    @Test
    void shouldKnowNoIncarnationsOnCorosync() {
        engine2.actAsCorosync(/* enabled= */ true);
        final List<Member> senders = new ArrayList<>();
        try (Gatun gatun1 = polled(engine1);
                Gatun gatun2 = polled(engine2)) {
            final Group group1 = gatun1.join("g", new RecordingListener());
            final Group group2 = gatun2.join("g", (from, _) -> senders.add(from));
            group1.send("a");
            pollAll(gatun1, gatun2);
            assertEquals(new Member(2, PID), group2.self());
            assertEquals(
                    List.of(new Member(1, PID), group2.self()), group2.view().members());
            assertEquals(List.of(new Member(1, PID)), senders);
            assertEquals(List.of(group1.self(), group2.self()), group1.view().members());
        }
    }

    @Test
    void shouldReportARestartDuringAGapAsLeaveAndJoin() {
        final RecordingListener recorded = new RecordingListener();
        try (Gatun gatun1 = polled(engine1);
                Gatun gatun2 = polled(engine2)) {
            final Group old = gatun2.join("g", new RecordingListener());
            final Group group = gatun1.join("g", recorded);
            final Member self = group.self();
            engine1.stop();
            pollAll(gatun1);
            old.close();
            final Group next = gatun2.join("g", new RecordingListener());
            engine1.start();
            while (recorded.views.getLast().gap().isEmpty()) {
                gatun1.poll(WAIT_TIMEOUT);
            }
            assertEquals(List.of(old.self()), recorded.views.getLast().left());
            assertEquals(List.of(next.self()), recorded.views.getLast().joined());
            assertEquals(self, group.self());
        }
    }

    @Test
    void shouldDeliverSameEventsToAllMembers() {
        final RecordingListener one = new RecordingListener();
        final RecordingListener two = new RecordingListener();
        try (Gatun gatun1 = polled(engine1);
                Gatun gatun2 = polled(engine2);
                Group group1 = gatun1.join("g", one)) {
            try (Group group2 = gatun2.join("g", two)) {
                group1.send("a");
                group2.send("b".getBytes(UTF_8));
                assertTrue(group1.offer(ByteBuffer.wrap("-c-".getBytes(UTF_8), 1, 1)));
                pollAll(gatun1, gatun2);
            }
            pollAll(gatun1, gatun2);
        }
        assertEquals(List.of("[1] +[1] -[]", "[1, 2] +[2] -[]", "1: a", "2: b", "1: c", "[1] +[] -[2]"), one.take());
        assertEquals(List.of("[1, 2] +[2] -[]", "1: a", "2: b", "1: c"), two.take());
        assertEquals(
                CpgReason.LEAVE,
                one.views.getLast().reasons().get(two.views.getFirst().joined().getFirst()));
    }

    @Test
    void shouldLetListenerKeepMessageBuffers() {
        final List<ByteBuffer> kept = new ArrayList<>();
        try (Gatun gatun = polled(engine1);
                Group group = gatun.join("g", (from, message) -> kept.add(message))) {
            group.send("first");
            group.send("second");
            pollAll(gatun);
        }
        assertEquals(
                List.of("first", "second"),
                kept.stream().map(message -> UTF_8.decode(message).toString()).toList());
    }

    @Test
    void shouldBlockSendButNotOfferUnderBackpressure() throws InterruptedException {
        final RecordingListener recorded = new RecordingListener();
        try (Gatun gatun = polled(engine1);
                Group group = gatun.join("g", recorded)) {
            cluster.failWith(CsError.TRY_AGAIN);
            assertFalse(group.offer("not sent"));
            final Thread sender = Thread.ofVirtual().start(() -> group.send("sent"));
            assertFalse(sender.join(Duration.ofMillis(50)));
            cluster.accept();
            assertTrue(sender.join(WAIT_TIMEOUT));
            pollAll(gatun);
            assertEquals(List.of("[1] +[1] -[]", "1: sent"), recorded.take());
            cluster.failWith(CsError.TOO_BIG);
            assertEquals(CsError.TOO_BIG, error(() -> group.send("too big")));
        }
    }

    @Test
    void shouldRejectJoiningSameGroupTwice() {
        try (Gatun gatun = threaded(engine1);
                Group group = gatun.join("g", new RecordingListener())) {
            assertEquals(CsError.EXIST, error(() -> gatun.join("g", new RecordingListener())));
            assertTrue(group.offer("still there"));
        }
        assertEquals(0, engine1.connections());
    }

    @Test
    void shouldRequestSafeDelivery() {
        try (Gatun gatun = polled(engine1);
                Group group = gatun.join("g", new RecordingListener());
                Group safe = gatun.join("safe", DeliveryGuarantee.SAFE, new RecordingListener())) {
            group.send("a");
            assertEquals(DeliveryGuarantee.AGREED, cluster.lastDelivery());
            safe.send("b");
            assertEquals(DeliveryGuarantee.SAFE, cluster.lastDelivery());
            // C corosync has no such key.
            assertEquals(DeliveryGuarantee.AGREED, safe.deliveryGuarantee());
            gatun.keys().set("runtime.safe_delivery", CmapValue.ofU8(1));
            assertEquals(DeliveryGuarantee.SAFE, safe.deliveryGuarantee());
            assertEquals(DeliveryGuarantee.AGREED, group.deliveryGuarantee());
            gatun.keys().set("runtime.safe_delivery", CmapValue.ofU8(0));
            assertEquals(DeliveryGuarantee.AGREED, safe.deliveryGuarantee());
        }
    }
}
