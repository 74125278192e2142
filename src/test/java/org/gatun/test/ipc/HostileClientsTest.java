package org.gatun.test.ipc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.CpgRecorderGroup;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.hosts.TestPrerequisite;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Clients of node 1 crash, stall and corrupt their shared memory while recorders send on every node. The recorders must
 * deliver the same messages and see no change except the loss of those clients. The engine must keep running and leak
 * nothing.
 */
@Tag("interop")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(value = 3, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@ParameterizedClass(name = "{0}", allowZeroInvocations = true)
@MethodSource("mixes")
@Tag("busy")
class HostileClientsTest {
    private static final String LOAD = "200:1:1400 5:1:100000";
    /**
     * Allowed growth of resident memory in KiB, for heap warm-up. Leaking 200 connections would take several hundred
     * MiB.
     */
    private static final long GROWTH_KIB_MAX = 48 * 1024;

    private static final int CROWD = 200;

    @Parameter
    EngineMix mix;

    private Cluster cluster;
    private CpgRecorderGroup group;
    private EngineFootprint before;

    static Stream<EngineMix> mixes() {
        return Stream.concat(EngineMix.selected("G"), EngineMix.selected("GC"));
    }

    @BeforeEach
    void setUp(final TestInfo test) {
        if (cluster == null) {
            // Created here rather than once per class, so that a missing requirement is reported for each test.
            cluster = new Cluster(mix, ClusterSettings.QUICK, 51).start();
        }
        group = new CpgRecorderGroup(cluster, test.getTestMethod().orElseThrow().getName()).join(mix.nodeIds());
        before = EngineFootprint.settled(engine());
        group.mark("hostile");
    }

    /** Asserts that all recorders saw the same events and that the engine's footprint is unchanged. */
    @AfterEach
    void assertNoLeakOrDisruption() {
        if (group == null) {
            return;
        }
        try {
            group.mark("after");
            group.assertSameSection("hostile", mix.nodeIds());
            assertEquals(List.of(), group.changes(1, "hostile"));
            Await.until(
                    "the engine is as before",
                    () -> {
                        final EngineFootprint now = EngineFootprint.of(engine());
                        return now.equals(before) ? Optional.empty() : Optional.of(now + ", before: " + before);
                    },
                    cluster::diagnosis);
        } finally {
            group.close();
            group = null;
        }
    }

    @AfterParameterizedClassInvocation
    void closeCluster() {
        if (cluster != null) {
            cluster.close();
            cluster = null;
        }
    }

    private EngineUnderTest engine() {
        return cluster.engine(1);
    }

    /** Sends a load from every node's recorder the given number of times, waiting for its delivery each time. */
    private void load(final int times) {
        for (int i = 1; i <= times; i++) {
            group.send(mix.nodeIds(), i, LOAD);
            group.awaitSent(mix.nodeIds(), i);
        }
    }

    @Test
    void shouldSurviveClientsKilledMidRequest() {
        for (int round = 0; round < 10; round++) {
            try (AbusiveClient one = new AbusiveClient(engine(), "busy", "other");
                    AbusiveClient two = new AbusiveClient(engine(), "busy", "other")) {
                group.send(mix.nodeIds(), round, LOAD);
                assertTrue(one.isAlive() && two.isAlive());
            }
        }
        group.awaitSent(mix.nodeIds(), 10);
    }

    @Test
    void shouldSurviveClientThatStopsReading() {
        try (AbusiveClient stalled = new AbusiveClient(engine(), "deaf", "busy");
                AbusiveClient busy = new AbusiveClient(engine(), "busy", "busy")) {
            load(3);
            assertTrue(stalled.isAlive() && busy.isAlive());
        }
    }

    @Test
    void shouldDeliverAllToAClientThatReadsAgain() {
        group.recorder(1).pause();
        // More data than a ring buffer holds.
        if (mix.size() > 1) {
            group.send(List.of(2), 1, "20:1000000:1000000 500:1:1400");
            group.awaitSent(List.of(2), 1);
        }
        group.recorder(1).resume();
        load(mix.size() > 1 ? 2 : 1);
    }

    @Test
    void shouldSurviveCorruptedRingBuffers() {
        try (AbusiveClient scribble = new AbusiveClient(engine(), "scribble", "other", "1", "144")) {
            load(3);
            scribble.await("done");
        }
    }

    @Test
    void shouldSurviveInvalidHandshakes() {
        try (AbusiveClient setup = new AbusiveClient(engine(), "setup", "2", "600")) {
            load(3);
            setup.await("done");
        }
    }

    @Test
    void shouldLeakNothingWhenManyClientsDieAtOnce() {
        TestPrerequisite.require(TestPrerequisite.SHARED_MEMORY);
        crowd();
        final long resident = engine().residentKib();
        crowd();
        final long grown = engine().residentKib() - resident;
        assertTrue(grown < GROWTH_KIB_MAX, () -> "grown by " + grown + " KiB");
    }

    private void crowd() {
        try (AbusiveClient crowd = new AbusiveClient(engine(), "crowd", "other", Integer.toString(CROWD))) {
            assertEquals(
                    before.connections() + CROWD, EngineFootprint.of(engine()).connections());
            crowd.closeInput();
            crowd.await("done");
        }
        Await.untilTrue(
                "all connections are gone", () -> EngineFootprint.of(engine()).equals(before), cluster::diagnosis);
    }
}
