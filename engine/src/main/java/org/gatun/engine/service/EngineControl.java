package org.gatun.engine.service;

import java.nio.file.Path;
import java.util.function.Consumer;
import org.gatun.engine.journal.VoteCount;
import org.gatun.engine.worker.BlockingTaskExecutor;
import org.gatun.ipc.api.CsError;

/** The engine operations available to services. Call on the ring thread. */
public interface EngineControl {
    /**
     * The result of a reload.
     *
     * @param newCryptoId the id of the ring's new crypto settings, which all nodes must activate in two phases, or 0 if
     *     they have not changed
     */
    record Reload(CsError error, long newCryptoId) {}

    /**
     * The phases of a crypto change: keep using the old settings, switch to the new ones, then discard the old ones.
     */
    enum CryptoPhase {
        HOLD,
        ACTIVATE,
        CLEAN_UP
    }

    /**
     * Creates an executor with its own thread, so that unrelated blocking tasks do not delay each other. Call while the
     * service starts.
     *
     * @param name the thread name
     */
    BlockingTaskExecutor background(String name);

    /** Returns the directory for state that must survive a restart, or {@code null} if nothing is persisted. */
    Path stateDirectory();

    /** Returns true if every member of the last installed ring supports safe delivery. */
    boolean supportsSafeDelivery();

    /** Returns the effective token timeout in milliseconds. */
    int tokenTimeoutMs();

    /** Reports that a quorum device asks to register, so it has just read its settings. */
    default void onQuorumDeviceStart(final int pid) {}

    /** Returns true while this node synchronises a ring without quorum because a quorum has evicted it. */
    boolean isEvicted();

    /** Reports that all services are synchronised and clients can be served. Called after each synchronisation. */
    void synchronised();

    /**
     * Starts an orderly shutdown with the given exit status, stopping the services and then leaving the ring. Does not
     * block.
     *
     * @param reason the explanation for the journal and the embedding application
     */
    void shutDown(int exitStatus, String reason);

    /** Reports why a member is likely to exit, so that the journal can explain it if it does. */
    void expectExit(int nodeId, String reason);

    /** Reports the result of each count of the votes, for the journal. */
    void votesCounted(VoteCount count);

    /**
     * Terminates the engine without leaving the ring. A daemon flushes its log for up to a few seconds and exits, so
     * this does not return. An embedded engine stops after the current duty cycle.
     *
     * @param reason the explanation for the journal and the embedding application
     */
    void exitNow(int exitStatus, String reason);

    /**
     * Reloads the local configuration file and updates cmap and the ring. Asynchronous, because disk and DNS access may
     * block. Reloads run in request order.
     *
     * @param whenDone receives the result on the ring thread
     */
    void reload(Consumer<Reload> whenDone);

    /**
     * Returns the nodes that continue without this one, if a reload has been refused because its nodelist omits this node.
     * Otherwise, and after the next successful reload, the array is empty. The caller must not modify it.
     */
    int[] successors();

    /** Names a member that has not completed a change of addresses, and its links. Returns an empty string if there is none. */
    default String incompleteAddressChange() {
        return "";
    }

    /** Performs the given phase of a crypto change. */
    void switchCrypto(CryptoPhase phase);

    /** Returns the operations on the log and the black box. */
    LogControl logs();
}
