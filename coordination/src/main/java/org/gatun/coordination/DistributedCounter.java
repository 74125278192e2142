package org.gatun.coordination;

import org.gatun.coordination.wire.Reply;
import org.gatun.coordination.wire.Request;
import org.gatun.coordination.wire.Request.Op;

/**
 * A linearizable counter in a {@link Store}. It starts at 0, and wraps around like a {@code long}. Methods block and fail
 * like those of the store, and with FAILED_OPERATION if its key holds no decimal number. Thread-safe.
 */
public final class DistributedCounter {
    private final Store store;
    private final String key;

    DistributedCounter(final Store store, final String key) {
        this.store = store;
        this.key = key;
    }

    /** Returns the current value. */
    public long get() {
        try {
            return store.get(key).map(entry -> entry.stored.number()).orElse(0L);
        } catch (final NumberFormatException e) {
            throw Reply.notANumber(key).exception();
        }
    }

    /** Adds a number atomically, in one command, and returns the sum. */
    public long addAndGet(final long delta) {
        return store.call(new Request(Op.ADD, key, delta)).number();
    }

    /** Adds 1 like {@link #addAndGet}. */
    public long incrementAndGet() {
        return addAndGet(1);
    }
}
