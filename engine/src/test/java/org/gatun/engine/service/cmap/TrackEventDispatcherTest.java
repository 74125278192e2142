package org.gatun.engine.service.cmap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.service.ServiceTimers;
import org.gatun.engine.service.TestConnection;
import org.gatun.ipc.message.CmapMessages;
import org.gatun.ipc.message.Marshal;
import org.junit.jupiter.api.Test;

class TrackEventDispatcherTest {
    private static final int TRACKS = 3000;

    private final ServiceTimers timers = new ServiceTimers(System::nanoTime);
    private final TrackEventDispatcher events = new TrackEventDispatcher(timers);
    private final TestConnection client = new TestConnection(1);
    private final List<TrackEventDispatcher.Recipient> recipients = new ArrayList<>();

    private void change(final ConfigValue before, final ConfigValue after) {
        recipients.forEach(recipient -> events.report(recipient, "test.key", ConfigMap.TRACK_MODIFY, after, before));
    }

    private List<Long> notified() {
        final List<Long> instances = new ArrayList<>();
        for (final MemorySegment event : client.takeEvents()) {
            instances.add(Marshal.getLong(event, CmapMessages.EVENT_INSTANCE));
        }
        return instances;
    }

    @Test
    void shouldSendThousandsOfEventsInOrderOverSeveralCycles() {
        for (long i = 0; i < TRACKS; i++) {
            recipients.add(new TrackEventDispatcher.Recipient(client, i));
        }
        final ConfigValue first = ConfigValue.ofString("a".repeat(16_000));
        final ConfigValue second = ConfigValue.ofString("b".repeat(16_000));

        change(first, second);

        final List<Long> notified = new ArrayList<>(notified());
        assertTrue(notified.size() >= 64 && notified.size() < TRACKS, "notified=" + notified.size());
        assertFalse(events.isFull());
        recipients.getLast().cancel();
        int cycles = 0;
        while (timers.nextDeadlineNs() != Long.MAX_VALUE) {
            cycles++;
            timers.advance(System.nanoTime());
            notified.addAll(notified());
        }
        assertTrue(cycles > 2, "cycles=" + cycles);
        final List<Long> expected = new ArrayList<>();
        for (long i = 0; i < TRACKS - 1; i++) {
            expected.add(i);
        }
        assertEquals(expected, notified);
    }

    /** Changes made by the engine itself cannot be rejected, so eviction is the only bound on the backlog. */
    @Test
    void shouldEvictClientWithLargestBacklog() {
        final TestConnection other = new TestConnection(2);
        recipients.add(new TrackEventDispatcher.Recipient(other, 1));
        for (long i = 0; i < TRACKS; i++) {
            recipients.add(new TrackEventDispatcher.Recipient(client, i));
        }
        for (int i = 0; i < 1000 && !client.isClosed(); i++) {
            change(ConfigValue.ofU8(i & 1), ConfigValue.ofU8(i + 1 & 1));
        }
        assertTrue(client.isClosed());
        assertFalse(other.isClosed());
        final TrackEventDispatcher.Recipient last = recipients.getLast();
        for (int i = 0; i < 100_000; i++) {
            events.report(last, "test.key", ConfigMap.TRACK_MODIFY, ConfigValue.ofU8(1), ConfigValue.ofU8(0));
        }
        assertFalse(events.isFull());
        assertFalse(other.isClosed());
    }

    /** Each eviction pass scans the whole backlog, so it must free a large part of it. */
    @Test
    void shouldHalveBacklogInOneEvictionPass() {
        final List<TestConnection> clients = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            clients.add(new TestConnection(i));
            recipients.add(new TrackEventDispatcher.Recipient(clients.getLast(), i));
        }
        for (int i = 0; i < 1000 && clients.stream().noneMatch(TestConnection::isClosed); i++) {
            change(ConfigValue.ofU8(i & 1), ConfigValue.ofU8(i + 1 & 1));
        }
        final long closed = clients.stream().filter(TestConnection::isClosed).count();
        assertTrue(closed >= 50 && closed < 60, "closed=" + closed);
    }

    @Test
    void shouldRejectChangesWhenPendingValuesExceedByteLimit() {
        for (long i = 0; i < TRACKS; i++) {
            recipients.add(new TrackEventDispatcher.Recipient(client, i));
        }
        int changes = 0;
        while (!events.isFull()) {
            change(ConfigValue.ofString("a".repeat(16_000)), ConfigValue.ofString("b".repeat(16_000)));
            changes++;
        }
        assertTrue(changes < 10, "changes=" + changes);
    }
}
