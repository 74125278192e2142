package org.gatun.sim;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.gatun.engine.service.cpg.CpgService;
import org.gatun.engine.totem.TotemTransport;
import org.gatun.engine.totem.srp.state.RingState;
import org.gatun.sim.evs.ProcessTrace;

/** A host of the simulated cluster. Its disk and clock survive engine restarts. */
final class SimNode implements TotemTransport, SimWorld.Host {
    /** Number of frames that the socket buffers for a paused node. */
    private static final int INBOX_MAX = 2000;

    private static final String[] GROUPS = {"a", "b"};

    final int id;
    final SimDisk disk = new SimDisk();
    final SimClock clock;
    SimEngine engine;
    boolean paused;
    int slowNs;
    long busyUntilNs;
    /** Number of frames in flight to this node. */
    int inboundFrames;

    private int toSend;
    int incarnation;
    /** The deadline that the node is waiting for, on its own clock. */
    private long awaitedNs;
    /** True if the node has had an event at the current time and must run a duty cycle. */
    boolean touched;

    int[] quorumMembers = {};
    boolean quorate;
    private final Simulation cluster;
    private final Random random;
    private final ArrayDeque<byte[]> inbox = new ArrayDeque<>();
    private final List<SimClient> clients = new ArrayList<>();
    private QuorumClient quorum;
    private byte[] lastToken = {};
    private Arena arena;
    private int pids = 100;

    SimNode(final Simulation cluster, final int id, final Random random) {
        this.cluster = cluster;
        this.id = id;
        this.random = random;
        this.clock = new SimClock(random.nextLong(), random.nextInt(2001) - 1000);
    }

    boolean isUp() {
        return engine != null;
    }

    @Override
    public boolean runs() {
        return engine != null && !paused;
    }

    void start(final boolean losesRingIds) {
        if (losesRingIds) {
            disk.forget();
        }
        incarnation++;
        paused = false;
        slowNs = 0;
        busyUntilNs = 0;
        inbox.clear();
        clients.clear();
        quorum = null;
        quorate = false;
        arena = Arena.ofConfined();
        final ProcessTrace trace = cluster.trace().process(id);
        trace.begin(incarnation);
        trace.limits(SimEngine.WINDOW_SIZE, SimEngine.MAX_MESSAGES);
        engine = new SimEngine(
                id,
                cluster.plan(),
                arena,
                this,
                disk,
                cluster.newLog(this),
                random::nextInt,
                trace,
                (configuration, members) -> cluster.installed(this, configuration, members));
        touched = true;
        engine.start(localNs());
    }

    /** Kills the engine. */
    void crash() {
        failed();
        end();
    }

    /** Shuts the engine down gracefully, announcing its leave to the other nodes. */
    void leave() {
        cluster.coverage().event(RingEvent.SHUTDOWN, engine.ring.state());
        failed();
        engine.ring.leave();
        end();
    }

    private void failed() {
        cluster.trace().process(id).fail();
        clients.forEach(client -> client.trace().fail());
    }

    /** Releases the engine without recording anything in the traces. */
    void end() {
        clients.clear();
        quorum = null;
        engine = null;
        paused = false;
        inbox.clear();
        arena.close();
    }

    /** Marks the traces as complete, because the run has become quiescent. */
    void settled() {
        cluster.trace().process(id).settled();
        clients.forEach(client -> client.trace().settled());
    }

    long localNs() {
        return clock.local(cluster.nowNs());
    }

    @Override
    public long nextNs() {
        if (touched || engine.queues.hasCommands()) {
            return cluster.nowNs();
        }
        final long local = localNs();
        long next = engine.ring.nextDeadlineNs(local);
        final long servicesNs = engine.services.nextDeadlineNs();
        if (servicesNs != Long.MAX_VALUE && servicesNs - next < 0) {
            next = servicesNs;
        }
        if (next - local > 0) {
            awaitedNs = next;
        }
        return next == awaitedNs ? Math.max(cluster.nowNs(), clock.cluster(next) + lateness(next)) : cluster.nowNs();
    }

    /**
     * Returns the pseudo-random lateness of a timer. It is a hash of the deadline, so repeated calls return the same
     * value.
     */
    private long lateness(final long deadlineNs) {
        return Math.floorMod(
                (deadlineNs + id) * 0x9E3779B97F4A7C15L >>> 20, cluster.plan().timerSlackNs() + 1);
    }

    void receive(final byte[] frame) {
        if (paused) {
            if (inbox.size() < INBOX_MAX) {
                inbox.add(frame);
            }
            return;
        }
        final MemorySegment segment = MemorySegment.ofArray(frame);
        touched = true;
        engine.recorder.onIncoming(segment);
        if (cluster.plan().corrupting()) {
            passToRing(segment, frame.length);
            return;
        }
        final RingState before = engine.ring.state();
        final RingEvent event = TotemFrameFields.event(segment, id, engine.ring.ringId(), before == RingState.GATHER);
        passToRing(segment, frame.length);
        cluster.coverage().event(engine.recorder.acceptedToken() ? RingEvent.TOKEN_ACCEPTED : event, before);
    }

    /** Passes a frame to the ring. Like the daemon, sometimes lets the token linger while clients are served. */
    private void passToRing(final MemorySegment frame, final int length) {
        final int lingerRounds = (int) (localNs() * 0x9E3779B97F4A7C15L >>> 62);
        engine.ring.allowLinger(lingerRounds > 0);
        engine.pollQueues();
        engine.ring.onFrame(frame, 0, length, localNs());
        engine.queues.drainDeliveries();
        for (int i = 1; engine.ring.hasToken(); i++) {
            engine.recorder.onIncoming(MemorySegment.NULL);
            serveClients();
            engine.pollQueues();
            engine.ring.passToken(i < lingerRounds, localNs());
            engine.queues.drainDeliveries();
        }
    }

    void resume() {
        paused = false;
        touched = true;
        while (engine != null && !inbox.isEmpty()) {
            receive(inbox.remove());
        }
    }

    /** Runs the timers, services and clients, if they are due. */
    @Override
    public void work() {
        if (nextNs() > cluster.nowNs()) {
            return;
        }
        touched = false;
        engine.recorder.onIncoming(MemorySegment.NULL);
        engine.pollQueues();
        engine.ring.doWork(localNs());
        engine.pollQueues();
        engine.services.doWork(localNs());
        serveClients();
    }

    // ---- clients

    private void serveClients() {
        if (quorum == null) {
            final QuorumClient client = new QuorumClient(99, engine.services.dispatcher(), this::onQuorum);
            quorum = client;
            if (!client.track()) {
                quorum = null;
                return;
            }
        }
        while (clients.size() < GROUPS.length && addClient()) {
            continue;
        }
        final SimWorkload load = cluster.plan().load();
        final boolean synchronising = !engine.isSynchronised();
        for (final SimClient client : clients) {
            while (toSend > 0 && client.isMember() && client.inFlight() < load.window()) {
                if (!engine.acceptsRequests(CpgService.ID)) {
                    client.refused(synchronising);
                    break;
                }
                toSend--;
                cluster.coverage().event(RingEvent.MESSAGE_SUBMITTED, engine.ring.state());
                client.send(random.nextInt(load.length()), synchronising);
            }
        }
    }

    private boolean addClient() {
        final String group = GROUPS[clients.size()];
        final SimClient client = new SimClient(
                cluster.trace(),
                id,
                ++pids,
                group,
                engine.services.dispatcher(),
                () -> engine.configuration(),
                cluster.plan());
        if (!engine.acceptsRequests(CpgService.ID) || !client.join()) {
            return false;
        }
        clients.add(client);
        return true;
    }

    /** Sets the number of messages that this node's clients will send. */
    void scheduleSends(final int messages) {
        toSend = messages;
        touched = true;
    }

    /** Reports the network interface as up again. */
    void interfaceChanged() {
        touched = true;
        engine.ring.onInterfaceChange(true, localNs());
    }

    /** Makes one client leave its group or crash. A new client replaces it. */
    void endClient(final boolean gracefully) {
        if (!clients.isEmpty() && engine.acceptsRequests(CpgService.ID)) {
            touched = true;
            clients.removeLast().disconnect(gracefully);
        }
    }

    /** Crashes all clients, abandoning their in-flight messages. New clients replace them. */
    void replaceClients() {
        touched = true;
        while (!clients.isEmpty()) {
            clients.removeLast().disconnect(false);
        }
    }

    boolean clientsAreDone() {
        return clients.size() == GROUPS.length
                && toSend == 0
                && clients.stream().allMatch(client -> client.isMember() && client.inFlight() == 0);
    }

    private void onQuorum(final QuorumClient.Notification notice) {
        quorate = notice.quorate();
        quorumMembers = notice.members();
        if (!notice.quorate()
                || !cluster.plan().autoTieBreaker()
                || 2 * quorumMembers.length > cluster.plan().nodes()) {
            engine.recorder.quorum(notice.ring(), notice.quorate());
        }
        for (final SimClient client : clients) {
            client.trace()
                    .quorumRing(notice.ring().representative(), notice.ring().sequence());
        }
    }

    // ---- the network

    @Override
    public void multicast(final MemorySegment segment, final long offset, final int length) {
        if (TotemFrameFields.isMergeDetect(segment, offset)) {
            cluster.coverage().event(RingEvent.MERGE_TIMER, engine.ring.state());
        }
        engine.recorder.onMulticast(segment, offset, length);
        cluster.multicast(this, segment, offset, length);
    }

    @Override
    public void sendToken(final int nodeId, final MemorySegment segment, final long offset, final int length) {
        engine.recorder.onTokenForwarded(segment, offset);
        final byte[] token = segment.asSlice(offset, length).toArray(ValueLayout.JAVA_BYTE);
        if (Arrays.equals(token, lastToken)) {
            cluster.coverage().event(RingEvent.TOKEN_SENT_AGAIN, engine.ring.state());
        }
        lastToken = token;
        cluster.send(this, nodeId, segment, offset, length);
    }

    @Override
    public void flush() {
        // Frames are copied as they are given.
    }

    @Override
    public boolean discardPending() {
        final boolean any = !inbox.isEmpty();
        inbox.clear();
        return any;
    }

    @Override
    public String toString() {
        return "node " + id
                + (engine == null
                        ? " is down"
                        : ' ' + engine.ring.state().toString()
                                + ' ' + engine.recorder.current()
                                + (paused ? " paused" : "") + (engine.isSynchronised() ? "" : " synchronising")
                                + (quorate ? " quorate" : "") + " to send " + toSend
                                + " under way "
                                + clients.stream().mapToInt(SimClient::inFlight).sum() + " clients "
                                + clients.stream().filter(SimClient::isMember).count());
    }
}
