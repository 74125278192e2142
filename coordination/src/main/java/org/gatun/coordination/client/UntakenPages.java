package org.gatun.coordination.client;

import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * The budget that the watches of one client share for pages that the application has not taken. Beyond it, the oldest are
 * discarded, and their watches fetch them again when they are next polled. Thread-safe.
 */
public final class UntakenPages {
    /** The latest page is kept even if it exceeds this. */
    private static final long MAX_BYTES = 4 * 1024 * 1024;

    private record Page(long bytes, Runnable discard) {}

    private final SequencedMap<Object, Page> pages = new LinkedHashMap<>();
    private long bytes;

    /** Counts the page of a watch. The caller must then call {@link #trim}. */
    public synchronized void add(final Object watch, final long pageBytes, final Runnable discard) {
        remove(watch);
        pages.put(watch, new Page(pageBytes, discard));
        bytes += pageBytes;
    }

    public synchronized void remove(final Object watch) {
        final Page page = pages.remove(watch);
        bytes -= page == null ? 0 : page.bytes;
    }

    /** Discards pages until the rest fit. The caller must hold no monitor of a watch. */
    public void trim() {
        for (Page page = pollExcess(); page != null; page = pollExcess()) {
            page.discard.run();
        }
    }

    private synchronized @Nullable Page pollExcess() {
        if (bytes <= MAX_BYTES || pages.size() == 1) {
            return null;
        }
        final Page oldest = pages.pollFirstEntry().getValue();
        bytes -= oldest.bytes;
        return oldest;
    }
}
