package org.gatun.sim.evs;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Stream;
import org.gatun.engine.totem.RingId;
import org.gatun.ipc.message.CpgMessages;

/**
 * The ordered events of one process across all its incarnations. Record an event before running the application's
 * callback, or a crash in the callback would look like a missed delivery. Sequence numbers are unsigned. Not
 * thread-safe.
 */
public final class ProcessTrace {
    public final ProcessId id;
    final List<TraceEvent> events = new ArrayList<>();

    private final Trace trace;
    private final BitSet unreportedDeparture = new BitSet();
    private int incompleteFrom = Integer.MAX_VALUE;
    private int incarnation;
    private int index;
    private ConfigurationId current;

    ProcessTrace(final Trace trace, final ProcessId id) {
        this.trace = trace;
        this.id = id;
    }

    /**
     * Records that the process starts or restarts. {@code incarnation} must exceed all earlier ones, and is 0 if this
     * is never called.
     */
    public void begin(final int incarnation) {
        this.incarnation = incarnation;
        index = 0;
        current = null;
    }

    /**
     * Records the delivery of a configuration. The members of a transitional one move from the old ring to the new one
     * together.
     */
    public void install(final ConfigurationId configuration, final int... members) {
        final TraceEvent event = add(EventKind.CONF);
        event.previousId = current;
        current = trace.intern(configuration);
        event.configurationId = current;
        event.members = Arrays.stream(members).mapToObj(ProcessId::ofNode).toList();
    }

    /**
     * Records that a message of this process gets its sequence number in the current configuration.
     *
     * @param epoch distinguishes equal counters of this process: its incarnation, or the {@link #epochOf} a ring; the
     *     same in every event of the message
     * @param counter identifies the message within the epoch
     * @param seq the sequence number on the ring
     * @param safe whether safe delivery was requested
     * @param hash a hash of the payload
     */
    public void send(final int epoch, final long counter, final int seq, final boolean safe, final long hash) {
        final TraceEvent event = add(EventKind.SEND, new Message.Id(id, epoch, counter), hash);
        event.seq = seq;
        event.safe = safe;
    }

    /** Records that this process gives up a number of the current configuration. See {@link #send}. */
    public void skip(final int epoch, final int seq) {
        add(EventKind.SKIP, new Message.Id(id, epoch, skipCounter(seq)), 0).seq = seq;
    }

    /** Returns the counter that identifies the skip of a number. It is negative, unlike those of messages. */
    public static long skipCounter(final int seq) {
        return ~Integer.toUnsignedLong(seq);
    }

    /** Records the announcement that a range of numbers is reserved, round robin, for the given nodes. */
    public void reserve(final RingId ring, final int first, final int last, final List<Integer> owners) {
        final TraceEvent event = add(EventKind.RESERVE, ring, first, 0);
        event.time = trace.tick();
        event.lastSeq = last;
        event.members = owners.stream().map(ProcessId::ofNode).toList();
    }

    /** Records that the process may send again while it keeps the token. */
    public void burst() {
        add(EventKind.BURST);
    }

    /** Records that the next {@link #send} is a further part of the packet that the previous one began. */
    public void part() {
        add(EventKind.PART);
    }

    /**
     * Records a delivery in the current configuration. The parameters are those that the origin passed to
     * {@link #send}.
     */
    public void deliver(final int origin, final int epoch, final long counter, final int seq, final long hash) {
        add(EventKind.DLV, new Message.Id(ProcessId.ofNode(origin), epoch, counter), hash).seq = seq;
    }

    /**
     * Records that the process crashed or shut down. Called by the test that stopped it. Only {@link #begin} may
     * follow.
     */
    public void fail() {
        add(EventKind.FAIL);
    }

    /** Records that faults have ended, the configuration is stable and the ring is idle. Called by the test harness. */
    public void settled() {
        add(EventKind.SETTLED);
    }

    /** Records whether the process reports its current or an earlier regular configuration as quorate. */
    public void quorum(final RingId ring, final boolean quorate) {
        final TraceEvent event = add(EventKind.QUORUM);
        event.configurationId = regular(ring);
        event.quorate = quorate;
    }

    /** Records that the process leaves the operational state. */
    public void gather() {
        add(EventKind.GATHER);
    }

    /**
     * Records an accepted token with its fields as received. Dropped tokens are not recorded.
     *
     * @param seq the highest sequence number assigned to a message
     * @param aru the sequence number up to which all members have received
     * @param parked whether the representative assigns the numbers, by reservation
     */
    public void token(final RingId ring, final int tokenSeq, final int seq, final int aru, final boolean parked) {
        final TraceEvent event = add(EventKind.TOKEN, ring, seq, aru);
        event.tokenSeq = tokenSeq;
        event.parked = parked;
    }

    /** Records that the token is forwarded after this visit's sends. Token retransmissions are not recorded. */
    public void passToken(final RingId ring, final int tokenSeq, final int seq, final int aru, final boolean parked) {
        final TraceEvent event = add(EventKind.PASS, ring, seq, aru);
        event.tokenSeq = tokenSeq;
        event.parked = parked;
    }

    /** Records the retransmission of any process's message. The parameters are as in {@link #deliver}. */
    public void retransmit(
            final int origin, final int epoch, final long counter, final RingId ring, final int seq, final long hash) {
        final TraceEvent event = add(EventKind.REPEAT, new Message.Id(ProcessId.ofNode(origin), epoch, counter), hash);
        event.ringId = regular(ring);
        event.seq = seq;
    }

    /** Records that a retransmit request for one message is added to the token. */
    public void requestRetransmit(final RingId ring, final int seq, final int ownAru) {
        add(EventKind.ASK, ring, seq, ownAru);
    }

    /**
     * Records the flow control limits, once per incarnation: the maximum number of new and retransmitted messages per
     * token rotation and per visit.
     *
     * @param whileParked whether the limit per visit also covers the messages with reserved numbers
     */
    public void limits(final int rotation, final int visit, final boolean whileParked) {
        final TraceEvent event = add(EventKind.LIMITS);
        event.maxPerRotation = rotation;
        event.maxPerVisit = visit;
        event.parked = whileParked;
    }

    /** Records a client's successful call to join a group. */
    public void join(final String group) {
        add(EventKind.JOIN).group = group;
    }

    /** Records a client's call to leave its group. Use {@link #end} if it exited without leaving. */
    public void leave(final String group) {
        add(EventKind.LEAVE).group = group;
    }

    /** Records that the client's process exited. Use {@link #fail} if its node failed. */
    public void end() {
        add(EventKind.END);
    }

    /**
     * Records a change of a group's membership. The lists are in callback order, and are not copied.
     *
     * @param ring the node's ring at that time, or {@link RingId#NONE} if it is unknown
     */
    public void view(
            final String group,
            final RingId ring,
            final List<ProcessId> members,
            final List<ProcessId.Change> left,
            final List<ProcessId.Change> joined) {
        final TraceEvent event = add(EventKind.VIEW);
        event.group = group;
        event.ringId = ring.equals(RingId.NONE) ? null : regular(ring);
        event.members = members;
        event.left = left;
        event.joined = joined;
    }

    /** Marks the next event as the first after nodes left and rejoined without the client being notified. */
    public void unreportedDeparture() {
        unreportedDeparture.set(size());
    }

    /** Returns whether {@link #unreportedDeparture} marked an event in this range, including {@code to}. */
    boolean hasUnreportedDeparture(final int from, final int to) {
        final int next = unreportedDeparture.nextSetBit(from);
        return next >= 0 && next <= to;
    }

    /**
     * Marks that from the next event on, the client lacks messages of the previous ring, including process joins and
     * leaves.
     */
    public void incomplete() {
        unreportedDeparture();
        incompleteFrom = Math.min(incompleteFrom, size());
    }

    /** Returns whether {@link #incomplete} marked this event or an earlier one. */
    boolean isIncomplete(final int event) {
        return incompleteFrom <= event;
    }

    /** Records the ring change callback. */
    public void ringChange(final RingId ring, final int... nodes) {
        final TraceEvent event = add(EventKind.RINGCHANGE);
        event.ringId = regular(ring);
        event.members = Arrays.stream(nodes).mapToObj(ProcessId::ofNode).toList();
    }

    /**
     * Assigns the views that a ring change has just caused to that ring. If the engine has held them back, its own ring
     * is a later one by now.
     */
    public void assignViewsTo(final RingId ring) {
        for (int i = events.size() - 1; i >= 0 && isCausedByRingChange(events.get(i)); i--) {
            events.get(i).ringId = regular(ring);
        }
    }

    private static boolean isCausedByRingChange(final TraceEvent event) {
        return event.kind == EventKind.VIEW
                && Stream.concat(event.left.stream(), event.joined.stream())
                        .anyMatch(change -> change.reason() == CpgMessages.REASON_NODE_DOWN
                                || change.reason() == CpgMessages.REASON_NODE_UP);
    }

    /** Records a notification from the quorum service. */
    public void quorumRing(final RingId ring) {
        add(EventKind.QUORUMRING).ringId = regular(ring);
    }

    /**
     * Records that the engine accepted a send.
     *
     * @param counter identifies the message among this client's messages
     * @param synchronising whether the node's services are still synchronizing with the other members
     */
    public void accepted(final String group, final long counter, final long hash, final boolean synchronising) {
        final TraceEvent event = add(EventKind.ACCEPTED, new Message.Id(id, 0, counter), hash);
        event.group = group;
        event.synchronising = synchronising;
    }

    /** Records that the engine rejected a send. */
    public void refused(final String group, final boolean synchronising) {
        final TraceEvent event = add(EventKind.REFUSED);
        event.group = group;
        event.synchronising = synchronising;
    }

    /** Records the delivery of a group message, with the counter and hash that its sender recorded. */
    public void deliverToClient(final String group, final ProcessId sender, final long counter, final long hash) {
        add(EventKind.GOT, new Message.Id(sender, 0, counter), hash).group = group;
    }

    /** Returns a small, stable number for a ring, for use in message ids. */
    public int epochOf(final RingId ring) {
        return trace.number(ConfigurationId.regular(ring));
    }

    /** Returns the number of events. */
    public int size() {
        return events.size();
    }

    private ConfigurationId regular(final RingId ring) {
        return trace.intern(ConfigurationId.regular(ring));
    }

    private TraceEvent add(final EventKind kind, final Message.Id message, final long hash) {
        final TraceEvent event = add(kind);
        event.messageId = trace.intern(message);
        event.hash = hash;
        event.time = trace.tick();
        return event;
    }

    private TraceEvent add(final EventKind kind, final RingId ring, final int seq, final int aru) {
        final TraceEvent event = add(kind);
        event.ringId = regular(ring);
        event.seq = seq;
        event.aru = aru;
        return event;
    }

    /** Appends an event in the current configuration, and returns it. */
    TraceEvent add(final EventKind kind) {
        final TraceEvent event = new TraceEvent(id, size(), kind);
        event.incarnation = incarnation;
        event.index = index++;
        event.configurationId = current;
        events.add(event);
        return event;
    }
}
