package org.gatun.impl;

import java.util.List;
import java.util.Optional;
import org.gatun.GatunException;
import org.gatun.Keys;
import org.gatun.client.Cmap;
import org.gatun.client.CmapMap;
import org.gatun.client.CmapValue;
import org.gatun.client.CsException;
import org.gatun.ipc.api.CsError;

/** Implements {@link Keys}. */
final class DefaultKeys implements Keys {
    final SharedConnection<Cmap> connection;

    DefaultKeys(final EventLoop loop) {
        connection = new SharedConnection<>(loop, endpoint -> Cmap.open(endpoint, CmapMap.ICMAP));
    }

    /** Waits until an engine accepts connections. */
    void awaitEngine() {
        connection.execute("connect", keys -> {
            connection.disconnect();
            return keys;
        });
    }

    @Override
    public Optional<CmapValue> get(final String key) {
        return connection.execute("get " + key, keys -> keys.find(key));
    }

    /** Returns the names of all keys with the given prefix. */
    List<String> names(final String prefix) {
        return connection.execute("list " + prefix, keys -> keys.keys(prefix));
    }

    @Override
    public void set(final String key, final CmapValue value) {
        final String operation = "set " + key;
        connection.execute(operation, keys -> check(operation, keys.set(key, value)));
    }

    /**
     * Converts an error code to an exception. Errors that may be transient become a {@link CsException}, so that the
     * request is retried.
     */
    private static CsError check(final String operation, final CsError error) throws CsException {
        return switch (error) {
            case OK -> error;
            case ACCESS -> throw new GatunException(operation + ": the key is read-only", error);
            case NAME_TOO_LONG ->
                throw new GatunException(
                        operation + ": a key name must have 3 to 255 characters from a-z A-Z 0-9 . _ - / :", error);
            case INVALID_PARAM -> throw new GatunException(operation + ": the value is too long", error);
            default -> throw new CsException(operation, error);
        };
    }
}
