package org.gatun.replica;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;

/**
 * The beginning of a snapshot, which the protocol reads. The state of the {@link Applier} follows it.
 *
 * @param committed the entries that the state includes
 * @param uncommitted the accepted entries after those
 */
record LogTail(LogPrefix committed, List<LogEntry> uncommitted) {
    static final LogTail EMPTY = new LogTail(LogPrefix.EMPTY, List.of());

    static LogTail read(final InputStream in) throws IOException {
        final DataInputStream data = new DataInputStream(in);
        final LogPrefix committed = new LogPrefix(data.readLong(), data.readLong());
        final List<LogEntry> uncommitted = new ArrayList<>();
        for (int i = data.readInt(); i > 0; i--) {
            uncommitted.add(LogEntry.read(data));
        }
        return new LogTail(committed, uncommitted);
    }

    void write(final OutputStream out) throws IOException {
        final DataOutputStream data = new DataOutputStream(out);
        data.writeLong(committed.index());
        data.writeLong(committed.checksum());
        data.writeInt(uncommitted.size());
        for (final LogEntry entry : uncommitted) {
            data.writeInt(entry.length());
            data.write(entry.toBytes());
        }
    }
}
