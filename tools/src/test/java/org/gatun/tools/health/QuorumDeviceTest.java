package org.gatun.tools.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.gatun.client.CmapValue;
import org.gatun.client.VoteQuorumInfo;
import org.gatun.engine.service.HealthReport;
import org.gatun.engine.service.votequorum.QdeviceSocket;
import org.gatun.ipc.message.VoteQuorumMessages;
import org.gatun.tools.health.ClusterHealth.Problem;
import org.gatun.tools.observe.EngineState;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(30)
class QuorumDeviceTest {
    /** The flags are R for registered, A for alive and V for voting. A null status is a socket that cannot be used. */
    private static QuorumDevice device(final String flags, final String status) {
        final int bits = (flags.contains("R") ? VoteQuorumMessages.INFO_FLAG_QDEVICE_REGISTERED : 0)
                | (flags.contains("A") ? VoteQuorumMessages.INFO_FLAG_QDEVICE_ALIVE : 0)
                | (flags.contains("V") ? VoteQuorumMessages.INFO_FLAG_QDEVICE_CAST_VOTE : 0);
        final EngineState state = new EngineState(
                0,
                new TreeMap<>(),
                new TreeMap<>(),
                Optional.empty(),
                /* isQuorate= */ true,
                new TreeSet<>(List.of(1)),
                1,
                Map.of(1, new VoteQuorumInfo(1, 1, 1, 3, 3, 2, 2, bits, 1, "")),
                List.of());
        state.settings().put("quorum.device.model", CmapValue.ofString("net"));
        state.settings().put("quorum.device.net.host", CmapValue.ofString("judge"));
        if (status != null) {
            state.statistics()
                    .put(
                            HealthReport.ARBITER,
                            CmapValue.ofString(QdeviceSocket.summarise(
                                    status.replace(": ", ":\t\t").replace(';', '\n'))));
        }
        return QuorumDevice.of(state).orElseThrow();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        RAV | State: Connected      | ''                                     | voting; arbiter judge:5403, connected
        RAV |                       | ''                                     | judge:5403, connection UNKNOWN
        RAV | State: Connect failed | arbiter-unreachable                    | judge:5403 is not connected to node 1. Check
        RAV | State: Connecting     | arbiter-unreachable                    | voting; arbiter judge:5403, NOT CONNECTED
        RAV | ''                    | arbiter-unreachable                    | NOT CONNECTED
        RAV | ''                    | arbiter-unreachable                    | whether corosync-qdevice hangs
        RA  | State: Connect failed | arbiter-unreachable qdevice-not-voting | Stop no node
        RA  |                       | qdevice-not-voting                     | whether the arbiter judge:5403
        R   | ''                    | qdevice-not-voting                     | systemctl restart corosync-qdevice
        ''  |                       | qdevice-unregistered                   | systemctl start corosync-qdevice
        RAV | QNetd host: a:1;State: Connected;Heuristics result: Pass (regular: Fail) | '' | connected
        RAV | QNetd host: a:1;State: Connected;Heuristics result: Fail (regular: Fail) | heuristics-failed | fail on node 1
        RAV | QNetd host: old:5403;State: Connected | ''                     | arbiter old:5403, connected
        """)
    void shouldAssessEveryStateOfTheDaemon(
            final String flags, final String status, final String ids, final String phrase) {
        final QuorumDevice device = device(flags, status);
        assertEquals(ids, device.problems().stream().map(Problem::id).collect(Collectors.joining(" ")));
        final String text = device.summary() + device.problems();
        assertTrue(text.contains(phrase), text);
    }

    @ParameterizedTest
    @CsvSource({"00, 13, true", "00, 12, false", "25, 01, true", "00, xx, true"})
    void shouldNoticeUnansweredHeartbeats(final String connected, final String echo, final boolean isConnected) {
        final String status = """
            HB interval: 10000ms
            Last poll call: 2026-01-01T00:00:30 (cast vote)
            HB interval: 8000ms
            State: Connected
            Connected since: 2026-01-01T00:00:%s
            Echo reply received: 2026-01-01T00:00:%s
            """.formatted(connected, echo);
        assertEquals(Optional.of(isConnected), device("RAV", status).isConnected());
    }

    @Test
    void shouldQueryTheSocketAndNotWaitForASilentDaemon(@TempDir final Path directory) throws IOException {
        final String path = directory.resolve("socket").toString();
        assertEquals(Optional.empty(), QdeviceSocket.status(path, () -> {}));
        try (ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            server.bind(UnixDomainSocketAddress.of(path));
            final CompletableFuture<Optional<String>> status =
                    CompletableFuture.supplyAsync(() -> QdeviceSocket.status(path, () -> {}));
            try (SocketChannel client = server.accept()) {
                final ByteBuffer request = ByteBuffer.allocate(16);
                client.read(request);
                assertEquals(StandardCharsets.US_ASCII.encode("status verbose\n"), request.flip());
                client.write(StandardCharsets.US_ASCII.encode("OK\n\0"));
            }
            assertEquals(Optional.of("OK\n?"), status.join());
            // A permit cuts each of the counted waits short.
            assertEquals(Optional.of(""), QdeviceSocket.status(path, () -> LockSupport.unpark(Thread.currentThread())));
        }
    }
}
