package org.gatun;

import java.util.Optional;
import java.util.SortedMap;
import org.gatun.client.CmapValue;

/**
 * The local engine's key-value store (cmap). It holds configuration such as {@code totem.token}, runtime state such as
 * {@code runtime.members.…}, and application keys. Keys are local to a node and are lost when its engine stops. A name
 * has 3 to 255 characters from {@code a-z A-Z 0-9 . _ - / :}, and a value is typed and at most 16,384 bytes.
 *
 * <p>All methods wait for an engine like {@link Gatun#connect} and throw a {@link GatunException} on timeout.
 * Thread-safe.
 */
public interface Keys {
    /**
     * Returns the value of a key, or empty if it does not exist. Example: {@code
     * get("shop.open").map(CmapValue::asString)}.
     */
    Optional<CmapValue> get(String key);

    /** Returns a new map of all keys with the given prefix and their values. */
    SortedMap<String, CmapValue> list(String prefix);

    /**
     * Creates a key, or replaces its value and type.
     *
     * @throws GatunException ACCESS if the key is read-only; NAME_TOO_LONG if the name is invalid; INVALID_PARAM if the
     *     value is too long
     */
    void set(String key, CmapValue value);

    /** Sets a string value; see {@link #set(String, CmapValue)}. */
    default void set(final String key, final String value) {
        set(key, CmapValue.ofString(value));
    }

    /**
     * Deletes a key if it exists.
     *
     * @throws GatunException ACCESS if the key is read-only
     */
    void delete(String key);

    /**
     * Registers a watcher for all keys with the given prefix. It receives the existing keys before this method returns,
     * and then every change until the watch is closed. Changes made while disconnected are reported after reconnecting.
     */
    Watch watch(String prefix, KeyWatcher watcher);
}
