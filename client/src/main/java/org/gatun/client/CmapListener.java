package org.gatun.client;

import org.jspecify.annotations.Nullable;

/**
 * Receives changes of tracked keys. Called inside {@link Cmap#dispatch}; may call any other method of the connection.
 */
public interface CmapListener {
    /** The kind of change. */
    enum Change {
        DELETED,
        MODIFIED,
        ADDED
    }

    /**
     * Called when a key has changed.
     *
     * @param newValue the new value, or {@code null} if there is none
     * @param oldValue the previous value, or {@code null} if there was none or it is not reported, as for the engine's
     *     own counters
     */
    void changed(Change change, String key, @Nullable CmapValue newValue, @Nullable CmapValue oldValue);
}
