package org.gatun.engine.runtime;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.gatun.engine.config.ConfigMap;
import org.gatun.engine.config.ConfigurationException;
import org.gatun.engine.config.LoggingSettings;
import org.gatun.engine.config.SystemSettings;
import org.gatun.engine.service.Background;
import org.gatun.engine.service.Service;
import org.gatun.engine.service.stats.StatisticsMap;
import org.gatun.engine.totem.RingIdStore;
import org.gatun.ipc.Transport;
import org.gatun.ipc.message.CsError;

/**
 * The process around an engine, and what an engine may do to it: its own ({@link DaemonProcess}), or one that belongs
 * to a program ({@link ProgramProcess}). On the services' thread, where nothing else is said.
 */
interface EngineProcess {
    /**
     * The engine is being made. Before all else here.
     *
     * @param logWork a thread for what waits for the log
     * @param threads makes more threads for work that may wait, by name
     */
    void begin(BackgroundThread logWork, Function<String, Background> threads);

    /** What takes its time and is worth it. Once, on a thread that may wait. */
    void settle();

    /** On each thread that must not be late, first of all there. */
    void enterThread();

    /** See {@link org.gatun.engine.service.EngineControl#stateDirectory}. */
    Path stateDirectory();

    /** Where the numbers of rings are kept; what it needs is released with the engine. */
    RingIdStore ringIds(int nodeId, Releases releases);

    /** How programs of this host may connect. */
    Transport clients();

    /** As {@link #clients}, where they may at all. */
    static Transport transport(final SystemSettings settings) {
        return settings.ipcType() == SystemSettings.IpcType.SOCKET ? Transport.SOCKET : Transport.SHM;
    }

    /** Services beside those that each engine has. */
    List<Service> services();

    /** What else is to be done on this thread. */
    List<Agent> agents();

    /** Whether the log could be so. Any thread; may wait for a disk. */
    void checkLog(LoggingSettings settings) throws ConfigurationException;

    /** Makes the log so, at once. */
    void useLog(LoggingSettings settings);

    /** The engine serves clients; after each synchronisation. */
    void synchronised();

    /** Returns true if the process exits when its engine stops, so that an exit notice can report the engine. */
    boolean exitsWithEngine();

    /** Ends the process at once, if it is the engine's own, and does not return then. */
    void exitNow(int exitStatus);

    /** See {@link org.gatun.engine.service.EngineControl#flushLogs}. */
    void flushLogs(Runnable next);

    /** See {@link org.gatun.engine.service.EngineControl#reopenLogs}. */
    void reopenLogs(Consumer<CsError> result);

    /** See {@link org.gatun.engine.service.EngineControl#dumpFlightData}. */
    void dumpFlightData();

    /** See {@link org.gatun.engine.service.EngineControl#dumpState}. */
    void dumpState(ConfigMap keys, StatisticsMap statistics);

    /** See {@link org.gatun.engine.service.EngineControl#afterDump}. */
    void afterDump(Runnable next);
}
