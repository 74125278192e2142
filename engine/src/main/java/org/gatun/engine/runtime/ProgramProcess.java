package org.gatun.engine.runtime;

import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.gatun.engine.config.ConfigMap;
import org.gatun.engine.config.LoggingSettings;
import org.gatun.engine.service.Background;
import org.gatun.engine.service.Service;
import org.gatun.engine.service.stats.StatisticsMap;
import org.gatun.engine.totem.RingIdStore;
import org.gatun.ipc.Transport;
import org.gatun.ipc.message.CsError;

/**
 * The process of a program, of which the engine changes nothing: the log is the program's, and there is neither a black
 * box nor a watchdog. Immutable.
 *
 * @param stateDirectory {@code null} = nothing is kept for the engine's next life
 * @param clients how other programs of this host may connect
 */
record ProgramProcess(Path stateDirectory, Transport clients) implements EngineProcess {
    @Override
    public void begin(final BackgroundThread logWork, final Function<String, Background> threads) {
        // Nothing has to be made.
    }

    @Override
    public void settle() {
        // How much memory is locked is for the program to say.
    }

    @Override
    public void enterThread() {
        // So are priorities.
    }

    @Override
    public RingIdStore ringIds(final int nodeId, final Releases releases) {
        return stateDirectory == null ? new ClockRingIds()
            : releases.add(new FileRingIdStore(stateDirectory, nodeId), FileRingIdStore::close);
    }

    @Override
    public List<Service> services() {
        return List.of();
    }

    @Override
    public List<Agent> agents() {
        return List.of();
    }

    @Override
    public void checkLog(final LoggingSettings settings) {
        // It is not made by them.
    }

    @Override
    public void useLog(final LoggingSettings settings) {
        // It is not made by them.
    }

    @Override
    public void synchronised() {
        // Who connects learns of it.
    }

    @Override
    public boolean exitsWithEngine() {
        return false;
    }

    @Override
    public void exitNow(final int exitStatus) {
        // The engine ends alone.
    }

    @Override
    public void flushLogs(final Runnable next) {
        next.run();
    }

    @Override
    public void reopenLogs(final Consumer<CsError> result) {
        result.accept(CsError.NOT_SUPPORTED);
    }

    @Override
    public void dumpFlightData() {
        // There is no black box.
    }

    @Override
    public void dumpState(final ConfigMap keys, final StatisticsMap statistics) {
        // There is no black box.
    }

    @Override
    public void afterDump(final Runnable next) {
        next.run();
    }
}
