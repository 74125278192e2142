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
import org.gatun.ipc.message.CsError;

/** Implements {@link Keys} over a single connection, which is opened lazily and reopened after an engine restart. */
final class SessionKeys implements Keys {
    private static final CmapListener NOBODY = (change, key, newValue, oldValue) -> { };

    /** A request to the engine's cmap service. */
    private interface Question<T> {
        T ask(KeysPort keys) throws CsException;
    }

    private final EventLoop loop;
    private final Patience patience;
    private final ReentrantLock requests = new ReentrantLock();
    private volatile KeysPort port;

    SessionKeys(final EventLoop loop, final Patience patience) {
        this.loop = loop;
        this.patience = patience;
    }

    private <T> T ask(final String what, final Question<T> question) {
        return patience.ask(what, () -> {
            requests.lock();
            try {
                return question.ask(connect());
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

    private KeysPort connect() throws CsException {
        KeysPort now = port;
        if (now == null && !loop.isClosed()) {
            now = loop.engine().openKeys(NOBODY);
            port = now;
        }
        if (loop.isClosed()) {
            disconnect();
            throw new GatunException("closed", CsError.BAD_HANDLE);
        }
        return now;
    }

    private void disconnect() {
        final KeysPort last = port;
        port = null;
        if (last != null) {
            last.close();
        }
    }

    /** Waits until an engine accepts connections. */
    void awaitEngine() {
        ask("connect", keys -> {
            disconnect();
            return keys;
        });
    }

    @Override
    public Optional<CmapValue> get(final String key) {
        return ask("get " + key, keys -> {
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
        return ask("list " + prefix, keys -> KeyWatch.read(keys, prefix));
    }

    @Override
    public void set(final String key, final CmapValue value) {
        final String what = "set " + key;
        ask(what, keys -> check(what, keys.set(key, value)));
    }

    @Override
    public void delete(final String key) {
        final String what = "delete " + key;
        ask(what, keys -> {
            final CsError error = keys.delete(key);
            return error == CsError.NOT_EXIST ? error : check(what, error);
        });
    }

    /**
     * Converts an error code to an exception. Errors that may be transient become a {@link CsException}, so that the
     * request is retried.
     */
    private static CsError check(final String what, final CsError error) throws CsException {
        return switch (error) {
            case OK -> error;
            case ACCESS -> throw new GatunException(what + ": the key is read-only", error);
            case NAME_TOO_LONG -> throw new GatunException(what
                + ": a key name must have 3 to 255 characters from a-z A-Z 0-9 . _ - / :", error);
            case INVALID_PARAM -> throw new GatunException(what + ": the value is too long", error);
            default -> throw new CsException(what, error);
        };
    }

    @Override
    public Watch watch(final String prefix, final KeyWatcher watcher) {
        final KeyWatch watch = new KeyWatch(loop, prefix, watcher);
        watch.start("watch " + prefix, patience.nanos());
        return watch;
    }

    /** Must be called after the loop is closed, so that new requests see the closed state and pending ones fail. */
    void close() {
        disconnect();
    }
}
