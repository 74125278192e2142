package org.gatun.engine.journal;

import java.util.ArrayList;
import java.util.List;
import org.gatun.engine.totem.RingId;

/**
 * How a new ring differs from the previous one. Immutable.
 *
 * @param before the previous ring that finished its synchronisation, or {@link RingId#NONE} after a start
 * @param joined the members that have come from another ring
 * @param announced the nodes that left with a leave message
 * @param exited the nodes that left with an exit notice
 * @param missing the nodes that left without either
 */
public record MembershipChange(
        RingId before,
        List<Integer> members,
        List<Integer> joined,
        List<Integer> announced,
        List<Integer> exited,
        List<Integer> missing) {
    static final MembershipChange NONE = after(RingId.NONE);

    /** Returns a change of which only the previous ring is known. */
    public static MembershipChange after(final RingId before) {
        return new MembershipChange(before, List.of(), List.of(), List.of(), List.of(), List.of());
    }

    /** Returns a new list of the nodes that left the previous ring, even if they have joined again. */
    public List<Integer> left() {
        final List<Integer> left = new ArrayList<>(announced);
        left.addAll(exited);
        left.addAll(missing);
        return left;
    }

    public boolean hasJoined() {
        return !joined.isEmpty();
    }

    public boolean hasMissing() {
        return !missing.isEmpty();
    }
}
