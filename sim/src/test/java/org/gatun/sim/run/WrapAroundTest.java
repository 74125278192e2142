package org.gatun.sim.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import org.gatun.sim.DisableLoggingExtension;
import org.gatun.sim.cluster.SimCluster;
import org.gatun.sim.cluster.SimHost;
import org.gatun.sim.cluster.SimObserver;
import org.gatun.sim.plan.ClusterPlan;
import org.gatun.sim.plan.Fault;
import org.gatun.sim.plan.FaultKind;
import org.gatun.sim.plan.SimWorkload;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The states that a cluster reaches within a year. At 100,000 messages or token hops per second, a 32-bit sequence number
 * wraps twice a day. A clock in 32-bit milliseconds would after 25 or 50 days. Simulating all of that time would take
 * hours, so the counters and clocks start just before each boundary, or jump.
 */
@ExtendWith(DisableLoggingExtension.class)
final class WrapAroundTest {
    private static final long US = 1_000;
    private static final long MS = 1_000_000;
    /** How far before a boundary the sequence numbers start: a ring passes it under load, or ends first. */
    private static final int SEQ_LEAD = 60;
    /** How far before a boundary the clocks start, which puts it among the first faults. */
    private static final long CLOCK_LEAD_NS = Duration.ofSeconds(20).toNanos();
    /** The sign bit, the wrap-around, and the two points at which the comparison of {@code SequenceNumbers} changes. */
    private static final List<Integer> SEQ_BOUNDARIES = List.of(Integer.MIN_VALUE, 0, -0x1_0000, 0x1_0000);
    /** Linux's monotonic clock begins at 0, and reaches {@link Long#MAX_VALUE} after 292 years. */
    private static final List<Long> CLOCK_BOUNDARIES_NS =
            List.of(0L, CLOCK_LEAD_NS, US << 31, US << 32, MS << 31, MS << 32);

    /**
     * Half of the rings begin at the given number, and the others at 0. No frame is corrupted, because the same flipped bit
     * raises one number and lowers another.
     */
    private static SimResult run(final long seed, final int firstSeq) {
        final RandomScenario scenario = RandomScenario.of(seed, 4);
        scenario.plan().firstSeq = firstSeq;
        scenario.plan().restartsSeq = true;
        final List<Fault> faults = scenario.faults();
        return scenario.run(index -> faults.get(index).kind() != FaultKind.CORRUPTION, SimObserver.NONE);
    }

    /** The guarantees alone would not do: a ring that loses its token at a boundary keeps them, by forming again. */
    private static void assertSameRunAsFromZero(final long seed, final List<Integer> boundaries) {
        final SimResult control = run(seed, 0);
        for (final int boundary : boundaries) {
            final SimResult result = run(seed, boundary - SEQ_LEAD);
            result.report().compareStart(control.report());
            final String what = "seed " + seed + ", boundary " + boundary;
            assertNull(result.failure(), what);
            assertEquals(control.cluster().lastInstallNs(), result.cluster().lastInstallNs(), what);
        }
    }

    /** Three Gatun nodes under a load that uses reservations. */
    @Test
    void shouldRunTheSameWhileSequenceNumbersWrap() {
        assertSameRunAsFromZero(5, List.of(Integer.MIN_VALUE, 0));
    }

    @Tag("full")
    @Test
    void shouldRunTheSameAtEveryBoundaryOfSequenceNumbers() {
        LongStream.rangeClosed(1, 16).forEach(seed -> assertSameRunAsFromZero(seed, SEQ_BOUNDARIES));
    }

    private static void assertClocksPass(final long boundaryNs, final int links) {
        final ClusterPlan plan = new ClusterPlan(1, 3);
        plan.tokenMs = 1000;
        plan.links = links;
        plan.encrypted = plan.isKnet();
        plan.uptimeNs = OptionalLong.of(boundaryNs - CLOCK_LEAD_NS);
        assertNull(SafetyScenario.of(plan).run().failure());
    }

    @Tag("full")
    @ParameterizedTest
    @FieldSource("CLOCK_BOUNDARIES_NS")
    void shouldKeepTimeBoundsWhileClocksPass(final long boundaryNs) {
        assertClocksPass(boundaryNs, 2);
    }

    /** Only Totem: knet orders timestamps by their values. */
    @Test
    void shouldKeepTimeBoundsWhileClocksOverflow() {
        assertClocksPass(Long.MAX_VALUE, 0);
    }

    /** Every timer expires late, and what the others remember of the node grows older than any 32-bit time. */
    @ParameterizedTest(name = "{0} knet links")
    @ValueSource(ints = {0, 2})
    void shouldDeliverEveryMonthAndAdmitNodeThatWasDownForAYear(final int links) {
        final ClusterPlan plan = RandomScenario.planOf(1, 3, SimWorkload.SMALL);
        plan.links = links;
        plan.encrypted = plan.isKnet();
        plan.uptimeNs = OptionalLong.of(0);
        assertNull(SimResult.of(plan, SimObserver.NONE, cluster -> {
                    cluster.hosts().forEach(SimHost::start);
                    exchangeMessages(cluster, cluster.hosts());
                    final Fault crash = cluster.begin(Fault.ofNode(FaultKind.CRASH, 3, 0));
                    for (int month = 0; month < 12; month++) {
                        skip(cluster, Duration.ofDays(15));
                        skip(cluster, Duration.ofDays(16));
                        exchangeMessages(cluster, cluster.hosts().subList(0, 2));
                    }
                    cluster.end(crash);
                    exchangeMessages(cluster, cluster.hosts());
                    cluster.checkSessions();
                    cluster.settled();
                })
                .failure());
    }

    private static void skip(final SimCluster cluster, final Duration time) {
        for (final SimHost host : cluster.hosts()) {
            cluster.begin(Fault.ofNode(FaultKind.CLOCK_JUMP, host.id, Math.toIntExact(time.toMillis())));
        }
    }

    private static void exchangeMessages(final SimCluster cluster, final List<SimHost> hosts) {
        hosts.forEach(host -> host.clients.send(SimWorkload.SMALL.messages));
        cluster.awaitRings(List.of(hosts));
    }
}
