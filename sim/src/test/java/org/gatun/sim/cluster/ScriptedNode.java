package org.gatun.sim.cluster;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.gatun.engine.config.model.TotemParameters;
import org.gatun.engine.service.stats.StatisticsMap;
import org.gatun.engine.totem.ExitNotice;
import org.gatun.engine.totem.GroupName;
import org.gatun.engine.totem.MessageKind;
import org.gatun.engine.totem.ProtocolExtension;
import org.gatun.engine.totem.RingId;
import org.gatun.engine.totem.RingIdStore;
import org.gatun.engine.totem.TotemGroupListener;
import org.gatun.engine.totem.pg.GroupLayer;
import org.gatun.engine.totem.srp.SingleRing;
import org.gatun.engine.totem.srp.buffer.FramePool.PooledFrame;
import org.gatun.engine.totem.srp.ordering.McastSender.SendQueue;
import org.gatun.engine.totem.srp.state.GatherReason;
import org.gatun.engine.totem.srp.state.RingCounters;
import org.gatun.engine.totem.srp.state.RingEventListener;
import org.gatun.engine.totem.srp.state.RingListener;
import org.gatun.engine.totem.srp.state.RingState;
import org.gatun.engine.totem.srp.wire.McastMessage;
import org.gatun.natives.memory.SegmentView;
import org.gatun.sim.cluster.ScriptedRing.View;
import org.gatun.sim.plan.Fault;
import org.gatun.sim.plan.FaultKind;

/**
 * A host of a {@link ScriptedRing}, and the application of its ring, which records what it sees. Each payload is a
 * single int, unless {@link ScriptedRing#grouped} adds the process group layer. Synchronisation completes as soon as
 * the ring is operational. Not thread-safe.
 */
public final class ScriptedNode implements RingListener, TotemGroupListener, RingIdStore, RingEventListener {
    public final int id;
    public final List<String> events = new ArrayList<>();
    /** The delivered payloads of a ring without a group layer, other than single ints. */
    public final List<byte[]> payloads = new ArrayList<>();

    /** The configuration for the next start. */
    public RingSettings settings;
    /** The node whose name and address this host has from its next start. */
    public int identity;
    /** Whether the ring has reported contested messages. */
    public boolean hasContestedMessages;
    /** The parameters of the last incarnation. */
    public TotemParameters parameters;

    public SingleRing ring;
    /** The process group layer, or {@code null} unless {@link ScriptedRing#grouped} is set. */
    public GroupLayer layer;

    public long stored;
    public boolean diskFull;
    /** The capabilities that the node offers from its next start. */
    public Set<ProtocolExtension> capabilities = EnumSet.allOf(ProtocolExtension.class);
    /** The exit notice of the current incarnation. */
    public ExitNotice exitNotice;
    /** Whether the transport reports back pressure. */
    public boolean backPressured;
    /** A node id that is missing from this node's nodelist, or 0 for none. */
    public int unconfiguredNode;

    /** Number of token callbacks received. */
    public int tokenCallbacks;

    public int pauses;
    public int interfaceChecks;
    /** The times at which the ring reported an overdue token to the transport. */
    public final List<Long> overdueTokenTimes = new ArrayList<>();
    /** Token warnings: milliseconds since the last token. */
    public final List<Long> warnings = new ArrayList<>();

    public final List<RingState> tokensLost = new ArrayList<>();
    public final List<GatherReason> gathers = new ArrayList<>();
    public final List<View> views = new ArrayList<>();
    public final List<String> missingLinks = new ArrayList<>();
    public final List<Integer> duplicates = new ArrayList<>();
    /** A description of the last installed membership. */
    public String formed;
    /** The sequence number of the last ORF token sent. */
    public int lastTokenSeqSent;

    public int tokenSeqWhenOperational;
    public boolean failedToReceive;
    /** Whether the test, not the node, reports the end of each synchronisation. */
    public boolean holdsSynchronisation;

    /** The index of the first of {@link #events} that clients would get only after a quorum report, or -1. */
    public int firstHeldEvent = -1;

    final ScriptedRing script;
    final SimHost host;
    Arena arena;
    StatisticsMap statistics;

    private boolean synchronises;

    /** Whether the last configuration has yet to be synchronised. */
    public boolean isSynchronising;

    private int incarnation;

    ScriptedNode(final ScriptedRing script, final SimHost host, final RingSettings settings) {
        this.script = script;
        this.host = host;
        this.settings = settings;
        id = host.id;
        identity = id;
    }

    public void start() {
        exitNotice = new ExitNotice(ByteBuffer.allocate(ExitNotice.SECRET_LENGTH)
                .putInt(id)
                .putInt(++incarnation)
                .array());
        events.clear();
        isSynchronising = true;
        resumeHost();
        host.start((_, trace) -> new ScriptedEngine(this, trace));
        ring = host.ring();
        parameters = ring.parameters();
        if (layer == null) {
            ring.sender().setPacketHandlers(null, null);
        } else {
            layer.bind(ring, this, new RingCounters());
        }
        host.engine.transport.doWork(nowNs());
    }

    /** Returns the time on this host's clock. */
    public long nowNs() {
        return host.clock.local(host.nowNs());
    }

    boolean isAlive() {
        return host.engine != null;
    }

    /** Completes the synchronisation of a ring that the last duty cycle has installed. */
    void afterCycle() {
        if (synchronises && host.runs()) {
            synchronises = false;
            completeSynchronisation();
            host.wake();
        }
    }

    /** Ends the synchronisation, as the services would. */
    public void completeSynchronisation() {
        isSynchronising = false;
        if (layer == null) {
            ring.synchronisationComplete();
        } else {
            layer.synchronisationComplete();
            layer.applyCommands();
        }
    }

    /** Returns the queue that gets this node's next message. */
    public SendQueue sendQueue() {
        return isSynchronising
                ? ring.sender().synchronisationQueue()
                : ring.sender().ordinaryQueue();
    }

    /** Crashes the host, unless it is down already. */
    public void kill() {
        if (isAlive()) {
            host.cluster.begin(Fault.ofNode(FaultKind.CRASH, id, 0));
        }
    }

    public void leave() {
        host.cluster.begin(Fault.ofNode(FaultKind.SHUTDOWN, id, 0));
    }

    public void pause() {
        host.cluster.begin(Fault.ofNode(FaultKind.PAUSE, id, 0));
    }

    /**
     * Resumes a paused node and processes the frames buffered meanwhile. If {@code timersFirst} is set, expired timers
     * fire before those frames are read.
     */
    public void resume(final boolean timersFirst) {
        resumeHost();
        if (timersFirst) {
            ring.doWork(nowNs());
        }
        while (host.engine.transport.isReadable()) {
            host.engine.transport.receive(0, nowNs());
        }
    }

    public void resumeTimersFirst() {
        resume(/* timersFirst= */ true);
    }

    public void resumeFramesFirst() {
        resume(/* timersFirst= */ false);
    }

    private void resumeHost() {
        host.cluster.end(Fault.ofNode(FaultKind.PAUSE, id, 0));
    }

    /** Drops the frames that have arrived during a pause. */
    public void discardPending() {
        host.engine.transport.discardPending();
    }

    /** Returns the engine's counter with this key below {@code stats.}. */
    public long statistic(final String key) {
        return statistics.get("stats." + key).asLong();
    }

    /** Returns the statistic with this full name, which is a string. */
    public String textStatistic(final String name) {
        return statistics.get(name).asString();
    }

    public void clearStatistics() {
        statistics.set("stats.clear.totem");
    }

    @Override
    public String toString() {
        return id
                + (isAlive()
                        ? " " + ring.state() + " " + ring.ringId() + " " + Arrays.toString(ring.members())
                        : " down");
    }

    public boolean operational(final int... members) {
        return host.runs() && ring.state() == RingState.OPERATIONAL && Arrays.equals(members, ring.members());
    }

    /**
     * Queues each value as a message.
     *
     * @return {@code false} if the queue is full
     */
    public boolean send(final int... values) {
        return send(/* safe= */ false, values);
    }

    /** Queues a payload that is longer than an int. */
    public void sendBytes(final byte[] payload) {
        queue(MemorySegment.ofArray(payload), /* safe= */ false);
    }

    private void queue(final MemorySegment payload, final boolean safe) {
        ring.requestSend();
        final PooledFrame frame = ring.sender().claim((int) payload.byteSize());
        frame.append(new SegmentView(payload), 0, (int) payload.byteSize());
        sendQueue().add(frame, safe);
    }

    /** Queues each value as a safe message. */
    public boolean sendSafe(final int... values) {
        return send(/* safe= */ true, values);
    }

    private boolean send(final boolean safe, final int... values) {
        for (final int value : values) {
            if (sendQueue().isFull()) {
                return false;
            }
            queue(MemorySegment.ofArray(new int[] {value}), safe);
        }
        return true;
    }

    /** Returns and clears the messages and configuration changes delivered since the last call. */
    public List<String> takeEvents() {
        final List<String> taken = List.copyOf(events);
        events.clear();
        return taken;
    }

    public void inject(final byte[] frame) {
        ring.onFrame(MemorySegment.ofArray(frame), 0, frame.length, nowNs());
        host.wake();
    }

    /** Sends the first bytes of a message through the {@link #layer}, and returns false if the queue is full. */
    public boolean multicast(final MemorySegment message, final int length) {
        host.wake();
        return layer.multicast(MessageKind.AGREED, GroupName.SERVICES, message, 0, 0, message, 0, length);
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
    public void onPacket(final PooledFrame packet) {
        final MemorySegment payload =
                packet.segment().asSlice(packet.offset() + McastMessage.LENGTH, packet.length() - McastMessage.LENGTH);
        if (payload.byteSize() > Integer.BYTES) {
            payloads.add(payload.toArray(ValueLayout.JAVA_BYTE));
        }
        // A forged packet may be shorter than an int.
        final int value = packet.segment().get(ScriptedRing.INT, packet.offset() + McastMessage.LENGTH);
        events.add(packet.nodeId() + ":" + value);
        script.onDelivery.onDelivery(id, packet.nodeId(), value);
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
            script.onDelivery.onDelivery(id, nodeId, message.get(ScriptedRing.INT, offset));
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
        isSynchronising = true;
        synchronises = !transitional && !holdsSynchronisation;
    }

    private String text(final int[] ids) {
        return Arrays.toString(ids);
    }

    @Override
    public void onSynchronisation() {}

    @Override
    public void onTokenReceived() {}

    @Override
    public void onContestedMessages() {
        hasContestedMessages = true;
    }

    @Override
    public void onUnconfirmedMessages() {
        firstHeldEvent = firstHeldEvent < 0 ? events.size() : firstHeldEvent;
    }

    @Override
    public void onTokenSent() {
        tokenCallbacks++;
    }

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
        views.add(new View(script.nowNs(), Arrays.stream(members).boxed().toList()));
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
}
