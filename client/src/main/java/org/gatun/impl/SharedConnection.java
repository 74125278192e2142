package org.gatun.impl;

import java.util.concurrent.locks.ReentrantLock;
import org.gatun.GatunException;
import org.gatun.client.CsException;
import org.gatun.client.ServiceClient;
import org.gatun.impl.EngineAccess.Request;
import org.gatun.ipc.api.ClientEndpoint;
import org.gatun.ipc.api.CsError;

/**
 * The connection for an instance's requests to one service. It is opened lazily, and again after an engine restart. Thread-safe.
 *
 * @param <C> the type of the connection
 */
final class SharedConnection<C extends ServiceClient> {
    private final EventLoop loop;
    private final Request<ClientEndpoint, C> opener;
    private final ReentrantLock requests = new ReentrantLock();
    private volatile C connection;

    SharedConnection(final EventLoop loop, final Request<ClientEndpoint, C> opener) {
        this.loop = loop;
        this.opener = opener;
    }

    /** Executes a request like {@link EngineAccess#retry}. */
    <T> T execute(final String operation, final Request<C, T> request) {
        return loop.engine.retry(operation, _ -> attempt(request));
    }

    <T> T attempt(final Request<C, T> request) throws CsException {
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
    }

    private C connect() throws CsException {
        C now = connection;
        if (now == null && !loop.isClosed()) {
            now = loop.engine.open(opener);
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
        final C last = connection;
        connection = null;
        if (last != null) {
            last.close();
        }
    }
}
