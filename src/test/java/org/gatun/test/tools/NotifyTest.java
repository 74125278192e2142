package org.gatun.test.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.ClusterTransport;
import org.gatun.test.engines.CorosyncTools;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.hosts.TestPrerequisite;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the C and Gatun versions of corosync-notifyd side by side, against either engine, and checks that they report
 * the same events.
 */
@Tag("interop")
@Timeout(value = 3, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class NotifyTest {
    private static final String CLIENT = "corosync-cpgtoo";
    private static final List<String> KINDS =
            List.of(".* (joined|left)$", ".* (is now quorate|has lost quorum)$", ".* link 0 .*", ".* link 1 .*");

    @ParameterizedTest
    @ValueSource(strings = {"GC", "CG"})
    void shouldPrintSameEventsAsCProgram(final String mix) {
        TestPrerequisite.require(TestPrerequisite.C_NOTIFYD);
        try (Cluster cluster = new Cluster(
                        new EngineMix(mix), ClusterSettings.QUICK.withTransport(ClusterTransport.KNET_TWO_LINKS), 61)
                .start()) {
            final EngineUnderTest engine = cluster.engine(1);
            // The ring forms with one link. A link that came up later might be reported by one notifier before the
            // other has started.
            Await.until("both links", () -> linkDown(engine), cluster::diagnosis);
            try (ToolRunner.ToolProcess c =
                            new ToolRunner.ToolProcess(engine, ToolRunner.Kind.C, "notifyd", "-f", "-o", "-n");
                    ToolRunner.ToolProcess gatun =
                            new ToolRunner.ToolProcess(engine, ToolRunner.Kind.GATUN, "notifyd", "-f", "-o", "-n")) {
                for (final ToolRunner.ToolProcess notifier : List.of(c, gatun)) {
                    notifier.awaitMatch("\\[notice\\] .*\\[1\\] is now quorate");
                }
                assertEquals(
                        2,
                        ProcessHandle.current()
                                .descendants()
                                .filter(process ->
                                        process.info().command().orElse("").endsWith("/corosync-notifyd"))
                                .limit(2)
                                .count());
                assertEquals(0, engine.run("corosync-cpgtool").status());
                for (final ToolRunner.ToolProcess notifier : List.of(c, gatun)) {
                    notifier.awaitMatch("\\[notice\\] .*\\.corosync-cpgtoo is now disconnected from corosync");
                }
                cluster.engine(2).kill();
                for (final ToolRunner.ToolProcess notifier : List.of(c, gatun)) {
                    notifier.awaitMatch(
                            "\\[notice\\] .*\\[1\\] has lost quorum",
                            "\\[notice\\] .*\\[1\\] link 0 to node 2 is now disconnected",
                            "\\[notice\\] .*\\[1\\] link 1 to node 2 is now disconnected");
                }
                cluster.engine(2).start();
                cluster.awaitRing(List.of(1, 2));
                for (final ToolRunner.ToolProcess notifier : List.of(c, gatun)) {
                    notifier.awaitMatch(
                            "\\[notice\\] .*\\[1\\] link 0 to node 2 is now operational",
                            "\\[notice\\] .*\\[1\\] link 1 to node 2 is now operational");
                }
                engine.kill();
                assertSame(c.awaitExit(), gatun.awaitExit());
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"GC", "CG"})
    void shouldSendAndLogTheSameAsTheCProgram(final String mix) {
        TestPrerequisite.require(TestPrerequisite.C_NOTIFYD, TestPrerequisite.SNMP_AND_DBUS);
        try (Cluster cluster = new Cluster(
                        new EngineMix(mix), ClusterSettings.QUICK.withTransport(ClusterTransport.KNET_TWO_LINKS), 62)
                .start()) {
            final EngineUnderTest engine = cluster.engine(1);
            Await.until("both links", () -> linkDown(engine), cluster::diagnosis);
            try (NotifydFixture c = new NotifydFixture(engine, ToolRunner.Kind.C);
                    NotifydFixture gatun = new NotifydFixture(engine, ToolRunner.Kind.GATUN)) {
                awaitSame(c, gatun, cluster, 1, "=quorate");
                assertEquals(0, engine.run("corosync-cpgtool").status());
                // Connections cause only D-Bus signals, not traps.
                awaitSame(c, gatun, cluster, 5, "=quorate");
                cluster.engine(2).kill();
                awaitSame(
                        c,
                        gatun,
                        cluster,
                        9,
                        "=left",
                        "=not quorate",
                        " 02=0 \\S+ 04=disconnected",
                        " 02=1 \\S+ 04=disconnected");
                cluster.engine(2).start();
                cluster.awaitRing(List.of(1, 2));
                awaitSame(
                        c,
                        gatun,
                        cluster,
                        13,
                        "=joined",
                        "=quorate",
                        " 02=0 \\S+ 04=operational",
                        " 02=1 \\S+ 04=operational");
            }
        }
    }

    /**
     * Waits until both notifiers have sent traps that end in the given patterns and the given number of signals, and
     * their output is identical.
     */
    private static void awaitSame(
            final NotifydFixture c,
            final NotifydFixture gatun,
            final Cluster cluster,
            final int signals,
            final String... suffixes) {
        Await.until(
                "traps and signals " + List.of(suffixes),
                () -> {
                    final List<String> traps = c.traps();
                    final boolean complete = Stream.of(suffixes)
                                    .allMatch(end -> traps.stream().anyMatch(trap -> trap.matches(".*" + end)))
                            && c.signals(CLIENT).size() == signals
                            && c.logged().size() == traps.size();
                    return complete
                                    && sorted(traps).equals(sorted(gatun.traps()))
                                    && sorted(c.signals(CLIENT)).equals(sorted(gatun.signals(CLIENT)))
                                    && sorted(c.logged()).equals(sorted(gatun.logged()))
                            ? Optional.empty()
                            : Optional.of("C: " + traps + "\n" + c.signals(CLIENT) + "\n" + c.logged() + "\nGatun: "
                                    + gatun.traps() + "\n" + gatun.signals(CLIENT) + "\n" + gatun.logged());
                },
                cluster::diagnosis);
    }

    private static List<String> sorted(final List<String> lines) {
        return lines.stream().sorted().toList();
    }

    private static Optional<String> linkDown(final EngineUnderTest engine) {
        final CorosyncTools tools = new CorosyncTools(engine);
        return IntStream.of(0, 1)
                .filter(link -> tools.counter("stats.knet.node2.link" + link + ".connected") != 1)
                .mapToObj(link -> "no link " + link)
                .findFirst();
    }

    /** Compares the events of each kind in order. The order between kinds depends on timing. */
    private static void assertSame(final List<String> c, final List<String> gatun) {
        for (final String kind : KINDS) {
            final List<String> expected =
                    c.stream().filter(line -> line.matches(kind)).toList();
            assertTrue(expected.size() >= 2, () -> kind + ": " + c);
            assertEquals(
                    expected, gatun.stream().filter(line -> line.matches(kind)).toList());
        }
        final String client = ".*\\.corosync-cpgtoo is now .*";
        assertEquals(
                c.stream().filter(line -> line.matches(client)).toList(),
                gatun.stream().filter(line -> line.matches(client)).toList());
        assertEquals(c.getLast(), gatun.getLast());
    }
}
