package org.gatun.test.interop;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.hosts.TimeoutFactor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that all nodes deliver the same sequence when all send concurrently: on a clean network, on faulty networks,
 * and during a node crash.
 */
@Tag("interop")
@ParameterizedClass(name = "{0}", allowZeroInvocations = true)
@MethodSource("mixes")
@Tag("busy")
class AgreedOrderTest extends SharedRingTestBase {
    private static final List<String> FULL_LOAD = List.of("CGG", "GCC");
    /**
     * The mixes that get the full load under packet loss, which is slow because each lost token costs a retransmit
     * timeout.
     */
    private static final List<String> FULL_LOAD_WITH_LOSS = List.of("CGG");

    private static final int FULL = 100;
    private static final int REDUCED = 25;
    private static final Duration LOAD_TIMEOUT = TimeoutFactor.scale(Duration.ofSeconds(180));

    static Stream<EngineMix> mixes() {
        return EngineMix.selected("GCC", "CGG", "GGG", "GGC");
    }

    /** Returns the packet loss probability of the lossy network. */
    double loss() {
        return 0.05;
    }

    /** Returns the full load if the current mix is in the given list, and a reduced load otherwise. */
    private OrderingWorkload load(final List<String> fullLoadMixes) {
        return OrderingWorkload.of(fullLoadMixes.contains(mix().letters()) ? FULL : REDUCED);
    }

    private void assertAllDeliver(final OrderingWorkload load) {
        group().mark("load");
        group().send(nodes(), 1, load.kinds());
        group().awaitSent(nodes(), 1, LOAD_TIMEOUT);
        group().mark("done");
        group().assertSameSection("load", nodes());
        final String end = group().end(1, "load");
        assertTrue(
                end.contains(" n=" + load.count() * mix().size() + " "),
                mix() + ": not complete: " + load + ": " + end);
    }

    @Test
    @Tag("full")
    void shouldDeliverSameSequenceWhenNetworkIsClean() {
        assertAllDeliver(load(FULL_LOAD));
    }

    @Test
    void shouldDeliverSameSequenceWhenNetworkLosesFrames() {
        cluster().network().setFaults(faults -> faults.withLoss(loss()));
        assertAllDeliver(load(FULL_LOAD_WITH_LOSS));
    }

    @Test
    void shouldDeliverSameSequenceWhenNetworkReordersAndDuplicates() {
        cluster()
                .network()
                .setFaults(faults -> faults.withReordering(0.05, 1_000_000).withDuplication(0.05));
        assertAllDeliver(load(FULL_LOAD));
    }

    @Test
    void shouldDeliverSameSequenceOnSurvivorsWhenNodeIsKilled() {
        final int victim = mix().size();
        final List<Integer> survivors = without(victim);
        final OrderingWorkload load = load(FULL_LOAD);
        group().mark("load");
        group().watch(1, load.count() / 4);
        group().send(nodes(), 2, load.kinds());
        group().awaitDelivered(1, "load", load.count() / 4, LOAD_TIMEOUT);
        cluster().engine(victim).kill();
        group().removeExited(victim);
        group().awaitSent(survivors, 1, LOAD_TIMEOUT);
        group().awaitMembers(survivors);
        group().mark("done");
        group().assertSameSection("load", survivors);
        final String end = group().end(1, "load");
        survivors.forEach(id -> assertTrue(
                end.matches(".*[=,]" + id + ":" + load.count() + "(,.*)?"),
                mix() + ": not all messages of survivor " + id + ": " + end));
    }
}
