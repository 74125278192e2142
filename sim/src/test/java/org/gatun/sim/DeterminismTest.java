package org.gatun.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.gatun.engine.totem.srp.state.RingState;
import org.gatun.sim.cluster.SimObserver;
import org.gatun.sim.evs.ConfigurationId;
import org.gatun.sim.network.Datagram;
import org.gatun.sim.plan.Fault;
import org.gatun.sim.run.RandomScenario;
import org.gatun.sim.run.SimResult;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the same seed reproduces the same events and traces, even in another JVM. */
@ExtendWith(DisableLoggingExtension.class)
final class DeterminismTest {
    private static final int SEEDS = 10;
    private static final int MORE_SEEDS = 120;

    /** Records the events of a run, and optionally compares each with the events of an earlier run. */
    private static final class Script implements SimObserver {
        private final List<String> events = new ArrayList<>();
        private final List<String> expected;

        Script(final List<String> expected) {
            this.expected = expected;
        }

        private void event(final long nowNs, final int node, final String what) {
            final String event = nowNs + " node " + node + ' ' + what;
            if (expected != null) {
                final String other = events.size() < expected.size() ? expected.get(events.size()) : "the end";
                if (!event.equals(other)) {
                    throw new Difference("event " + events.size() + ": first " + other + ", then " + event);
                }
            }
            events.add(event);
        }

        @Override
        public void sent(final long nowNs, final Datagram datagram, final long arrivalNs) {
            event(
                    nowNs,
                    datagram.from(),
                    "sends to " + datagram.to() + ' ' + Arrays.hashCode(datagram.bytes()) + " until " + arrivalNs);
        }

        @Override
        public void entered(final long nowNs, final int node, final RingState state) {
            event(nowNs, node, state.toString());
        }

        @Override
        public void installed(
                final long nowNs, final int node, final ConfigurationId configuration, final int[] members) {
            event(nowNs, node, configuration + Arrays.toString(members));
        }

        @Override
        public void fault(final long nowNs, final Fault fault, final boolean begins) {
            event(nowNs, 0, fault + " " + begins);
        }
    }

    /** Thrown when two runs diverge. It is an Error so that the simulation does not report it as its own failure. */
    private static final class Difference extends Error {
        private static final long serialVersionUID = 1;

        Difference(final String message) {
            super(message);
        }
    }

    @Test
    void shouldRunTheSameEventsInTheSameOrder(@TempDir final Path directory) throws IOException {
        assertSameEvents(SEEDS, directory);
    }

    @Test
    @Tag("full")
    void shouldRepeatMoreSeeds(@TempDir final Path directory) throws IOException, InterruptedException {
        assertSameEvents(MORE_SEEDS, directory);
        assertSameDigestsInAnotherJvm(MORE_SEEDS);
    }

    private static void assertSameEvents(final int seeds, final Path directory) throws IOException {
        for (long seed = 1; seed <= seeds; seed++) {
            final Script first = new Script(null);
            final SimResult one = RandomScenario.of(seed).run(_ -> true, first);
            final Script second = new Script(first.events);
            final SimResult other = RandomScenario.of(seed).run(_ -> true, second);
            assertEquals(first.events.size(), second.events.size(), "events of seed " + seed);
            assertEquals(one.cluster().digest(), other.cluster().digest(), "seed " + seed);
            assertEquals(one.report().toString(), other.report().toString(), "seed " + seed);
            final Path traces = directory.resolve("one-" + seed);
            final Path others = directory.resolve("other-" + seed);
            one.cluster().trace().appendTo(traces);
            other.cluster().trace().appendTo(others);
            assertSame(traces, others);
        }
    }

    private static void assertSame(final Path traces, final Path others) throws IOException {
        try (Stream<Path> files = Files.list(traces)) {
            for (final Path file : files.toList()) {
                assertEquals(-1, Files.mismatch(file, others.resolve(file.getFileName())), () -> file + " differs");
                Files.delete(file);
                Files.delete(others.resolve(file.getFileName()));
            }
        }
    }

    /** Another JVM has a different {@code Set.of} iteration order and different identity hash codes. */
    @Test
    @Tag("full")
    void shouldProduceSameDigestsInAnotherJvm() throws IOException, InterruptedException {
        assertSameDigestsInAnotherJvm(SEEDS);
    }

    private static void assertSameDigestsInAnotherJvm(final int seeds) throws IOException, InterruptedException {
        final Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-ea",
                        "--enable-native-access=ALL-UNNAMED",
                        "-cp",
                        System.getProperty("java.class.path"),
                        DeterminismTest.class.getName(),
                        Integer.toString(seeds))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try (BufferedReader digests =
                new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.US_ASCII))) {
            for (long seed = 1; seed <= seeds; seed++) {
                assertEquals(Long.toString(digest(seed)), digests.readLine(), "seed " + seed);
            }
        } finally {
            process.destroy();
        }
        process.waitFor();
    }

    private static long digest(final long seed) {
        return RandomScenario.of(seed)
                .run(_ -> true, SimObserver.NONE)
                .cluster()
                .digest();
    }

    /** Prints the digest of the run for each seed from 1 to the argument. */
    public static void main(final String[] arguments) {
        SimLog.off();
        for (long seed = 1; seed <= Integer.parseInt(arguments[0]); seed++) {
            System.out.println(digest(seed));
        }
    }
}
