package org.gatun.test.coordination;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.JavaProgram;

/**
 * A {@link StoreCampaign} with daemons and processes on hosts, which are killed with SIGKILL and paused with SIGSTOP. The
 * lease is the default one. The histories are kept in the cluster's work directory.
 */
final class HostStoreCampaign extends StoreCampaign {
    private static final Duration REPLY_TIMEOUT = StoreWorkload.COMMAND_TIMEOUT.multipliedBy(2);

    private final List<HostProgram> programs = new CopyOnWriteArrayList<>();
    private final Cluster cluster;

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

    HostStoreCampaign(final Cluster cluster, final int clientsPerNode, final int maxThinkMs) {
        super(
                cluster.mix().nodeIds(),
                cluster.engine(1).configuration().getParent().getParent(),
                clientsPerNode,
                maxThinkMs);
        this.cluster = cluster;
    }

    List<Injector> faults() {
        final List<Injector> faults = new ArrayList<>(deployments());
        faults.addAll(List.of(
                this::partition,
                this::restartEngine,
                this::killEngine,
                this::pauseEngine,
                this::pauseServer,
                _ -> suspendNode(leader().node()),
                _ -> pauseHolder(leader()),
                _ -> pauseWaiters(leader()),
                this::restartNode,
                _ -> restartAll()));
        return faults;
    }

    /** The victim must notice its loss although a listener of its connection never returns. */
    private void partition(final Worker victim) throws Exception {
        final List<Worker> victims = hitNode(victim.node());
        victim.program().execute("blockListener");
        cutOff(victim.node());
        awaitLocksWithout(victims);
        awaitLoss(victims);
        cluster.network().heal();
    }

    private void cutOff(final int node) {
        cluster.network()
                .partition(List.of(nodes.stream().filter(other -> other != node).toList()));
    }

    /** All locks must survive. A new client opens the store meanwhile, and then replaces the victim. */
    private void restartEngine(final Worker victim) throws Exception {
        crash(victim.node());
        start(victim.node(), victim.ownLock());
        boot(victim.node());
        awaitLocksWithout(List.of());
        close(List.of(victim));
    }

    private void killEngine(final Worker victim) throws Exception {
        final List<Worker> victims = hitNode(victim.node());
        crash(victim.node());
        awaitLocksWithout(victims);
        awaitLoss(victims);
        boot(victim.node());
    }

    private void pauseEngine(final Worker victim) throws Exception {
        final List<Worker> victims = hitNode(victim.node());
        cluster.engine(victim.node()).pause();
        awaitLocksWithout(victims);
        awaitLoss(victims);
        cluster.engine(victim.node()).resume();
    }

    /** Its clients must continue with another server, and keep their locks. */
    private void pauseServer(final Worker victim) throws Exception {
        process(servers.get(victim.node())).pause();
        awaitLocksWithout(List.of());
        process(servers.get(victim.node())).resume();
    }

    /** The node resumes without a network, so only their clocks can tell its clients of their loss. */
    private void suspendNode(final int node) throws Exception {
        final List<Worker> victims = hitNode(node);
        pause(victims);
        process(servers.get(node)).pause();
        cluster.engine(node).pause();
        cutOff(node);
        awaitLocksWithout(victims);
        resume(victims);
        process(servers.get(node)).resume();
        cluster.engine(node).resume();
        awaitLoss(victims);
        cluster.network().heal();
    }

    private void pauseHolder(final Worker leader) throws Exception {
        pause(List.of(leader));
        awaitLocksWithout(List.of(leader));
        resume(List.of(leader));
    }

    /** Pauses all waiters, and kills the leader. Its replacement is the last in each queue. */
    private void pauseWaiters(final Worker leader) throws Exception {
        final List<Worker> waiters = others(List.of(leader));
        pause(waiters);
        kill(List.of(leader), List.of());
        start(leader.node(), leader.ownLock());
        awaitLocksWithout(waiters);
        resume(waiters);
    }

    private void pause(final List<Worker> victims) {
        victims.forEach(this::hit);
        victims.forEach(victim -> process(victim.program()).pause());
    }

    private static void resume(final List<Worker> victims) {
        victims.forEach(victim -> process(victim.program()).resume());
    }

    private static JavaProgram process(final Program program) {
        return ((HostProgram) program).process;
    }

    @Override
    Program launchServer(final int node, final Path state) {
        return launch(node, StoreServerProgram.class, StoreWorkload.STORE, state.toString());
    }

    @Override
    Program launch(final int node, final String... arguments) {
        return launch(node, StoreWorkload.class, arguments);
    }

    private Program launch(final int node, final Class<?> main, final String... arguments) {
        programs.add(new HostProgram(new JavaProgram(cluster.engine(node), main, this::diagnosis, arguments)));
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
