package org.gatun.engine.service;

import java.nio.file.Path;
import java.util.function.Consumer;
import org.gatun.ipc.message.CsError;

/** What services ask of the engine around them. Called on the services' thread. */
public interface EngineControl {
    /**
     * The result of a reload.
     *
     * @param cryptoChanged the ring's crypto settings are new: every node must switch in two phases
     */
    record Reload(CsError error, boolean cryptoChanged) {
    }

    /**
     * The steps of a change of the ring's crypto settings: the old ones stay in use, the new ones are used, the old
     * ones are forgotten.
     */
    enum CryptoPhase { HOLD, ACTIVATE, CLEAN_UP }

    /**
     * For work that may wait, on a thread of its own: nobody is to wait for what others wait for. While a service
     * starts.
     *
     * @param name the thread's
     */
    Background background(String name);

    /** Where to keep what the engine's next life has to know; {@code null} = nowhere. */
    Path stateDirectory();

    /** Returns true if every member of the last installed ring supports safe delivery. */
    boolean supportsSafeDelivery();

    /** All services are in step: clients are served from now on. Called after each synchronisation. */
    void synchronised();

    /** Ends the engine in order (services, then the ring by a leave) with this exit status. Returns at once. */
    void shutDown(int exitStatus);

    /**
     * Ends the engine without leaving the ring. A daemon ends at once, and this does not return; the last log lines
     * have some seconds to be written. In the process of a program the engine ends with this turn.
     *
     * @param reason for that program
     */
    void exitNow(int exitStatus, String reason);

    /**
     * Reads this node's configuration file anew, brings the map and the ring up to date. Returns at once: disks and
     * name servers may take their time. Reloads are done in the order in which they were asked for.
     *
     * @param whenDone gets the result, on the services' thread
     */
    void reload(Consumer<Reload> whenDone);

    /** Goes on with a change of crypto settings. */
    void switchCrypto(CryptoPhase phase);

    /** Runs {@code next} when all lines logged so far are written, or after some seconds if an output is stuck. */
    void flushLogs(Runnable next);

    /** Has the last log lines written into the state directory. */
    void dumpFlightData();

    /** Has the state of everything logged, for the black box. */
    void dumpState();

    /** Runs {@code next} when the last of these two that was asked for is done, at once if it is. */
    void afterDump(Runnable next);

    /** Has the log files opened anew, and tells how that went. */
    void reopenLogs(Consumer<CsError> result);
}
