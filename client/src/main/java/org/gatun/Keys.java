package org.gatun;

import java.util.Optional;
import org.gatun.client.CmapValue;

/**
 * The local engine's key-value store (cmap). It holds configuration such as {@code totem.token}, runtime state such as
 * {@code runtime.members.…}, and application keys. Keys are local to a node and are lost when its engine stops. A name
 * has 3 to 255 characters from {@code a-z A-Z 0-9 . _ - / :}, and a value is typed and at most 16,384 bytes.
 *
 * <p>To list, delete or watch keys, use {@link org.gatun.client.Cmap}.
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
}
