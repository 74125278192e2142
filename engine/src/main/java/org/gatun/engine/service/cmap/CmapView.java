package org.gatun.engine.service.cmap;

import java.util.function.Supplier;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.config.cmap.KeyChangeListener;
import org.gatun.ipc.api.CsError;

/** The client-facing view of a map that a cmap client can select: configuration or statistics. Not thread-safe. */
interface CmapView {
    /** Returns the value of a key, or {@code null} if the key does not exist. */
    ConfigValue get(String key);

    /** Sets a key. A {@code null} value represents a request whose value length does not match its type. */
    CsError set(String key, ConfigValue value);

    CsError delete(String key);

    CsError adjust(String key, int step);

    /** Returns a supplier of the keys that start with {@code prefix}, in bytewise order, followed by {@code null}. */
    Supplier<String> iterate(String prefix);

    /** Returns the value length reported to a client during iteration. */
    int listedLength(ConfigValue value);

    /**
     * Starts tracking a key or prefix.
     *
     * @return the tracking handle, or {@code null} on failure, see {@link #trackError}
     */
    AutoCloseable track(String key, int flags, KeyChangeListener tracker);

    /** Returns the error to report when tracking with the given flags has failed. */
    CsError trackError(int flags);
}
