package org.gatun.engine.runtime.journal;

import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.gatun.engine.config.parser.FileErrorFormatter;
import org.gatun.engine.journal.JournalFile;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.log.RateLimiter;
import org.gatun.engine.worker.WorkerThread;
import org.slf4j.Logger;

/**
 * Accesses a {@link JournalFile} on a worker thread, with at most one write queued. Confined to the ring thread, except
 * for {@link #close}.
 */
public final class JournalWriter {
    private static final Logger LOG = Loggers.get("TOTEM");
    private static final int SYNCS_PER_S = 3;
    private static final long RETRY_NS = 50_000_000;
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(4);

    private final JournalFile file;
    private final WorkerThread worker;
    private final AtomicReference<String> unsaved = new AtomicReference<>();
    private final AtomicBoolean isClosed = new AtomicBoolean();
    private final CountDownLatch closed = new CountDownLatch(1);
    private final RateLimiter syncs = new RateLimiter(SYNCS_PER_S, TimeUnit.SECONDS.toNanos(1));
    private final RateLimiter warnings = new RateLimiter(TimeUnit.HOURS.toNanos(1));
    private final LongSupplier clockNs;
    private volatile String failure = "";
    /** When the access in progress began, or {@code null}. */
    private volatile Long busySinceNs;

    private JournalFile.Content earlier;

    /** Creates the writer, which needs {@code worker} for itself. The monotonic clock must be thread-safe. */
    public JournalWriter(final JournalFile file, final WorkerThread worker, final LongSupplier clockNs) {
        this.file = file;
        this.worker = worker;
        this.clockNs = clockNs;
    }

    /** Reads the file, and passes its content to {@code whenDone} on the ring thread. */
    void load(final Consumer<JournalFile.Content> whenDone) {
        busySinceNs = clockNs.getAsLong();
        worker.execute(() -> {
            earlier = file.read();
            busySinceNs = null;
            if (!earlier.problem().isEmpty()) {
                warn("read", earlier.problem());
            }
            return () -> whenDone.accept(earlier);
        });
    }

    /** Saves the text unless a newer one replaces it first. */
    void save(final String text) {
        if (!isClosed.get() && unsaved.getAndSet(text) == null) {
            worker.executeDetached(() -> {
                while (!isClosed.get() && !syncs.permits(clockNs.getAsLong())) {
                    LockSupport.parkNanos(RETRY_NS);
                }
                if (!isClosed.get()) {
                    write(unsaved.getAndSet(null));
                }
            });
        }
    }

    /**
     * Saves a last text. Only the first call does so. Thread-safe.
     *
     * @param text is called on the worker, with what {@link #load} has read
     * @param waitMs how long to wait for the disk
     */
    void close(final Function<JournalFile.Content, String> text, final long waitMs) {
        if (!isClosed.getAndSet(true)) {
            worker.executeDetached(() -> {
                write(text.apply(earlier));
                closed.countDown();
            });
        }
        try {
            if (waitMs > 0 && !closed.await(waitMs, TimeUnit.MILLISECONDS)) {
                warn("write", "the disk does not respond");
            }
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns why the journal cannot be saved at present, or an empty string. */
    String problem() {
        final Long sinceNs = busySinceNs;
        return sinceNs != null && clockNs.getAsLong() - sinceNs > TIMEOUT_NS ? "the disk does not respond" : failure;
    }

    private void write(final String text) {
        busySinceNs = clockNs.getAsLong();
        try {
            file.write(text);
            failure = "";
        } catch (final IOException e) {
            failure = FileErrorFormatter.reason(e);
            if (warnings.permits(clockNs.getAsLong())) {
                warn("write", failure);
            }
        }
        busySinceNs = null;
    }

    private void warn(final String action, final String reason) {
        LOG.warn("Cannot {} the journal in {}: {}. The ring is not affected", action, file.path(), reason);
    }
}
