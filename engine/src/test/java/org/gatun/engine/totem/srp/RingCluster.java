package org.gatun.engine.totem.srp;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToLongBiFunction;
import org.gatun.engine.config.model.TotemParameters;
import org.gatun.engine.config.model.TotemParametersBuilder;
import org.gatun.engine.totem.ExitNotice;
import org.gatun.engine.totem.GroupName;
import org.gatun.engine.totem.ProtocolExtension;
import org.gatun.engine.totem.RingId;
import org.gatun.engine.totem.RingIdStore;
import org.gatun.engine.totem.TotemGroupListener;
import org.gatun.engine.totem.TotemTransport;
import org.gatun.engine.totem.TransportControl;
import org.gatun.engine.totem.pg.GroupCounters;
import org.gatun.engine.totem.pg.GroupLayer;
import org.gatun.engine.totem.pg.MessageUnpacker;
import org.gatun.engine.totem.srp.state.GatherReason;
import org.gatun.engine.totem.srp.state.RingCounters;
import org.gatun.engine.totem.srp.state.RingEventListener;
import org.gatun.engine.totem.srp.state.RingListener;
import org.gatun.engine.totem.srp.state.RingOptions;
import org.gatun.engine.totem.srp.state.RingState;
import org.gatun.engine.totem.srp.wire.CommitToken;
import org.gatun.engine.totem.srp.wire.JoinMessage;
import org.gatun.engine.totem.srp.wire.OrfToken;
import org.gatun.engine.totem.srp.wire.TotemHeader;

/**
 * A simulated cluster of {@link SingleRing} nodes with a virtual clock and a network that takes 50 µs per hop by default and
 * records every frame. Each payload is a single int, unless {@link #grouped} adds the process group layer. Nodes
 * complete synchronisation as soon as their ring is operational.
 */
final class RingCluster implements AutoCloseable {
    static final long MS = 1_000_000;
    /** The simulated token processing time that each node's counters report. */
    static final int TOKEN_WORKLOAD_MS = 3;

    private static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT_UNALIGNED;

    private static final int MAX_STALLED_STEPS = 10_000;

    interface DeliveryObserver {
        void onDelivery(int node, int sender, int value);
    }

    private record Arrival(long timeNs, long sequence, Runnable delivery) {}

    final List<Node> nodes = new ArrayList<>();
    /** Every frame sent to another node. A multicast is one entry. */
    final List<Sent> wire = new ArrayList<>();
    /** Decides whether a frame is dropped between two nodes. */
    Predicate<Hop> loss = hop -> false;
    /** The one-way delay of every frame. */
    long latencyNs = 50_000;
    /** Returns the additional delay of a frame to a node, in nanoseconds. */
    ToLongBiFunction<Node, byte[]> queueingNs = (to, bytes) -> 0;
    /** Called with the first int of each delivered message. */
    DeliveryObserver onDelivery = (node, sender, value) -> {};
    /** Whether frames are recorded in {@link #wire}. */
    boolean recording = true;
    /** Whether nodes started from now on run a process group layer. */
    boolean grouped;

    /** The longest frame that the transport reports as fitting one datagram. */
    int datagramLength = Integer.MAX_VALUE;

    /** The bytes that the transport reports as fitting the receive buffers of the other nodes. */
    int receiveBufferBytes = Integer.MAX_VALUE;

    final int firstSeq;
    private final Arena arena = Arena.ofConfined();
    /** Frames in flight, by arrival time and then in sending order. */
    private final PriorityQueue<Arrival> arrivals =
            new PriorityQueue<>(Comparator.comparingLong(Arrival::timeNs).thenComparingLong(Arrival::sequence));

    private long clockNs = 5_000 * MS;
    private long arrivalCount;
    private int stalledSteps;
    private long hopIds;

    RingCluster(final int count, final TotemParametersBuilder parameters) {
        this(count, parameters, 0);
    }

    RingCluster(final int count, final TotemParametersBuilder parameters, final int firstSeq) {
        this.firstSeq = firstSeq;
        for (int id = 1; id <= count; id++) {
            nodes.add(new Node(id, parameters.build(id)));
        }
    }

    /**
     * Returns the default parameters for three nodes (token timeout 3650 ms), regardless of the actual cluster size.
     */
    static TotemParametersBuilder defaults() {
        return new TotemParametersBuilder(3);
    }

    /** Makes the nodes that start from now on form rings by C corosync's rules. */
    RingCluster withoutLinkState() {
        nodes.forEach(node -> node.capabilities.remove(ProtocolExtension.LINK_STATE));
        return this;
    }

    long nowNs() {
        return clockNs;
    }

    Node node(final int id) {
        return nodes.get(id - 1);
    }

    /** Starts the given nodes one second apart, so that they form one ring. */
    void form(final int... ids) {
        for (final int id : ids) {
            node(id).start();
            run(1000);
        }
    }

    void run(final long ms) {
        runNs(ms * MS);
    }

    void runNs(final long ns) {
        final long end = nowNs() + ns;
        while (step(end)) {
            continue;
        }
    }

    /** Runs until the condition holds and returns the elapsed virtual time in milliseconds. */
    long runUntil(final String description, final long limitMs, final Predicate<RingCluster> condition) {
        final long start = nowNs();
        final long end = nowNs() + limitMs * MS;
        while (!condition.test(this)) {
            if (!step(end)) {
                throw new AssertionError("not within " + limitMs + " ms: " + description + ": " + nodes);
            }
        }
        return (nowNs() - start) / MS;
    }

    /** Advances the clock to the next arrival or deadline and runs it. Returns false if that is after {@code end}. */
    boolean step(final long end) {
        long next = arrivals.isEmpty() ? Long.MAX_VALUE : arrivals.peek().timeNs();
        for (final Node node : nodes) {
            next = node.runs() ? Math.min(next, node.nextNs()) : next;
        }
        if (next > end) {
            clockNs = end;
            return false;
        }
        stalledSteps = next > clockNs ? 0 : stalledSteps + 1;
        if (stalledSteps > MAX_STALLED_STEPS) {
            throw new AssertionError("livelock at " + clockNs + ": " + nodes);
        }
        clockNs = Math.max(clockNs, next);
        while (!arrivals.isEmpty() && arrivals.peek().timeNs() <= clockNs) {
            arrivals.remove().delivery().run();
        }
        for (final Node node : nodes) {
            if (node.runs()) {
                node.work();
            }
        }
        return true;
    }

    /** Returns the number of frames in flight. */
    int inFlight() {
        return arrivals.size();
    }

    /** Returns the frames of the given type, starting at the given index of {@link #wire}. */
    List<Sent> sent(final int from, final int type) {
        return wire.subList(from, wire.size()).stream()
                .filter(sent -> sent.type() == type)
                .toList();
    }

    @Override
    public void close() {
        arena.close();
    }

    /** A recorded outgoing frame. The destination is 0 for a multicast. */
    record Sent(long timeNs, int from, int to, byte[] bytes) {
        int type() {
            return bytes[3];
        }

        int getInt(final int offset) {
            return MemorySegment.ofArray(bytes).get(INT, offset);
        }

        JoinMessage join() {
            final JoinMessage join = new JoinMessage();
            if (!join.decode(MemorySegment.ofArray(bytes), 0, bytes.length, false)) {
                throw new AssertionError("not a join");
            }
            return join;
        }

        CommitToken commitToken() {
            final CommitToken token = new CommitToken();
            if (!token.decode(MemorySegment.ofArray(bytes), 0, bytes.length, false)) {
                throw new AssertionError("not a commit token");
            }
            return token;
        }

        OrfToken orfToken() {
            final OrfToken token = new OrfToken(MemorySegment.ofArray(new byte[OrfToken.LENGTH_MAX]));
            if (!token.decode(MemorySegment.ofArray(bytes), 0, bytes.length, false)) {
                throw new AssertionError("not a token");
            }
            return token;
        }
    }

    /** A membership that a node installed, with the time of installation. */
    record View(long timeNs, List<Integer> members) {}

    /** A frame in flight from one node to another. */
    record Hop(long timeNs, long id, int from, Node to, int incarnation, byte[] bytes) {
        int type() {
            return bytes[3];
        }
    }

    /** A simulated node: its ring, its persistent state and the events that its application sees. */
    final class Node
            implements TotemTransport,
                    TransportControl,
                    RingListener,
                    TotemGroupListener,
                    RingIdStore,
                    RingEventListener {
        final int id;
        final List<String> events = new ArrayList<>();
        /** The delivered payloads of a ring without a group layer, other than single ints. */
        final List<byte[]> payloads = new ArrayList<>();

        final List<Hop> inbox = new ArrayList<>();
        TotemParameters parameters;
        RingCounters counters;
        SingleRing ring;
        /** The process group layer, or {@code null} unless {@link #grouped} is set. */
        GroupLayer layer;

        long stored;
        boolean diskFull;
        /** The capabilities that the node offers from its next start. */
        Set<ProtocolExtension> capabilities = EnumSet.allOf(ProtocolExtension.class);
        /** The exit notice of the current incarnation. */
        ExitNotice exitNotice;
        /** Whether the transport reports back pressure. */
        boolean backPressured;
        /** A node id that is missing from this node's nodelist, or 0 for none. */
        int unconfiguredNode;

        boolean alive;
        boolean paused;
        int incarnation;
        /** Number of token callbacks received. */
        int tokenCallbacks;

        int pauses;
        int interfaceChecks;
        /** The times at which the ring reported an overdue token to the transport. */
        final List<Long> overdueTokenTimes = new ArrayList<>();
        /** Token warnings: milliseconds since the last token. */
        final List<Long> warnings = new ArrayList<>();

        final List<RingState> tokensLost = new ArrayList<>();
        final List<GatherReason> gathers = new ArrayList<>();
        final List<View> views = new ArrayList<>();
        final List<String> missingLinks = new ArrayList<>();
        final List<Integer> duplicates = new ArrayList<>();
        /** A description of the last installed membership. */
        String formed;
        /** The sequence number of the last ORF token sent. */
        int lastTokenSeqSent;

        int tokenSeqWhenOperational;
        boolean failedToReceive;
        /** Whether the test, not the node, reports the end of each synchronisation. */
        boolean holdsSynchronisation;

        private boolean synchronise;

        Node(final int id, final TotemParameters parameters) {
            this.id = id;
            this.parameters = parameters;
        }

        void start() {
            alive = true;
            paused = false;
            incarnation++;
            exitNotice = new ExitNotice(ByteBuffer.allocate(ExitNotice.SECRET_LENGTH)
                    .putInt(id)
                    .putInt(incarnation)
                    .array());
            inbox.clear();
            events.clear();
            counters = new RingCounters(() -> nowNs() + TOKEN_WORKLOAD_MS * MS);
            layer = grouped
                    ? new GroupLayer(
                            arena,
                            id,
                            parameters.netMtu(),
                            new MessageUnpacker(this, new GroupCounters()),
                            new GroupCounters())
                    : null;
            ring = new SingleRing(
                    parameters,
                    this,
                    this,
                    grouped ? layer : this,
                    counters,
                    this,
                    new RingOptions(arena, bound -> bound / 2, firstSeq, this, capabilities, exitNotice, () -> {}));
            if (grouped) {
                layer.bind(ring);
            }
            ring.start(nowNs());
            ring.onInterfaceChange(true, nowNs());
        }

        boolean runs() {
            return alive && !paused;
        }

        @Override
        public boolean isBackPressured() {
            return backPressured;
        }

        void kill() {
            alive = false;
            incarnation++;
        }

        void leave() {
            ring.leave();
            kill();
        }

        void pause() {
            paused = true;
        }

        /**
         * Resumes a paused node and processes the frames buffered meanwhile. If {@code timersFirst} is set, expired
         * timers fire before those frames are read.
         */
        void resume(final boolean timersFirst) {
            paused = false;
            if (timersFirst) {
                ring.doWork(nowNs());
            }
            while (!inbox.isEmpty()) {
                final Hop hop = inbox.removeFirst();
                ring.onFrame(MemorySegment.ofArray(hop.bytes), 0, hop.bytes.length, nowNs());
            }
        }

        @Override
        public String toString() {
            return id
                    + (alive
                            ? " " + ring.state() + " " + ring.ringId() + " " + Arrays.toString(ring.members())
                            : " down");
        }

        boolean operational(final int... members) {
            return runs() && ring.state() == RingState.OPERATIONAL && Arrays.equals(members, ring.members());
        }

        /**
         * Queues each value as a message.
         *
         * @return {@code false} if the queue is full
         */
        boolean send(final int... values) {
            return send(false, values);
        }

        /** Queues a payload that is longer than an int. */
        void sendBytes(final byte[] payload) {
            ring.cancelHold();
            final long offset = ring.claim();
            MemorySegment.copy(payload, 0, ring.sendSegment(), ValueLayout.JAVA_BYTE, offset, payload.length);
            ring.commitFrame(payload.length, false);
        }

        /** Queues each value as a safe message. */
        boolean sendSafe(final int... values) {
            return send(true, values);
        }

        private boolean send(final boolean safe, final int... values) {
            for (final int value : values) {
                ring.cancelHold();
                final long offset = ring.claim();
                if (offset < 0) {
                    return false;
                }
                ring.sendSegment().set(INT, offset, value);
                ring.commitFrame(Integer.BYTES, safe);
            }
            return true;
        }

        /** Returns and clears the messages and configuration changes delivered since the last call. */
        List<String> takeEvents() {
            final List<String> taken = List.copyOf(events);
            events.clear();
            return taken;
        }

        void inject(final byte[] frame) {
            ring.onFrame(MemorySegment.ofArray(frame), 0, frame.length, nowNs());
        }

        private void receive(final Hop hop) {
            if (!alive || hop.incarnation != incarnation) {
                return;
            }
            if (paused) {
                inbox.add(hop);
            } else {
                ring.onFrame(MemorySegment.ofArray(hop.bytes), 0, hop.bytes.length, nowNs());
            }
        }

        long nextNs() {
            return ring.nextDeadlineNs(nowNs());
        }

        void work() {
            ring.doWork(nowNs());
            if (synchronise) {
                synchronise = false;
                ring.synchronisationComplete();
            }
        }

        private void record(final int to, final byte[] bytes) {
            if (recording) {
                wire.add(new Sent(nowNs(), id, to, bytes));
            }
        }

        private byte[] bytes(final MemorySegment s, final long offset, final int length) {
            return s.asSlice(offset, length).toArray(ValueLayout.JAVA_BYTE);
        }

        private void transmit(final Node to, final byte[] bytes) {
            final long arrivalNs = nowNs() + latencyNs + queueingNs.applyAsLong(to, bytes);
            final Hop hop = new Hop(arrivalNs, hopIds++, id, to, to.incarnation, bytes);
            if (to.alive && !loss.test(hop)) {
                arrivals.add(new Arrival(hop.timeNs, arrivalCount++, () -> to.receive(hop)));
            }
        }

        @Override
        public void multicast(final MemorySegment segment, final long offset, final int length) {
            final byte[] bytes = bytes(segment, offset, length);
            record(0, bytes);
            nodes.stream().filter(node -> node != this).forEach(node -> transmit(node, bytes));
        }

        @Override
        public void sendToken(final int nodeId, final MemorySegment segment, final long offset, final int length) {
            if (nodeId < 1 || nodeId > nodes.size()) {
                return;
            }
            final byte[] bytes = bytes(segment, offset, length);
            record(nodeId, bytes);
            if (bytes[3] == TotemHeader.ORF_TOKEN) {
                lastTokenSeqSent = MemorySegment.ofArray(bytes).get(INT, 17);
            }
            transmit(node(nodeId), bytes);
        }

        @Override
        public boolean isConfigured(final int nodeId) {
            return nodeId != unconfiguredNode;
        }

        @Override
        public int receiveBufferBytes() {
            return receiveBufferBytes;
        }

        @Override
        public int maxUnfragmentedLength() {
            return datagramLength;
        }

        @Override
        public void onTokenOverdue() {
            overdueTokenTimes.add(nowNs());
        }

        @Override
        public void flush() {}

        @Override
        public boolean discardPending() {
            final boolean any = !inbox.isEmpty();
            inbox.clear();
            return any;
        }

        @Override
        public void ringLost(final long now) {
            interfaceChecks++;
        }

        @Override
        public long load() {
            return stored;
        }

        @Override
        public boolean reserve(final long sequence) {
            if (!diskFull) {
                stored = Math.max(stored, sequence);
            }
            return sequence <= stored;
        }

        @Override
        public void onDeliver(
                final int nodeId,
                final MemorySegment s,
                final long offset,
                final int length,
                final boolean foreignOrder) {
            if (length > Integer.BYTES) {
                payloads.add(bytes(s, offset, length));
            }
            events.add(nodeId + ":" + s.get(INT, offset));
            onDelivery.onDelivery(id, nodeId, s.get(INT, offset));
        }

        @Override
        public void onDeliver(
                final GroupName group,
                final int nodeId,
                final MemorySegment message,
                final long offset,
                final int length,
                final boolean foreignOrder) {
            Objects.checkFromIndexSize(offset, length, message.byteSize());
            if (length >= Integer.BYTES) {
                onDelivery.onDelivery(id, nodeId, message.get(INT, offset));
            }
        }

        @Override
        public void onConfigurationChange(
                final boolean transitional,
                final RingId ringId,
                final int[] members,
                final int[] left,
                final int[] joined) {
            events.add((transitional ? "trans " : "regular ") + ringId + " members " + text(members)
                    + " left " + text(left) + " joined "
                    + text(joined));
            synchronise = !transitional && !holdsSynchronisation;
        }

        private String text(final int[] ids) {
            return Arrays.toString(ids);
        }

        @Override
        public void onWaitingTransAck(final boolean waiting) {}

        @Override
        public void onTokenReceived() {}

        @Override
        public void onTokenSent() {
            tokenCallbacks++;
        }

        @Override
        public void ringIdLoaded(final RingId ringId) {}

        @Override
        public void stateEntered(final RingState state, final GatherReason reason, final RingId ringId) {
            if (reason != null) {
                gathers.add(reason);
            }
            if (state == RingState.OPERATIONAL) {
                tokenSeqWhenOperational = lastTokenSeqSent;
            }
        }

        @Override
        public void membershipFormed(
                final RingId ringId,
                final int[] members,
                final int[] joined,
                final int[] left,
                final int[] failedToAnnounce) {
            views.add(new View(nowNs(), Arrays.stream(members).boxed().toList()));
            formed = ringId + " joined " + Arrays.toString(joined) + " left " + Arrays.toString(left) + " silent "
                    + Arrays.toString(failedToAnnounce);
        }

        @Override
        public void linksMissing(final String pairs, final String clique) {
            missingLinks.add(pairs);
        }

        @Override
        public void duplicateNode(final int nodeId) {
            duplicates.add(nodeId);
        }

        @Override
        public void tokenWarning(final long sinceLastTokenMs, final int tokenTimeoutMs) {
            warnings.add(sinceLastTokenMs);
        }

        @Override
        public void tokenLost(final RingState state) {
            tokensLost.add(state);
        }

        @Override
        public void pauseDetected(final long pauseMs) {
            pauses++;
        }

        @Override
        public void failedToReceive() {
            failedToReceive = true;
        }

        @Override
        public void retransmitList(final int[] sequences, final int count) {}

        @Override
        public void recoveryOriginates(final int messages) {}

        @Override
        public void badFrame(final int length) {}
    }
}
