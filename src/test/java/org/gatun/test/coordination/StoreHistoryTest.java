package org.gatun.test.coordination;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.JavaProgram;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs a {@link StoreCampaign} with daemons and processes on hosts, which are killed with SIGKILL and paused with
 * SIGSTOP. The histories are kept in the cluster's work directory.
 */
@Tag("full")
@Tag("busy")
@Timeout(value = 15, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class StoreHistoryTest extends StoreCampaign {
    private static final int ROUNDS = Integer.getInteger("gatun.store.rounds", 2);
    private static final Duration REPLY_TIMEOUT = StoreWorkload.COMMAND_TIMEOUT.multipliedBy(2);

    private final List<HostProgram> programs = new ArrayList<>();
    private Cluster cluster;

    private final class HostProgram implements Program {
        final JavaProgram process;
        private int commands;

        HostProgram(final JavaProgram process) {
            this.process = process;
        }

        @Override
        public String execute(final String command) {
            final String prefix = ++commands + " ";
            process.command(prefix + command);
            return process.await(prefix, REPLY_TIMEOUT).substring(prefix.length());
        }

        @Override
        public void kill() {
            process.close();
            programs.remove(this);
        }
    }

    @AfterEach
    void stop() {
        List.copyOf(programs).forEach(HostProgram::kill);
        if (cluster != null) {
            cluster.close();
        }
    }

    @ParameterizedTest(name = "durable={0}")
    @ValueSource(booleans = {true, false})
    void shouldBeLinearizableAndExclusive(final boolean durable) throws Exception {
        // With a shorter token timeout, a busy machine would cause faults of its own.
        final ClusterSettings settings = ClusterSettings.QUICK.withTokenMs(3000);
        cluster = new Cluster(new EngineMix("G".repeat(NODES.size())), settings, 38).start();
        final Path directory = cluster.engine(1).configuration().getParent().getParent();
        final long seed = Long.getLong("gatun.store.seed", System.currentTimeMillis());
        run(
                directory,
                durable,
                seed,
                ROUNDS,
                List.of(
                        this::partition,
                        this::killEngine,
                        this::pauseEngine,
                        this::pauseNode,
                        this::pauseProcess,
                        victim -> pauseProcess(replicaRunner(victim.node()))));
    }

    private void partition(final Worker victim) throws Exception {
        final List<Worker> victims = hitNode(victim.node());
        cluster.network()
                .partition(List.of(
                        NODES.stream().filter(node -> node != victim.node()).toList()));
        awaitLocksWithout(victim.node());
        awaitLoss(victims);
        cluster.network().heal();
    }

    private void killEngine(final Worker victim) throws Exception {
        final List<Worker> victims = hitNode(victim.node());
        crash(victim.node());
        awaitLocksWithout(victim.node());
        awaitLoss(victims);
        boot(victim.node());
    }

    private void pauseEngine(final Worker victim) throws Exception {
        final List<Worker> victims = hitNode(victim.node());
        cluster.engine(victim.node()).pause();
        awaitLocksWithout(victim.node());
        awaitLoss(victims);
        cluster.engine(victim.node()).resume();
    }

    private void pauseNode(final Worker victim) throws Exception {
        final List<Worker> victims = hitNode(victim.node());
        victims.forEach(worker -> process(worker).pause());
        cluster.engine(victim.node()).pause();
        awaitLocksWithout(victim.node());
        victims.forEach(worker -> process(worker).resume());
        cluster.engine(victim.node()).resume();
    }

    /** The process keeps its locks, so the others can only make calls. */
    private void pauseProcess(final Worker victim) throws Exception {
        hit(victim);
        process(victim).pause();
        awaitCallsWithout(victim.node());
        process(victim).resume();
    }

    private static JavaProgram process(final Worker worker) {
        return ((HostProgram) worker.program()).process;
    }

    @Override
    Program launch(final int node, final String... arguments) {
        programs.add(new HostProgram(
                new JavaProgram(cluster.engine(node), StoreWorkload.class, this::diagnosis, arguments)));
        return programs.getLast();
    }

    @Override
    void crash(final int node) {
        cluster.engine(node).kill();
    }

    @Override
    void boot(final int node) {
        cluster.engine(node).start();
    }

    private String diagnosis() {
        return cluster.diagnosis()
                + programs.stream()
                        .map(program -> "---- " + program.process + "\n" + program.process.lastReports() + "\n")
                        .collect(Collectors.joining());
    }
}
