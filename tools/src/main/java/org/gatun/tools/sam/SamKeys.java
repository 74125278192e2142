package org.gatun.tools.sam;

import java.util.List;
import org.gatun.client.Cmap;
import org.gatun.client.CmapMap;
import org.gatun.client.CmapValue;
import org.gatun.client.CsException;
import org.gatun.client.SamPolicy;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.api.IpcEndpoint;

/**
 * The cmap keys that publish a supervised program's state, under {@code resources.process.PID.} with the supervisor's
 * PID. C corosync's watchdog service monitors them. Not thread-safe.
 */
final class SamKeys implements AutoCloseable {
    // The values of the state key.
    static final String STOPPED = "stopped";
    static final String RUNNING = "running";
    static final String WAITING = "waiting for quorum";
    static final String FAILED = "failed";

    private static final List<String> ALL = List.of("recovery", "poll_period", "last_updated", "state");

    private final Cmap cmap;
    private final String prefix = "resources.process." + ProcessHandle.current().pid() + ".";

    private SamKeys(final Cmap cmap) {
        this.cmap = cmap;
    }

    /** Connects to cmap and creates the keys for a newly registered program. */
    static SamKeys create(final IpcEndpoint endpoint, final SamPolicy policy, final int intervalMs) throws CsException {
        final SamKeys keys = new SamKeys(Cmap.open(endpoint, CmapMap.ICMAP));
        CsError error = keys.set("recovery", CmapValue.ofString(policy.isRestart() ? "restart" : "quit"));
        if (error == CsError.OK) {
            error = keys.set("poll_period", CmapValue.ofU64(intervalMs));
        }
        if (error == CsError.OK) {
            error = keys.state(STOPPED);
        }
        if (error != CsError.OK) {
            keys.close();
            throw new CsException(keys.prefix + "*", error);
        }
        return keys;
    }

    private CsError set(final String key, final CmapValue value) {
        return cmap.set(prefix + key, value);
    }

    CsError state(final String state) {
        return set("state", CmapValue.ofString(state));
    }

    /**
     * Sets {@code last_updated} to the current time. Errors are ignored, so the program is not notified here if the
     * engine is down.
     */
    void touch() {
        // On Linux, nanoTime is CLOCK_MONOTONIC, with which the engine compares the value.
        set("last_updated", CmapValue.ofU64(System.nanoTime()));
    }

    void delete() {
        ALL.forEach(key -> cmap.delete(prefix + key));
    }

    @Override
    public void close() {
        cmap.close();
    }
}
