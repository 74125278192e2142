package org.gatun.impl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.gatun.Gatun;
import org.gatun.Group;
import org.gatun.GroupListener;
import org.gatun.Member;
import org.gatun.QuorumState;
import org.gatun.Votes;
import org.gatun.Watch;
import org.gatun.client.CpgReason;
import org.gatun.ipc.api.CsError;
import org.junit.jupiter.api.Test;

/** Tests the quorum state, and its order relative to views and messages. */
class DefaultClusterQuorumTest extends DefaultGatunTestBase {
    @Test
    void shouldReportQuorumChanges() {
        final List<QuorumState> recorded = new ArrayList<>();
        try (Gatun gatun = polled(engine1)) {
            final Watch watch = gatun.quorum().watch(recorded::add);
            engine1.loseQuorum();
            assertFalse(gatun.quorum().await(Duration.ofMillis(20)));
            assertTrue(gatun.quorum().await(state -> state.nodeIds().equals(List.of(1)), WAIT_TIMEOUT));
            engine1.gainQuorum();
            gatun.quorum().await();
            pollAll(gatun);
            engine1.stop();
            pollAll(gatun);
            watch.close();
            assertEquals(
                    List.of(
                            new QuorumState(/* isQuorate= */ true, List.of(1)),
                            new QuorumState(/* isQuorate= */ false, List.of(1)),
                            new QuorumState(/* isQuorate= */ true, List.of(1)),
                            new QuorumState(/* isQuorate= */ false, List.of())),
                    recorded);
        }
    }

    @Test
    void shouldReturnQuorumStateImmediatelyWithZeroTimeout() {
        for (final boolean isPolled : List.of(true, false)) {
            try (Gatun gatun = engine1.startInstance(WAIT_TIMEOUT, isPolled)) {
                assertTrue(gatun.quorum().await(Duration.ZERO));
                engine1.loseQuorum();
                assertFalse(gatun.quorum().await(Duration.ZERO));
                engine1.stop();
                final long startNs = System.nanoTime();
                assertFalse(gatun.quorum().await(Duration.ZERO));
                assertTrue(
                        System.nanoTime() - startNs < TimeUnit.MILLISECONDS.toNanos(900),
                        "await(ZERO) must not wait for an engine");
                engine1.start();
                engine1.gainQuorum();
            }
        }
    }

    /** The builder's connect timeout applies only to calls without a timeout of their own. */
    @Test
    void shouldAwaitQuorumAlsoWithoutAnEngine() {
        final Duration moment = Duration.ofMillis(50);
        try (Gatun gatun = engine1.startPolledInstance(moment)) {
            engine1.stop();
            assertFalse(gatun.quorum().await(moment.multipliedBy(2)));
            startLater(moment.multipliedBy(2));
            gatun.quorum().await();
            cluster.failWith(CsError.ACCESS);
            assertEquals(CsError.ACCESS, error(() -> gatun.quorum().await()));
        }
    }

    private void startLater(final Duration pause) {
        later(pause, engine1::start);
    }

    private static void later(final Duration pause, final Runnable action) {
        CompletableFuture.delayedExecutor(pause.toMillis(), TimeUnit.MILLISECONDS)
                .execute(action);
    }

    /** The engine reports joins and leaves to groups before it has counted votes. */
    @Test
    void shouldDeliverViewWithQuorumStateOfItsRing() {
        final RecordingListener recorded = new RecordingListener();
        try (Gatun gatun1 = polled(engine1);
                Gatun gatun2 = polled(engine2)) {
            final Group group = joinBoth(gatun1, recorded, gatun2);
            engine1.startSync();
            engine2.stop();
            later(Duration.ofMillis(50), () -> engine1.loseQuorum());
            pollAll(gatun1);
            assertEquals(List.of("[1] +[] -[2]"), recorded.take());
            assertEquals(List.of(true, true, false), recorded.quorum());
            engine1.gainQuorum();
            pollAll(gatun1);
            assertEquals(List.of("[1] quorate"), recorded.take());
            assertTrue(group.view().isQuorate());
        }
    }

    /**
     * After a brief partition, the engine reports that the other side left and then that it joined. No view may show a
     * member alone.
     */
    @Test
    void shouldDeliverOneViewPerRingChange() {
        final RecordingListener recorded = new RecordingListener();
        try (Gatun gatun1 = polled(engine1);
                Gatun gatun2 = polled(engine2)) {
            joinBoth(gatun1, recorded, gatun2);
            engine1.gather();
            engine2.stop();
            pollAll(gatun1);
            engine2.start();
            pollAll(gatun2, gatun1);
            assertEquals(List.of(), recorded.take(), "the engine has not delivered the remaining events yet");
            engine1.form();
            pollAll(gatun1);
            assertEquals(List.of("[1, 2] +[2] -[2]"), recorded.take());
            assertEquals(List.of(true, true, true), recorded.quorum());
            assertEquals(
                    Map.of(recorded.views.get(1).members().getLast(), CpgReason.NODE_UP),
                    recorded.views.getLast().reasons());
        }
    }

    /** The partition may have healed before the listener learns of it. */
    @Test
    void shouldGiveSlowListenerQuorumStateOfEachView() {
        final MemoryCluster.Engine engine3 = cluster.engine(3);
        final RecordingListener recorded = new RecordingListener();
        try (Gatun gatun1 = polled(engine1);
                Gatun gatun2 = polled(engine2);
                Gatun gatun3 = polled(engine3)) {
            joinBoth(gatun1, recorded, gatun2);
            gatun3.join("g", new RecordingListener());
            engine1.startSync();
            engine2.stop();
            engine1.loseQuorum();
            // The next ring forms before the votes are counted.
            engine1.startSync();
            engine3.stop();
            engine3.start();
            pollAll(gatun3);
            engine1.loseQuorum();
            engine1.startSync();
            engine2.start();
            pollAll(gatun2);
            engine1.gainQuorum();
            engine3.stop();
            pollAll(gatun1);
            assertEquals(
                    List.of(
                            "[1, 2, 3] +[3] -[]",
                            "[1, 3] +[] -[2]",
                            "[1] +[] -[3]",
                            "[1, 3] +[3] -[]",
                            "[1, 2, 3] +[2] -[]",
                            "[1, 2] +[] -[3]"),
                    recorded.take());
            assertEquals(List.of(true, true, true, false, false, false, true, true), recorded.quorum());
        }
    }

    @Test
    void shouldWaitForLateQuorumStateOnceForAllGroups() {
        final List<RecordingListener> recorded = List.of(
                new RecordingListener(), new RecordingListener(), new RecordingListener(), new RecordingListener());
        try (Gatun gatun1 = polled(engine1);
                Gatun gatun2 = polled(engine2)) {
            for (int i = 0; i < recorded.size(); i++) {
                gatun1.join("g" + i, recorded.get(i));
                gatun2.join("g" + i, new RecordingListener());
            }
            pollAll(gatun1);
            recorded.forEach(RecordingListener::take);
            engine1.startSync();
            engine2.stop();
            final long beganNs = System.nanoTime();
            pollAll(gatun1);
            assertTrue(System.nanoTime() - beganNs < TimeUnit.SECONDS.toNanos(recorded.size() - 1));
            recorded.forEach(one -> assertFalse(one.views.getLast().isQuorate()));
            engine1.gainQuorum();
            pollAll(gatun1);
            recorded.forEach(one -> assertEquals(List.of("[1] +[] -[2]", "[1] quorate"), one.take()));
            // The next ring's quorum state is awaited again.
            engine1.startSync();
            engine1.gather();
            engine2.start();
            pollAll(gatun2);
            engine1.form();
            later(Duration.ofMillis(50), () -> engine1.gainQuorum());
            pollAll(gatun1);
            recorded.forEach(one -> assertEquals(List.of("[1, 2] +[2] -[]"), one.take()));
        }
    }

    /** The ring changes, but no member of the group joins or leaves. */
    @Test
    void shouldReportQuorumBeforeMessagesOfNewRing() {
        final RecordingListener recorded = new RecordingListener();
        try (Gatun gatun = polled(engine1);
                Group group = gatun.join("g", recorded)) {
            recorded.take();
            engine1.startSync();
            engine1.form();
            group.send("a");
            later(Duration.ofMillis(50), () -> engine1.loseQuorum());
            pollAll(gatun);
            assertEquals(List.of("[1] not quorate", "1: a"), recorded.take());
        }
    }

    /**
     * The member that is leader at a message's position in the order must act on it, even if the ring has changed
     * since.
     */
    @Test
    void shouldGiveListenerViewAtItsDeliveryPosition() {
        final AtomicReference<Group> joined = new AtomicReference<>();
        final List<Boolean> quorateFlags = new ArrayList<>();
        try (Gatun gatun = polled(engine1);
                Group group = gatun.join("g", new GroupListener() {
                    @Override
                    public void onJoin(final Group one) {
                        joined.set(one);
                    }

                    @Override
                    public void onMessage(final Member from, final ByteBuffer message) {
                        quorateFlags.add(joined.get().view().isQuorate());
                    }
                })) {
            group.send("a");
            engine1.form();
            group.send("b");
            engine1.startSync();
            engine1.form();
            engine1.loseQuorum();
            group.send("c");
            pollAll(gatun);
            assertEquals(List.of(true, true, false), quorateFlags);
        }
    }

    /** Worker threads check the view before each task. */
    @Test
    void shouldReturnInquorateViewEvenWhenListenerLags() {
        final RecordingListener recorded = new RecordingListener();
        try (Gatun gatun = polled(engine1);
                Group group = gatun.join("g", recorded)) {
            for (int i = 0; i < 2 * Subscription.MAX_EVENTS_PER_STEP; i++) {
                group.send("a");
            }
            final List<Boolean> quorateFlags = new ArrayList<>();
            final Group other = gatun.join(
                    "other", (from, message) -> quorateFlags.add(group.view().isQuorate()));
            engine1.form();
            engine1.loseQuorum();
            other.send("b");
            assertTrue(group.view().isQuorate());
            gatun.poll(WAIT_TIMEOUT);
            assertEquals(List.of(false), quorateFlags, "another group's listener is not ordered with this group");
            assertFalse(group.view().isQuorate());
            assertFalse(recorded.all.contains("[1] not quorate"));
            pollAll(gatun);
            assertEquals("[1] not quorate", recorded.all.getLast());
        }
    }

    @Test
    void shouldReportQuorumBetweenMessages() {
        final RecordingListener recorded = new RecordingListener();
        try (Gatun gatun1 = polled(engine1);
                Gatun gatun2 = polled(engine2);
                Group group = gatun1.join("g", recorded)) {
            gatun2.join("g", new RecordingListener());
            pollAll(gatun1);
            recorded.take();
            engine1.loseQuorum();
            group.send("a");
            gatun1.poll(WAIT_TIMEOUT);
            assertEquals(List.of("1: a", "[1, 2] not quorate"), recorded.take());
            for (int i = 0; i < 2 * Subscription.MAX_EVENTS_PER_STEP; i++) {
                group.send("a");
            }
            engine1.startSync();
            engine2.stop();
            engine1.gainQuorum();
            pollAll(gatun1);
            recorded.all.removeIf("1: a"::equals);
            assertEquals(List.of("[1] +[] -[2]"), recorded.take(), "a late quorum state is still reported in the view");
            assertTrue(recorded.views.getLast().isQuorate());
        }
    }

    /** The listener is so late that the next quorate ring has been reported already. */
    @Test
    void shouldReportALossOfQuorumBeforeTheUnconfirmedMessagesOfARing() {
        final RecordingListener recorded = new RecordingListener();
        try (Gatun gatun1 = polled(engine1);
                Gatun gatun2 = polled(engine2);
                Group group = gatun1.join("g", recorded)) {
            gatun2.join("g", new RecordingListener());
            pollAll(gatun1);
            recorded.take();
            group.send("a");
            engine1.loseQuorumInStream();
            group.send("b");
            engine2.stop();
            pollAll(gatun1);
            assertEquals(List.of("1: a", "[1, 2] not quorate", "1: b", "[1] +[] -[2]"), recorded.take());
            assertTrue(recorded.views.getLast().isQuorate());
        }
    }

    /** A listener may lag behind the senders indefinitely. */
    @Test
    void shouldReportQuorumDespitePermanentBacklog() {
        final RecordingListener recorded = new RecordingListener();
        try (Gatun gatun = polled(engine1);
                Group group = gatun.join("g", recorded)) {
            for (final boolean isQuorate : List.of(false, true)) {
                engine1.quorate(isQuorate);
                for (int i = 0; i < 3 * Subscription.MAX_EVENTS_PER_STEP; i++) {
                    group.send("a");
                }
                gatun.poll(WAIT_TIMEOUT);
                gatun.poll(WAIT_TIMEOUT);
                assertEquals(isQuorate, group.view().isQuorate());
            }
            recorded.all.removeIf("1: a"::equals);
            assertEquals(List.of("[1] +[1] -[]", "[1] not quorate", "[1] quorate"), recorded.take());
        }
    }

    @Test
    void shouldNotReturnQuorumStateOfPreviousRing() {
        try (Gatun gatun = polled(engine1)) {
            engine1.startSync();
            engine1.form();
            later(Duration.ofMillis(50), () -> engine1.loseQuorum());
            assertFalse(gatun.quorum().state().isQuorate());
        }
    }

    @Test
    void shouldWaitForEngineWhenQueryingVotes() {
        final Gatun gatun = polled(engine1);
        engine1.stop();
        startLater(Duration.ofMillis(50));
        assertEquals(new Votes(1, 2, 3, 2), gatun.quorum().votes());
        gatun.close();
        assertEquals(CsError.BAD_HANDLE, error(() -> gatun.quorum().votes()));
    }
}
