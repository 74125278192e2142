package org.gatun.engine.config.cmap;

/** A subscription to changes in a {@link ConfigMap}, active until {@link #close()}. Confined to the map's thread. */
public final class KeySubscription implements AutoCloseable {
    private final ConfigMap map;
    private final String key;
    private final int flags;
    private final KeyChangeListener tracker;
    private boolean open = true;

    KeySubscription(final ConfigMap map, final String key, final int flags, final KeyChangeListener tracker) {
        this.map = map;
        this.key = key;
        this.flags = flags;
        this.tracker = tracker;
    }

    String key() {
        return key;
    }

    KeyChangeListener listener() {
        return tracker;
    }

    /** Cancels the subscription, including for a change that is currently being reported. Idempotent. */
    @Override
    public void close() {
        if (open) {
            open = false;
            map.remove(this);
        }
    }

    boolean matches(final String changed, final int event) {
        return open
                && (flags & event) != 0
                && ((flags & ConfigMap.TRACK_PREFIX) != 0 ? changed.startsWith(key) : changed.equals(key));
    }
}
