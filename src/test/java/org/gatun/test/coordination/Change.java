package org.gatun.test.coordination;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.gatun.coordination.Entry;

/**
 * An entry of a store, written as {@code key=value@revision}. Immutable.
 *
 * @param value the value, or an empty string for a deletion
 */
record Change(String key, String value, long revision) {
    /** Returns the entries, separated by commas. */
    static String format(final List<Entry> entries) {
        return entries.stream()
                .map(entry -> new Change(entry.key(), new String(entry.value(), UTF_8), entry.revision()).toString())
                .collect(Collectors.joining(","));
    }

    /** Parses the result of {@link #format}. */
    static List<Change> parse(final String text) {
        return Stream.of(text.split(",", -1))
                .filter(change -> !change.isEmpty())
                .map(change -> change.split("[=@]", -1))
                .map(fields -> new Change(fields[0], fields[1], Long.parseLong(fields[2])))
                .toList();
    }

    boolean isDeletion() {
        return value.isEmpty();
    }

    @Override
    public String toString() {
        return key + "=" + value + "@" + revision;
    }
}
