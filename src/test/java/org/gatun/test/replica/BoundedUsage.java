package org.gatun.test.replica;

import java.lang.reflect.Field;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.gatun.Replica;

/**
 * The resources of a durable replica that are bounded, but take up to an hour to reach their bound under a light load.
 * A leak check subtracts them. Immutable.
 *
 * @param mallocBytes RocksDB's write buffers, block cache and table indexes
 * @param descriptors one for each of RocksDB's live table files
 * @param threads the workers that start with the first compaction and the first transfer
 */
public record BoundedUsage(long mallocBytes, long descriptors, long threads) {
    /** RocksDB allocates a write buffer in blocks of this size, but reports only the used part of the last one. */
    private static final long ARENA_BLOCK_BYTES = 1024 * 1024;

    private static final Set<String> LATE_THREADS = Set.of("gatun-replica-snapshot", "gatun-replica-transfer");

    /** Measures the only replica of this process. Uses reflection, because no API exposes its database. */
    static BoundedUsage of(final Replica replica) {
        try {
            final Object database = field(field(replica, "disk"), "database");
            final long blocks = Math.ceilDiv(property(database, "size-all-mem-tables"), ARENA_BLOCK_BYTES);
            final List<?> tables = (List<?>)
                    database.getClass().getMethod("getLiveFilesMetaData").invoke(database);
            return new BoundedUsage(
                    blocks * ARENA_BLOCK_BYTES
                            + property(database, "block-cache-usage")
                            + property(database, "estimate-table-readers-mem"),
                    tables.size(),
                    Thread.getAllStackTraces().keySet().stream()
                            .map(Thread::getName)
                            .filter(LATE_THREADS::contains)
                            .distinct()
                            .count());
        } catch (final ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Object field(final Object owner, final String name) throws ReflectiveOperationException {
        final Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }

    private static long property(final Object database, final String name) throws ReflectiveOperationException {
        return (Long)
                database.getClass().getMethod("getLongProperty", String.class).invoke(database, "rocksdb." + name);
    }

    /** Parses the result of {@link #format}. */
    static BoundedUsage parse(final String text) {
        final long[] values =
                Stream.of(text.split(" ")).mapToLong(Long::parseLong).toArray();
        return new BoundedUsage(values[0], values[1], values[2]);
    }

    String format() {
        return mallocBytes + " " + descriptors + " " + threads;
    }
}
