package org.gatun.engine.service.cmap;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import org.gatun.engine.config.cmap.KeySubscription;
import org.gatun.engine.service.stats.StatisticsMap;

/** Per-client state of the cmap service: the selected map and the open iterations and tracks. Not thread-safe. */
final class CmapConnection {
    /**
     * A key subscription and the recipient of its events.
     *
     * @param track a {@link KeySubscription} or a {@link StatisticsMap.Tracking}
     */
    record ClientTrack(AutoCloseable track, TrackEventDispatcher.Recipient recipient) {}

    private final Map<Long, Supplier<String>> iterations = new HashMap<>();
    private final Map<Long, ClientTrack> tracks = new HashMap<>();
    private CmapView map;
    private int lastIndex;

    CmapConnection(final CmapView map) {
        this.map = map;
    }

    CmapView map() {
        return map;
    }

    /**
     * Switches this client to the configuration or the statistics map. Allowed only while it has no open iteration or
     * track.
     */
    void map(final CmapView newMap) {
        map = newMap;
    }

    /** Returns whether any iteration or track is open. */
    boolean isBusy() {
        return !iterations.isEmpty() || !tracks.isEmpty();
    }

    /** Returns a new handle that, in practice, is unique for this client. */
    long newHandle() {
        final long check = ThreadLocalRandom.current().nextInt(1, Integer.MAX_VALUE);
        return check << 32 | lastIndex++ & 0xffff_ffffL;
    }

    Map<Long, Supplier<String>> iterations() {
        return iterations;
    }

    Map<Long, ClientTrack> tracks() {
        return tracks;
    }
}
