package org.gatun.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.DatagramSocket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.gatun.Gatun;
import org.gatun.Member;
import org.gatun.ipc.api.IpcEndpoint;
import org.gatun.spi.Mailbox;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Kills real processes. Nodes 1 and 2 run in this JVM. */
@Timeout(60)
class ExitProofTest {
    private final List<AutoCloseable> resources = new ArrayList<>();
    private int port;
    private Recorder observer;

    private static final class Recorder implements Mailbox.Listener {
        final Set<Long> exits = ConcurrentHashMap.newKeySet();
        final Set<Long> senders = ConcurrentHashMap.newKeySet();
        final Set<Member> members = ConcurrentHashMap.newKeySet();
        volatile Mailbox mailbox;

        @Override
        public void onOpen(final Mailbox opened) {
            mailbox = opened;
        }

        /** Answers each message that is not empty. */
        @Override
        public void onMessage(final Member from, final ByteBuffer message) {
            senders.add(from.incarnation());
            if (message.hasRemaining()) {
                mailbox.offer(from, new byte[0]);
            }
        }

        @Override
        public void onChange(final List<Member> joined, final List<Member> left) {
            members.addAll(joined);
            left.forEach(members::remove);
        }

        @Override
        public void onDisconnect() {
            members.clear();
        }

        @Override
        public void onExit(final long incarnation) {
            exits.add(incarnation);
        }

        @Override
        public void onClose() {}

        long incarnation() {
            return mailbox.self().incarnation();
        }
    }

    private static GatunEngine engine(final int port, final int self, final String ipcType) {
        return GatunEngine.builder()
                .node(1, "127.0.0.1")
                .node(2, "127.0.0.2")
                .node(3, "127.0.0.3")
                .self(self)
                .port(port)
                .set("system.qb_ipc_type", ipcType)
                .set("gatun.ipc_name_suffix", "-" + port + "-" + self)
                .serveLocalClients()
                .start();
    }

    private static Gatun connect(final int port, final int node) {
        return Gatun.builder()
                .endpoint(IpcEndpoint.standard().withNames("", "-" + port + "-" + node))
                .connect();
    }

    private static Recorder open(final Gatun gatun) {
        final Recorder recorder = new Recorder();
        ((Mailbox.Provider) gatun).openMailbox("mail", Mailbox.Role.SERVER, recorder);
        return recorder;
    }

    private <T extends AutoCloseable> T keep(final T resource) {
        resources.addFirst(resource);
        return resource;
    }

    @BeforeEach
    void startObserver() throws IOException {
        try (DatagramSocket socket = new DatagramSocket()) {
            port = socket.getLocalPort();
        }
        observer = open(keep(keep(engine(port, 1, "shm")).connect()));
    }

    @AfterEach
    void closeAll() throws Exception {
        for (final AutoCloseable resource : resources) {
            resource.close();
        }
    }

    @Test
    void shouldProveExitOnlyOfMailboxesInsideKilledEngine() throws Exception {
        keep(engine(port, 2, "shm"));
        final Process child = start("engine");
        final long inside = awaitMailbox(child);
        final Recorder outside = open(keep(connect(port, 3)));
        ping(outside.incarnation());

        child.toHandle().destroyForcibly();

        await(() -> observer.exits.contains(inside) && outside.members.isEmpty());
        keep(engine(port, 3, "socket"));
        ping(outside.incarnation());
        assertEquals(Set.of(inside), observer.exits);
    }

    @Tag("full")
    @Test
    void shouldProveNothingWhenEngineIsClosed() throws Exception {
        keep(engine(port, 2, "shm"));
        final Process child = start("engine");
        awaitMailbox(child);

        child.getOutputStream().write('\n');
        child.getOutputStream().flush();
        final long second = awaitMailbox(child);
        assertTrue(observer.exits.isEmpty());

        child.toHandle().destroyForcibly();
        await(() -> observer.exits.contains(second));
    }

    @Tag("full")
    @ParameterizedTest
    @ValueSource(strings = {"shm", "socket"})
    void shouldProveExitOfClientButNotItsDisconnection(final String ipcType) throws Exception {
        final GatunEngine stopped = keep(engine(port, 2, ipcType));
        final Process child = start("client");
        final long client = awaitMailbox(child);

        stopped.close();
        await(() -> observer.members.isEmpty());
        keep(engine(port, 2, ipcType));
        ping(client);
        assertTrue(observer.exits.isEmpty());

        child.toHandle().destroyForcibly();
        await(() -> observer.exits.contains(client));
    }

    private Process start(final String role) throws IOException {
        final Process child = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "--enable-native-access=ALL-UNNAMED",
                        "-XX:TieredStopAtLevel=1",
                        "-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider",
                        "-Dslf4j.internal.verbosity=ERROR",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Child.class.getName(),
                        Integer.toString(port),
                        role)
                .redirectErrorStream(true)
                .start();
        keep(child::destroyForcibly);
        return child;
    }

    private long awaitMailbox(final Process child) throws IOException, InterruptedException {
        final long incarnation = Long.parseLong(child.inputReader().readLine());
        ping(incarnation);
        return incarnation;
    }

    private void ping(final long incarnation) throws InterruptedException {
        observer.senders.clear();
        await(() -> observer.members.stream()
                        .allMatch(member -> observer.mailbox.offer(member, new byte[Mailbox.MAX_MESSAGE_BYTES]))
                && observer.senders.contains(incarnation));
    }

    private static void await(final BooleanSupplier condition) throws InterruptedException {
        while (!condition.getAsBoolean()) {
            Thread.sleep(5);
        }
    }

    /** Prints the incarnation of its mailbox. It is a client of node 2, or node 3 with a new engine for each byte of input. */
    static final class Child {
        private Child() {}

        public static void main(final String[] arguments) throws IOException, InterruptedException {
            final int port = Integer.parseInt(arguments[0]);
            if (arguments[1].equals("client")) {
                System.out.println(open(connect(port, 2)).incarnation());
                System.in.read();
                return;
            }
            for (int input = 0; input >= 0; ) {
                try (GatunEngine engine = engine(port, 3, "socket")) {
                    final Gatun gatun = engine.connect();
                    final Recorder recorder = open(gatun);
                    await(() -> gatun.quorum().state().nodeIds().size() == 3);
                    System.out.println(recorder.incarnation());
                    input = System.in.read();
                }
            }
        }
    }
}
