package org.gatun.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.gatun.Gatun;
import org.gatun.GatunException;
import org.gatun.Group;
import org.gatun.GroupListener;
import org.gatun.Member;
import org.gatun.View;
import org.gatun.client.CpgReason;
import org.gatun.ipc.api.CsError;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks that all members agree on each other's identity, and that none is taken for its predecessor. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class IncarnationTest {
    @RegisterExtension
    final TestCluster cluster = new TestCluster(3);

    /** A group member that records its views and the senders of its messages. */
    private static final class Recorder implements GroupListener {
        final List<Member> senders = new CopyOnWriteArrayList<>();
        final List<View> views = new CopyOnWriteArrayList<>();
        final Group group;
        final Member self;

        Recorder(final Gatun gatun) {
            group = gatun.join("test", this);
            self = group.self();
        }

        @Override
        public void onMessage(final Member from, final ByteBuffer message) {
            senders.add(from);
        }

        @Override
        public void onView(final View view) {
            views.add(view);
        }
    }

    private Recorder join(final int node) {
        return new Recorder(cluster.connect(node));
    }

    /** Waits until the members see exactly each other, in their views and as senders. */
    private void awaitAgreement(final Recorder... all) {
        final List<Member> members =
                Stream.of(all).map(each -> each.self).sorted().toList();
        for (final Recorder each : all) {
            cluster.await(() -> each.views.getLast().members().equals(members));
            assertEquals(each.self, each.group.self());
            assertNotEquals(0, each.self.incarnation());
            each.senders.clear();
        }
        Stream.of(all).forEach(each -> each.group.send("hello"));
        for (final Recorder each : all) {
            cluster.await(() -> each.senders.size() == all.length);
            assertEquals(members, each.senders.stream().sorted().toList());
        }
    }

    @Test
    void shouldMakeEachConnectionAProcess() {
        final Gatun gatun = cluster.connect(1);
        final Recorder first = new Recorder(gatun);
        final Recorder second = join(1);
        assertEquals(List.of(1, 2), List.of(first.self.pid(), second.self.pid()));
        awaitAgreement(first, second, join(2));
        assertEquals(
                CsError.EXIST,
                assertThrows(GatunException.class, () -> new Recorder(gatun)).error());
    }

    @Test
    void shouldCreateANewMemberWithEachJoin() {
        final Recorder observer = join(1);
        final Gatun gatun = cluster.connect(2);
        final Recorder old = new Recorder(gatun);
        old.group.close();
        final Recorder next = new Recorder(gatun);
        assertNotEquals(old.self, next.self);
        awaitAgreement(observer, next);
        assertEquals(Map.of(old.self, CpgReason.LEAVE), observer.views.get(2).reasons());
    }

    @Test
    void shouldReplaceAProcessThatRestartsInAnotherPartition() {
        final Recorder observer = join(1);
        final Recorder old = join(3);
        awaitAgreement(observer, old);
        cluster.partition(3);
        cluster.restart(3);
        final Recorder next = join(3);
        assertEquals(old.self.pid(), next.self.pid());
        assertNotEquals(old.self, next.self);
        cluster.heal();
        awaitAgreement(observer, next, join(2));
        assertEquals(List.of(old.self), observer.views.get(2).left());
        assertEquals(List.of(next.self), observer.views.get(3).joined());
    }

    @Test
    void shouldReplaceAProcessThatRestartsDuringAPause() {
        final Recorder observer = join(1);
        final Recorder old = join(3);
        awaitAgreement(observer, old);
        cluster.pause(1);
        cluster.restart(3);
        final Recorder next = join(3);
        cluster.resume(1);
        awaitAgreement(observer, next);
        assertEquals(List.of(old.self), observer.views.get(2).left());
        assertEquals(List.of(next.self), observer.views.getLast().joined());
    }

    @Test
    void shouldKeepMembersAcrossAMergeAndAnEngineRestart() {
        final Recorder[] all = {join(1), join(2), join(2), join(3)};
        awaitAgreement(all);
        cluster.partition(2);
        awaitAgreement(all[1], all[2]);
        awaitAgreement(all[0], all[3]);
        cluster.heal();
        awaitAgreement(all);
        cluster.restartEngine(2);
        cluster.await(() -> Stream.of(all[1], all[2])
                .allMatch(
                        each -> each.views.stream().anyMatch(view -> view.gap().isPresent())));
        cluster.await(() -> Stream.of(all[0], all[3])
                .allMatch(each -> each.views.stream()
                                .filter(view -> view.left().contains(all[1].self))
                                .count()
                        == 2));
        awaitAgreement(all);
    }
}
