package org.gatun.test.faults;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.hosts.HostThread;

/**
 * A three-node ring for fault injection. The first node's engine is driven by a {@link FaultControl}, and the third
 * node leaves and rejoins. A {@link DeliveryProbe} on each node observes the outcome. Not thread-safe.
 */
final class FaultRing implements AutoCloseable {
    private static final int FAULTY = 1;
    private static final int STEADY = 2;
    private static final int RESTARTING = 3;

    private static final int STEP_MS = 2;
    private static final int MESSAGES = 10;
    /** How long calls keep failing under a persistent fault. */
    private static final long PERSISTENT_FAULT_MS = 500;
    /** Time within which the engine reaches the call sites of a stage. The next constant applies to startup. */
    private static final long REACH_MS = 300;

    private static final long START_MS = 5000;
    /** Maximum number of log lines per fault. */
    private static final int LINES_MAX = 60;

    private final Map<NativeCallSite, EngineLifecycleStage> callSites = new ConcurrentHashMap<>();
    private final Cluster cluster;
    private final EngineUnderTest faulty;
    private final String gatund;
    private final FaultControl control = new FaultControl(callSite -> callSites.putIfAbsent(callSite, stage()));
    private final List<DeliveryProbe> probes;
    private HostThread transientClients;
    private volatile EngineLifecycleStage stage = EngineLifecycleStage.START;
    private boolean isReloaded;

    FaultRing(final EngineMix mix, final ClusterSettings settings) {
        cluster = Cluster.bridged(mix, settings);
        faulty = cluster.engine(FAULTY);
        faulty.setEnvironment("GATUN_FAULTS", control.socket());
        gatund = FaultInjectionImage.gatund().toString();
        wrap();
        cluster.engine(STEADY).start();
        cluster.engine(RESTARTING).start();
        probes = cluster.engines().stream()
                .map(engine -> new DeliveryProbe(engine.host()))
                .toList();
        transientClients = new HostThread(faulty.host());
    }

    private EngineLifecycleStage stage() {
        return stage;
    }

    /** Makes the engine run from the fault-injection image, wrapped in the given command, from its next start. */
    private void wrap(final String... command) {
        final Stream<String> instead = Stream.of("sh", "-c", "shift; exec \"$0\" \"$@\"", gatund);
        faulty.setWrapper(Stream.concat(Stream.of(command), instead).toArray(String[]::new));
    }

    /** Returns the call sites that the engine has used, each with the stage in which it first did. */
    Map<NativeCallSite, EngineLifecycleStage> callSites() {
        return callSites;
    }

    /** Runs through all stages without faults, to discover the call sites. */
    void explore() {
        start(List.of());
        expectGood(settle());
        for (final EngineLifecycleStage next : List.of(
                EngineLifecycleStage.MESSAGES,
                EngineLifecycleStage.CLIENTS,
                EngineLifecycleStage.RELOAD,
                EngineLifecycleStage.LEAVE,
                EngineLifecycleStage.JOIN)) {
            enter(next);
            expectGood(settle());
        }
        stage = EngineLifecycleStage.STOP;
        faulty.stop();
    }

    private void expectGood(final FaultOutcome outcome) {
        if (!outcome.isGood()) {
            throw new AssertionError("without a fault: " + outcome + ", " + probes + "\n" + cluster.diagnosis());
        }
    }

    /**
     * Injects faults whose call sites are all reached in one stage.
     *
     * @return the combined outcome of those that were {@link #triggered}
     */
    FaultOutcome run(final EngineLifecycleStage when, final List<NativeCallFault> faults) {
        final int[] before;
        if (when == EngineLifecycleStage.START) {
            if (faulty.isRunning()) {
                stage = EngineLifecycleStage.STOP;
                faulty.stop();
            }
            before = state();
            start(faults);
        } else {
            if (!faulty.isRunning()) {
                start(List.of());
            }
            expectGood(settle());
            before = state();
            control.arm(faults);
            if (when == EngineLifecycleStage.STOP) {
                return end();
            }
            enter(when);
        }
        awaitFaults(faults);
        final FaultOutcome outcome = evaluate(before);
        if (!outcome.isGood() && faulty.isRunning()) {
            faulty.kill();
        }
        if (when == EngineLifecycleStage.LEAVE) {
            enter(EngineLifecycleStage.JOIN);
        }
        return outcome;
    }

    /** Injects a fault on one of the engine's files, from its start to its shutdown. */
    FaultOutcome run(final FileFault fault) {
        if (faulty.isRunning()) {
            faulty.stop();
        }
        final Path directory = faulty.configuration().getParent();
        final Path log = directory.resolve("strace");
        wrap(fault.command(log.toString(), directory.resolve(fault.file()).toString()));
        start(List.of());
        FaultOutcome outcome = settle();
        for (final EngineLifecycleStage next :
                List.of(EngineLifecycleStage.LEAVE, EngineLifecycleStage.JOIN, EngineLifecycleStage.RELOAD)) {
            if (faulty.isRunning() && outcome.isGood()) {
                enter(next);
                outcome = settle();
            }
        }
        if (outcome.isGood() && faulty.isRunning()) {
            outcome = end();
        } else if (faulty.isRunning()) {
            faulty.kill();
        }
        wrap();
        enter(EngineLifecycleStage.JOIN);
        try {
            return !outcome.isGood() || outcome == FaultOutcome.REFUSED_TO_START
                    ? outcome
                    : Files.readString(log).matches("(?s).*\\((INJECTED|DELAYED)\\).*")
                            ? FaultOutcome.CONTINUED
                            : FaultOutcome.NOT_TRIGGERED;
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the call sites at which the last run's faults triggered, in order. */
    List<NativeCallSite> triggered() {
        return control.triggered();
    }

    /**
     * Waits until the faults have triggered or the stage is over, then disarms them, after a delay if they are
     * persistent.
     */
    private void awaitFaults(final List<NativeCallFault> faults) {
        Await.holdsWithin(
                Duration.ofMillis(stage == EngineLifecycleStage.START ? START_MS : REACH_MS),
                Duration.ofMillis(STEP_MS),
                () -> control.triggered().size() >= faults.size() || hasStarted() || !faulty.isRunning());
        if (faults.stream().anyMatch(NativeCallFault::isPersistent)) {
            pause(PERSISTENT_FAULT_MS);
        }
        if (faulty.isRunning()) {
            control.disarm();
        }
    }

    private boolean hasStarted() {
        return stage == EngineLifecycleStage.START && probe(FAULTY).view().size() == probes.size();
    }

    private void start(final List<NativeCallFault> faults) {
        stage = EngineLifecycleStage.START;
        faulty.start();
        control.accept(faults, faulty::isRunning);
    }

    private void enter(final EngineLifecycleStage next) {
        stage = next;
        switch (next) {
            case MESSAGES -> exchange();
            case CLIENTS -> transientClients();
            case RELOAD -> reload();
            case LEAVE -> cluster.engine(RESTARTING).stop();
            case JOIN -> {
                if (!cluster.engine(RESTARTING).isRunning()) {
                    cluster.engine(RESTARTING).start();
                }
            }
            default -> throw new IllegalArgumentException(next.toString());
        }
    }

    private void exchange() {
        for (int i = 0; i < MESSAGES; i++) {
            probes.forEach(DeliveryProbe::send);
            pause(STEP_MS);
        }
    }

    private void transientClients() {
        final CompletableFuture<Boolean> calls =
                CompletableFuture.supplyAsync(() -> transientClients.call(ServiceSmokeClient::makeAll));
        try {
            calls.orTimeout(Await.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS).join();
        } catch (final CompletionException e) {
            // The evaluation will detect the unresponsive engine. Abandon the blocked thread.
            transientClients = new HostThread(faulty.host());
        }
    }

    private void reload() {
        isReloaded = !isReloaded;
        faulty.editConfiguration(text -> text.replaceFirst("debug: \\w+", isReloaded ? "debug: on" : "debug: off"));
        faulty.run("corosync-cfgtool", "-R");
    }

    /**
     * Returns a snapshot of three counters: departures seen by the steady node, connections made by the faulty node's
     * client, and log lines.
     */
    private int[] state() {
        probes.forEach(DeliveryProbe::clearGap);
        return new int[] {
            probe(STEADY).departures(),
            probe(FAULTY).connections(),
            faulty.logOfLastRun().size()
        };
    }

    private DeliveryProbe probe(final int nodeId) {
        return probes.get(nodeId - 1);
    }

    private FaultOutcome evaluate(final int[] before) {
        final FaultOutcome outcome = settle();
        final boolean isReached = !control.triggered().isEmpty();
        if (outcome == FaultOutcome.REFUSED_TO_START) {
            return stage == EngineLifecycleStage.START ? outcome : FaultOutcome.EXITED;
        }
        if (!outcome.isGood() || !isReached) {
            return outcome.isGood() ? FaultOutcome.NOT_TRIGGERED : outcome;
        }
        final int[] after = state();
        if (stage != EngineLifecycleStage.START
                && after[2] - before[2] > LINES_MAX * control.triggered().size()) {
            return FaultOutcome.FLOODED_LOG;
        }
        if (stage == EngineLifecycleStage.START) {
            return outcome;
        }
        final int others = stage == EngineLifecycleStage.LEAVE ? 1 : 0;
        return after[0] > before[0] + others
                ? FaultOutcome.RING_LEFT
                : after[1] > before[1] ? FaultOutcome.CLIENT_DISCONNECTED : outcome;
    }

    private FaultOutcome end() {
        try {
            faulty.stop();
        } catch (final IllegalStateException e) {
            return FaultOutcome.HANGS;
        }
        control.awaitDisconnect();
        return faulty.exitStatus() != 0
                ? classifyExit()
                : control.triggered().isEmpty() ? FaultOutcome.NOT_TRIGGERED : FaultOutcome.CONTINUED;
    }

    /** Waits until all running nodes form one ring and each receives messages from all. */
    private FaultOutcome settle() {
        final Set<Integer> running = new TreeSet<>();
        final long endNs = System.nanoTime() + Await.TIMEOUT.toNanos();
        while (System.nanoTime() - endNs < 0) {
            running.clear();
            cluster.engines().stream()
                    .filter(EngineUnderTest::isRunning)
                    .forEach(engine -> running.add(engine.nodeId()));
            if (!running.contains(FAULTY)) {
                return classifyExit();
            }
            if (running.stream().allMatch(id -> probe(id).view().equals(running)) && isDeliveredEverywhere(running)) {
                return probes.stream().allMatch(probe -> probe.gap().isEmpty())
                        ? FaultOutcome.CONTINUED
                        : FaultOutcome.LOST_MESSAGES;
            }
            pause(STEP_MS);
        }
        return running.stream()
                        .filter(id -> id != FAULTY)
                        .allMatch(id -> probe(id).view().contains(STEADY))
                ? FaultOutcome.NEVER_REJOINED
                : FaultOutcome.BROKE_OTHER_NODES;
    }

    private boolean isDeliveredEverywhere(final Set<Integer> running) {
        for (final int from : running) {
            if (!probe(from).send()) {
                return false;
            }
        }
        final long endNs = System.nanoTime() + Await.TIMEOUT.toNanos();
        for (final int from : running) {
            final long last = probe(from).sent();
            for (final int to : running) {
                while (!probe(to).hasReceived(from, last)) {
                    if (!probe(to).view().equals(running) || System.nanoTime() - endNs > 0) {
                        return false;
                    }
                    pause(1);
                }
            }
        }
        return true;
    }

    /** Classifies an engine that exited on its own: with a proper exit status and a logged reason, or abnormally. */
    private FaultOutcome classifyExit() {
        control.awaitDisconnect();
        final int status = faulty.exitStatus();
        final List<String> log = faulty.logOfLastRun();
        if (status <= 0 || status >= 128 || log.isEmpty()) {
            return FaultOutcome.EXITED_SILENTLY;
        }
        return faulty.loggedInLastRun("internal-error") > 0 || log.stream().anyMatch(line -> line.contains("Exception"))
                ? FaultOutcome.EXITED
                : FaultOutcome.REFUSED_TO_START;
    }

    /** Returns the last lines of the faulty engine's log. */
    String lastLogLines(final int lines) {
        return faulty.lastLogLines(lines);
    }

    private static void pause(final long milliseconds) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(milliseconds));
    }

    @Override
    public void close() {
        if (faulty.isRunning()) {
            faulty.kill();
        }
        probes.forEach(DeliveryProbe::close);
        transientClients.close();
        control.close();
        cluster.close();
    }
}
