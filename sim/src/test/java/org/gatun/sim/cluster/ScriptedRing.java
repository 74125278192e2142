package org.gatun.sim.cluster;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToLongBiFunction;
import org.gatun.engine.totem.ProtocolExtension;
import org.gatun.engine.totem.srp.wire.CommitToken;
import org.gatun.engine.totem.srp.wire.Frame;
import org.gatun.engine.totem.srp.wire.JoinMessage;
import org.gatun.engine.totem.srp.wire.McastMessage;
import org.gatun.engine.totem.srp.wire.OrfToken;
import org.gatun.engine.totem.srp.wire.TotemHeader;
import org.gatun.sim.SimLog;
import org.gatun.sim.network.Datagram;
import org.gatun.sim.network.FaultyNetwork;
import org.gatun.sim.plan.ClusterPlan;
import org.gatun.sim.plan.SimWorkload;

/**
 * A {@link SimCluster} in which a test controls every Totem frame. Clocks do not drift, each hop takes 50 µs by default,
 * and every frame is recorded. Each host runs the production engine, but the test takes the place of the services as
 * the ring's application: see {@link ScriptedNode}. Not thread-safe.
 */
public final class ScriptedRing implements AutoCloseable {
    public static final long MS = 1_000_000;

    static final ValueLayout.OfInt INT = ValueLayout.JAVA_INT_UNALIGNED;

    public interface DeliveryObserver {
        void onDelivery(int node, int sender, int value);
    }

    public final List<ScriptedNode> nodes = new ArrayList<>();
    /** Every frame sent to another node. A multicast is one entry. */
    public final List<Sent> wire = new ArrayList<>();
    /** Decides whether a frame is dropped between two nodes. */
    public Predicate<Hop> loss = hop -> false;
    /** The one-way delay of every frame. */
    public long latencyNs = 50_000;
    /** Returns the additional delay of a frame to a node, in nanoseconds. */
    public ToLongBiFunction<ScriptedNode, byte[]> queueingNs = (to, bytes) -> 0;
    /** Returns the additional delay between two nodes, in nanoseconds. */
    public ToLongBiFunction<Integer, Integer> distanceNs = (from, to) -> 0;
    /** Called with the first int of each delivered message. */
    public DeliveryObserver onDelivery = (node, sender, value) -> {};
    /** Whether frames are recorded in {@link #wire}. */
    public boolean recording = true;
    /** Whether nodes started from now on run a process group layer. */
    public boolean grouped;
    /** Whether the transport claims to be {@code udp}. */
    public boolean usesIpMulticast;

    /** The longest frame that the transport reports as fitting one datagram. */
    public int datagramLength = Integer.MAX_VALUE;

    /** The bytes that the transport reports as fitting the receive buffers of the other nodes. */
    public int receiveBufferBytes = Integer.MAX_VALUE;

    private final SimCluster cluster;
    private long hopIds;

    public ScriptedRing(final int count, final RingSettings settings) {
        this(count, settings, 0);
    }

    public ScriptedRing(final int count, final RingSettings settings, final int firstSeq) {
        SimLog.off();
        final ClusterPlan plan = new ClusterPlan(1, count);
        plan.firstSeq = firstSeq;
        plan.timerSlackNs = 0;
        plan.driftPpm = 0;
        plan.keepsOrder = false;
        // These clients send only on request.
        plan.load = SimWorkload.SMALL;
        cluster = new SimCluster(plan, ClusterPlan.Revision.FIRST, SimObserver.NONE);
        cluster.network.script(this::transitNs);
        cluster.hosts().forEach(host -> nodes.add(new ScriptedNode(this, host, settings)));
    }

    private long transitNs(final Datagram datagram) {
        final ScriptedNode to = node(datagram.to());
        final long delayNs = latencyNs
                + distanceNs.applyAsLong(datagram.from(), to.id)
                + queueingNs.applyAsLong(to, datagram.bytes());
        final Hop hop = new Hop(nowNs() + delayNs, hopIds++, datagram.from(), to, datagram.bytes());
        return to.isAlive() && !loss.test(hop) ? delayNs : FaultyNetwork.NEVER;
    }

    /** Makes the nodes that start from now on form rings by C corosync's rules. */
    public ScriptedRing withoutLinkState() {
        nodes.forEach(node -> node.capabilities.remove(ProtocolExtension.LINK_STATE));
        return this;
    }

    public long nowNs() {
        return cluster.nowNs();
    }

    public ScriptedNode node(final int id) {
        return nodes.get(id - 1);
    }

    /** Starts the given nodes one second apart, so that they form one ring. */
    public void form(final int... ids) {
        for (final int id : ids) {
            node(id).start();
            run(1000);
        }
    }

    public void run(final long ms) {
        runNs(ms * MS);
    }

    public void runNs(final long ns) {
        final long endNs = nowNs() + ns;
        wakeAll();
        while (step(endNs)) {
            continue;
        }
    }

    /** Runs until the condition holds and returns the elapsed virtual time in milliseconds. */
    public long runUntil(final String description, final long limitMs, final Predicate<ScriptedRing> condition) {
        final long startNs = nowNs();
        wakeAll();
        while (!condition.test(this)) {
            if (!step(startNs + limitMs * MS)) {
                throw new AssertionError("not within " + limitMs + " ms: " + description + ": " + nodes);
            }
        }
        return (nowNs() - startNs) / MS;
    }

    /** The test may have called a ring directly, which can leave it with work or an earlier deadline. */
    private void wakeAll() {
        cluster.hosts().forEach(SimHost::wake);
    }

    /** Advances the clock to the next arrival or deadline and runs it. Returns false if that is after {@code endNs}. */
    public boolean step(final long endNs) {
        final boolean stepped = cluster.world.step(endNs);
        nodes.forEach(ScriptedNode::afterCycle);
        return stepped;
    }

    /** Returns the frames of the given type, starting at the given index of {@link #wire}. */
    public List<Sent> sent(final int from, final int type) {
        return wire.subList(from, wire.size()).stream()
                .filter(sent -> sent.type() == type)
                .toList();
    }

    @Override
    public void close() {
        cluster.hosts().forEach(SimHost::close);
    }

    /** Returns whether a frame gives up reserved sequence numbers. */
    public static boolean isSkip(final byte[] frame) {
        return frame[3] == TotemHeader.MCAST
                && McastMessage.isSkip(new Frame().wrap(MemorySegment.ofArray(frame), 0, frame.length));
    }

    /** A recorded outgoing frame. The destination is 0 for a multicast. */
    public record Sent(long timeNs, int from, int to, byte[] bytes) {
        public int type() {
            return bytes[3];
        }

        public int getInt(final int offset) {
            return MemorySegment.ofArray(bytes).get(INT, offset);
        }

        public boolean isSkip() {
            return ScriptedRing.isSkip(bytes);
        }

        public JoinMessage join() {
            final JoinMessage join = new JoinMessage();
            if (!join.decode(new Frame().wrap(MemorySegment.ofArray(bytes), 0, bytes.length))) {
                throw new AssertionError("not a join");
            }
            return join;
        }

        public CommitToken commitToken() {
            final CommitToken token = new CommitToken();
            if (!token.decode(new Frame().wrap(MemorySegment.ofArray(bytes), 0, bytes.length))) {
                throw new AssertionError("not a commit token");
            }
            return token;
        }

        public OrfToken orfToken() {
            final OrfToken token = new OrfToken(MemorySegment.ofArray(new byte[OrfToken.LENGTH_MAX]));
            if (!token.decode(new Frame().wrap(MemorySegment.ofArray(bytes), 0, bytes.length))) {
                throw new AssertionError("not a token");
            }
            return token;
        }
    }

    /** A membership that a node installed, with the time of installation. */
    public record View(long timeNs, List<Integer> members) {}

    /** A frame in flight from one node to another. */
    public record Hop(long timeNs, long id, int from, ScriptedNode to, byte[] bytes) {
        public int type() {
            return bytes[3];
        }
    }
}
