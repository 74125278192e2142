package org.gatun.engine.config.cmap;

/** A listener for changes in a {@link ConfigMap}. Called synchronously on the map's thread. */
@FunctionalInterface
public interface KeyChangeListener {
    /**
     * Called after a key has been added, modified or deleted. The listener may modify the map.
     *
     * @param event {@link ConfigMap#TRACK_DELETE}, {@link ConfigMap#TRACK_MODIFY} or {@link ConfigMap#TRACK_ADD}
     * @param newValue the new value, or {@code null} if the key was deleted
     * @param oldValue the previous value, or {@code null} if the key was added or is a counter
     */
    void onChange(String key, int event, ConfigValue newValue, ConfigValue oldValue);
}
