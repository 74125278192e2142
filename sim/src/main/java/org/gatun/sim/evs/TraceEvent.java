package org.gatun.sim.evs;

import java.util.List;

/** One event of a trace, with what a check has derived about it. Not thread-safe. */
public final class TraceEvent {
    final ProcessHistory process;
    /** The position among the events of the process, across its incarnations. */
    final int position;

    final EventKind kind;
    /** The message that the event refers to, or {@code null}. */
    Message message;
    /** The view that the event delivers, or {@code null}. */
    ViewId view;
    /** For a delivery, the length of the gap-free prefix of the ring's order that had been delivered before. */
    int prefixBefore;

    /** What identifies a view at all clients: its content, and how many identical views the client had before it. */
    record ViewId(long group, Configuration ring, List<Long> members, List<Long> left, List<Long> joined, int before) {}

    TraceEvent(final ProcessHistory process, final int position) {
        this.process = process;
        this.position = position;
        kind = process.trace.kind(position);
    }

    /** Returns the id of the event's process; see {@link MemberIds}. */
    public long processId() {
        return process.id;
    }

    /** Returns the number of events that the process recorded before this one. */
    public int position() {
        return position;
    }

    /** Formats the event as a line of a trace file. */
    public String line() {
        return process.trace.line(position);
    }

    long get(final TraceEventField field) {
        return process.trace.get(position, field);
    }

    boolean isSet(final TraceEventField field) {
        return get(field) == 1;
    }

    /** Returns the configuration in a field, or {@code null} if it has none. */
    Configuration configuration(final TraceEventField field) {
        return process.index.configuration((int) get(field));
    }

    /** Returns the configuration that the event installs or occurs in, or {@code null}. */
    Configuration configuration() {
        return configuration(kind == EventKind.CONF ? TraceEventField.ID : TraceEventField.C);
    }

    Configuration ring() {
        return configuration(TraceEventField.RING);
    }

    int seq() {
        return (int) get(TraceEventField.SEQ);
    }

    int tokenSeq() {
        return (int) get(TraceEventField.TSEQ);
    }

    int aru() {
        return (int) get(TraceEventField.ARU);
    }

    long hash() {
        return get(TraceEventField.H);
    }

    List<Long> members() {
        return entries(TraceEventField.MEMBERS);
    }

    List<Long> left() {
        return entries(TraceEventField.LEFT);
    }

    List<Long> joined() {
        return entries(TraceEventField.JOINED);
    }

    List<Long> entries(final TraceEventField field) {
        return process.trace.entries(position, field);
    }

    /** Returns whether the event lists a node's ring process as a member. */
    boolean hasNode(final int nodeId) {
        return members().contains(MemberIds.id(nodeId, 0));
    }

    boolean isFirstDelivery() {
        return message != null && message.deliveryAt(process) == this;
    }

    ViewId viewId(final int before) {
        return new ViewId(get(TraceEventField.G), ring(), members(), left(), joined(), before);
    }
}
