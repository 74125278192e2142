package org.gatun.test.coordination;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.gatun.test.engines.Cluster;

/** The store of a soak: a server and a client on each node, which are replaced during the faults. Not thread-safe. */
public final class StoreSoak implements AutoCloseable {
    /** The store shares the machine with the soak's other clients. */
    private static final int MAX_THINK_MS = 400;

    private final HostStoreCampaign campaign;
    private final ExecutorService deployer = Executors.newSingleThreadExecutor();

    private Future<?> deployment;
    private long roundStartNs;

    public StoreSoak(final Cluster cluster) {
        campaign = new HostStoreCampaign(cluster, 1, MAX_THINK_MS);
    }

    /** Starts the clients of a round, and waits until they work. The first call creates the store. */
    public void start() throws Exception {
        if (campaign.servers.isEmpty()) {
            campaign.create();
        }
        roundStartNs = System.nanoTime();
        campaign.startClients();
        campaign.awaitRecovery();
    }

    /** Begins a rolling deployment of the clients in the background. It ends with a restart of the next server. */
    public void beginDeployment(final int round) {
        deployment = deployer.submit(() -> {
            campaign.deployClients();
            campaign.restartServer(campaign.nodes.get(round % campaign.nodes.size()));
            return null;
        });
    }

    /** Waits for the deployment and the recovery, stops the clients, checks their history, and returns a summary of it. */
    public String stopAndCheck() throws Exception {
        deployment.get();
        campaign.hitAllSince(roundStartNs);
        campaign.awaitRecovery();
        return campaign.finishClients();
    }

    @Override
    public void close() {
        deployer.shutdownNow();
        deployer.close();
        campaign.killAll();
    }
}
