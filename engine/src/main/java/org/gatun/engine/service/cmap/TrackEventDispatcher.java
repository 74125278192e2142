package org.gatun.engine.service.cmap;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.service.MessageWriter;
import org.gatun.engine.service.ServiceTimers;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.message.CmapMessages;
import org.gatun.ipc.server.ConnectedClient;
import org.slf4j.Logger;

/**
 * Sends cmap change events to tracking clients, in order. One change can match thousands of tracks, so events that
 * exceed the budget of one duty cycle are queued for the next. Not thread-safe.
 */
final class TrackEventDispatcher {
    private static final Logger LOG = Loggers.get("CMAP");
    /** The time that may be spent per duty cycle on sending events, or on closing tracks, as on client requests. */
    static final long CYCLE_BUDGET_NS = 1_000_000L;
    /**
     * Events per cycle that are sent regardless of the time budget, so that clients receive them before the response to
     * the change.
     */
    private static final int MIN_EVENTS_PER_CYCLE = 64;

    private static final int PENDING_MAX = 8192;
    private static final int BYTES_MAX = 4 << 20;
    /**
     * Hard limit on queued events. It leaves headroom for changes made by the engine itself, which cannot be rejected.
     */
    private static final int EVICTION_THRESHOLD = 8 * PENDING_MAX;

    private final ServiceTimers timers;
    private final ServiceTimers.Timer next;
    private final Queue<PendingEvent> pending = new ArrayDeque<>();
    /** Clients evicted for an excessive backlog whose disconnect has not been processed yet. */
    private final Set<ConnectedClient> evicted = new HashSet<>();

    private final MessageWriter writer = new MessageWriter();
    private long cycle;
    private long cycleStartNs;
    private int sent;
    /** Total size of the queued values, counted once per change rather than per event. */
    private long pendingBytes;

    private ConfigValue lastCountedValue;

    TrackEventDispatcher(final ServiceTimers timers) {
        this.timers = timers;
        this.next = timers.create(this::drain);
    }

    /** The recipient of a track's events: a client and the client's own id for the track. */
    static final class Recipient {
        final long instance;
        private final ConnectedClient client;
        private boolean cancelled;

        Recipient(final ConnectedClient client, final long instance) {
            this.client = client;
            this.instance = instance;
        }

        /** Stops all further events to this recipient, including those already queued. */
        void cancel() {
            cancelled = true;
        }
    }

    private record PendingEvent(
            Recipient recipient, String key, int kind, ConfigValue newValue, ConfigValue oldValue, int bytes) {}

    /** Returns whether the backlog is so large that clients' changes must be rejected for now. */
    boolean isFull() {
        return pending.size() >= PENDING_MAX || pendingBytes >= BYTES_MAX;
    }

    /**
     * Sends or queues a key change event. See {@link org.gatun.engine.config.cmap.KeyChangeListener} for {@code kind}
     * and the values.
     */
    void report(
            final Recipient recipient,
            final String key,
            final int kind,
            final ConfigValue newValue,
            final ConfigValue oldValue) {
        if (recipient.cancelled || evicted.contains(recipient.client)) {
            return;
        }
        if (pending.isEmpty() && hasTime()) {
            send(new PendingEvent(recipient, key, kind, newValue, oldValue, 0));
            return;
        }
        final ConfigValue value = newValue == null ? oldValue : newValue;
        final int bytes = value == lastCountedValue ? 0 : length(newValue) + length(oldValue);
        lastCountedValue = value;
        pendingBytes += bytes;
        pending.add(new PendingEvent(recipient, key, kind, newValue, oldValue, bytes));
        next.start(0);
        if (pending.size() >= EVICTION_THRESHOLD) {
            evictLargestBacklogs();
        }
    }

    /** Clears the eviction record of a client after all its recipients have been cancelled. */
    void onDisconnected(final ConnectedClient client) {
        evicted.remove(client);
    }

    /**
     * Evicts the clients with the most queued events until the backlog is at most half the limit. Freeing that much
     * amortises the full scan of the queue.
     */
    private void evictLargestBacklogs() {
        final Map<ConnectedClient, Integer> backlogs = new HashMap<>();
        pending.forEach(event -> backlogs.merge(event.recipient.client, 1, Integer::sum));
        final List<ConnectedClient> byBacklog = new ArrayList<>(backlogs.keySet());
        byBacklog.sort(Comparator.comparing(backlogs::get, Comparator.reverseOrder()));
        int left = pending.size();
        for (int i = 0; left > EVICTION_THRESHOLD / 2; i++) {
            final ConnectedClient client = byBacklog.get(i);
            LOG.warn(
                    "Disconnecting client with pid {} and uid {}: too many cmap change notifications are queued for it",
                    client.pid(),
                    client.uid());
            left -= backlogs.get(client);
            evicted.add(client);
            client.close();
        }
        pending.removeIf(event -> evicted.contains(event.recipient.client));
        pendingBytes = pending.stream().mapToLong(PendingEvent::bytes).sum();
    }

    private boolean hasTime() {
        final long nowNs = System.nanoTime();
        if (timers.nowNs() != cycle) {
            cycle = timers.nowNs();
            cycleStartNs = nowNs;
            sent = 0;
        }
        return sent++ < MIN_EVENTS_PER_CYCLE || nowNs - cycleStartNs < CYCLE_BUDGET_NS;
    }

    private void drain() {
        while (!pending.isEmpty() && hasTime()) {
            final PendingEvent first = pending.remove();
            pendingBytes -= first.bytes;
            send(first);
        }
        if (pending.isEmpty()) {
            lastCountedValue = null;
        } else {
            next.start(0);
        }
    }

    private void send(final PendingEvent event) {
        if (event.recipient.cancelled) {
            return;
        }
        final int oldValueOffset = CmapMessages.EVENT_VALUES + length(event.newValue);
        writer.begin(oldValueOffset + length(event.oldValue))
                .putLong(CmapMessages.EVENT_INSTANCE, event.recipient.instance)
                .putName(CmapMessages.EVENT_KEY, event.key)
                .putInt(CmapMessages.EVENT_KIND, event.kind);
        put(event.newValue, CmapMessages.EVENT_NEW_TYPE, CmapMessages.EVENT_NEW_LENGTH, CmapMessages.EVENT_VALUES);
        put(event.oldValue, CmapMessages.EVENT_OLD_TYPE, CmapMessages.EVENT_OLD_LENGTH, oldValueOffset);
        writer.sendEvent(event.recipient.client, CmapMessages.TRACK_EVENT, CsError.OK);
    }

    private void put(final ConfigValue value, final int typeField, final int lengthField, final int valueField) {
        if (value != null) {
            writer.putU8(typeField, value.type().code()).putLong(lengthField, value.length());
            value.copyTo(writer.segment(), valueField);
        }
    }

    private static int length(final ConfigValue value) {
        return value == null ? 0 : value.length();
    }
}
