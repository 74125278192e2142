package org.gatun.engine.totem.srp;

import java.lang.foreign.Arena;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.IntUnaryOperator;
import org.gatun.engine.totem.Capability;
import org.gatun.engine.totem.ExitNotice;
import org.gatun.engine.totem.TotemNetwork;

/**
 * What a ring takes besides its parameters.
 *
 * @param arena owns the ring's native memory; closed after the ring's last use
 * @param random gives a number from 0 to its argument, for the pause before joins, the incarnation number, and ring
 *     sequences that cannot be stored
 * @param firstSeq the sequence number before the first message of each ring; 0 on the wire that corosync speaks, other
 *     values let tests begin near the wrap and must be the same on all nodes
 * @param network looks after the links
 * @param capabilities the extensions that this node offers; with none, its frames are those of C corosync
 * @param exitNotice the notice that will be sent when this engine has exited, or {@code null} if none will be
 * @param onHeadStart called when messages have been delivered ahead of what the ring has to send, which takes long: the
 *     clients may use the time
 */
public record RingOptions(Arena arena, IntUnaryOperator random, int firstSeq, TotemNetwork network,
    Set<Capability> capabilities, ExitNotice exitNotice, Runnable onHeadStart) {
    /** Options with all capabilities, no exit notice of this node, and no network or client callbacks. */
    public RingOptions(final Arena arena, final IntUnaryOperator random, final int firstSeq) {
        this(arena, random, firstSeq, TotemNetwork.NONE, EnumSet.allOf(Capability.class), null, () -> { });
    }
}
