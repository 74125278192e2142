package org.gatun.replica;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** A store that outlives its processes, and can fail between a write and its sync. Not thread-safe. */
final class SimulatedDisk implements KeyValueStore {
    private final NavigableMap<byte[], byte[]> synced = new TreeMap<>(Arrays::compareUnsigned);
    private final List<Runnable> written = new ArrayList<>();
    private int commitsUntilFailure = -1;
    private boolean keepsFailedCommit;

    /**
     * Makes a commit fail.
     *
     * @param commits the number of commits that succeed first
     * @param isKept whether the failed commit has reached the disk nevertheless
     */
    void failAfter(final int commits, final boolean isKept) {
        commitsUntilFailure = commits;
        keepsFailedCommit = isKept;
    }

    /** Loses what has not been synced. */
    void crash() {
        written.clear();
        commitsUntilFailure = -1;
    }

    /** Deletes the first log entry. */
    void loseFirstEntry() {
        synced.remove(synced.ceilingKey(new byte[] {'L'}));
    }

    /** Returns the number of keys. */
    int size() {
        return synced.size();
    }

    @Override
    public void scan(final byte[] from, final byte[] to, final Visitor visitor) throws IOException {
        for (final Map.Entry<byte[], byte[]> entry : synced.subMap(from, to).entrySet()) {
            visitor.visit(entry.getKey(), entry.getValue());
        }
    }

    @Override
    public void put(final byte[] key, final byte[] value) {
        written.add(() -> synced.put(key, value));
    }

    @Override
    public void deleteRange(final byte[] from, final byte[] to) {
        written.add(() -> synced.subMap(from, to).clear());
    }

    @Override
    public void commit() throws IOException {
        final boolean fails = commitsUntilFailure-- == 0;
        if (!fails || keepsFailedCommit) {
            written.forEach(Runnable::run);
        }
        written.clear();
        if (fails) {
            throw new IOException("No space left on device");
        }
    }

    @Override
    public void close() {}
}
