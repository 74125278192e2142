package org.gatun.replica;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * Records which commands of each replica have been applied, and the results that may still be needed. It is part of the
 * replicated state, so a command that is sent twice takes effect once. Not thread-safe.
 */
final class Answers {
    private static final class Of {
        private long last;
        private final TreeMap<Long, byte[]> wanted = new TreeMap<>();
    }

    /** Maximum number of replicas tracked. Every process that has exited leaves an entry with its last result. */
    private static final int REPLICAS_MAX = 1000;

    /** Entries by replica id, least recently active first, which is the eviction order. */
    private final Map<Long, Of> replicas = new LinkedHashMap<>();

    /**
     * Returns whether this is the next command to apply for its replica. A command that arrives too early will be
     * resent. Commands before the replica's lowest pending number will not: they have completed, possibly in a
     * partition whose state was discarded.
     */
    boolean isNext(final Entry entry) {
        final Of of = replicas.get(entry.replica());
        return entry.number() == Math.max(entry.firstWanted(), of == null ? 0 : of.last + 1);
    }

    void put(final Entry entry, final byte[] answer) {
        final Of known = replicas.remove(entry.replica());
        final Of of = known == null ? new Of() : known;
        replicas.put(entry.replica(), of);
        if (replicas.size() > REPLICAS_MAX) {
            replicas.remove(replicas.keySet().iterator().next());
        }
        of.last = entry.number();
        of.wanted.put(entry.number(), answer);
        of.wanted.headMap(entry.firstWanted()).clear();
    }

    /** Returns the result of an applied command, or {@code null} if there is none. */
    byte[] get(final long replica, final long number) {
        final Of of = replicas.get(replica);
        return of == null ? null : of.wanted.get(number);
    }

    void write(final DataOutputStream out) throws IOException {
        out.writeInt(replicas.size());
        for (final Map.Entry<Long, Of> replica : replicas.entrySet()) {
            out.writeLong(replica.getKey());
            out.writeLong(replica.getValue().last);
            out.writeInt(replica.getValue().wanted.size());
            for (final Map.Entry<Long, byte[]> answer : replica.getValue().wanted.entrySet()) {
                out.writeLong(answer.getKey());
                out.writeInt(answer.getValue().length);
                out.write(answer.getValue());
            }
        }
    }

    static Answers read(final DataInputStream in) throws IOException {
        final Answers answers = new Answers();
        final int count = in.readInt();
        for (int i = 0; i < count; i++) {
            final Of of = new Of();
            answers.replicas.put(in.readLong(), of);
            of.last = in.readLong();
            final int wanted = in.readInt();
            for (int j = 0; j < wanted; j++) {
                of.wanted.put(in.readLong(), in.readNBytes(in.readInt()));
            }
        }
        return answers;
    }
}
