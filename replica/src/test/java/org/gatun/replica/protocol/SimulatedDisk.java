package org.gatun.replica.protocol;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.gatun.replica.port.Disk;
import org.gatun.spi.Snapshot;

/** A store that outlives its processes, and can fail between a write and its sync. Not thread-safe. */
final class SimulatedDisk implements Disk {
    private final NavigableMap<byte[], byte[]> synced = new TreeMap<>(Arrays::compareUnsigned);
    private final Map<Long, byte[]> snapshots = new HashMap<>();
    private final List<Runnable> written = new ArrayList<>();
    private int commits;
    private int commitsUntilFailure = -1;
    private boolean keepsFailedCommit;

    /**
     * Makes a commit fail.
     *
     * @param count the number of commits that succeed first
     * @param isKept whether the failed commit has reached the disk nevertheless
     */
    void failAfter(final int count, final boolean isKept) {
        commitsUntilFailure = count;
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

    /** Returns the number of keys and snapshots. */
    int size() {
        return synced.size() + snapshots.size();
    }

    int snapshotCount() {
        return snapshots.size();
    }

    int commits() {
        return commits;
    }

    /** Flips the last bit of each snapshot. */
    void damageSnapshots() {
        snapshots.values().forEach(bytes -> bytes[bytes.length - 1] ^= 1);
    }

    /** Returns a backup of what has been synced. */
    SimulatedDisk copy() {
        final SimulatedDisk copy = new SimulatedDisk();
        copy.synced.putAll(synced);
        copy.snapshots.putAll(snapshots);
        return copy;
    }

    @Override
    public void scan(final byte[] from, final byte[] to, final Visitor visitor) throws IOException {
        for (final Map.Entry<byte[], byte[]> entry : synced.subMap(from, to).entrySet()) {
            if (!visitor.visit(entry.getValue())) {
                return;
            }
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
        commits++;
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
    public void writeSnapshot(final long id, final Snapshot snapshot) throws IOException {
        snapshots.put(id, snapshot.open().readAllBytes());
    }

    @Override
    public Snapshot loadSnapshot(final long id) throws IOException {
        snapshots.keySet().removeIf(other -> other != id);
        return id == 0 ? null : Snapshot.of(SimulatedGroup.TEMPORARY, out -> out.write(snapshots.get(id)));
    }

    @Override
    public void deleteSnapshot(final long id) {
        snapshots.remove(id);
    }

    @Override
    public void close() {}
}
