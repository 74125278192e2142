package org.gatun.engine.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.gatun.engine.totem.GroupName;
import org.gatun.engine.totem.RingId;
import org.gatun.engine.totem.TotemGroupListener;
import org.junit.jupiter.api.Test;

final class SynchroniserTest {
    private final TestRing ring = new TestRing();

    /** A service that records the calls of its hooks. */
    private static final class Recorder implements SyncService {
        private final int id;
        private final List<String> hooks;
        private int visitsToWait;

        private Recorder(final int id, final List<String> hooks) {
            this.id = id;
            this.hooks = hooks;
        }

        @Override
        public void syncInit(final int[] transitional, final int[] members, final RingId ringId) {
            hooks.add(id + " init " + Arrays.toString(transitional) + ' ' + Arrays.toString(members) + ' ' + ringId);
        }

        @Override
        public boolean syncProcess() {
            hooks.add(id + " process");
            return visitsToWait-- <= 0;
        }

        @Override
        public void syncActivate() {
            hooks.add(id + " activate");
        }

        @Override
        public void syncAbort() {
            hooks.add(id + " abort");
        }
    }

    /** A node that runs only the synchroniser. */
    private final class Member implements TotemGroupListener {
        private final List<String> hooks = new ArrayList<>();
        private final List<String> delivered = new ArrayList<>();
        private final List<Recorder> recorders = new ArrayList<>();
        private final TestRing.Node node;
        private final Synchroniser synchroniser;

        private Member(final int nodeId, final int... services) {
            node = ring.add(nodeId);
            synchroniser = new Synchroniser(node, () -> {}, () -> hooks.add("completed"));
            node.listener(this);
            for (final int id : services) {
                final Recorder recorder = new Recorder(id, hooks);
                recorders.add(recorder);
                synchroniser.add(id, "service " + id, recorder);
            }
        }

        @Override
        public void onDeliver(
                final GroupName group,
                final int nodeId,
                final MemorySegment message,
                final long offset,
                final int length,
                final boolean foreignOrder) {
            assertEquals(GroupName.SYNC, group);
            delivered.add(
                    HexFormat.of().formatHex(message.asSlice(offset, length).toArray(ValueLayout.JAVA_BYTE)));
            synchroniser.onMessage(nodeId, new MessageReader().wrap(message, offset, length));
        }

        @Override
        public void onConfigurationChange(
                final boolean transitional,
                final RingId ringId,
                final int[] members,
                final int[] left,
                final int[] joined) {
            synchroniser.onConfigurationChange(transitional, ringId, members);
        }

        @Override
        public void onUnconfirmedMessages() {}

        @Override
        public void onTokenSent() {
            synchroniser.onTokenSent();
        }

        private List<String> takeHooks() {
            final List<String> taken = List.copyOf(hooks);
            hooks.clear();
            return taken;
        }
    }

    @Test
    void shouldRunServicesInAscendingOrderWhenRingForms() {
        final Member one = new Member(1, 2, 0);
        assertTrue(one.synchroniser.inProgress());

        ring.install(1);
        ring.run();

        assertEquals(
                List.of(
                        "0 init [] [1] 1.4",
                        "2 init [] [1] 1.4",
                        "0 process",
                        "0 activate",
                        "2 process",
                        "2 activate",
                        "completed"),
                one.takeHooks());
        assertFalse(one.synchroniser.inProgress());
    }

    @Test
    void shouldProcessUnionWhenMembersHaveDifferentServices() {
        final Member one = new Member(1, 0, 2, 5);
        final Member two = new Member(2, 2, 9);
        final Member three = new Member(3);

        ring.install(1, 2, 3);
        ring.run();

        assertEquals(
                List.of("0 process", "0 activate", "2 process", "2 activate", "5 process", "5 activate", "completed"),
                one.takeHooks().subList(3, 10));
        assertEquals(
                List.of("2 process", "2 activate", "9 process", "9 activate", "completed"),
                two.takeHooks().subList(2, 7));
        assertEquals(List.of("completed"), three.takeHooks());
    }

    @Test
    void shouldCompleteWhenNoMemberHasServices() {
        final Member one = new Member(1);
        ring.install(1);
        ring.run();

        assertEquals(List.of("completed"), one.takeHooks());
    }

    @Test
    void shouldWaitForSlowServiceWhenItIsNotDone() {
        final Member one = new Member(1, 5);
        final Member two = new Member(2, 5);
        one.recorders.getFirst().visitsToWait = 3;

        ring.install(1, 2);
        for (int i = 0; i < 3; i++) {
            ring.round();
        }
        assertTrue(two.synchroniser.inProgress());
        assertFalse(two.hooks.contains("5 activate"));
        ring.run();

        assertEquals(4, one.hooks.stream().filter("5 process"::equals).count());
        assertEquals(1, two.hooks.stream().filter("5 activate"::equals).count());
    }

    @Test
    void shouldPassTransitionalMembersWhenNodeRestarts() {
        final Member one = new Member(1, 2);
        new Member(2, 2);
        ring.install(1, 2);
        ring.run();
        one.takeHooks();

        final Member again = new Member(2, 2);
        ring.install(1, 2);
        ring.run();

        assertEquals("2 init [1] [1, 2] 1.8", one.takeHooks().getFirst());
        assertEquals("2 init [] [1, 2] 1.8", again.takeHooks().getFirst());
    }

    @Test
    void shouldAbortCurrentServiceWhenConfigurationChangesInItsProcess() {
        final Member one = new Member(1, 0, 2);
        new Member(2, 0, 2);
        one.recorders.get(1).visitsToWait = 1000;
        ring.install(1, 2);
        for (int i = 0; i < 8; i++) {
            ring.round();
        }
        one.recorders.get(1).visitsToWait = 0;
        one.takeHooks();

        ring.install(1);
        ring.run();

        assertEquals(
                List.of(
                        "2 abort",
                        "0 init [1] [1] 1.8",
                        "2 init [1] [1] 1.8",
                        "0 process",
                        "0 activate",
                        "2 process",
                        "2 activate",
                        "completed"),
                one.takeHooks());
    }

    @Test
    void shouldIgnoreMessagesOfAbortedSynchronisation() {
        final Member one = new Member(1, 2);
        final Member two = new Member(2, 2);
        ring.install(1, 2);
        // Service builds of the first ring are still queued when the second one is installed.
        ring.install(1, 2);
        ring.run();

        assertEquals(
                List.of("2 init [] [1, 2] 1.4", "2 init [1, 2] [1, 2] 1.8", "2 process", "2 activate", "completed"),
                one.takeHooks());
        assertFalse(two.synchroniser.inProgress());
    }

    @Test
    void shouldRetryWhenQueueIsFull() {
        final Member one = new Member(1, 2);
        one.node.capacity(0);
        ring.install(1);
        for (int i = 0; i < 5; i++) {
            ring.round();
        }
        assertTrue(one.synchroniser.inProgress());
        one.node.capacity(1);
        ring.run();

        assertFalse(one.synchroniser.inProgress());
        assertEquals(1, one.hooks.stream().filter("2 process"::equals).count());
    }

    @Test
    void shouldIgnoreGarbage() {
        final Member one = new Member(1, 2);
        ring.install(1);
        one.synchroniser.onMessage(1, message(1, 552, 129));
        one.synchroniser.onMessage(1, message(1, 552, -1));
        one.synchroniser.onMessage(1, message(1, 100, 128));
        one.synchroniser.onMessage(1, message(1, 3, 128));
        // A premature barrier, and a service build from a non-member.
        one.synchroniser.onMessage(1, message(0, 32, 0));
        one.synchroniser.onMessage(7, message(1, 552, 0));
        assertTrue(one.synchroniser.inProgress());
        ring.run();

        assertFalse(one.synchroniser.inProgress());
    }

    @Test
    void shouldEncodeAsCapturedWhenRingIsOneDotFive() {
        final Member one = new Member(1, 0, 2, 3, 5);
        ring.install(1);
        ring.run();
        one.delivered.clear();

        one.synchroniser.onConfigurationChange(/* isTransitional= */ false, new RingId(1, 5), new int[] {1});
        ring.run();

        assertEquals(
                "0100000000000000" + "2802000000000000" + "0100000005000000" + "0000000000000000" + "0400000000000000"
                        + "0000000002000000" + "0300000005000000" + "00".repeat(552 - 56),
                one.delivered.get(0));
        assertEquals(
                "0000000000000000" + "2000000000000000" + "0100000005000000" + "0000000000000000",
                one.delivered.get(1));
    }

    /** Returns the first {@code length} bytes of a message of ring 1.4 that lists {@code count} services. */
    private static MessageReader message(final int id, final int length, final int count) {
        final MessageWriter writer = new MessageWriter().begin(552);
        writer.putInt(0, id).putInt(16, 1).putLong(20, 4).putInt(32, count);
        return new MessageReader().wrap(writer.segment(), 0, length);
    }
}
