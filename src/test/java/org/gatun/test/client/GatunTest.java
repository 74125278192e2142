package org.gatun.test.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.gatun.DeliveryGuarantee;
import org.gatun.Gatun;
import org.gatun.GatunException;
import org.gatun.Group;
import org.gatun.GroupListener;
import org.gatun.Member;
import org.gatun.QuorumState;
import org.gatun.Replica;
import org.gatun.ReplicaOptions;
import org.gatun.View;
import org.gatun.Votes;
import org.gatun.examples.Chat;
import org.gatun.ipc.api.CsError;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.CpgRecorderProcess;
import org.gatun.test.engines.EngineKind;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.engines.JavaProgram;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the {@link org.gatun} API against both engines, together with group members that use libcpg. */
class GatunTest extends MixedRing {

    private Gatun connect(final int nodeId) {
        return open(nodeId, () -> Gatun.builder().endpoint(ENDPOINT).connect());
    }

    private int other(final int nodeId) {
        return cluster().mix().nodeIds().stream()
                .filter(id -> id != nodeId)
                .findFirst()
                .orElseThrow();
    }

    private void await(final String what, final Supplier<Object> expected, final Supplier<Object> found) {
        Await.until(
                what,
                () -> expected.get().equals(found.get())
                        ? Optional.empty()
                        : Optional.of("expected " + expected.get() + "\nfound " + found.get()),
                cluster()::diagnosis);
    }

    /** Returns the view of a member whose only peer is on the other kind of engine. */
    private static List<Member> seenBy(final Member self, final Member peer) {
        return Stream.of(self, new Member(peer.nodeId(), peer.pid())).sorted().toList();
    }

    /** A listener that records messages and views. */
    private static class RecordingListener implements GroupListener {
        private final List<String> messages = Collections.synchronizedList(new ArrayList<>());
        private final List<View> views = Collections.synchronizedList(new ArrayList<>());

        @Override
        public void onMessage(final Member from, final ByteBuffer message) {
            messages.add(from.nodeId() + ": "
                    + (message.remaining() > 100 ? Arrays.hashCode(message.array()) : UTF_8.decode(message)));
        }

        @Override
        public void onView(final View view) {
            views.add(view);
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldRunTheExample(final EngineKind kind) {
        final EngineUnderTest engine = cluster().engine(node(kind));
        final int peerNode = other(engine.nodeId());
        try (JavaProgram chat = new JavaProgram(engine, Chat.class, cluster()::diagnosis)) {
            final String first = chat.await("now ");
            final String self = first.substring("now [".length(), first.indexOf(']'));
            assertEquals("now [" + self + "], left []", first);
            assertEquals(self + ": hello", chat.await(self));
            final CpgRecorderProcess peer = cluster().record(peerNode, "chat");
            final String member =
                    peerNode + "/" + peer.reports("ready ").getFirst().replaceAll(".*pid=", "");
            chat.await("now [" + (peerNode < engine.nodeId() ? member + ", " + self : self + ", " + member)
                    + "], left []");
            peer.command("mark of a C program");
            assertTrue(chat.await(member + ": ").endsWith("of a C program"));
            peer.close();
            chat.await("now [" + self + "], left [" + member + "]");
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepTheOrderOfManySenders(final EngineKind kind) {
        final int count = 2000;
        final RecordingListener here = new RecordingListener();
        final RecordingListener there = new RecordingListener();
        try (Gatun gatun1 = connect(node(kind));
                Gatun gatun2 = connect(other(node(kind)));
                Group group1 = gatun1.join("many", here);
                Group group2 = gatun2.join("many", there)) {
            final List<Thread> senders = IntStream.range(0, 4)
                    .mapToObj(sender -> Thread.ofVirtual().start(() -> {
                        for (int i = 0; i < count; i++) {
                            (sender % 2 == 0 ? group1 : group2).send(sender + "/" + i);
                        }
                    }))
                    .toList();
            final byte[] large = new byte[3_000_000];
            Arrays.fill(large, (byte) 7);
            group1.send(large);
            for (final Thread sender : senders) {
                assertTrue(sender.join(Await.TIMEOUT));
            }
            await("all messages", () -> 4 * count + 1, here.messages::size);
            await("all messages of the other", () -> List.copyOf(here.messages), () -> List.copyOf(there.messages));
            assertTrue(here.messages.contains(node(kind) + ": " + Arrays.hashCode(large)));
            final List<String> ofOne = here.messages.stream()
                    .filter(message -> message.contains(": 1/"))
                    .toList();
            assertEquals(
                    IntStream.range(0, count)
                            .mapToObj(i -> other(node(kind)) + ": 1/" + i)
                            .toList(),
                    ofOne);
        } catch (final InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldReconnectAfterEngineRestart(final EngineKind kind) {
        final EngineUnderTest engine = cluster().engine(node(kind));
        final RecordingListener here = new RecordingListener();
        final RecordingListener there = new RecordingListener();
        final List<QuorumState> quorum = Collections.synchronizedList(new ArrayList<>());
        try (Gatun gatun = connect(engine.nodeId());
                Gatun peer = connect(other(engine.nodeId()));
                Group group = gatun.join("restart", here);
                Group peers = peer.join("restart", there)) {
            gatun.quorum().watch(quorum::add);
            // Only a member on the Gatun node has an incarnation.
            final Member self = group.self();
            assertEquals(kind == EngineKind.GATUN, self.incarnation() != 0);
            assertEquals(kind == EngineKind.GATUN, peers.self().incarnation() == 0);
            final List<Member> both = seenBy(self, peers.self());
            await("both", () -> both, () -> group.view().members());
            engine.kill();
            await(
                    "the peer alone",
                    () -> List.of(peers.self()),
                    () -> peers.view().members());
            assertFalse(peers.view().isQuorate());
            peers.send("missed");
            engine.start();
            cluster().awaitRing(cluster().mix().nodeIds());
            group.send("back");
            await(
                    "the message of the restarted node",
                    () -> List.of(engine.nodeId() + ": back"),
                    () -> List.copyOf(here.messages));
            await(
                    "both messages",
                    () -> List.of(peers.self().nodeId() + ": missed", engine.nodeId() + ": back"),
                    () -> List.copyOf(there.messages));
            await("both again", () -> both, () -> group.view().members());
            await(
                    "both at the peer",
                    () -> seenBy(peers.self(), self),
                    () -> peers.view().members());
            assertEquals(self, group.self());
            assertTrue(there.views.getLast().isQuorate());
            assertTrue(here.views.stream().anyMatch(view -> view.gap().isPresent()));
            assertTrue(there.views.stream().noneMatch(view -> view.gap().isPresent()));
            gatun.quorum().await();
            await(
                    "quorum of both",
                    () -> true,
                    () -> quorum.getLast().isQuorate()
                            && quorum.getLast().nodeIds().size() == 2);
            assertTrue(quorum.contains(new QuorumState(/* isQuorate= */ false, List.of())));
        }
    }

    /** The node that leaves has no group member, so only quorum changes for the group. */
    @ParameterizedTest
    @EnumSource
    void shouldNotifyGroupWhenOnlyQuorumChanges(final EngineKind kind) {
        final int nodeId = node(kind);
        final EngineUnderTest other = cluster().engine(other(nodeId));
        final List<Boolean> recorded = Collections.synchronizedList(new ArrayList<>());
        try (Gatun gatun = connect(nodeId);
                Group group = gatun.join("quorum", new RecordingListener() {
                    @Override
                    public void onQuorum(final View view) {
                        recorded.add(view.isQuorate());
                    }
                })) {
            assertTrue(group.view().isQuorate());
            other.kill();
            await("quorum is lost", () -> List.of(false), () -> List.copyOf(recorded));
            other.start();
            await("quorum is back", () -> List.of(false, true), () -> List.copyOf(recorded));
        }
        cluster().awaitRing(cluster().mix().nodeIds());
    }

    @Test
    @Tag("latency")
    void shouldWaitOnlyOnceWhenClosingOnHungEngine() {
        final EngineUnderTest engine = cluster().engine(1);
        final Gatun gatun = connect(1);
        IntStream.range(0, 4).forEach(i -> gatun.join("hangs" + i, new RecordingListener()));
        engine.pause();
        final long beganNs = System.nanoTime();
        gatun.close();
        final Duration taken = Duration.ofNanos(System.nanoTime() - beganNs);
        engine.resume();
        cluster().awaitRing(cluster().mix().nodeIds());
        assertTrue(taken.compareTo(Duration.ofSeconds(4)) < 0, () -> "close took " + taken);
    }

    @Test
    void shouldRefuseReplicaOnCorosyncAndLeaveItHealthy() {
        final EngineUnderTest engine = cluster().engine(node(EngineKind.COROSYNC));
        final long pid = engine.pid();
        final RecordingListener recorded = new RecordingListener();
        try (Gatun gatun = connect(engine.nodeId())) {
            final GatunException refusal = open(
                    engine.nodeId(),
                    () -> assertThrows(GatunException.class, () -> gatun.replicate("refused", new Counter())));
            assertEquals(CsError.NOT_SUPPORTED, refusal.error(), refusal::toString);
            gatun.join("after-refusal", recorded).send("a");
            await("the message", () -> 1, recorded.messages::size);
        }
        assertEquals(pid, engine.pid());
        cluster().awaitRing(cluster().mix().nodeIds());
    }

    /** {@code ReplicaInteropTest} covers several replicas beside a C member. */
    @Test
    void shouldReplicateCounterBesideCorosync() throws InterruptedException {
        final int count = 200;
        final int nodeId = node(EngineKind.GATUN);
        try (Gatun gatun = connect(nodeId);
                Replica counter = open(
                        nodeId,
                        () -> gatun.replicate(
                                "counter",
                                new Counter(),
                                ReplicaOptions.defaults().withVoterCount(1)))) {
            counter.initialize();
            final List<Thread> threads = IntStream.range(0, 3)
                    .mapToObj(_ -> Thread.ofVirtual().start(() -> {
                        for (int i = 0; i < count; i++) {
                            counter.submit("1");
                        }
                    }))
                    .toList();
            for (final Thread thread : threads) {
                assertTrue(thread.join(Await.TIMEOUT));
            }
            assertEquals("not a number: x", counter.submit("x"));
            assertEquals("600", counter.submit("0"));
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldCloseFromAnotherThread(final EngineKind kind) throws InterruptedException {
        try (Gatun gatun = connect(node(kind))) {
            final Group group = gatun.join("close", new RecordingListener());
            final Thread closer = Thread.ofPlatform().start(group::close);
            group.awaitClosed();
            closer.join();
            final RecordingListener again = new RecordingListener();
            gatun.join("close", again).send("the same name again");
            await("the message", () -> 1, again.messages::size);
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldReportVotesAndKeys(final EngineKind kind) {
        // Run everything on the host's thread, because key and vote queries connect from the calling thread.
        open(node(kind), () -> {
            checkVotesAndKeys();
            return kind;
        });
    }

    private void checkVotesAndKeys() {
        try (Gatun gatun = Gatun.builder().endpoint(ENDPOINT).connect()) {
            assertEquals(
                    new QuorumState(/* isQuorate= */ true, List.of(1, 2)),
                    gatun.quorum().state());
            assertEquals(new Votes(1, 2, 2, 2), gatun.quorum().votes());
            assertEquals(1000, gatun.keys().get("totem.token").orElseThrow().asLong());
            assertFalse(gatun.keys().get("library.a").isPresent());
            gatun.keys().set("library.a", "1");
            assertEquals("1", gatun.keys().get("library.a").orElseThrow().asString());
        }
    }

    /** {@code SafeDeliveryTest} covers rings that support safe delivery. */
    @ParameterizedTest
    @EnumSource
    void shouldDeliverSafeMessagesAsAgreedOnes(final EngineKind kind) {
        final RecordingListener recorded = new RecordingListener();
        final DeliveryGuarantee delivery = open(node(kind), () -> {
            try (Gatun gatun = Gatun.builder().endpoint(ENDPOINT).connect();
                    Group group = gatun.join("safe", DeliveryGuarantee.SAFE, recorded)) {
                group.send("a");
                await("the message", () -> 1, recorded.messages::size);
                return group.deliveryGuarantee();
            }
        });
        assertEquals(DeliveryGuarantee.AGREED, delivery);
    }
}
