package org.gatun.sim.evs;

import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A configuration, as a check sees it. A regular one has an order of messages, whose positions are counted from the
 * lowest sequence number that any process mentions. Sequence numbers are compared by difference, so their starting
 * value and wraparound do not matter.
 */
final class Configuration {
    /** The maximum distance from a ring's first sequence number. One that is further away is invalid. */
    private static final int DISTANCE_MAX = 1 << 21;

    final ConfigurationId id;
    /** This configuration if it is regular, otherwise the preceding regular one. */
    final Configuration regular;
    /** The messages of the ring, by position. */
    final Map<Integer, Message> order = new HashMap<>();
    /** The positions of the skips in {@link #order}. */
    final BitSet skipped = new BitSet();
    /** The first announcement of each reserved sequence number. */
    final Map<Integer, TraceEvent> reservations = new HashMap<>();
    /** The first process's installation, or {@code null} if none has installed the configuration. */
    TraceEvent installation;

    private Integer firstSeq;
    private int lowestSeq;

    /** Creates a configuration. {@code before} is {@code null} unless it is transitional. */
    Configuration(final ConfigurationId id, final Configuration before) {
        this.id = id;
        regular = before == null ? this : before;
    }

    boolean isTransitional() {
        return id.transitional();
    }

    boolean isRepresentative(final ProcessId process) {
        return id.ring().representative() == process.nodeId();
    }

    /** Returns whether the ring sequence number is higher than that of another configuration. */
    boolean isAfter(final Configuration other) {
        return Long.compareUnsigned(id.ring().sequence(), other.id.ring().sequence()) > 0;
    }

    /** Returns the members according to the {@link #installation}, or none. */
    List<ProcessId> members() {
        return installation == null ? List.of() : installation.members;
    }

    /** Records the sequence number of a message, and returns whether it is plausible for this ring. */
    boolean mention(final int seq) {
        if (firstSeq == null) {
            firstSeq = seq;
            lowestSeq = seq;
        }
        if (Math.abs((long) (seq - firstSeq)) > DISTANCE_MAX) {
            return false;
        }
        lowestSeq += Math.min(0, seq - lowestSeq);
        return true;
    }

    /** Returns the position of a plausible sequence number. Call it after all have been recorded. */
    int positionOf(final int seq) {
        return seq - lowestSeq;
    }

    int seqAt(final int position) {
        return lowestSeq + position;
    }

    /** Returns the message at a position if its send is in the trace, otherwise {@code null}. */
    Message sentAt(final int position) {
        final Message message = order.get(position);
        return message == null || message.send == null ? null : message;
    }
}
