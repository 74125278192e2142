package org.gatun.engine.transport.knet;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import org.gatun.engine.FuzzInput;
import org.gatun.engine.NativeBytes;
import org.gatun.engine.config.model.CryptoSettings;
import org.gatun.engine.config.model.SessionSettings;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.totem.TransportListener;
import org.gatun.engine.transport.knet.FakeNetwork.Datagram;
import org.gatun.engine.transport.knet.crypto.CbcHmacCipher;
import org.gatun.engine.transport.knet.crypto.FrameCrypto;
import org.gatun.engine.transport.knet.crypto.JcaCryptoProvider;
import org.gatun.engine.transport.knet.frame.KnetFrame;
import org.gatun.engine.transport.libknet.KnetNode;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/**
 * Fuzzes the session handshake and rekeying of three nodes in virtual time. The input is a list of {@link Action}s that
 * control the network, the clock, the handshake threads and the operator. No node may throw or deliver a protected
 * message twice. Afterwards the nodes must establish sessions, rekey and exchange messages.
 */
final class SessionFuzzTest {
    private static final long MS = 1_000_000;
    private static final int NODES = 3;
    private static final int ACTIONS_MAX = 150;
    private static final int STEP_MS = 50;
    private static final int RECOVERY_MS = 30_000;
    private static final int MESSAGE_ID = 24;
    private static final int MESSAGE_MIN = 64;
    private static final SessionSettings SESSIONS = new SessionSettings(SessionSettings.Mode.AUTO, 3);
    private static final List<String> AUTHKEYS = List.of(
            "crypto_cipher: aes256\ncrypto_hash: sha256\nkey: " + "a".repeat(128),
            "crypto_cipher: aes128\ncrypto_hash: sha1\nkey: " + "b".repeat(128),
            "crypto_cipher: none\ncrypto_hash: sha256\nkey: " + "a".repeat(128),
            "");
    private static final int PLAINTEXT = AUTHKEYS.indexOf("");
    /** Indexed by authkey and node id. */
    private static final TotemSettings[][] SETTINGS = new TotemSettings[AUTHKEYS.size()][NODES + 1];

    @TempDir
    private static Path directory;

    /** An input byte selects the action by its ordinal. The next byte is the argument. */
    private enum Action {
        RUN,
        ADVANCE_CLOCK,
        DELIVER_ALL,
        DELIVER_ONE,
        DROP,
        REPLAY,
        REDIRECT,
        MUTATE,
        RESEAL,
        RUN_TASK,
        SEND,
        RESTART,
        RELOAD,
        LOAD_AUTHKEY,
        ACTIVATE_AUTHKEY,
        CLEAN_UP_AUTHKEY,
        BACK_PRESSURE
    }

    @BeforeAll
    static void readSettings() {
        for (int key = 0; key < AUTHKEYS.size(); key++) {
            for (int id = 1; id <= NODES; id++) {
                SETTINGS[key][id] = KnetNode.settings(
                        directory,
                        id,
                        NODES,
                        5405,
                        "link_mode: active\ninterface {\nlinknumber: 1\n}\n" + AUTHKEYS.get(key));
            }
        }
    }

    @FuzzTest
    void shouldRecoverSessions(final byte[] bytes) throws GeneralSecurityException {
        try (Arena arena = Arena.ofConfined()) {
            final FuzzInput input = new FuzzInput(bytes);
            final Cluster cluster = new Cluster(arena);
            for (int i = 0; i < ACTIONS_MAX && input.hasRemaining(); i++) {
                cluster.perform(Action.values()[input.u8() % Action.values().length], input.u8(), input);
            }
            cluster.assertRecovers();
        }
    }

    private static final class Cluster {
        private final Arena arena;
        private final Random random = new Random(1);
        private final List<Node> nodes = new ArrayList<>();
        private final List<Datagram> inFlight = new ArrayList<>();
        private final List<Datagram> recorded = new ArrayList<>();
        private final Map<Long, Node> senders = new HashMap<>();
        /** The ids of the messages that were sent in the session format only. */
        private final Set<Long> sentInSessions = new HashSet<>();

        private long nowNs = 1000 * MS;

        Cluster(final Arena arena) {
            this.arena = arena;
            for (int id = 1; id <= NODES; id++) {
                nodes.add(new Node(id));
            }
            nodes.forEach(node -> node.start(/* withSessions= */ true));
            advance(STEP_MS);
        }

        void perform(final Action action, final int argument, final FuzzInput input) throws GeneralSecurityException {
            final Node node = nodes.get(argument % NODES);
            final int option = argument / NODES;
            switch (action) {
                case RUN -> {
                    for (int i = argument % 32; i >= 0; i--) {
                        step();
                    }
                }
                case ADVANCE_CLOCK -> advance(argument * argument / 4);
                case DELIVER_ALL -> deliverAll();
                case DELIVER_ONE -> {
                    if (!inFlight.isEmpty()) {
                        deliver(inFlight.remove(argument % inFlight.size()));
                    }
                }
                case DROP ->
                    inFlight.subList(0, Math.min(argument, inFlight.size())).clear();
                case REPLAY -> history(input.u16(), argument).forEach(this::deliver);
                case REDIRECT -> history(input.u16(), option).forEach(d -> node.receive(d, d.bytes()));
                case MUTATE ->
                    history(input.u16(), 1).forEach(d -> receiver(d).receive(d, input.patched(d.bytes(), argument)));
                case RESEAL -> reseal(node.authkey, option, input);
                case RUN_TASK -> node.runTask(option);
                case SEND -> node.send(option % (NODES + 1), MESSAGE_MIN + option * option);
                case RESTART -> node.start(option % 4 < 3);
                case RELOAD -> node.reload(node.authkey);
                case LOAD_AUTHKEY -> some(argument).forEach(each -> each.reload(argument % AUTHKEYS.size()));
                case ACTIVATE_AUTHKEY ->
                    some(argument).forEach(each -> each.knet.keyRotation().activate());
                case CLEAN_UP_AUTHKEY -> some(argument).forEach(Node::cleanUp);
                case BACK_PRESSURE -> node.network.backPressured = option % 2 == 1;
            }
            advance(0);
        }

        /** Returns the nodes whose bit is clear, of bits 5 to 7. */
        private List<Node> some(final int bits) {
            return nodes.stream().filter(node -> (bits >> 4 + node.id & 1) == 0).toList();
        }

        /** Returns up to {@code count} recorded datagrams, the last of which is {@code age} before the latest. */
        private List<Datagram> history(final int age, final int count) {
            final int end = recorded.size() - age % (recorded.size() + 1);
            return List.copyOf(recorded.subList(Math.max(0, end - count), end));
        }

        /** Mutates a recent legacy frame and seals it again, as a faulty holder of the authkey could. */
        private void reseal(final int authkey, final int age, final FuzzInput input) throws GeneralSecurityException {
            if (authkey == PLAINTEXT) {
                return;
            }
            final CryptoSettings crypto = SETTINGS[authkey][1].knet().crypto();
            final FrameCrypto cipher = new CbcHmacCipher(
                    new JcaCryptoProvider(null),
                    crypto.cipher(),
                    crypto.hash(),
                    crypto.key().bytes(),
                    random::nextBytes);
            int skip = age;
            for (final Datagram datagram : history(0, 500).reversed()) {
                final byte[] opened = NativeBytes.open(cipher, datagram.bytes());
                if (opened.length > 0 && skip-- == 0) {
                    final int flags = input.u8();
                    final byte[] frame = input.patched(Arrays.copyOf(opened, opened.length + (flags >> 6)), flags);
                    // By design, a holder of the authkey can answer a challenge and so pose as a legacy node.
                    if (frame.length <= KnetFrame.TYPE || KnetFrame.type(frame) != KnetFrame.PONG) {
                        receiver(datagram).receive(datagram, NativeBytes.seal(cipher, frame));
                    }
                    return;
                }
            }
        }

        private Node receiver(final Datagram datagram) {
            return nodes.get(datagram.to().address().getAddress().getAddress()[3] - 1);
        }

        private void deliver(final Datagram datagram) {
            receiver(datagram).receive(datagram, datagram.bytes());
        }

        private void deliverAll() {
            inFlight.forEach(this::deliver);
            inFlight.clear();
        }

        /** Advances the clock, runs the timers that are due, and collects the datagrams sent. */
        private void advance(final int ms) {
            nowNs += ms * MS;
            for (final Node node : nodes) {
                for (int cycles = 0; node.knet.nextDeadlineNs() <= nowNs; cycles++) {
                    assertTrue(cycles < 100, "a timer is always due");
                    node.knet.doWork(nowNs);
                }
                node.knet.flush();
                inFlight.addAll(node.network.sent);
                recorded.addAll(node.network.sent);
                node.network.sent.clear();
            }
        }

        /** Runs one time step without faults. */
        private void step() {
            advance(STEP_MS);
            for (int round = 0; !inFlight.isEmpty() || nodes.stream().anyMatch(n -> !n.tasks.isEmpty()); round++) {
                assertTrue(round < 1000, "the nodes reply to each other endlessly");
                deliverAll();
                nodes.forEach(node -> node.runTask(0));
                advance(0);
            }
        }

        void assertRecovers() {
            final int authkey = nodes.getFirst().authkey == PLAINTEXT ? 0 : nodes.getFirst().authkey;
            for (final Node node : nodes) {
                node.network.backPressured = false;
                if (node.authkey != authkey) {
                    node.reload(authkey);
                }
                node.cleanUp();
            }
            awaitAllPairs("session", (a, b) -> a.knet.knetLinks().hasSession(b.id) == (a.capable && b.capable));
            final long[] rekeys = nodes.stream().mapToLong(Node::rekeys).toArray();
            awaitAllPairs("rekey", (a, b) -> !a.capable || !b.capable || a.rekeys() > rekeys[a.id - 1]);
            awaitAllPairs("traffic", (a, b) -> {
                final List<Long> sent = List.of(a.send(0, 2000), a.send(b.id, MESSAGE_MIN));
                advance(0);
                deliverAll();
                return b.delivered.containsAll(sent);
            });
        }

        private void awaitAllPairs(final String what, final BiPredicate<Node, Node> condition) {
            final long deadlineNs = nowNs + RECOVERY_MS * MS;
            final List<String> failing = new ArrayList<>();
            do {
                step();
                failing.clear();
                for (final Node a : nodes) {
                    nodes.stream()
                            .filter(b -> a != b && !condition.test(a, b))
                            .forEach(b -> failing.add(a.id + ">" + b.id));
                }
            } while (!failing.isEmpty() && nowNs < deadlineNs);
            assertEquals(List.of(), failing, what);
        }

        private final class Node implements TransportListener {
            final int id;
            final FakeNetwork network = new FakeNetwork();
            /** Pending handshake computations and their completions. */
            final List<Runnable> tasks = new ArrayList<>();
            /** The ids of the messages that any incarnation has delivered. */
            final Set<Long> delivered = new HashSet<>();

            KnetProtocol knet;
            int authkey;
            boolean capable;
            boolean mayUsePlaintext;
            /** Whether any incarnation has run without sessions or without crypto. */
            boolean wasLegacy;

            Node(final int id) {
                this.id = id;
                network.datagramMax = 1472;
            }

            void start(final boolean withSessions) {
                capable = withSessions;
                mayUsePlaintext = authkey == PLAINTEXT;
                wasLegacy |= !capable;
                tasks.clear();
                knet = new KnetProtocol(
                        SETTINGS[authkey][id],
                        capable ? SESSIONS : SessionSettings.OFF,
                        new KnetDependencies(
                                network, arena, new JcaCryptoProvider(null), random::nextBytes, () -> 0, this::submit));
                knet.start(this, nowNs);
            }

            private void submit(final Supplier<Runnable> work) {
                tasks.add(() -> tasks.add(work.get()));
            }

            void runTask(final int index) {
                if (!tasks.isEmpty()) {
                    tasks.remove(index % tasks.size()).run();
                }
            }

            void reload(final int key) {
                authkey = key;
                mayUsePlaintext |= key == PLAINTEXT;
                wasLegacy |= mayUsePlaintext;
                knet.keyRotation().prepare(SETTINGS[key][id].knet().crypto());
                knet.keyRotation().load(SETTINGS[key][id].knet().crypto());
                knet.reconfigure(SETTINGS[key][id]);
            }

            void cleanUp() {
                knet.keyRotation().cleanUp();
                mayUsePlaintext = authkey == PLAINTEXT;
            }

            long rekeys() {
                return knet.knetLinks().statistic("session_rekeys");
            }

            /** Sends a token, or a multicast if {@code to} is 0, and returns its id. */
            long send(final int to, final int length) {
                final long messageId = random.nextLong();
                final boolean sessionsOnly = !mayUsePlaintext
                        && !network.backPressured
                        && nodes.stream()
                                .allMatch(
                                        peer -> peer == this || knet.knetLinks().hasSession(peer.id));
                if (knet.isBackPressured()) {
                    knet.discardPendingSends();
                }
                if (sessionsOnly) {
                    sentInSessions.add(messageId);
                }
                senders.put(messageId, this);
                final MemorySegment message = arena.allocate(length, Long.BYTES);
                message.set(ValueLayout.JAVA_LONG, MESSAGE_ID, messageId);
                if (to == 0) {
                    knet.multicast(message, 0, length);
                } else {
                    knet.sendToken(to, message, 0, length);
                }
                knet.flush();
                return messageId;
            }

            void receive(final Datagram original, final byte[] bytes) {
                knet.onDatagram(MemorySegment.ofArray(bytes), 0, bytes.length, original.from(), nowNs);
            }

            @Override
            public void onFrame(final MemorySegment segment, final long offset, final int length, final long now) {
                final long messageId =
                        length < MESSAGE_MIN ? 0 : segment.get(ValueLayout.JAVA_LONG_UNALIGNED, offset + MESSAGE_ID);
                final Node sender = senders.get(messageId);
                final boolean first = delivered.add(messageId);
                if (sender == null) {
                    assertTrue(nodes.stream().anyMatch(node -> node.wasLegacy), "delivered a forged message");
                } else if (sentInSessions.contains(messageId) || !wasLegacy && !sender.wasLegacy) {
                    assertTrue(first, () -> "node " + id + " delivered a message of node " + sender.id + " twice");
                }
            }

            @Override
            public void onInterfaceChange(final boolean up, final long now) {}
        }
    }
}
