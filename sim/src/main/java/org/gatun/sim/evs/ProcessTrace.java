package org.gatun.sim.evs;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/**
 * The ordered events of one process across all its incarnations. Each event is a few words in a growing array, so
 * recording allocates only for lists of members. Record an event before running the application's callback, or a crash
 * in the callback would look like a missed delivery. Not thread-safe.
 */
public final class ProcessTrace {
    /** Words per event: its kind, its position (incarnation and index), and its fields. */
    static final int WORDS = 8;

    static final int HEADER = 2;
    /** Number of bits of a message's counter. The epoch occupies the bits above. */
    private static final int COUNTER_BITS = 48;

    private static final long LOW = 0xffff_ffffL;
    private static final EventKind[] KINDS = EventKind.values();

    private final Trace trace;
    private final long id;
    private long[] words = new long[64 * WORDS];
    private int size;
    private final BitSet unreportedDeparture = new BitSet();
    private int incompleteFrom = Integer.MAX_VALUE;
    /** The values of list-valued fields, which events reference by index. */
    private final List<List<Long>> lists = new ArrayList<>();
    /** The index of the next word of the last event. */
    private int cursor;

    private int incarnation;
    private int index;
    private int current = Trace.NONE;
    private int ring = Trace.NONE;
    private int ringRep;
    private long ringSeq;

    ProcessTrace(final Trace trace, final long id) {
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
        current = Trace.NONE;
    }

    /** Records the delivery of a regular configuration. */
    public void regular(final int rep, final long seq, final int... members) {
        install(ring(rep, seq), members);
    }

    /**
     * Records the delivery of a transitional configuration, whose members move from the old ring to the new one
     * together.
     */
    public void transitional(final int rep, final long seq, final int oldRep, final long oldSeq, final int... members) {
        install(trace.number(ConfigurationId.transitional(rep, seq, oldRep, oldSeq)), members);
    }

    private void install(final int configuration, final int[] members) {
        add(EventKind.CONF).put(configuration).put(current).put(list(members));
        current = configuration;
    }

    /**
     * Records that a message of this process gets its sequence number in the current configuration.
     *
     * @param epoch distinguishes equal counters of this process: its incarnation, or a {@link #ring}; at
     *     most 65535, and the same in every event of the message
     * @param counter identifies the message within the epoch; at most 2^48 - 1
     * @param seq the sequence number on the ring, of which the low 32 bits are used
     * @param safe whether safe delivery was requested
     * @param hash a hash of the payload
     */
    public void send(final int epoch, final long counter, final long seq, final boolean safe, final long hash) {
        add(EventKind.SEND)
                .put(id)
                .put(tag(epoch, counter))
                .put(current)
                .put(seq & LOW)
                .put(safe)
                .put(hash);
    }

    /** Records that the next {@link #send} is a further part of the packet that the previous one began. */
    public void part() {
        add(EventKind.PART);
    }

    /**
     * Records a delivery in the current configuration. The parameters are those that the origin passed to
     * {@link #send}.
     */
    public void deliver(final int origin, final int epoch, final long counter, final long seq, final long hash) {
        add(EventKind.DLV)
                .put(origin & LOW)
                .put(tag(epoch, counter))
                .put(current)
                .put(seq & LOW)
                .put(hash);
    }

    /**
     * Records that the process crashed or shut down. Called by the test that stopped it. Only {@link #begin} may
     * follow.
     */
    public void fail() {
        add(EventKind.FAIL).put(current);
    }

    /** Records that faults have ended, the configuration is stable and the ring is idle. Called by the test harness. */
    public void settled() {
        add(EventKind.SETTLED);
    }

    /**
     * Records whether the process reports its current or an earlier regular configuration as quorate.
     *
     * @param override whether an operator forced the result, for example by lowering the expected votes
     */
    public void quorum(final int rep, final long seq, final boolean quorate, final boolean override) {
        add(EventKind.QUORUM).put(ring(rep, seq)).put(quorate).put(override);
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
     */
    public void token(final int rep, final long ringSeq, final long tokenSeq, final long seq, final long aru) {
        add(EventKind.TOKEN)
                .put(ring(rep, ringSeq))
                .put(tokenSeq & LOW)
                .put(seq & LOW)
                .put(aru & LOW);
    }

    /** Records that the token is forwarded after this visit's sends. Token retransmissions are not recorded. */
    public void passToken(final int rep, final long ringSeq, final long tokenSeq, final long seq, final long aru) {
        add(EventKind.PASS)
                .put(ring(rep, ringSeq))
                .put(tokenSeq & LOW)
                .put(seq & LOW)
                .put(aru & LOW);
    }

    /** Records the retransmission of any process's message. The parameters are as in {@link #deliver}. */
    public void retransmit(
            final int origin,
            final int epoch,
            final long counter,
            final int rep,
            final long ringSeq,
            final long seq,
            final long hash) {
        add(EventKind.REPEAT).put(origin & LOW).put(tag(epoch, counter));
        put(ring(rep, ringSeq)).put(seq & LOW).put(hash);
    }

    /** Records that a retransmit request for one message is added to the token. */
    public void requestRetransmit(final int rep, final long ringSeq, final long seq, final long ownAru) {
        add(EventKind.ASK).put(ring(rep, ringSeq)).put(seq & LOW).put(ownAru & LOW);
    }

    /**
     * Records the flow control limits, once per incarnation: the maximum number of new and retransmitted messages per
     * token rotation and per visit.
     */
    public void limits(final int rotation, final int visit) {
        add(EventKind.LIMITS).put(rotation).put(visit);
    }

    /** Records a client's successful call to join a group. */
    public void join(final int group) {
        add(EventKind.JOIN).put(group);
    }

    /** Records a client's call to leave its group. Use {@link #end} if it exited without leaving. */
    public void leave(final int group) {
        add(EventKind.LEAVE).put(group);
    }

    /** Records that the client's process exited. Use {@link #fail} if its node failed. */
    public void end() {
        add(EventKind.END);
    }

    /**
     * Records a change of a group's membership.
     *
     * @param rep with {@code ringSeq}, the node's ring at that time; both are 0 if it is unknown
     * @param members the ids from {@link MemberIds#id}, in callback order
     * @param left the ids from {@link MemberIds#withReason}, in callback order, as for {@code joined}
     */
    public void view(
            final int group,
            final int rep,
            final long ringSeq,
            final long[] members,
            final long[] left,
            final long[] joined) {
        add(EventKind.VIEW).put(group).put(rep == 0 && ringSeq == 0 ? Trace.NONE : ring(rep, ringSeq));
        put(list(members)).put(list(left)).put(list(joined));
    }

    /** Marks the next event as the first after nodes left and rejoined without the client being notified. */
    public void unreportedDeparture() {
        unreportedDeparture.set(size);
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
        incompleteFrom = Math.min(incompleteFrom, size);
    }

    /** Returns whether {@link #incomplete} marked this event or an earlier one. */
    boolean isIncomplete(final int event) {
        return incompleteFrom <= event;
    }

    /** Records the ring change callback. */
    public void ringChange(final int rep, final long ringSeq, final int... nodes) {
        add(EventKind.RINGCHANGE).put(ring(rep, ringSeq)).put(list(nodes));
    }

    /** Records a notification from the quorum service. */
    public void quorumRing(final int rep, final long ringSeq) {
        add(EventKind.QUORUMRING).put(ring(rep, ringSeq));
    }

    /**
     * Records that the engine accepted a send.
     *
     * @param counter identifies the message among this client's messages
     * @param synchronising whether the node's services are still synchronizing with the other members
     */
    public void accepted(final int group, final long counter, final long hash, final boolean synchronising) {
        add(EventKind.ACCEPTED)
                .put(group)
                .put(id)
                .put(tag(0, counter))
                .put(hash)
                .put(synchronising);
    }

    /** Records that the engine rejected a send. */
    public void refused(final int group, final boolean synchronising) {
        add(EventKind.REFUSED).put(group).put(synchronising);
    }

    /** Records the delivery of a group message, with the counter and hash that its sender recorded. */
    public void deliverToClient(final int group, final int nodeId, final int pid, final long counter, final long hash) {
        add(EventKind.GOT)
                .put(group)
                .put(MemberIds.id(nodeId, pid))
                .put(tag(0, counter))
                .put(hash);
    }

    static long tag(final int epoch, final long counter) {
        return (long) epoch << COUNTER_BITS | counter;
    }

    static int epochOf(final long tag) {
        return (int) (tag >>> COUNTER_BITS);
    }

    static long counterOf(final long tag) {
        return tag & (1L << COUNTER_BITS) - 1;
    }

    private ProcessTrace add(final EventKind kind) {
        return add(kind, incarnation, index++);
    }

    /** Begins an event. Its fields follow by {@link #put}, in the order of its kind. */
    ProcessTrace add(final EventKind kind, final int eventIncarnation, final int eventIndex) {
        cursor = size++ * WORDS;
        if (cursor == words.length) {
            words = Arrays.copyOf(words, 2 * cursor);
        }
        return put(kind.ordinal()).put((long) eventIncarnation << 32 | eventIndex);
    }

    ProcessTrace put(final long word) {
        words[cursor++] = word;
        return this;
    }

    private ProcessTrace put(final boolean flag) {
        return put(flag ? 1 : 0);
    }

    /** Returns a small, stable number for a ring, for use in message ids. */
    public int ring(final int rep, final long seq) {
        if (ring == Trace.NONE || rep != ringRep || seq != ringSeq) {
            ring = trace.number(ConfigurationId.regular(rep, seq));
            ringRep = rep;
            ringSeq = seq;
        }
        return ring;
    }

    private long list(final int[] members) {
        return list(Arrays.stream(members).mapToLong(Integer::toUnsignedLong).toArray());
    }

    /** Stores a list and returns the reference to put in an event's field. */
    long list(final long[] entries) {
        lists.add(Arrays.stream(entries).boxed().toList());
        return lists.size() - 1L;
    }

    public long id() {
        return id;
    }

    /** Returns the number of events. */
    public int size() {
        return size;
    }

    EventKind kind(final int event) {
        return KINDS[(int) words[event * WORDS]];
    }

    int incarnation(final int event) {
        return (int) (words[event * WORDS + 1] >>> 32);
    }

    int index(final int event) {
        return (int) words[event * WORDS + 1];
    }

    /** Returns the first word of a field. */
    long get(final int event, final TraceEventField field) {
        return words[event * WORDS + kind(event).slot(field)];
    }

    /** Returns the second word of a message id, which holds the epoch and counter. */
    long tag(final int event) {
        return words[event * WORDS + kind(event).slot(TraceEventField.M) + 1];
    }

    /** Returns a list-valued field. */
    List<Long> entries(final int event, final TraceEventField field) {
        return lists.get((int) get(event, field));
    }

    Trace trace() {
        return trace;
    }

    /** Formats an event as a line of a trace file. */
    String line(final int event) {
        return EventText.line(this, event);
    }
}
