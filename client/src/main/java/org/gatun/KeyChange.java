package org.gatun;

import java.util.Objects;
import java.util.Optional;
import org.gatun.client.CmapValue;

/**
 * A change to a cmap key. Immutable.
 *
 * @param value the new value, or empty if the key was deleted
 */
public record KeyChange(String key, Optional<CmapValue> value) {
    /** Creates a key change. No argument may be {@code null}. */
    public KeyChange {
        Objects.requireNonNull(key);
        Objects.requireNonNull(value);
    }
}
