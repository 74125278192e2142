package org.gatun.test.knet;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.gatun.test.engines.EngineKind;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.hosts.Datagram;
import org.gatun.test.hosts.DatagramCapture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Records the history of a cluster, and replays it to the all-Gatun ring that the cluster ends up as. Runs alone, because
 * the flood waits for the switch after each datagram, and so takes many times as long while all CPUs are busy.
 */
@Isolated
@Tag("interop")
@Tag("full")
@Tag("busy")
class ReplayAttackTest {
    private static final int DATAGRAMS = 1_000_000;
    /** Each step has its own timeout, so a slow machine only has to make progress. */
    private static final int STEP = 100_000;
    /** A few rate-limited messages may repeat. */
    private static final int LOG_LINES_PER_SECOND_MAX = 3;
    /** A rejected datagram counts in one of these. */
    private static final List<String> COUNTERS = List.of("rx_dropped", "session_duplicates", "session_legacy_dropped");

    @Test
    void shouldIgnoreAMillionReplayedDatagrams() {
        try (EncryptedRing ring = new EncryptedRing("GGC", "rekey_interval: 1")) {
            final List<Datagram> recording = recordHistory(ring);
            System.out.printf("recorded %d datagrams%n", recording.size());
            final Eavesdropper eavesdropper = new Eavesdropper(EncryptedRing.KEY);
            assertTrue(
                    eavesdropper.decrypt(recording).stream().anyMatch(Eavesdropper::isData),
                    "the recording has legacy data frames under the current key");
            final List<Datagram> legacyFrames = new ArrayList<>();
            final Supplier<ReplayFlood> attacker = () -> new ReplayFlood(
                    ring.cluster().network(), recording, sent -> legacyFrames.addAll(eavesdropper.decrypt(sent)));

            ring.assertUndisturbedBy(() -> assertRejectedQuietly(ring, attacker));

            // A new process has no session and no replay window yet.
            try (ReplayFlood flood = attacker.get()) {
                ring.restart(1, EngineUnderTest::kill, EngineKind.GATUN);
                ring.restart(3, EngineUnderTest::stop, EngineKind.GATUN);
                ring.assertUndisturbedBy(() -> awaitStep(ring, flood));
            }
            assertFalse(legacyFrames.stream().anyMatch(Eavesdropper::isData), "a node sent data in knet's format");
            ring.nodes()
                    .forEach(id -> assertFalse(ring.hasLogged(id, EncryptedRing.DOWNGRADE), ring.cluster()::diagnosis));
            ring.assertProtection();
        }
    }

    /** Node 3 runs C corosync at first. The key is the same at the start and at the end. */
    private static List<Datagram> recordHistory(final EncryptedRing ring) {
        final DatagramCapture capture = ring.cluster().network().startCapture();
        ring.start();
        ring.restart(2, EngineUnderTest::stop, EngineKind.GATUN);
        ring.restart(3, EngineUnderTest::stop, EngineKind.GATUN);
        ring.changeKey(EncryptedRing.OTHER_KEY);
        ring.changeKey(EncryptedRing.KEY);
        ring.restart(1, EngineUnderTest::kill, EngineKind.GATUN);
        ring.restart(2, EngineUnderTest::stop, EngineKind.GATUN);
        ring.awaitRekeys(1);
        return capture.drain();
    }

    /** Floods the ring until its engines have counted a million rejected datagrams. */
    private static void assertRejectedQuietly(final EncryptedRing ring, final Supplier<ReplayFlood> attacker) {
        final long startNs = System.nanoTime();
        final List<Integer> logLines = ring.cluster().engines().stream()
                .map(engine -> engine.log().size())
                .toList();
        final Map<String, Long> before = COUNTERS.stream().collect(Collectors.toMap(name -> name, ring::total));
        final Map<String, Long> rejected = new HashMap<>();
        try (ReplayFlood flood = attacker.get()) {
            ring.awaitRekeys(2);
            for (int step = 0; rejected.values().stream().reduce(0L, Long::sum) < DATAGRAMS; step++) {
                assertTrue(step < 2 * DATAGRAMS / STEP, () -> "too few datagrams were rejected: " + rejected);
                awaitStep(ring, flood);
                before.forEach((name, count) -> rejected.put(name, ring.total(name) - count));
            }
            System.out.printf("replayed %d datagrams, rejected %s%n", flood.injected(), rejected);
        }
        assertFalse(rejected.containsValue(0L), rejected::toString);
        final long seconds = 1 + Duration.ofNanos(System.nanoTime() - startNs).toSeconds();
        for (final EngineUnderTest engine : ring.cluster().engines()) {
            final int lines = engine.log().size() - logLines.get(engine.nodeId() - 1);
            assertTrue(
                    lines <= LOG_LINES_PER_SECOND_MAX * seconds,
                    () -> engine + " logged " + lines + " lines in " + seconds + " s\n" + engine.lastLogLines(40));
        }
    }

    private static void awaitStep(final EncryptedRing ring, final ReplayFlood flood) {
        final long target = flood.injected() + STEP;
        ring.await(target + " replayed datagrams", () -> flood.injected() >= target);
    }
}
