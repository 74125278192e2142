package org.gatun.test.coordination;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.gatun.Gatun;
import org.gatun.testkit.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs a {@link StoreCampaign} on simulated engines. The histories of a failed test are kept. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class SimulatedStoreHistoryTest extends StoreCampaign {
    private static final int FULL_ROUNDS = 5;

    @RegisterExtension
    final TestCluster cluster = new TestCluster(NODES.size());

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path histories;

    @ParameterizedTest(name = "durable={0}")
    @ValueSource(booleans = {true, false})
    void shouldBeLinearizableAndExclusive(final boolean durable) throws Exception {
        run(histories, durable, Long.getLong("gatun.store.seed", durable ? 1 : 2), 1, faults());
    }

    @Tag("full")
    @ParameterizedTest(name = "durable={0}")
    @ValueSource(booleans = {true, false})
    void shouldBeLinearizableAndExclusiveWithAFreshSeed(final boolean durable) throws Exception {
        run(histories, durable, Long.getLong("gatun.store.seed", System.currentTimeMillis()), FULL_ROUNDS, faults());
    }

    private List<Injector> faults() {
        return List.of(this::partition, this::pauseEngine, this::restartEngine);
    }

    private void partition(final Worker victim) throws Exception {
        final List<Worker> victims = hitNode(victim.node());
        cluster.partition(victim.node());
        awaitLocksWithout(victim.node());
        awaitLoss(victims);
        cluster.heal();
    }

    private void pauseEngine(final Worker victim) throws Exception {
        hitNode(victim.node());
        cluster.pause(victim.node());
        awaitLocksWithout(victim.node());
        cluster.resume(victim.node());
    }

    private void restartEngine(final Worker victim) {
        hitNode(victim.node());
        cluster.restartEngine(victim.node());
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
            public void kill() throws IOException, InterruptedException {
                workload.stop();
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
