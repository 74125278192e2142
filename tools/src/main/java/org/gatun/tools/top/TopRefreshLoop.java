package org.gatun.tools.top;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.gatun.client.CsException;
import org.gatun.tools.observe.ClusterHealth;
import org.gatun.tools.observe.EngineSnapshotReader;
import org.gatun.tools.observe.EngineState;
import org.gatun.tools.status.RecentChanges;

/**
 * The refresh loop of {@code gatun top}. Not thread-safe, except that any thread may call {@link #stop}, after which
 * the process exits within seconds.
 */
public final class TopRefreshLoop {
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

    private final EngineSnapshotReader reader;
    private final Duration interval;
    private final CountDownLatch stop = new CountDownLatch(1);
    private final RecentChanges changes = new RecentChanges();
    private EngineState before;

    /**
     * Creates the refresh loop of {@code gatun top}.
     *
     * @param interval the refresh interval
     */
    public TopRefreshLoop(final EngineSnapshotReader reader, final Duration interval) {
        this.reader = reader;
        this.interval = interval;
    }

    /** Returns one frame as plain text, with rates measured over one interval. */
    public List<String> once() throws CsException {
        readFrame();
        sleep();
        return readFrame().stream().map(ScreenRow::text).toList();
    }

    /** Refreshes the screen until the user types q or {@link #stop} is called. Survives engine restarts. */
    public void run(final Screen screen) {
        Thread.ofPlatform().daemon().name("keys").start(this::stopOnQuitKey);
        Thread.ofPlatform().daemon().name("end").start(() -> enforceStopTimeout(screen));
        do {
            screen.show(nextFrame());
        } while (!sleep());
    }

    private List<ScreenRow> readFrame() throws CsException {
        final EngineState now = reader.read();
        final Instant time = Instant.now();
        changes.observe(now, time);
        final List<ScreenRow> rows = TopView.of(before == null ? now : before, now, changes.upTo(now), time);
        before = now;
        return rows;
    }

    private List<ScreenRow> nextFrame() {
        try {
            return readFrame();
        } catch (final CsException e) {
            before = null;
            return TopView.of(ClusterHealth.ofFailure(e), Instant.now());
        }
    }

    private void stopOnQuitKey() {
        try {
            int key = System.in.read();
            while (key != 'q' && key >= 0) {
                key = System.in.read();
            }
        } catch (final IOException e) {
            // A lost terminal is treated like the quit key.
        }
        stop();
    }

    private void enforceStopTimeout(final Screen screen) {
        try {
            stop.await();
            Thread.sleep(STOP_TIMEOUT);
            screen.abandon();
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Makes {@link #run} return. */
    public void stop() {
        stop.countDown();
    }

    /**
     * Waits for one interval.
     *
     * @return true if the loop should stop
     */
    private boolean sleep() {
        try {
            return stop.await(interval.toMillis(), TimeUnit.MILLISECONDS);
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        }
    }
}
