package org.gatun.ipc.server;

/** Listener for IPC server events that should be logged. Called on the thread that drives the {@link IpcServer}. */
public interface IpcServerListener {
    /** Called when the server has closed a connection for the given reason. */
    void dropped(IpcConnection connection, String reason);

    /** Called before a client is dropped because it does not read its events. */
    default void evicting(final IpcConnection connection) {}

    /** The uid passed to {@link #failed} when the failure concerns no particular user. */
    int NO_USER = -1;

    /** Called when a connection could not be established. */
    void failed(String service, int uid, String reason);

    /** Called when a slow client's overflow queue has been drained into its event channel. */
    void queueEmpty(IpcConnection connection, int queued, int sent);
}
