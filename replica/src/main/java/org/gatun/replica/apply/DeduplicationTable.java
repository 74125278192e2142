package org.gatun.replica.apply;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import org.gatun.replica.wire.Batch;

/**
 * Records which commands of each replica have been applied, and the results that may still be needed. It is part of the
 * replicated state, so a command that is sent twice takes effect once. Not thread-safe.
 */
final class DeduplicationTable {
    /**
     * The outcome of a command.
     *
     * @param value what the state machine has returned, or the description of the failure in UTF-8
     * @param cause the exception if it was thrown in this process, or {@code null}
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Result(byte[] value, boolean isFailure, Exception cause) {}

    /** The results of consecutive commands of one replica. */
    static final class Results {
        private final List<Result> retained = new ArrayList<>();
        private long first;

        /** Returns the number of the only command that may be applied. One that arrives too early will be resent. */
        long next() {
            return first + retained.size();
        }

        void add(final Result result) {
            retained.add(result);
        }

        /** Returns a copy of the retained results from a number on. The last is that before {@link #next}. */
        List<Result> from(final long number) {
            return List.copyOf(retained.subList(Math.clamp(number - first, 0, retained.size()), retained.size()));
        }
    }

    /** Maximum number of replicas tracked. Every process that has exited leaves an entry with its last results. */
    private static final int REPLICAS_MAX = 1000;

    /** Entries by replica id, least recently active first, which is the eviction order. */
    private final SequencedMap<Long, Results> replicas = new LinkedHashMap<>();

    /**
     * Returns the results of a batch's replica, without those that it no longer needs. It will not resend such
     * commands either, even if they were never applied: they have failed with the loss of a state.
     */
    Results begin(final Batch batch) {
        final Results results = replicas.computeIfAbsent(batch.replica(), id -> new Results());
        replicas.putLast(batch.replica(), results);
        if (replicas.size() > REPLICAS_MAX) {
            replicas.pollFirstEntry();
        }
        if (batch.firstPending() > results.first) {
            results.retained
                    .subList(0, (int) (Math.min(batch.firstPending(), results.next()) - results.first))
                    .clear();
            results.first = batch.firstPending();
        }
        return results;
    }

    /** Returns the results of a replica, which may be empty. */
    Results of(final long replica) {
        return replicas.getOrDefault(replica, new Results());
    }

    void write(final DataOutputStream out) throws IOException {
        out.writeInt(replicas.size());
        for (final Map.Entry<Long, Results> replica : replicas.entrySet()) {
            out.writeLong(replica.getKey());
            out.writeLong(replica.getValue().first);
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
        for (int i = in.readInt(); i > 0; i--) {
            final Results results = new Results();
            table.replicas.put(in.readLong(), results);
            results.first = in.readLong();
            for (int j = in.readInt(); j > 0; j--) {
                results.add(new Result(in.readNBytes(in.readInt()), in.readBoolean(), null));
            }
        }
        return table;
    }
}
