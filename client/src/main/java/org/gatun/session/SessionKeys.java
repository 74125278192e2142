package org.gatun.session;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import org.gatun.GatunException;
import org.gatun.Keys;
import org.gatun.client.Cmap;
import org.gatun.client.CmapMap;
import org.gatun.client.CmapValue;
import org.gatun.client.CsException;
import org.gatun.ipc.api.CsError;
import org.gatun.session.EngineAccess.Request;

/** Implements {@link Keys} over a single connection, which is opened lazily and reopened after an engine restart. */
final class SessionKeys implements Keys {

    private final EventLoop loop;
    private final ReentrantLock requests = new ReentrantLock();
    private volatile Cmap connection;

    SessionKeys(final EventLoop loop) {
        this.loop = loop;
    }

    private <T> T execute(final String operation, final Request<Cmap, T> request) {
        return loop.engine.retry(operation, engine -> {
            requests.lock();
            try {
                return request.execute(connect());
            } catch (final CsException e) {
                if (e.error() == CsError.LIBRARY || e.error() == CsError.BAD_HANDLE) {
                    disconnect();
                }
                throw e;
            } finally {
                requests.unlock();
            }
        });
    }

    private Cmap connect() throws CsException {
        Cmap now = connection;
        if (now == null && !loop.isClosed()) {
            now = loop.engine.open(endpoint -> Cmap.open(endpoint, CmapMap.ICMAP));
            connection = now;
        }
        if (loop.isClosed()) {
            disconnect();
            throw new GatunException("closed", CsError.BAD_HANDLE);
        }
        return now;
    }

    /** Closes the connection, which fails a pending request. The next one reopens it, unless the loop is closed. */
    void disconnect() {
        final Cmap last = connection;
        connection = null;
        if (last != null) {
            last.close();
        }
    }

    /** Waits until an engine accepts connections. */
    void awaitEngine() {
        execute("connect", keys -> {
            disconnect();
            return keys;
        });
    }

    @Override
    public Optional<CmapValue> get(final String key) {
        return execute("get " + key, keys -> keys.find(key));
    }

    /** Returns the names of all keys with the given prefix. */
    List<String> names(final String prefix) {
        return execute("list " + prefix, keys -> keys.keys(prefix));
    }

    @Override
    public void set(final String key, final CmapValue value) {
        final String operation = "set " + key;
        execute(operation, keys -> check(operation, keys.set(key, value)));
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
