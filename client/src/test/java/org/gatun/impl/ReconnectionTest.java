package org.gatun.impl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.gatun.DeliveryGuarantee;
import org.gatun.Gatun;
import org.gatun.Group;
import org.gatun.QuorumState;
import org.gatun.client.Cpg;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.api.IpcEndpoint;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests an instance whose engine restarts, is missing or hangs. */
class ReconnectionTest extends DefaultGatunTestBase {
    @Test
    void shouldReportGapAfterEngineRestart() {
        final RecordingListener one = new RecordingListener();
        final RecordingListener two = new RecordingListener();
        try (Gatun gatun1 = polled(engine1);
                Gatun gatun2 = polled(engine2);
                Group group1 = gatun1.join("g", one)) {
            final Group group2 = gatun2.join("g", two);
            group1.send("confirmed");
            pollAll(gatun1, gatun2);
            one.take();
            engine1.stop();
            pollAll(gatun1);
            assertEquals(List.of("disconnected"), one.take());
            assertFalse(group1.offer("nobody is there"));
            assertEquals(CsError.LIBRARY, error(() -> group1.send("only this thread could find the next engine")));
            group2.send("missed");
            group2.close();
            engine1.start();
            while (gatun1.poll(WAIT_TIMEOUT) == 0) {
                // Wait for the reconnect.
            }
            assertEquals(List.of("[1] +[] -[2]"), one.take());
            assertEquals(0, one.views.getLast().gap().orElseThrow().unconfirmed());
            group1.send("again");
            pollAll(gatun1);
            assertEquals(List.of("1: again"), one.take());
        }
    }

    /** The first member of a quorate view is the leader, and another member may have taken over by then. */
    @Test
    void shouldHaveNoQuorateViewOutsideOfTheGroup() {
        try (Gatun gatun = polled(engine1)) {
            final Group group = gatun.join("g", new RecordingListener());
            engine1.stop();
            pollAll(gatun);
            assertFalse(group.view().isQuorate());
            engine1.start();
            while (gatun.poll(WAIT_TIMEOUT) == 0) {
                // Wait for the reconnect.
            }
            assertTrue(group.view().isQuorate());
            group.close();
            assertFalse(group.view().isQuorate());
            assertEquals(List.of(group.self()), group.view().members());
        }
    }

    @Test
    void shouldCountUnconfirmedMessagesInGap() {
        final RecordingListener recorded = new RecordingListener();
        try (Gatun gatun = polled(engine1);
                Group group = gatun.join("g", recorded)) {
            group.send("one");
            pollAll(gatun);
            group.send("two");
            group.send("three");
            engine1.loseEvents();
            engine1.stop();
            engine1.start();
            while (recorded.views.size() < 2) {
                gatun.poll(WAIT_TIMEOUT);
            }
            assertEquals(2, recorded.views.getLast().gap().orElseThrow().unconfirmed());
        }
    }

    @Test
    void shouldReconnectOnOwnThread() {
        final RecordingListener recorded = new RecordingListener();
        try (Gatun gatun = threaded(engine1)) {
            final Group group = gatun.join("g", recorded);
            group.send("a");
            engine1.stop();
            engine1.start();
            group.send("b");
            gatun.quorum().await();
            group.close();
            group.awaitClosed();
        }
        final List<String> all = recorded.take();
        assertEquals("[1] +[1] -[]", all.getFirst());
        awaitEnd(engine1);
    }

    @Test
    void shouldReportCauseOfConnectFailure() {
        engine1.stop();
        assertEquals(CsError.LIBRARY, error(() -> engine1.startInstance(Duration.ofMillis(50))));
        assertTrue(engine1.isPollerClosed());
        cluster.failWith(CsError.ACCESS);
        assertEquals(CsError.ACCESS, error(() -> threaded(engine2)));
    }

    @Test
    void shouldRestoreLeaveTimeoutWhenEngineRespondsAgain() {
        final EngineAccess engine = new EngineAccess(engine1, WAIT_TIMEOUT.toNanos());
        final EventLoop loop = new EventLoop(engine, engine1, /* hasThread= */ false);
        final JoinedGroup group = new JoinedGroup(
                loop,
                new DefaultKeys(loop),
                new DefaultClusterQuorum(loop).groupWatch(),
                "g",
                DeliveryGuarantee.AGREED,
                new RecordingListener());
        group.start("join");
        engine.isUnresponsive = true;
        group.send("a");
        assertEquals(0, engine.leaveTimeoutMs());
        assertEquals(1, loop.poll(0));
        assertTrue(engine.leaveTimeoutMs() > 0);
        loop.close();
    }

    @Test
    void shouldBeQuorateWithoutQuorumProvider() {
        engine1.hasQuorumProvider = false;
        try (Gatun gatun = polled(engine1);
                Group group = gatun.join("g", new RecordingListener())) {
            assertEquals(
                    new QuorumState(/* isQuorate= */ true, List.of()),
                    gatun.quorum().state());
            assertTrue(group.view().isQuorate());
            assertEquals(CsError.NOT_EXIST, error(() -> gatun.quorum().votes()));
        }
    }

    @Test
    void shouldReassembleFragmentedMessage() {
        final byte[] sent = new byte[2 * Cpg.atomicMessageMax() + 1];
        new Random(1).nextBytes(sent);
        final List<ByteBuffer> received = new ArrayList<>();
        try (Gatun gatun = polled(engine1);
                Group group = gatun.join("g", (from, message) -> received.add(message))) {
            group.send(sent);
            pollAll(gatun);
        }
        assertEquals(List.of(ByteBuffer.wrap(sent)), received);
    }

    /** The hung engine is a listening socket that never responds. */
    @Test
    void shouldNotWaitForAnEngineThatHangs(@TempDir final Path directory) throws IOException {
        try (ServerSocketChannel hung = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            hung.bind(UnixDomainSocketAddress.of(directory.resolve("cmap")));
            assertEquals(
                    CsError.TRY_AGAIN,
                    error(() -> Gatun.builder()
                            .endpoint(IpcEndpoint.filesystem(directory))
                            .timeout(Duration.ZERO)
                            .connect()));
        }
    }
}
