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

/** Tests five-node rings: one Gatun node among C nodes, one C node among Gatun nodes, and alternating nodes. */
@Tag("full")
@ParameterizedClass(name = "{0}", allowZeroInvocations = true)
@MethodSource("mixes")
@Tag("busy")
class FiveNodeRingTest extends SharedRingTestBase {
    private static final Duration LOAD_TIMEOUT = TimeoutFactor.scale(Duration.ofSeconds(120));

    static Stream<EngineMix> mixes() {
        return EngineMix.selected("GCCCC", "CGGGG", "GCGCG");
    }

    @Test
    void shouldDeliverSameSequenceWhenAllSend() {
        final OrderingWorkload load = OrderingWorkload.of(10);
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
    void shouldMergeWhenMinorityPartitionHeals() {
        final List<Integer> minority = List.of(1, 4);
        final List<Integer> majority = List.of(2, 3, 5);
        group().mark("parted");
        cluster().network().partition(List.of(minority, majority));
        cluster().awaitRing(majority);
        cluster().awaitRing(minority);
        group().awaitMembers(majority);
        group().awaitMembers(minority);
        cluster().network().heal();
        cluster().awaitRing(nodes());
        group().awaitMembers(nodes());
        group().mark("merged");
        group().assertSameSection("parted", majority);
        group().assertSameSection("parted", minority);
    }

    @Test
    void shouldFormAgainWhenRepresentativeAndAnotherAreKilled() {
        final List<Integer> survivors = List.of(2, 3, 5);
        group().mark("killed");
        cluster().engine(1).kill();
        cluster().engine(4).kill();
        group().removeExited(1);
        group().removeExited(4);
        cluster().awaitRing(survivors);
        group().awaitMembers(survivors);
        group().mark("gone");
        group().assertSameSection("killed", survivors);
        cluster().engine(1).start();
        cluster().engine(4).start();
        cluster().awaitRing(nodes());
    }
}
