package org.gatun.sim;

import java.lang.foreign.Arena;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.gatun.engine.config.TotemConfigReader;
import org.gatun.engine.config.model.GatunSettings;
import org.gatun.engine.config.model.SessionSettings;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.config.parser.ConfigFile;
import org.gatun.engine.config.parser.ConfigSource;
import org.gatun.engine.config.parser.ConfigurationException;
import org.gatun.engine.runtime.OfferedExtensions;
import org.gatun.engine.service.cpg.CpgService;
import org.gatun.engine.totem.ExitNotice;
import org.gatun.engine.totem.ProtocolExtension;
import org.gatun.engine.totem.srp.state.RingOptions;
import org.gatun.engine.totem.srp.state.RingState;
import org.gatun.engine.transport.knet.host.CryptoProviders;
import org.gatun.sim.FaultyNetwork.Datagram;
import org.gatun.sim.evs.ConfigurationId;
import org.gatun.sim.evs.ProcessTrace;

/**
 * A host of a {@link SafetyRun}: clock, disk, sockets, the engine while it runs, and two clients. One tracks the
 * quorum, the other sends one message at a time and measures how long its delivery takes. With a quorum device, a
 * {@link SimQdevice} is a third. Not thread-safe.
 */
final class SafetyHost implements SimWorld.Host {
    private static final long MS = 1_000_000L;
    /** Maximum lateness of a timer, in nanoseconds. */
    private static final int TIMER_SLACK_NS = 1_000_000;
    /** Maximum time to read the configuration, in nanoseconds. */
    private static final int BACKGROUND_NS = 20_000_000;
    /** Maximum delay between a kill and the companion process's exit notice, in nanoseconds. */
    private static final int EXIT_NS = 20_000_000;
    /** The offsets at which the companion process sends the copies of the exit notice. */
    private static final List<Integer> NOTICE_TIMES_MS = List.of(0, 10, 40);

    private static final int SHORT_MESSAGE = 200;
    private static final int LONG_MESSAGE = 5000;
    private static final int MESSAGE_MAX = 1_000_000;
    private static final int QUORUM_PID = 99;
    private static final long NEVER = Long.MAX_VALUE;

    final int id;
    final SimDisk disk = new SimDisk();
    private final SafetyRun run;
    private final Random random;
    private final SimClock clock;
    private final ArrayDeque<Runnable> completions = new ArrayDeque<>();
    private ConfiguredEngine engine;
    private SimSockets sockets;
    private Arena arena;
    private ExitNotice exitNotice;
    private int incarnation;
    private boolean standIn;
    private boolean paused;
    /** The latest fault that slows the background threads, or {@code null}. */
    private InjectedFault slowThreads;

    private long heartbeatDeadlineNs;
    private long nextNs;
    private boolean tracksQuorum;
    private SafetyHistory.Quorum quorum;
    private SimQdevice device;
    private SimClient client;
    /** When the client's next multicast is or was due. Stalls are measured from this time. */
    private long submitNs;

    /** The number of messages of {@link #bulkLength} bytes that the client has yet to send without a pause. */
    private int bulkMessages;

    private int bulkLength;

    private boolean submitted;
    private boolean sending = true;

    SafetyHost(final SafetyRun run, final int id) {
        this.run = run;
        this.id = id;
        standIn = run.plan().engines().get(id - 1) == SafetyPlan.Engine.C_STAND_IN;
        random = run.plan().random(4, id);
        clock = new SimClock(random.nextLong(1L << 50), random.nextInt(201) - 100);
    }

    ConfiguredEngine engine() {
        return engine;
    }

    /** Returns false if the host runs the stand-in for C corosync. */
    boolean isGatun() {
        return !standIn;
    }

    /** Replaces Gatun by the stand-in for C corosync, or the reverse. Call while the engine is stopped. */
    void changeEngine() {
        standIn = !standIn;
    }

    boolean hasSession(final int peer) {
        return engine.transport instanceof final SimKnet knet
                && knet.protocol.knetLinks().hasSession(peer);
    }

    SafetyHistory.Quorum quorum() {
        return quorum;
    }

    /**
     * Returns the quorum device client, or {@code null} if there is no device or the engine does not accept clients
     * yet.
     */
    SimQdevice device() {
        return device;
    }

    /** Returns true if the host has been paused for a token timeout, after which the arbiter drops its connection. */
    boolean missesHeartbeat() {
        return paused && run.nowNs() >= heartbeatDeadlineNs;
    }

    ConfigFile readConfiguration() throws ConfigurationException {
        return ConfigSource.ofText("corosync.conf", run.configuration(id)).read();
    }

    void start() {
        final ProcessTrace trace = run.trace().process(id);
        trace.begin(++incarnation);
        arena = Arena.ofConfined();
        sockets = new SimSockets(id, datagram -> run.send(standIn ? run.pings().fromStandIn(datagram) : datagram));
        try {
            final ConfigFile file = readConfiguration();
            final GatunSettings gatun = GatunSettings.read(file);
            final TotemSettings totem = new TotemConfigReader(file, new SimHostNames(id)).read();
            totem.publish(file.keys());
            trace.limits(totem.parameters().windowSize(), totem.parameters().maxMessages());
            final SimTransport transport = run.plan().isKnet()
                    ? new SimKnet(
                            totem,
                            standIn ? SessionSettings.OFF : gatun.sessions(),
                            work -> inBackground(work.get()),
                            CryptoProviders.of(gatun.crypto()),
                            sockets,
                            arena,
                            random)
                    : new PlainTransport(totem, sockets);
            engine = new ConfiguredEngine(this, file, totem, transport, options(gatun, transport), trace);
        } catch (final ConfigurationException | GeneralSecurityException e) {
            throw new AssertionError("the generated configuration is refused: " + e.getMessage(), e);
        }
        submitNs = run.nowNs();
        engine.start(localNs());
        wake();
    }

    private RingOptions options(final GatunSettings gatun, final SimTransport transport) {
        final Set<ProtocolExtension> capabilities = standIn
                ? EnumSet.noneOf(ProtocolExtension.class)
                : OfferedExtensions.offered(gatun, transport.network());
        final byte[] secret = new byte[ExitNotice.SECRET_LENGTH];
        random.nextBytes(secret);
        exitNotice = capabilities.contains(ProtocolExtension.EXIT_NOTICE) ? new ExitNotice(secret) : null;
        return new RingOptions(arena, random::nextInt, 0, transport.network(), capabilities, exitNotice, () -> {});
    }

    /** Kills or shuts down the engine, depending on the fault. */
    void stop(final SafetyFaultKind kind) {
        run.trace().process(id).fail();
        if (client != null) {
            client.trace().fail();
        }
        if (kind.leavesRing()) {
            engine.ring.leave();
            engine.transport.output().flush();
            if (engine.transport instanceof final SimKnet knet) {
                knet.protocol.close();
            }
        }
        close();
        report(new SafetyHistory.Quorum(run.nowMs(), id, 0, List.of(), false));
        if (exitNotice != null) {
            final byte[] notice = exitNotice.text().getBytes(StandardCharsets.US_ASCII);
            final int exitNs = random.nextInt(EXIT_NS);
            for (int to = 1; to <= run.plan().nodes(); to++) {
                if (to != id && (kind != SafetyFaultKind.KILL_NOTICE_LOST || random.nextInt(3) == 0)) {
                    sendExitNotice(notice, to, exitNs);
                }
            }
        }
    }

    /** Sends the exit notice on every link, as the companion process does. */
    private void sendExitNotice(final byte[] notice, final int to, final int exitNs) {
        for (int link = 0; link < Math.max(1, run.plan().links()); link++) {
            final Datagram datagram = new Datagram(link, id, to, notice);
            NOTICE_TIMES_MS.forEach(ms -> run.later(exitNs + ms * MS, () -> run.sendUnchecked(datagram)));
        }
    }

    /** Releases the engine, if there is one. */
    void close() {
        if (engine != null) {
            arena.close();
        }
        if (device != null) {
            run.arbiter().onChange();
        }
        engine = null;
        device = null;
        client = null;
        tracksQuorum = false;
        submitted = false;
        completions.clear();
    }

    void pause(final boolean isPaused) {
        paused = isPaused;
        if (device != null) {
            final long delayNs = paused ? engine.ring.parameters().token() * MS : 0;
            heartbeatDeadlineNs = run.nowNs() + delayNs;
            run.later(delayNs, run.arbiter()::onChange);
        }
        wake();
    }

    void onDatagram(final Datagram datagram) {
        if (engine != null) {
            sockets.add(standIn ? run.pings().toStandIn(datagram) : datagram);
            wake();
        }
    }

    /** Runs the completion of blocking work a little later, in the engine's duty cycle. */
    void inBackground(final Runnable completion) {
        final ConfiguredEngine caller = engine;
        run.later(untilThreadsRunNs() + random.nextInt(BACKGROUND_NS), () -> {
            if (engine == caller) {
                completions.add(completion);
                wake();
            }
        });
    }

    /** Lets background threads run only once per the fault's level in milliseconds, until the fault ends. */
    void slowThreads(final InjectedFault fault) {
        slowThreads = fault;
    }

    private long untilThreadsRunNs() {
        if (slowThreads == null) {
            return 0;
        }
        final long nextMs = slowThreads.level() - (run.nowMs() - slowThreads.startMs()) % slowThreads.level();
        return Math.max(0, Math.min(nextMs, slowThreads.endMs() - run.nowMs())) * MS;
    }

    /** Requests a cluster-wide reload, like {@code corosync-cfgtool -R}. */
    void requestReload() {
        ReloadClient.request(engine.services.dispatcher());
        wake();
    }

    void wake() {
        nextNs = run.nowNs();
    }

    private long localNs() {
        return clock.local(run.nowNs());
    }

    @Override
    public boolean runs() {
        return engine != null && !paused;
    }

    @Override
    public long nextNs() {
        return nextNs;
    }

    @Override
    public void work() {
        final long nowNs = run.nowNs();
        if (nextNs > nowNs) {
            return;
        }
        final long localNs = localNs();
        for (Datagram datagram = sockets.take(); datagram != null; datagram = sockets.take()) {
            engine.transport.onDatagram(datagram, localNs);
        }
        while (!completions.isEmpty()) {
            completions.remove().run();
        }
        engine.doWork(localNs);
        serveClients(nowNs);
        engine.transport.output().flush();
        final long deadlineNs = engine.nextDeadlineNs(localNs);
        nextNs = deadlineNs <= localNs ? nowNs : clock.cluster(deadlineNs) + random.nextInt(TIMER_SLACK_NS);
        if (submitNs > nowNs) {
            nextNs = Math.min(nextNs, submitNs);
        }
        if (device != null) {
            nextNs = Math.min(nextNs, device.nextPollNs());
        }
    }

    private void serveClients(final long nowNs) {
        if (!tracksQuorum) {
            tracksQuorum = new QuorumClient(QUORUM_PID, engine.services.dispatcher(), this::onQuorum).track();
        }
        if (device == null && tracksQuorum && run.plan().device()) {
            device = new SimQdevice(this, run.arbiter(), engine.services.dispatcher());
        }
        if (device != null) {
            device.doWork(nowNs);
        }
        if (client == null && tracksQuorum && engine.acceptsRequests(CpgService.ID)) {
            final SimClient fresh = new SimClient(
                    run.trace(),
                    id,
                    QUORUM_PID + incarnation,
                    "a",
                    engine.services.dispatcher(),
                    () -> engine.configuration(),
                    false,
                    false,
                    MESSAGE_MAX);
            client = fresh.join() ? fresh : null;
        }
        if (submitted && client.inFlight() == 0) {
            submitted = false;
            run.onStall(new SafetyHistory.Stall(submitNs / MS, nowNs / MS, id));
            final long tokenNs = engine.ring.parameters().token() * MS;
            submitNs = sending ? nowNs + 1 + random.nextLong(run.plan().busy() ? tokenNs / 2 : 3 * tokenNs) : NEVER;
            submitNs = bulkMessages > 0 ? nowNs : submitNs;
        }
        if (!submitted
                && submitNs <= nowNs
                && client != null
                && client.isMember()
                && engine.acceptsRequests(CpgService.ID)) {
            submitted = true;
            final int length = random.nextInt(random.nextInt(3) == 0 ? LONG_MESSAGE : SHORT_MESSAGE);
            client.send(bulkMessages > 0 ? bulkLength : length, !engine.isSynchronised());
            bulkMessages = Math.max(0, bulkMessages - 1);
        }
    }

    /** Makes the client send now, unless it is waiting already. */
    void submitNow() {
        submitNs = Math.min(submitNs, run.nowNs());
        wake();
    }

    /** Like {@link #submitNow()}, with a series of messages of up to a million bytes each. */
    void submitNow(final int count, final int length) {
        bulkMessages = count;
        bulkLength = length;
        submitNow();
    }

    /** Returns true if the client is still waiting for a message that was due at or before the given time. */
    boolean waitsSince(final long timeNs) {
        return submitNs <= timeNs;
    }

    /** Makes the client's next message its last. */
    void finishSending() {
        sending = false;
        submitNow();
    }

    /** Marks the traces as complete. Call when no fault is active and no message is in flight. */
    void settled() {
        if (engine.transport instanceof final SimKnet knet) {
            knet.checkStatistics(id, run.plan().encrypted());
        }
        run.trace().process(id).settled();
        client.trace().settled();
    }

    /** Returns true if the node is operational, synchronized and quorate in a ring of the given size. */
    boolean isInRingOf(final int nodes) {
        return runs()
                && engine.ring.state() == RingState.OPERATIONAL
                && engine.isSynchronised()
                && quorum != null
                && quorum.quorate()
                && quorum.members().size() == nodes
                && quorum.ringSeq() == engine.ring.ringId().sequence();
    }

    void onInstalled(final ConfigurationId configuration, final int[] members) {
        if (!configuration.transitional()) {
            run.onView(new SafetyHistory.View(run.nowMs(), id, configuration.seq(), sorted(members)));
        }
    }

    void onDuplicate(final int peer, final boolean excludes) {
        run.onDuplicate(new SafetyHistory.Duplicate(run.nowMs(), id, peer, excludes));
    }

    private void onQuorum(final QuorumClient.Notification notice) {
        final List<Integer> members = sorted(notice.members());
        report(new SafetyHistory.Quorum(run.nowMs(), id, notice.ring().sequence(), members, notice.quorate()));
        // With two_node, a tie breaker or a device, quorate rings without a common member are possible by design.
        final SafetyPlan plan = run.plan();
        final boolean breaksTies = plan.twoNode() || plan.autoTieBreaker() || plan.device();
        if (!notice.quorate() || !breaksTies || 2 * members.size() > plan.nodes()) {
            engine.recorder.quorum(notice.ring(), notice.quorate());
        } else if (plan.device() && (device == null || !device.castsVoteFor(notice.ring()))) {
            throw new AssertionError("node " + id + " is quorate in " + members + " without the device's vote");
        }
        if (client != null) {
            client.trace()
                    .quorumRing(notice.ring().representative(), notice.ring().sequence());
        }
    }

    private void report(final SafetyHistory.Quorum latest) {
        quorum = latest;
        run.onQuorum(latest);
    }

    private static List<Integer> sorted(final int[] members) {
        return Arrays.stream(members).sorted().boxed().toList();
    }

    @Override
    public String toString() {
        return "node " + id
                + (engine == null
                        ? " is down"
                        : " " + engine.ring.state() + ' ' + engine.ring.ringId() + ' '
                                + Arrays.toString(engine.ring.members())
                                + (engine.isSynchronised() ? "" : " synchronising"));
    }
}
