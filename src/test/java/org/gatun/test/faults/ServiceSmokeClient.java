package org.gatun.test.faults;

import java.lang.foreign.Arena;
import java.util.EnumSet;
import org.gatun.client.Cfg;
import org.gatun.client.Cmap;
import org.gatun.client.CmapMap;
import org.gatun.client.CmapValue;
import org.gatun.client.Cpg;
import org.gatun.client.CsException;
import org.gatun.client.Quorum;
import org.gatun.client.QuorumListener;
import org.gatun.client.QuorumModel;
import org.gatun.client.Tracking;
import org.gatun.client.VoteQuorum;
import org.gatun.client.VoteQuorumListener;
import org.gatun.ipc.api.IpcEndpoint;

/**
 * Connects to each service, makes a few requests and disconnects. Errors are ignored, since only getting a response
 * matters.
 */
final class ServiceSmokeClient {
    private static final int LENGTH = 100_000;

    /** One connection, from open to close. */
    private interface Client {
        void run() throws CsException;
    }

    private ServiceSmokeClient() {}

    /** Calls every service. Must run on a thread in the engine's network namespace. */
    static boolean makeAll() {
        attempt(ServiceSmokeClient::cpg);
        attempt(ServiceSmokeClient::cmap);
        attempt(ServiceSmokeClient::cfg);
        attempt(ServiceSmokeClient::quorum);
        attempt(ServiceSmokeClient::votequorum);
        return true;
    }

    private static void attempt(final Client client) {
        try {
            client.run();
        } catch (final CsException e) {
            // The injected fault may have affected this client.
            return;
        }
    }

    private static void cpg() throws CsException {
        try (Cpg cpg = Cpg.open(
                        IpcEndpoint.abstractNames(),
                        (nodeId, pid, message, offset, length) -> {},
                        /* initialTotemConfiguration= */ true);
                Arena arena = Arena.ofConfined()) {
            cpg.join("guests");
            cpg.multicast(arena.allocate(LENGTH), 0, LENGTH);
            cpg.groups();
            cpg.dispatch(Integer.MAX_VALUE, 0);
            cpg.leave();
        }
    }

    private static void cmap() throws CsException {
        try (Cmap cmap = Cmap.open(IpcEndpoint.abstractNames(), CmapMap.ICMAP)) {
            cmap.trackPrefix("faults.", EnumSet.allOf(Cmap.Event.class), (change, key, newValue, oldValue) -> {});
            cmap.set("faults.key", CmapValue.ofU64(1));
            cmap.find("faults.key");
            cmap.dispatch(Integer.MAX_VALUE, 0);
        }
        try (Cmap statistics = Cmap.open(IpcEndpoint.abstractNames(), CmapMap.STATS)) {
            statistics.keys("stats.");
        }
    }

    private static void cfg() throws CsException {
        try (Cfg cfg = Cfg.open(IpcEndpoint.abstractNames(), (kind, error) -> {})) {
            cfg.trackStart();
            cfg.nodeAddresses(1);
            cfg.nodeStatus(1);
            cfg.reopenLogFiles();
        }
    }

    private static void quorum() throws CsException {
        try (Quorum quorum = Quorum.open(IpcEndpoint.abstractNames(), QuorumModel.V1, new QuorumListener() {})) {
            quorum.trackStart(Tracking.CURRENT);
            quorum.isQuorate();
        }
    }

    private static void votequorum() throws CsException {
        try (VoteQuorum votes = VoteQuorum.open(IpcEndpoint.abstractNames(), new VoteQuorumListener() {})) {
            votes.trackStart(Tracking.CURRENT, 1);
            votes.info(0);
        }
    }
}
