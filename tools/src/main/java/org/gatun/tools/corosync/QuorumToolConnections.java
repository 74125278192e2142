package org.gatun.tools.corosync;

import java.util.List;
import java.util.stream.IntStream;
import org.gatun.client.Cfg;
import org.gatun.client.Cmap;
import org.gatun.client.CmapMap;
import org.gatun.client.CmapValue;
import org.gatun.client.CsException;
import org.gatun.client.Quorum;
import org.gatun.client.QuorumListener;
import org.gatun.client.QuorumModel;
import org.gatun.client.Tracking;
import org.gatun.client.VoteQuorum;
import org.gatun.client.VoteQuorumListener;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.api.IpcEndpoint;
import org.gatun.ipc.api.RingId;
import org.gatun.tools.cli.Tool;
import org.gatun.tools.cli.ToolFailure;

/**
 * The connections of {@code corosync-quorumtool} to the cmap, quorum, cfg and votequorum services, with the latest
 * quorum state. Not thread-safe.
 */
final class QuorumToolConnections implements AutoCloseable, QuorumListener {
    /** The content of a quorum notification. */
    record State(boolean isQuorate, RingId ringId, List<Integer> members) {}

    private static final String VOTEQUORUM = "corosync_votequorum";
    private static final int WAIT_MS = 10_000;

    private final Cmap cmap;
    private final Quorum quorum;
    private final Cfg cfg;
    private final String provider;
    private VoteQuorum votes;
    private State state;

    QuorumToolConnections(final IpcEndpoint endpoint) throws CsException {
        cmap = open("CMAP", () -> Cmap.open(endpoint, CmapMap.ICMAP));
        provider = cmap.find("quorum.provider").map(CmapValue::toString).orElse(null);
        quorum = open("QUORUM", () -> Quorum.open(endpoint, QuorumModel.V1, this));
        cfg = open("CFG", () -> Cfg.open(endpoint, (kind, error) -> {}));
        if (VOTEQUORUM.equals(provider)) {
            votes = open("VOTEQUORUM", () -> VoteQuorum.open(endpoint, new VoteQuorumListener() {}));
        }
    }

    private static <T> T open(final String service, final Tool.Attempt<T> attempt) {
        return Tool.connect(attempt, e -> new ToolFailure("Cannot initialize " + service + " service", e));
    }

    Cmap cmap() {
        return cmap;
    }

    Cfg cfg() {
        return cfg;
    }

    /** Returns the votequorum connection, or {@code null} if votequorum is not the quorum provider. */
    VoteQuorum votes() {
        return votes;
    }

    /** Returns the name of the quorum provider, or the given text if there is none. */
    String providerOr(final String none) {
        return quorum.hasProvider() ? String.valueOf(provider) : none;
    }

    int localNodeId() {
        try {
            return votes == null ? cfg.localNodeId() : votes.info(0).nodeId();
        } catch (final CsException e) {
            throw new ToolFailure("Unable to get the node ID: " + e.error().symbol());
        }
    }

    /** Requests the current quorum state and, with {@link Tracking#CHANGES}, all later ones. */
    State track(final Tracking tracking) {
        ToolFailure.check(quorum.trackStart(tracking), "Cannot subscribe to the quorum state: ");
        return await(1, WAIT_MS);
    }

    /** Blocks until the quorum state changes. */
    State awaitChange() {
        return await(Integer.MAX_VALUE, -1);
    }

    private State await(final int maxEvents, final int timeoutMs) {
        state = null;
        while (state == null) {
            final int rc = quorum.dispatch(maxEvents, timeoutMs);
            if (state == null && (rc < 0 || (rc == 0 && timeoutMs >= 0))) {
                ToolFailure.check(rc == 0 ? CsError.TIMEOUT : CsError.of(-rc), "Unable to dispatch quorum status: ");
            }
        }
        return state;
    }

    @Override
    public void quorum(final boolean quorate, final RingId ring, final int[] nodes) {
        state = new State(quorate, ring, IntStream.of(nodes).boxed().toList());
    }

    @Override
    public void close() {
        if (votes != null) {
            votes.close();
        }
        cfg.close();
        quorum.close();
        cmap.close();
    }
}
