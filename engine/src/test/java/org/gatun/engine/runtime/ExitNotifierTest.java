package org.gatun.engine.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.gatun.engine.config.model.SessionSettings;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.totem.ExitNotice;
import org.gatun.engine.transport.CountingTransportListener;
import org.gatun.engine.transport.knet.FakeNetwork;
import org.gatun.engine.transport.knet.KnetProtocol;
import org.gatun.engine.transport.libknet.KnetNode;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.ProcessSyscalls;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class ExitNotifierTest {
    private static final ExitNotice NOTICE = new ExitNotice(new byte[ExitNotice.SECRET_LENGTH]);
    private static final int WAIT_S = 20;

    @TempDir
    Path directory;

    private DatagramSocket peer;

    @BeforeEach
    void bindPeer() throws IOException {
        peer = new DatagramSocket(0, InetAddress.ofLiteral("127.0.0.2"));
    }

    @AfterEach
    void closePeer() {
        peer.close();
    }

    @Test
    void shouldSendOnlyAfterExitDespiteTerminationSignals() throws Exception {
        // A destination that cannot be used must not keep the notice from the others.
        final Process engine = startEngine("127.0.0.3/9", "fe80::1/9 " + peerAddress());
        try {
            assertEquals("ready", engine.inputReader().readLine());
            final ProcessHandle companion = awaitCompanion(engine.pid());
            final Path proc = Path.of("/proc", Long.toString(companion.pid()));
            assertEquals(0, Files.readAllBytes(proc.resolve("environ")).length);
            assertFalse(Files.readString(proc.resolve("cmdline")).contains(NOTICE.text()));
            try (Stream<Path> descriptors = Files.list(proc.resolve("fd"))) {
                assertEquals(3, descriptors.count());
            }
            for (final int signal : List.of(LinuxAbi.SIGTERM, LinuxAbi.SIGINT, LinuxAbi.SIGHUP, LinuxAbi.SIGQUIT)) {
                ProcessSyscalls.kill((int) companion.pid(), signal);
            }
            assertNothingReceived();

            engine.destroyForcibly();
            assertEquals(
                    List.of(NOTICE.text(), NOTICE.text(), NOTICE.text()), List.of(receive(), receive(), receive()));
            await(() -> companionOf(engine.pid()).isEmpty());
        } finally {
            engine.destroyForcibly();
        }
    }

    @Test
    void shouldNotNotifyAFormerRecipientEvenIfTheNewListIsTooLongForThePipe() throws Exception {
        final Process engine = startEngine(peerAddress(), "127.0.0.3/9 ".repeat(6000));
        try {
            assertEquals("ready", engine.inputReader().readLine());
            awaitCompanion(engine.pid());
        } finally {
            engine.destroyForcibly();
        }
        await(() -> companionOf(engine.pid()).isEmpty());
        assertNothingReceived();
    }

    @Test
    void shouldNotSendWhenThePipeClosesWhileTheEngineRuns() throws Exception {
        final PipeMailbox destinations = PipeMailbox.open();
        destinations.put(peerAddress());
        try (ExitNoticeProcess _ = ExitNoticeProcess.start("/bin/bash", NOTICE, destinations)) {
            awaitCompanion(ProcessSyscalls.getpid());
        }
        await(() -> companionOf(ProcessSyscalls.getpid()).isEmpty());
        assertNothingReceived();
    }

    @Test
    void shouldReportAKilledCompanion() throws Exception {
        try (ExitNoticeProcess companion = ExitNoticeProcess.start("/bin/bash", NOTICE, PipeMailbox.open())) {
            awaitCompanion(ProcessSyscalls.getpid()).destroyForcibly();
            await(() -> !isAlive(companion));
        }
    }

    @Test
    void shouldReportAMissingShell() {
        assertThrows(
                IOException.class,
                () -> ExitNoticeProcess.start(directory.resolve("bash").toString(), NOTICE, PipeMailbox.open()));
    }

    @Test
    void shouldAddressOnlyOtherConfiguredMembers() {
        final TotemSettings settings = KnetNode.settings(directory, 1, 4, 5410, "");
        assertEquals(
                List.of("127.0.0.2/5410", "127.0.0.4/5410"),
                ExitNotifier.destinations(settings, null, new int[] {1, 2, 4, 9}, Map.of(0, 1)));
    }

    @Test
    void shouldAddressTheOldAndTheNewAddressOfAPeerThatIsMoving() {
        final TotemSettings settings = KnetNode.settings(directory, 1, 3, 5410, "");
        final TotemSettings moved = settings.withPeerAddress(2, 0, InetAddress.ofLiteral("127.0.1.2"));
        try (KnetProtocol knet = new KnetProtocol(settings, SessionSettings.DEFAULT, new FakeNetwork().ports(1))) {
            knet.start(new CountingTransportListener(), 0);
            knet.reconfigure(moved);
            assertEquals(
                    List.of("127.0.1.2/5410", "127.0.0.2/5410", "127.0.0.3/5410"),
                    ExitNotifier.destinations(moved, knet.knetLinks(), new int[] {1, 2, 3}, Map.of()));

            // Node 2 is to take over the address that the evicted node 3 still uses.
            final TotemSettings shifted = settings.withPeerAddress(2, 0, InetAddress.ofLiteral("127.0.0.3"))
                    .withPeerAddress(3, 0, InetAddress.ofLiteral("127.0.0.4"));
            knet.reconfigure(shifted);
            assertEquals(
                    List.of("127.0.0.2/5410"),
                    ExitNotifier.destinations(shifted, knet.knetLinks(), new int[] {1, 2}, Map.of()));
        }
    }

    @Test
    void shouldGenerateNewSecretForEachIncarnation() {
        final TotemSettings settings = KnetNode.settings(directory, 1, 2, 5410, "");
        assertNotEquals(
                ExitNotifier.create(settings, null).notice().text(),
                ExitNotifier.create(settings, null).notice().text());
    }

    private String peerAddress() {
        return "127.0.0.2/" + peer.getLocalPort();
    }

    private static Process startEngine(final String formerDestinations, final String destinations) throws IOException {
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "--enable-native-access=ALL-UNNAMED",
                        "-cp",
                        System.getProperty("java.class.path"),
                        FakeEngine.class.getName(),
                        formerDestinations,
                        destinations)
                .start();
    }

    private String receive() throws IOException {
        final DatagramPacket packet = new DatagramPacket(new byte[100], 100);
        peer.setSoTimeout(WAIT_S * 1000);
        peer.receive(packet);
        return new String(packet.getData(), 0, packet.getLength(), StandardCharsets.US_ASCII);
    }

    private void assertNothingReceived() throws IOException {
        peer.setSoTimeout(100);
        assertThrows(SocketTimeoutException.class, () -> peer.receive(new DatagramPacket(new byte[100], 100)));
    }

    /** Waits until the companion has detached from the shell that the engine started. */
    private static ProcessHandle awaitCompanion(final long enginePid) throws InterruptedException {
        await(() -> ProcessHandle.of(enginePid).orElseThrow().children().noneMatch(p -> isCompanion(p, enginePid)));
        final Optional<ProcessHandle> companion = companionOf(enginePid);
        assertTrue(companion.isPresent());
        return companion.get();
    }

    private static Optional<ProcessHandle> companionOf(final long enginePid) {
        return ProcessHandle.allProcesses()
                .filter(process -> isCompanion(process, enginePid))
                .findAny();
    }

    private static boolean isCompanion(final ProcessHandle process, final long enginePid) {
        return process.info().commandLine().orElse("").endsWith(" " + enginePid + " gatun-exit-notice");
    }

    private static boolean isAlive(final ExitNoticeProcess companion) {
        try {
            companion.checkAlive();
            return true;
        } catch (final IOException e) {
            return false;
        }
    }

    private static void await(final BooleanSupplier condition) throws InterruptedException {
        final long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(WAIT_S);
        while (!condition.getAsBoolean()) {
            assertTrue(System.nanoTime() - deadlineNs < 0, "the condition was not met within " + WAIT_S + " s");
            Thread.sleep(10);
        }
    }

    /** Starts a companion for the destinations in its first argument, replaces them with the second, and runs until it is killed. */
    static final class FakeEngine {
        private FakeEngine() {}

        public static void main(final String[] arguments) throws IOException {
            final PipeMailbox destinations = PipeMailbox.open();
            destinations.put(arguments[0]);
            final ExitNoticeProcess companion = ExitNoticeProcess.start("/bin/bash", NOTICE, destinations);
            destinations.put(arguments[1]);
            companion.checkAlive();
            System.out.println("ready");
            System.in.read();
        }
    }
}
