package org.gatun.test.coordination;

import java.util.List;

/**
 * One call on a store. Times are from {@link System#nanoTime}, which all processes of a Linux machine share. Immutable.
 *
 * @param id a unique name, which is also the value that a write stores
 * @param argument the expected revision, the number to add, or the revision after which a watch continues
 * @param returnedNs when the result arrived, or {@link #NEVER} if the outcome is unknown
 * @param number the revision of a write or 0, the sum, or the revision of a listing or a watch
 * @param entries what a read has returned
 */
record Call(
        String id,
        Kind kind,
        String key,
        long argument,
        long invokedNs,
        long returnedNs,
        long number,
        List<Change> entries) {
    static final long NEVER = Long.MAX_VALUE;

    enum Kind {
        PUT,
        COMPARE_AND_SET,
        DELETE,
        ADD,
        GET,
        LIST,
        WATCH
    }

    Call returned(final long nowNs, final long result, final List<Change> read) {
        return new Call(id, kind, key, argument, invokedNs, nowNs, result, read);
    }

    boolean hasResult() {
        return returnedNs != NEVER;
    }
}
