package org.gatun.engine.runtime;

import java.util.function.IntFunction;
import org.gatun.engine.journal.VoteCount.Device;
import org.gatun.engine.service.votequorum.QdeviceSocket;
import org.gatun.engine.worker.BlockingTaskExecutor;

/**
 * Tracks whether the registered quorum device is connected to its arbiter. Confined to the ring thread; the queries run
 * in the background, one at a time.
 */
final class ArbiterMonitor {
    static final long INTERVAL_NS = 2_000_000_000L;

    private int pid;
    private boolean isAlive;
    private boolean isBusy;
    private String connection = "";

    void onDeviceStart(final int devicePid) {
        pid = devicePid;
        connection = "";
    }

    void onDeviceState(final Device device) {
        isAlive = device == Device.VOTING || device == Device.ABSTAINING;
    }

    /** Returns the latest result of {@link QdeviceSocket#connection}, or an empty string. */
    String connection() {
        return isAlive ? connection : "";
    }

    /** Starts a query, which takes the device's process id, unless the last one is unfinished. */
    void poll(final IntFunction<String> query, final BlockingTaskExecutor background) {
        if (isAlive && !isBusy) {
            isBusy = true;
            final int queried = pid;
            background.execute(
                    () -> {
                        final String result = query.apply(queried);
                        return () -> onResult(result);
                    },
                    () -> onResult(""));
        }
    }

    private void onResult(final String result) {
        isBusy = false;
        // The socket of a daemon that stays silent refuses connections once its backlog is full.
        if (!result.isEmpty() || !connection.equals(QdeviceSocket.SILENT)) {
            connection = result;
        }
    }
}
