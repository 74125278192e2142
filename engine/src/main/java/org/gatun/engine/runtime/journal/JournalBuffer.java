package org.gatun.engine.runtime.journal;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.gatun.engine.journal.Journal;
import org.gatun.engine.journal.JournalCodec;
import org.gatun.engine.journal.JournalEntry;
import org.gatun.engine.journal.JournalEntry.Crash;
import org.gatun.engine.journal.JournalEntry.Formed;
import org.gatun.engine.journal.JournalEntry.Start;
import org.gatun.engine.journal.Stamp;

/**
 * The entries of a journal, of bounded length. Not thread-safe.
 *
 * <p>A full buffer drops an entry of the topic that takes the most space, so that reloads cannot displace outages.
 * Within the topic, it keeps the beginning and the end of a series, so that a flapping link displaces neither its own
 * cause nor earlier days. The following entry counts what was dropped.
 */
final class JournalBuffer {
    /** More entries of one topic than this within {@link #SERIES_MS} are a series. */
    private static final int SERIES_LENGTH = 6;

    private static final long SERIES_MS = TimeUnit.DAYS.toMillis(1);

    private enum Topic {
        QUORUM_LOSS,
        NODE_LOSS,
        ROUTINE,
        STALL,
        LINK,
        RELOAD,
        OTHER
    }

    private record Slot(JournalEntry entry, String text, Topic topic) {
        Slot(final JournalEntry entry, final Topic topic) {
            this(entry, JournalCodec.format(entry) + Journal.SEPARATOR, topic);
        }
    }

    private final List<Slot> slots = new ArrayList<>();
    private boolean hasLostQuorum;

    /** Appends an entry. A new ring replaces one of the same run that has not finished its synchronisation. */
    void add(final JournalEntry entry) {
        JournalEntry added = entry;
        final int last = entry instanceof Formed ? currentRing() : -1;
        if (last >= 0 && !slots.get(last).entry.quorum().state().isKnown()) {
            final Stamp replaced = slots.remove(last).entry.stamp();
            added = JournalCodec.withDropped(entry, replaced.dropped(), replaced.followsGap());
        }
        slots.add(new Slot(added, topic(entry)));
    }

    /** Returns the index of the last ring of the last run, or -1. */
    private int currentRing() {
        for (int i = slots.size() - 1; i >= 0 && !(slots.get(i).entry instanceof Start); i--) {
            if (slots.get(i).entry instanceof Formed) {
                return i;
            }
        }
        return -1;
    }

    private Topic topic(final JournalEntry entry) {
        final boolean isOutage = hasLostQuorum || entry.quorum().isLoss();
        hasLostQuorum = isOutage && !entry.quorum().state().isSound();
        final boolean isFault =
                entry.membership().hasMissing() || !entry.membership().exited().isEmpty() || entry instanceof Crash;
        return switch (entry) {
            case JournalEntry.Stall _ -> Topic.STALL;
            case JournalEntry.Link _ -> Topic.LINK;
            case JournalEntry.Reload _, JournalEntry.Refusal _ -> Topic.RELOAD;
            case JournalEntry.FormerName _, JournalEntry.Damage _ -> Topic.OTHER;
            default -> isOutage ? Topic.QUORUM_LOSS : isFault ? Topic.NODE_LOSS : Topic.ROUTINE;
        };
    }

    List<JournalEntry> entries() {
        return slots.stream().map(Slot::entry).toList();
    }

    /** Drops entries until their text has at most the given length, and returns that text. */
    String trimTo(final int maxLength) {
        while (slots.size() > 2 && length(null) > maxLength) {
            drop(victim());
        }
        final StringBuilder text = new StringBuilder();
        slots.forEach(slot -> text.append(slot.text));
        return text.toString();
    }

    /** Returns the length of the entries of a topic, or of all if it is {@code null}. */
    private int length(final Topic topic) {
        int length = 0;
        for (final Slot slot : slots) {
            length += topic == null || slot.topic == topic ? slot.text.length() : 0;
        }
        return length;
    }

    /** Returns the index of the entry to drop, which is neither the last one nor the current ring. */
    private int victim() {
        final int current = currentRing();
        final Map<Topic, List<Integer>> topics = new EnumMap<>(Topic.class);
        for (int i = 0; i < slots.size() - 1; i++) {
            if (i != current) {
                topics.computeIfAbsent(slots.get(i).topic, _ -> new ArrayList<>())
                        .add(i);
            }
        }
        final List<Integer> largest =
                topics.get(Collections.max(topics.keySet(), Comparator.comparingInt(this::length)));
        for (int i = SERIES_LENGTH; i < largest.size() - SERIES_LENGTH; i++) {
            if (slots.get(largest.get(i)).entry.msSince(slots.get(largest.get(i - SERIES_LENGTH)).entry) < SERIES_MS) {
                return largest.get(i);
            }
        }
        return largest.getFirst();
    }

    private void drop(final int index) {
        final Slot dropped = slots.remove(index);
        final Slot next = slots.get(index);
        final boolean isGap = dropped.topic.compareTo(Topic.ROUTINE) <= 0
                || dropped.entry.stamp().followsGap()
                || next.entry.stamp().followsGap();
        final long count =
                dropped.entry.stamp().dropped() + 1 + next.entry.stamp().dropped();
        slots.set(index, new Slot(JournalCodec.withDropped(next.entry, count, isGap), next.topic));
    }
}
