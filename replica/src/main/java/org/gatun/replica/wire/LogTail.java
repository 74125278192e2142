package org.gatun.replica.wire;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The part of a snapshot or a transfer that the protocol reads.
 *
 * @param hasState whether the state of the {@code Applier} follows. Otherwise the receiver has that state
 * @param committed the entries that the state includes
 * @param epochs the ids of the latest epochs among those entries, by the first index of each
 * @param entries the entries after those
 */
public record LogTail(boolean hasState, LogPrefix committed, NavigableMap<Long, Long> epochs, List<LogEntry> entries) {
    /** Returns the tail of a state that has no entries. */
    public static LogTail at(final LogPrefix origin) {
        return new LogTail(
                /* hasState= */ true, origin, new TreeMap<>(Map.of(origin.index(), origin.epochId())), List.of());
    }

    public static LogTail read(final InputStream in) throws IOException {
        final DataInputStream data = new DataInputStream(in);
        final LogTail tail = new LogTail(
                data.readBoolean(),
                new LogPrefix(data.readLong(), data.readLong()),
                new TreeMap<>(),
                new ArrayList<>());
        for (int i = data.readInt(); i > 0; i--) {
            tail.epochs.put(data.readLong(), data.readLong());
        }
        for (int i = data.readInt(); i > 0; i--) {
            tail.entries.add(LogEntry.read(data));
        }
        return tail;
    }

    public void write(final OutputStream out) throws IOException {
        final DataOutputStream data = new DataOutputStream(out);
        data.writeBoolean(hasState);
        data.writeLong(committed.index());
        data.writeLong(committed.epochId());
        data.writeInt(epochs.size());
        for (final Map.Entry<Long, Long> epoch : epochs.entrySet()) {
            data.writeLong(epoch.getKey());
            data.writeLong(epoch.getValue());
        }
        data.writeInt(entries.size());
        for (final LogEntry entry : entries) {
            entry.write(data);
        }
    }
}
