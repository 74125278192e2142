package org.gatun.sim;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.gatun.engine.config.TotemConfigReader;
import org.gatun.engine.config.model.CryptoSettings;
import org.gatun.engine.config.model.LinkSettings;
import org.gatun.engine.config.model.TotemParameters;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.config.parser.ConfigSource;
import org.gatun.engine.config.parser.ConfigurationException;
import org.gatun.sim.evs.CheckReport;
import org.gatun.sim.evs.EvsChecker;
import org.gatun.sim.evs.Trace;

/**
 * A simulation that checks the safety invariants. Engines configured by a {@link SafetyPlan} form a ring and go through
 * episodes. Each episode injects a few faults of known kind and duration, waits for a ring of all nodes, and is checked
 * by a {@link SafetyChecker}. The whole run is checked for extended virtual synchrony. Deterministic for a given seed.
 * Not thread-safe.
 */
final class SafetyRun {
    static final int EPISODES = 6;
    private static final long MS = 1_000_000L;
    private static final int POLL_MS = 50;
    private static final int FORGED_DATAGRAMS = 500;
    private static final int REPLAY_BURSTS = 200;
    /** Time limit for re-forming a ring of all nodes after the last fault, in multiples of token + consensus. */
    private static final int RECOVERY_LIMIT = 10;
    /** Limit of datagrams per episode, far above the normal number. Exceeding it indicates a livelock. */
    private static final int DATAGRAMS_MAX = 5_000_000;

    /**
     * The outcome of a run.
     *
     * @param episodes the check results of the completed episodes
     * @param failure the violations with their timelines, or {@code null} if there are none
     * @param affected the number of datagrams that faults affected, indexed by the ordinal of the fault kind
     * @param trafficKeys the number of session traffic keys that were used
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared or hashed.
    record Result(
            SafetyPlan plan,
            List<InjectedFault> faults,
            List<SafetyChecker> episodes,
            CheckReport report,
            String failure,
            long[] affected,
            int trafficKeys,
            long virtualNs) {}

    private final SafetyPlan plan;
    private final SafetyChecker.Cluster cluster;
    private final List<SafetyHost> hosts = new ArrayList<>();
    private final SimWorld world = new SimWorld(hosts, MS);
    private final SimQnetd arbiter = new SimQnetd(this, hosts);
    private final Trace trace = new Trace();
    private final Random random;
    private final FaultyNetwork network;
    private final List<InjectedFault> injected = new ArrayList<>();
    private final List<SafetyChecker> episodes = new ArrayList<>();
    private final StringBuilder failure = new StringBuilder();
    private final WireMonitor wire = new WireMonitor();
    private final ReplayAttacker replayer;
    private final LibknetPings pings;
    /** The nodes that have run without session support since the last stable ring. */
    private final Set<Integer> legacyNodes = new HashSet<>();

    private SafetyHistory history = new SafetyHistory(List.of());
    private int revision;
    private int keyRevision;
    private int datagrams;

    private SafetyRun(final SafetyPlan plan) {
        this.plan = plan;
        cluster = describe(plan);
        random = plan.random(5, 0);
        network = new FaultyNetwork(
                plan.nodes(), plan.linksMax(), world, plan.random(6, 0), wire::isHandshake, this::arrive);
        replayer = new ReplayAttacker(plan, plan.random(10, 0));
        pings = new LibknetPings(plan);
        addAuthkey();
        for (int id = 1; id <= plan.nodes(); id++) {
            hosts.add(new SafetyHost(this, id));
        }
    }

    /** Runs the episodes generated from the plan's seed. Failures are reported in the result, not thrown. */
    static Result run(final SafetyPlan plan) {
        final SafetyRun run = new SafetyRun(plan);
        final List<BiFunction<FaultSchedule, Long, List<InjectedFault>>> generators =
                new ArrayList<>(Collections.nCopies(EPISODES, FaultSchedule::generate));
        if (plan.encrypted()) {
            generators.add(FaultSchedule::generateForSessions);
            generators.add(FaultSchedule::generateReplay);
        }
        generators.add(FaultSchedule::generateUnderConditions);
        if (plan.encrypted()) {
            generators.add(FaultSchedule::generateUnderConditions);
        }
        if (!plan.requiresSessions() && plan.random(11, 0).nextInt(4) == 0) {
            generators.add(FaultSchedule::generateEngineChanges);
        }
        generators.add(FaultSchedule::generateReplayLoop);
        return run.play(
                generators.size(),
                episode -> startMs -> generators
                        .get(episode)
                        .apply(new FaultSchedule(plan, run.cluster, plan.random(7, episode)), startMs));
    }

    /** Runs one episode with the faults that a function returns for the episode's start in milliseconds. */
    static Result run(final SafetyPlan plan, final LongFunction<List<InjectedFault>> faults) {
        return new SafetyRun(plan).play(1, episode -> faults);
    }

    /** Like {@link #run(SafetyPlan, LongFunction)}, but node 1 sends messages of the given length at the start. */
    static Result runWithMessages(
            final SafetyPlan plan, final int count, final int length, final LongFunction<List<InjectedFault>> faults) {
        final SafetyRun run = new SafetyRun(plan);
        return run.play(1, episode -> startMs -> {
            run.world.at(startMs * MS, () -> run.hosts.getFirst().submitNow(count, length));
            return faults.apply(startMs);
        });
    }

    /** Returns the votes and timeouts that the engines derive from the plan's configuration. */
    static SafetyChecker.Cluster describe(final SafetyPlan plan) {
        final TotemSettings totem = totemSettings(plan.configuration(1, 0, 0));
        final TotemParameters parameters = totem.parameters();
        final LinkSettings link = totem.links().getFirst();
        return new SafetyChecker.Cluster(
                plan.votes(),
                plan.twoNode(),
                plan.device(),
                !plan.engines().contains(SafetyPlan.Engine.C_STAND_IN),
                plan.engines().stream().allMatch(SafetyPlan.Engine.GATUN::equals),
                parameters.token(),
                parameters.tokenRetransmit(),
                parameters.hold(),
                parameters.consensus(),
                plan.isKnet() ? (link.knetPongCount() + 1) * link.knetPingInterval() : 0);
    }

    private static TotemSettings totemSettings(final String configuration) {
        try {
            return new TotemConfigReader(
                            ConfigSource.ofText("corosync.conf", configuration).read(), new SimHostNames(1))
                    .read();
        } catch (final ConfigurationException e) {
            throw new IllegalArgumentException("the generated configuration is refused: " + e.getMessage(), e);
        }
    }

    private Result play(final int count, final Function<Integer, LongFunction<List<InjectedFault>>> schedules) {
        final CheckReport report = new CheckReport();
        try {
            for (final SafetyHost host : hosts) {
                start(host);
                advance(random.nextInt(3) == 0 ? random.nextInt(cluster.tokenMs()) : 0);
            }
            awaitStableRing();
            for (int episode = 0; episode < count; episode++) {
                playEpisode(schedules.apply(episode).apply(nowMs() + 1 + random.nextInt(cluster.tokenMs())));
            }
            hosts.forEach(SafetyHost::finishSending);
            awaitStableRing();
            hosts.forEach(SafetyHost::settled);
        } catch (final RuntimeException | AssertionError e) {
            failure.append("episode ")
                    .append(episodes.size() + 1)
                    .append(": ")
                    .append(StackTraceFormatter.describe(e))
                    .append('\n')
                    .append(history);
        }
        hosts.forEach(SafetyHost::close);
        report.add(EvsChecker.check(trace));
        failure.append(report.broken());
        final long[] affected = new long[SafetyFaultKind.values().length];
        for (final SafetyFaultKind kind : SafetyFaultKind.values()) {
            affected[kind.ordinal()] = network.affected(kind);
        }
        return new Result(
                plan,
                injected,
                episodes,
                report,
                failure.isEmpty() ? null : cluster + "\n" + failure.toString().stripTrailing(),
                affected,
                wire.trafficKeys(),
                nowNs());
    }

    private void playEpisode(final List<InjectedFault> faults) {
        final int firstRevision = revision;
        final int firstKeyRevision = keyRevision;
        datagrams = 0;
        history = new SafetyHistory(faults);
        hosts.forEach(host -> history.initial.add(host.quorum()));
        injected.addAll(faults);
        for (final InjectedFault fault : faults) {
            world.at(fault.startMs() * MS, () -> begin(fault));
            world.at(fault.endMs() * MS, () -> end(fault));
        }
        if (random.nextBoolean()) {
            world.at(history.startMs() * MS, () -> hosts.forEach(SafetyHost::submitNow));
        }
        advance(history.endMs() - nowMs() + 1);
        final boolean mixed = !legacyNodes.isEmpty();
        history.standIns.addAll(legacyNodes);
        if (revision != firstRevision && !history.views.isEmpty()) {
            // A node outside the ring misses a reload, as with C corosync, so the administrator repeats it.
            await(recoveryDeadlineMs(), () -> hosts.stream().allMatch(host -> host.isInRingOf(plan.nodes())));
            hosts.getFirst().requestReload();
        }
        awaitStableRing();
        final SafetyChecker checker = new SafetyChecker(
                mixed ? describe(plan.with(SafetyPlan.Engine.C_STAND_IN)) : cluster,
                history,
                () -> playOnStandIns(faults, firstRevision, firstKeyRevision));
        episodes.add(checker);
        checker.violations()
                .forEach((invariant, evidence) -> failure.append("episode ")
                        .append(episodes.size())
                        .append(" violates \"")
                        .append(invariant)
                        .append("\": ")
                        .append(evidence)
                        .append('\n'));
        if (!checker.violations().isEmpty()) {
            failure.append(history);
        }
    }

    /**
     * Plays one episode on a new cluster of stand-ins with the given configuration.
     *
     * @throws AssertionError if that cluster fails before the episode ends, so that there is nothing to compare with
     */
    private SafetyHistory playOnStandIns(
            final List<InjectedFault> faults, final int firstRevision, final int firstKeyRevision) {
        if (!plan.engines().contains(SafetyPlan.Engine.GATUN)
                && !plan.engines().contains(SafetyPlan.Engine.GATUN_TIMEOUT)) {
            return history;
        }
        final SafetyRun run = new SafetyRun(plan.with(SafetyPlan.Engine.C_STAND_IN));
        run.revision = firstRevision;
        run.keyRevision = firstKeyRevision;
        run.addAuthkey();
        final Result result = run.play(
                1,
                _ -> startMs -> faults.stream()
                        .map(fault -> fault.forStandIns(startMs - history.startMs()))
                        .toList());
        if (result.episodes().isEmpty()) {
            throw new AssertionError("not judged, because the stand-ins fail: " + result.failure());
        }
        return result.episodes().getFirst().history();
    }

    private void begin(final InjectedFault fault) {
        replayer.mark();
        switch (fault.kind()) {
            case PAUSE -> culprit(fault).pause(true);
            case SLOW_THREADS -> culprit(fault).slowThreads(fault);
            case KILL, KILL_NOTICE_LOST, SHUTDOWN, ENGINE_CHANGE ->
                culprit(fault).stop(fault.kind());
            case FORGERY -> {
                final SpoofingAttacker forger = new SpoofingAttacker(plan, random);
                for (int i = 0; i < FORGED_DATAGRAMS; i++) {
                    later(
                            random.nextLong((fault.endMs() - fault.startMs()) * MS),
                            () -> network.inject(fault.kind(), forger.next()));
                }
            }
            case REPLAY -> {
                for (int i = 0; i < REPLAY_BURSTS; i++) {
                    later(random.nextLong((fault.endMs() - fault.startMs()) * MS), this::replayBurst);
                }
            }
            case REPLAY_LOOP -> {
                replayer.startLoop(fault.size());
                replayLoop(fault);
            }
            case RELOAD, KEY_CHANGE -> {
                revision++;
                if (fault.kind() == SafetyFaultKind.KEY_CHANGE) {
                    keyRevision++;
                    addAuthkey();
                }
                SafetyPlan.pick(random, hosts).requestReload();
            }
            default -> network.impair(fault);
        }
    }

    private void end(final InjectedFault fault) {
        if (fault.kind().isNetworkFault()) {
            network.repair(fault);
        } else if (fault.kind() == SafetyFaultKind.PAUSE) {
            culprit(fault).pause(false);
        } else if (fault.kind().stopsEngine()) {
            if (fault.kind() == SafetyFaultKind.ENGINE_CHANGE) {
                culprit(fault).changeEngine();
            }
            start(culprit(fault));
        }
    }

    private void start(final SafetyHost host) {
        if (!host.isGatun()) {
            legacyNodes.add(host.id);
        }
        replayer.mark();
        host.start();
    }

    private void addAuthkey() {
        if (plan.encrypted()) {
            final CryptoSettings crypto = totemSettings(configuration(1)).knet().crypto();
            wire.addAuthkey(crypto);
            pings.addAuthkey(crypto);
        }
    }

    private void replayBurst() {
        replayer.nextBurst(gatunNodes()).forEach(datagram -> network.inject(SafetyFaultKind.REPLAY, datagram));
    }

    private void replayLoop(final InjectedFault fault) {
        if (nowMs() < fault.endMs()) {
            replayer.nextLoop(gatunNodes()).forEach(datagram -> network.inject(fault.kind(), datagram));
            later(1000 * MS / fault.level(), () -> replayLoop(fault));
        }
    }

    private List<Integer> gatunNodes() {
        return hosts.stream().filter(SafetyHost::isGatun).map(host -> host.id).toList();
    }

    private SafetyHost culprit(final InjectedFault fault) {
        return hosts.get(fault.culprits().getFirst() - 1);
    }

    /**
     * Waits for a ring of all nodes that delivers a message from each and lasts longer than a token timeout. This keeps
     * lost tokens and dead links from carrying over into the next episode.
     */
    private void awaitStableRing() {
        final long deadlineMs = recoveryDeadlineMs();
        final BooleanSupplier complete = () -> hosts.stream()
                .allMatch(host ->
                        host.isInRingOf(plan.nodes()) && host.engine().transport.isFullyConnected());
        int views;
        do {
            final long sinceNs = nowNs();
            await(deadlineMs, () -> complete.getAsBoolean() && hosts.stream().noneMatch(h -> h.waitsSince(sinceNs)));
            views = history.views.size();
            advance(cluster.tokenMs() + cluster.retransmitMs());
        } while (views != history.views.size() || !complete.getAsBoolean());
        final List<Integer> gatunNodes = gatunNodes();
        gatunNodes.forEach(legacyNodes::remove);
        if (plan.encrypted()) {
            hosts.forEach(host -> checkSessions(host, gatunNodes));
        }
    }

    /** Checks that a node of a stable ring has sessions with exactly the peers that support them, and a recent key. */
    private void checkSessions(final SafetyHost host, final List<Integer> gatunNodes) {
        for (final SafetyHost peer : hosts) {
            final boolean expected = host.isGatun() && peer.isGatun();
            if (peer != host && host.hasSession(peer.id) != expected) {
                throw new AssertionError(
                        "node " + host.id + (expected ? " has no" : " has a") + " session with node " + peer.id);
            }
        }
        final long ageMaxMs = plan.rekeyIntervalS(host.id) * 1000L + cluster.tokenMs();
        if (host.isGatun() && gatunNodes.size() > 1 && !wire.hasRekeyedSince(host.id, nowMs() - ageMaxMs)) {
            throw new AssertionError("node " + host.id + " has not rekeyed for " + ageMaxMs + " ms");
        }
    }

    private long recoveryDeadlineMs() {
        return nowMs() + (long) RECOVERY_LIMIT * cluster.exclusionMs();
    }

    private void await(final long deadlineMs, final BooleanSupplier condition) {
        while (nowMs() < deadlineMs) {
            if (condition.getAsBoolean()) {
                return;
            }
            advance(POLL_MS);
        }
        throw new AssertionError("no stable ring of all nodes " + RECOVERY_LIMIT * cluster.exclusionMs()
                + " ms after the last fault: " + hosts);
    }

    private void advance(final long ms) {
        final long endNs = nowNs() + ms * MS;
        while (world.step(endNs)) {
            continue;
        }
    }

    private void arrive(final FaultyNetwork.Datagram datagram) {
        if (++datagrams > DATAGRAMS_MAX) {
            throw new AssertionError("a storm of datagrams: " + hosts);
        }
        hosts.get(datagram.to() - 1).onDatagram(datagram);
    }

    SafetyPlan plan() {
        return plan;
    }

    /** Returns the current text of a node's {@code corosync.conf}. */
    String configuration(final int node) {
        return plan.configuration(node, revision, keyRevision);
    }

    Trace trace() {
        return trace;
    }

    LibknetPings pings() {
        return pings;
    }

    SimQnetd arbiter() {
        return arbiter;
    }

    /** Checks and sends a datagram of an engine. See {@link FaultyNetwork#send}. */
    int send(final FaultyNetwork.Datagram datagram) {
        if (plan.encrypted()) {
            wire.check(datagram, legacyNodes.contains(datagram.from()) || legacyNodes.contains(datagram.to()), nowMs());
        }
        return sendUnchecked(datagram);
    }

    /** Sends a datagram that need not be a knet frame. See {@link FaultyNetwork#send}. */
    int sendUnchecked(final FaultyNetwork.Datagram datagram) {
        replayer.record(datagram);
        return network.send(datagram);
    }

    long nowNs() {
        return world.nowNs();
    }

    long nowMs() {
        return nowNs() / MS;
    }

    void later(final long ns, final Runnable action) {
        world.at(nowNs() + ns, action);
    }

    void onView(final SafetyHistory.View view) {
        replayer.mark();
        history.views.add(view);
    }

    void onQuorum(final SafetyHistory.Quorum quorum) {
        history.quorums.add(quorum);
    }

    void onDuplicate(final SafetyHistory.Duplicate duplicate) {
        history.duplicates.add(duplicate);
    }

    void onStall(final SafetyHistory.Stall stall) {
        history.stalls.add(stall);
    }
}
