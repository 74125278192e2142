package org.gatun.test.coordination;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.gatun.Gatun;
import org.gatun.coordination.StoreServer;
import org.gatun.testkit.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Runs a {@link StoreCampaign} on simulated engines. The histories of a failed test are kept. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class SimulatedStoreHistoryTest {
    private static final List<Integer> NODES = List.of(1, 2, 3);
    private static final int FULL_ROUNDS = 5;
    /** It runs in real time. The clients that no fault hits must keep it on a busy machine. */
    private static final Duration LEASE = Duration.ofSeconds(6);

    @RegisterExtension
    final TestCluster cluster = new TestCluster(NODES.size());

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path histories;

    @Test
    void shouldBeLinearizableAndExclusive() throws Exception {
        final Campaign campaign = new Campaign();
        campaign.run(Long.getLong("gatun.store.seed", 1), 1, campaign.quickFaults());
    }

    @Tag("full")
    @Test
    void shouldBeLinearizableAndExclusiveWithAFreshSeed() throws Exception {
        final Campaign campaign = new Campaign();
        campaign.run(Long.getLong("gatun.store.seed", System.currentTimeMillis()), FULL_ROUNDS, campaign.allFaults());
    }

    private final class Campaign extends StoreCampaign {
        Campaign() {
            super(NODES, histories, 2, BUSY_THINK_MS);
        }

        /** Only the partition waits for a lease. */
        List<Injector> quickFaults() {
            final List<Injector> faults = new ArrayList<>(deployments());
            faults.add(victim -> cluster.restartEngine(victim.node()));
            faults.add(_ -> partition(leader()));
            return faults;
        }

        List<Injector> allFaults() {
            final List<Injector> faults = quickFaults();
            faults.addAll(List.of(this::partition, this::pauseEngine, this::restartNode, _ -> restartAll()));
            return faults;
        }

        private void partition(final Worker victim) throws Exception {
            final List<Worker> victims = hitNode(victim.node());
            cluster.partition(victim.node());
            awaitLocksWithout(victims);
            awaitLoss(victims);
            cluster.heal();
        }

        private void pauseEngine(final Worker victim) throws Exception {
            final List<Worker> victims = hitNode(victim.node());
            cluster.pause(victim.node());
            awaitLocksWithout(victims);
            awaitLoss(victims);
            cluster.resume(victim.node());
        }

        @Override
        Program launchServer(final int node, final Path state) {
            final Gatun gatun = cluster.connect(node);
            final StoreServer server = StoreServer.start(
                    gatun, StoreWorkload.STORE, StoreServer.Options.of(state).withLease(LEASE));
            return new Program() {
                @Override
                public String execute(final String command) {
                    return StoreServerProgram.execute(server, command);
                }

                @Override
                public void kill() {
                    gatun.close();
                    server.close();
                }
            };
        }

        @Override
        Program launch(final int node, final String... arguments) throws IOException {
            final Gatun gatun = cluster.connect(node);
            final StoreWorkload workload = new StoreWorkload(gatun, arguments);
            return new Program() {
                @Override
                public String execute(final String command) throws InterruptedException {
                    return workload.execute(command);
                }

                @Override
                public void kill() {
                    assertDoesNotThrow(workload::stop);
                    gatun.close();
                }
            };
        }

        @Override
        void crash(final int node) {
            cluster.crash(node);
        }

        @Override
        void boot(final int node) {
            cluster.restart(node);
        }
    }
}
