package org.gatun.session;

import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.locks.ReentrantLock;
import org.gatun.GatunException;
import org.gatun.KeyWatcher;
import org.gatun.Keys;
import org.gatun.Watch;
import org.gatun.client.CmapListener;
import org.gatun.client.CmapValue;
import org.gatun.client.CsException;
import org.gatun.ipc.api.CsError;

/** Implements {@link Keys} over a single connection, which is opened lazily and reopened after an engine restart. */
final class SessionKeys implements Keys {
    private static final CmapListener NO_OP_LISTENER = (change, key, newValue, oldValue) -> {};

    /** A request to the engine's cmap service. */
    private interface Request<T> {
        T execute(CmapPort keys) throws CsException;
    }

    private final EventLoop loop;
    private final RetryPolicy retryPolicy;
    private final ReentrantLock requests = new ReentrantLock();
    private volatile CmapPort port;

    SessionKeys(final EventLoop loop, final RetryPolicy retryPolicy) {
        this.loop = loop;
        this.retryPolicy = retryPolicy;
    }

    private <T> T execute(final String operation, final Request<T> request) {
        return retryPolicy.execute(operation, () -> {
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

    private CmapPort connect() throws CsException {
        CmapPort now = port;
        if (now == null && !loop.isClosed()) {
            now = loop.engine().openKeys(NO_OP_LISTENER);
            port = now;
        }
        if (loop.isClosed()) {
            disconnect();
            throw new GatunException("closed", CsError.BAD_HANDLE);
        }
        return now;
    }

    private void disconnect() {
        final CmapPort last = port;
        port = null;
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
        return execute("get " + key, keys -> {
            try {
                return Optional.of(keys.get(key));
            } catch (final CsException e) {
                if (e.error() == CsError.NOT_EXIST) {
                    return Optional.empty();
                }
                throw e;
            }
        });
    }

    @Override
    public SortedMap<String, CmapValue> list(final String prefix) {
        return execute("list " + prefix, keys -> KeyWatch.read(keys, prefix));
    }

    @Override
    public void set(final String key, final CmapValue value) {
        final String operation = "set " + key;
        execute(operation, keys -> check(operation, keys.set(key, value)));
    }

    @Override
    public void delete(final String key) {
        final String operation = "delete " + key;
        execute(operation, keys -> {
            final CsError error = keys.delete(key);
            return error == CsError.NOT_EXIST ? error : check(operation, error);
        });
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

    @Override
    public Watch watch(final String prefix, final KeyWatcher watcher) {
        final KeyWatch watch = new KeyWatch(loop, prefix, watcher);
        watch.start("watch " + prefix, retryPolicy.timeoutNs());
        return watch;
    }

    /**
     * Closes the cmap connection. Must be called after the event loop is closed, so that new requests see the closed
     * state and pending ones fail.
     */
    void close() {
        disconnect();
    }
}
