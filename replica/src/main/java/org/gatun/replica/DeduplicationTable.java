package org.gatun.replica;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;

/**
 * Records which commands of each replica have been applied, and the results that may still be needed. It is part of the
 * replicated state, so a command that is sent twice takes effect once. Not thread-safe.
 */
final class DeduplicationTable {
    /**
     * The outcome of a command.
     *
     * @param value what the state machine has returned, or the description of its exception in UTF-8
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Result(byte[] value, boolean isFailure) {}

    private static final class ReplicaResults {
        private long lastApplied;
        /** The results of consecutive commands, of which the last is {@link #lastApplied}. */
        private final List<Result> retained = new ArrayList<>();
    }

    /** Maximum number of replicas tracked. Every process that has exited leaves an entry with its last result. */
    private static final int REPLICAS_MAX = 1000;

    /** Entries by replica id, least recently active first, which is the eviction order. */
    private final SequencedMap<Long, ReplicaResults> replicas = new LinkedHashMap<>();

    /**
     * Returns whether this is the next command to apply for its replica. A command that arrives too early will be
     * resent. Commands before the replica's lowest pending number will not: they have completed, possibly in a
     * partition whose state was discarded.
     */
    boolean isNext(final LogEntry entry) {
        final ReplicaResults results = replicas.get(entry.replica());
        return entry.number() == Math.max(entry.firstPending(), results == null ? 0 : results.lastApplied + 1);
    }

    void put(final LogEntry entry, final Result result) {
        final ReplicaResults results = replicas.computeIfAbsent(entry.replica(), id -> new ReplicaResults());
        replicas.putLast(entry.replica(), results);
        if (replicas.size() > REPLICAS_MAX) {
            replicas.pollFirstEntry();
        }
        results.lastApplied = entry.number();
        results.retained.add(result);
        final long obsolete = results.retained.size() - (entry.number() - entry.firstPending() + 1);
        if (obsolete > 0) {
            results.retained.subList(0, (int) obsolete).clear();
        }
    }

    /** Returns the result of an applied command, or {@code null} if there is none. */
    Result get(final long replica, final long number) {
        final ReplicaResults results = replicas.get(replica);
        if (results == null || number > results.lastApplied) {
            return null;
        }
        final long index = results.retained.size() - 1 - (results.lastApplied - number);
        return index < 0 ? null : results.retained.get((int) index);
    }

    void write(final DataOutputStream out) throws IOException {
        out.writeInt(replicas.size());
        for (final Map.Entry<Long, ReplicaResults> replica : replicas.entrySet()) {
            out.writeLong(replica.getKey());
            out.writeLong(replica.getValue().lastApplied);
            out.writeInt(replica.getValue().retained.size());
            for (final Result result : replica.getValue().retained) {
                out.writeInt(result.value().length);
                out.write(result.value());
                out.writeBoolean(result.isFailure());
            }
        }
    }

    static DeduplicationTable read(final DataInputStream in) throws IOException {
        final DeduplicationTable table = new DeduplicationTable();
        final int count = in.readInt();
        for (int i = 0; i < count; i++) {
            final ReplicaResults results = new ReplicaResults();
            table.replicas.put(in.readLong(), results);
            results.lastApplied = in.readLong();
            final int retained = in.readInt();
            for (int j = 0; j < retained; j++) {
                results.retained.add(new Result(in.readNBytes(in.readInt()), in.readBoolean()));
            }
        }
        return table;
    }
}
