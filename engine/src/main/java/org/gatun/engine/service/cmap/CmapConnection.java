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

    final Map<Long, Supplier<String>> iterations = new HashMap<>();
    final Map<Long, ClientTrack> tracks = new HashMap<>();
    /** The configuration or the statistics map. A client may switch only while it is not {@linkplain #isBusy busy}. */
    CmapView map;

    private int lastIndex;

    CmapConnection(final CmapView map) {
        this.map = map;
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
}
