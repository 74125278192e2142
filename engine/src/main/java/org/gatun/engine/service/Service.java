package org.gatun.engine.service;

import org.gatun.engine.service.sync.SyncService;

/**
 * Base class of an engine service, such as cpg or cmap. A service keeps replicated state, updates it from executive
 * (node-to-node) messages and serves local clients.
 *
 * <p>A subclass registers its handler tables in its constructor and overrides the hooks it needs. Confined to the
 * service thread.
 */
public abstract class Service implements SyncService {
    private static final ExecHandler[] NO_HANDLERS = {};
    private static final ClientRequestType[] NO_REQUESTS = {};

    private final int id;
    private final String name;
    private final String fullName;
    private final String socketName;
    private ExecHandler[] execHandlers = NO_HANDLERS;
    private ClientRequestType[] libraryRequests = NO_REQUESTS;

    /**
     * Creates a service.
     *
     * @param id the service id, 0..63
     * @param name the short name, such as {@code cpg}
     * @param fullName the name used in the log
     * @param socketName the name of the IPC socket, or {@code null} for a service without clients
     */
    protected Service(final int id, final String name, final String fullName, final String socketName) {
        this.id = id;
        this.name = name;
        this.fullName = fullName;
        this.socketName = socketName;
    }

    /** Registers the handlers of executive messages, indexed by function number. */
    protected final void registerExecHandlers(final ExecHandler... handlers) {
        execHandlers = handlers;
    }

    /** Registers the handlers of client library requests, indexed by request id. */
    protected final void registerLibraryRequests(final ClientRequestType... requests) {
        libraryRequests = requests;
    }

    @Override
    public final int id() {
        return id;
    }

    /** Returns the short service name, as in {@code runtime.services.cpg}. */
    public final String name() {
        return name;
    }

    @Override
    public final String fullName() {
        return fullName;
    }

    final String socketName() {
        return socketName;
    }

    final int execFunctions() {
        return execHandlers.length;
    }

    final ExecHandler execHandler(final int function) {
        return execHandlers[function];
    }

    /** Returns the handler entry for a request id, or {@code null} if the id is unknown. */
    final ClientRequestType libraryRequest(final int requestId) {
        return requestId >= 0 && requestId < libraryRequests.length ? libraryRequests[requestId] : null;
    }

    /**
     * Returns whether this service takes part in synchronisation after a membership change. The sync hooks are called
     * only if it does.
     */
    public boolean isSynchronised() {
        return false;
    }

    /** Returns whether client requests to this service are blocked during synchronisation. */
    public boolean isBlockedBySync() {
        return true;
    }

    /** Returns the shutdown priority. Services with a higher priority stop first. */
    public int stopPriority() {
        return 1;
    }

    /**
     * Starts the service. Called once when it is loaded, before its socket opens.
     *
     * @throws ServiceStartException if the service cannot start
     */
    public abstract void start(ServiceContext context);

    /** Called on orderly engine shutdown. This is the service's last chance to send messages. */
    public void stop() {
        // Most services have no final messages to send on shutdown.
    }

    /** Called when a client has connected. */
    public void connected(final ClientSession session) {
        // Most services create client state on the first request.
    }

    /** Called when a client has disconnected. The session must not be used afterwards. */
    public void disconnected(final ClientSession session) {
        // Nothing to release in a service without per-client state.
    }
}
