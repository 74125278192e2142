package org.gatun.engine.config.cmap;

/**
 * A {@code u64} cmap key that the engine increments in place, without allocating unless the key is tracked. Confined to
 * the map's thread.
 *
 * <p>If the key is deleted or overwritten, the counter keeps counting but is no longer visible in the map.
 */
public final class CmapCounter {
    private final ConfigMap map;
    private final String key;
    private long value;
    /** The subscriptions from which {@link #tracked} was computed. */
    private KeySubscription[] seenTracks;

    private boolean tracked;

    CmapCounter(final ConfigMap map, final String key, final long value) {
        this.map = map;
        this.key = key;
        this.value = value;
    }

    public long get() {
        return value;
    }

    public void increment() {
        add(1);
    }

    public void add(final long step) {
        value += step;
        if (seenTracks != map.tracks()) {
            seenTracks = map.tracks();
            tracked = false;
            for (final KeySubscription track : seenTracks) {
                tracked |= track.matches(key, ConfigMap.TRACK_MODIFY);
            }
        }
        if (tracked && step != 0 && map.holds(key, this)) {
            map.notifyTracks(key, ConfigMap.TRACK_MODIFY, ConfigValue.ofU64(value), null);
        }
    }
}
