package org.gatun.test.knet;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.gatun.test.engines.CpgObserverProcess;
import org.gatun.test.engines.EngineKind;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.hosts.Datagram;
import org.gatun.test.hosts.DatagramCapture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Captures a cluster's traffic from its first packet on, and decrypts it with the cluster's key. */
@Tag("interop")
class ForwardSecrecyTest {
    private static final String MARKER = "confidential-application-data";

    private final Eavesdropper eavesdropper = new Eavesdropper(EncryptedRing.KEY);

    @ParameterizedTest(name = "{0}")
    @ValueSource(strings = {"CC", "GGC"})
    void shouldRevealMessagesOfARingWithACorosyncNode(final String mix) {
        try (EncryptedRing ring = new EncryptedRing(mix)) {
            final DatagramCapture capture = ring.cluster().network().startCapture();
            ring.start();
            ring.group().mark(MARKER);
            final List<Datagram> datagrams = capture.drain();
            assertFalse(hasMarker(datagrams));
            assertTrue(hasMarker(eavesdropper.decrypt(datagrams)));
            ring.assertProtection();
        }
    }

    @Test
    void shouldRevealNoMessageOfAnAllGatunRing(@TempDir final Path traces) {
        try (EncryptedRing ring = new EncryptedRing("GGG")) {
            final DatagramCapture capture = ring.cluster().network().startCapture();
            final List<CpgObserverProcess> clients = new ArrayList<>();
            final Consumer<EngineUnderTest> startClient = engine -> {
                // The client sends as soon as its engine accepts it. Every message contains the group's name.
                clients.add(new CpgObserverProcess(engine, traces, MARKER, ring.cluster()::diagnosis));
                clients.getLast().command("load 100 16 3000");
            };
            ring.cluster().engines().forEach(startClient);
            ring.start();
            awaitMessages(ring, clients.getLast());
            for (final Consumer<EngineUnderTest> termination :
                    List.<Consumer<EngineUnderTest>>of(EngineUnderTest::kill, EngineUnderTest::stop)) {
                ring.restart(2, termination.andThen(startClient), EngineKind.GATUN);
                awaitMessages(ring, clients.getLast());
            }
            ring.group().mark(MARKER);
            clients.forEach(CpgObserverProcess::close);
            ring.cluster().engines().forEach(EngineUnderTest::stop);

            final List<Datagram> datagrams = capture.drain();
            final List<Datagram> frames = eavesdropper.decrypt(datagrams);
            System.out.printf("authkey decrypts %d of %d datagrams%n", frames.size(), datagrams.size());
            assertFalse(hasMarker(datagrams), "the marker is on the wire");
            assertFalse(hasMarker(frames), "authkey decrypts the marker");
            Eavesdropper.assertOnlyHandshakes(frames);
        }
    }

    private static void awaitMessages(final EncryptedRing ring, final CpgObserverProcess client) {
        ring.await(
                "messages in the whole group",
                () -> client.status()
                        .filter(status -> status.members() == ring.nodes().size() && status.tail() > 0)
                        .isPresent());
    }

    private static boolean hasMarker(final List<Datagram> datagrams) {
        return datagrams.stream()
                .anyMatch(datagram -> new String(datagram.payload(), StandardCharsets.ISO_8859_1).contains(MARKER));
    }
}
