package org.gatun.tools.corosync;

import java.util.LinkedHashMap;
import java.util.Map;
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
    private static final String VOTEQUORUM = "corosync_votequorum";
    private static final int WAIT_MS = 10_000;

    private final Cmap cmap;
    private final Quorum quorum;
    private final Cfg cfg;
    private final String provider;
    private VoteQuorum votes;
    private boolean isQuorate;
    private RingId ringId = RingId.NONE;
    private int[] members = new int[0];
    private boolean isNotified;

    private QuorumToolConnections(final Cmap cmap, final IpcEndpoint endpoint) throws CsException {
        this.cmap = cmap;
        provider = cmap.find("quorum.provider").map(CmapValue::toString).orElse(null);
        quorum = open("Cannot initialize QUORUM service", () -> Quorum.open(endpoint, QuorumModel.V1, this));
        cfg = open("Cannot initialize CFG service", () -> Cfg.open(endpoint, (kind, error) -> {}));
        if (VOTEQUORUM.equals(provider)) {
            votes = open(
                    "Cannot initialize VOTEQUORUM service",
                    () -> VoteQuorum.open(endpoint, new VoteQuorumListener() {}));
        }
    }

    static QuorumToolConnections open(final IpcEndpoint endpoint) throws CsException {
        return new QuorumToolConnections(
                open("Cannot initialize CMAP service", () -> Cmap.open(endpoint, CmapMap.ICMAP)), endpoint);
    }

    private static <T> T open(final String failure, final Tool.Attempt<T> attempt) {
        try {
            return Tool.retry(attempt);
        } catch (final CsException e) {
            throw new ToolFailure(failure, e);
        }
    }

    Cfg cfg() {
        return cfg;
    }

    /** Returns the votequorum connection, or {@code null} if votequorum is not the quorum provider. */
    VoteQuorum votes() {
        return votes;
    }

    /** Returns true if a quorum provider is configured. */
    boolean hasProvider() {
        return quorum.hasProvider();
    }

    String provider() {
        return provider;
    }

    int localNodeId() {
        try {
            if (votes != null) {
                return votes.info(0).nodeId();
            }
            return cfg.localNodeId();
        } catch (final CsException e) {
            throw new ToolFailure("Unable to get the node ID: " + e.error().symbol());
        }
    }

    /** Returns the node names from the nodelist, by node id. */
    Map<Integer, String> names() throws CsException {
        final Map<Integer, String> names = new LinkedHashMap<>();
        for (final String key : cmap.keys("nodelist.node.")) {
            if (key.endsWith(".nodeid")) {
                final String name = key.substring(0, key.length() - "nodeid".length()) + "name";
                final int nodeId = (int) cmap.get(key).asLong();
                cmap.find(name).ifPresent(value -> names.put(nodeId, value.toString()));
            }
        }
        return names;
    }

    /** Requests the current quorum state, unless a notification has already provided it. */
    void refresh() {
        if (!isNotified) {
            track(Tracking.CURRENT);
            awaitNotification();
        }
    }

    /** Subscribes to quorum changes and waits for the current state. */
    void trackChanges() {
        track(Tracking.CHANGES);
        awaitNotification();
    }

    private void track(final Tracking tracking) {
        ToolFailure.check(quorum.trackStart(tracking), "Unable to start quorum status tracking: ");
    }

    private void awaitNotification() {
        while (!isNotified) {
            final int rc = quorum.dispatch(1, WAIT_MS);
            if (rc <= 0) {
                final CsError error = rc == 0 ? CsError.TIMEOUT : CsError.of(-rc);
                throw new ToolFailure("Unable to dispatch quorum status: " + error.symbol());
            }
        }
    }

    /** Blocks until the next quorum change or an error. */
    CsError awaitChange() {
        isNotified = false;
        int rc = 0;
        while (rc >= 0 && !isNotified) {
            rc = quorum.dispatch(Integer.MAX_VALUE, -1);
        }
        return isNotified ? CsError.OK : CsError.of(-rc);
    }

    @Override
    public void quorum(final boolean quorate, final RingId ring, final int[] nodes) {
        isQuorate = quorate;
        ringId = ring;
        members = nodes;
        isNotified = true;
    }

    boolean isQuorate() {
        return isQuorate;
    }

    RingId ringId() {
        return ringId;
    }

    int[] members() {
        return members;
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
