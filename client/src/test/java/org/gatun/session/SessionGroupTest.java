package org.gatun.session;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.gatun.DeliveryGuarantee;
import org.gatun.Gatun;
import org.gatun.Group;
import org.gatun.client.CmapValue;
import org.gatun.client.CpgReason;
import org.gatun.ipc.api.CsError;
import org.junit.jupiter.api.Test;

/** Tests joining groups, and sending and receiving messages. */
class SessionGroupTest extends SessionTestBase {
    @Test
    void shouldBeAMemberWhenJoinReturns() {
        final RecordingListener recorded = new RecordingListener();
        try (Gatun gatun = polled(engine1);
                Group group = gatun.join("g", recorded)) {
            assertEquals(List.of("[1] +[1] -[]"), recorded.take());
            assertEquals(ONE, group.self());
            assertEquals(List.of(ONE), group.view().members());
            assertEquals(
                    Optional.of(CpgReason.JOIN),
                    Optional.ofNullable(group.view().reasons().get(ONE)));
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
        assertEquals(CpgReason.LEAVE, one.views.getLast().reasons().get(TWO));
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
