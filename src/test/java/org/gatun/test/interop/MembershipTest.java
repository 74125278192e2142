package org.gatun.test.interop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.Stream;
import org.gatun.test.engines.CpgRecorderGroup;
import org.gatun.test.engines.EngineMix;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Kills, stops, pauses and partitions the first node (the representative) or the last. All nodes must end up in one
 * ring. The survivors must report the same configuration changes at the same positions in the message stream.
 */
@Tag("interop")
@ParameterizedClass(name = "{0}", allowZeroInvocations = true)
@MethodSource("mixes")
class MembershipTest extends SharedRingTestBase {

    /** The node that the fault is injected into. */
    enum Victim {
        FIRST,
        LAST
    }

    static Stream<EngineMix> mixes() {
        return EngineMix.selected("GCC", "CGG", "GGC");
    }

    private int nodeId(final Victim victim) {
        return victim == Victim.FIRST ? 1 : mix().size();
    }

    /** Asserts that the nodes recorded the same section, and returns its configuration changes. */
    private List<String> sameChanges(final String section, final List<Integer> nodeIds) {
        group().assertSameSection(section, nodeIds);
        return group().changes(nodeIds.getFirst(), section);
    }

    private void assertReported(final List<String> changes, final String what) {
        assertTrue(
                changes.stream().anyMatch(change -> change.contains(what)),
                () -> mix() + ": no " + what + " in " + changes);
    }

    private void assertRejoins(final int id, final List<Integer> others) {
        cluster().engine(id).start();
        cluster().awaitRing(nodes());
        group().join(List.of(id));
        group().mark(others.getFirst(), "back", others);
        final List<String> changes = sameChanges("gone", others);
        assertReported(changes, " joined=" + id + "/1");
    }

    @ParameterizedTest
    @EnumSource
    void shouldReportNodeDownAndRejoinWhenNodeIsKilled(final Victim victim) {
        final int id = nodeId(victim);
        final List<Integer> others = without(id);
        group().mark("killed");
        cluster().engine(id).kill();
        group().removeExited(id);
        cluster().awaitRing(others);
        group().awaitMembers(others);
        group().mark("gone");
        assertReported(sameChanges("killed", others), " left=" + id + "/3");
        assertRejoins(id, others);
    }

    @ParameterizedTest
    @EnumSource
    void shouldReportLeaveAndRejoinWhenNodeIsStopped(final Victim victim) {
        final int id = nodeId(victim);
        final List<Integer> others = without(id);
        group().mark("stopped");
        cluster().engine(id).stop();
        assertEquals(
                0,
                cluster().engine(id).exitStatus(),
                () -> cluster().engine(id) + " ended\n" + cluster().diagnosis());
        group().removeExited(id);
        cluster().awaitRing(others);
        group().awaitMembers(others);
        group().mark("gone");
        assertReported(sameChanges("stopped", others), " left=" + id + "/");
        assertRejoins(id, others);
    }

    @ParameterizedTest
    @EnumSource
    void shouldEndInOneRingWhenNodePausesAndContinues(final Victim victim) {
        final int id = nodeId(victim);
        final List<Integer> others = without(id);
        group().mark("paused");
        cluster().engine(id).pause();
        try {
            cluster().awaitRing(others);
            group().awaitMembers(others);
        } finally {
            cluster().engine(id).resume();
        }
        assertMergesAgain(id, others, "paused");
    }

    @ParameterizedTest
    @EnumSource
    void shouldEndInOneRingWhenPartitionHeals(final Victim victim) {
        final int id = nodeId(victim);
        final List<Integer> others = without(id);
        group().mark("parted");
        cluster().network().partition(List.of(others, List.of(id)));
        cluster().awaitRing(others);
        cluster().awaitRing(List.of(id));
        group().awaitMembers(others);
        group().awaitMembers(List.of(id));
        cluster().network().heal();
        assertMergesAgain(id, others, "parted");
    }

    /**
     * Asserts that the excluded node rejoins, that the other nodes report its leave and join identically, and that all
     * nodes deliver messages.
     */
    private void assertMergesAgain(final int id, final List<Integer> others, final String section) {
        final CpgRecorderGroup group = group();
        cluster().awaitRing(nodes());
        group.awaitMembers(nodes());
        group.mark("merged");
        group.send(nodes(), 9, "50:1:1400 1:1:100000");
        group.awaitSent(nodes(), 1);
        group.mark("done");
        final List<String> changes = sameChanges(section, others);
        assertReported(changes, " left=" + id + "/3");
        assertReported(changes, " joined=" + id + "/");
        assertFalse(group.changes(id, section).isEmpty());
        assertEquals(
                group.changes(others.getFirst(), section).getLast().replaceAll(".* members=", ""),
                group.changes(id, section).getLast().replaceAll(".* members=", ""),
                () -> mix() + ": last change");
        group.assertSameSection("merged", nodes());
    }
}
