package org.gatun.tools.check;

import java.util.List;
import org.gatun.engine.config.ConfigMap;
import org.gatun.engine.config.TotemTunables;
import org.gatun.engine.config.Value;

/**
 * Timers that fit what was measured. Immutable.
 *
 * @param before   those in force
 * @param after    those that are proposed; all but the token timeout follow from it
 * @param reason   what decides
 * @param obsolete keys of the {@code totem} section that would speak against it, without the name of the section
 */
public record TimerAdvice(Timers before, Timers after, String reason, List<String> obsolete) {
    /**
     * No measurement of some seconds sees what holds up a machine once a month: a backup, a move of a virtual machine.
     * It was corosync's default for many years, so it is known where it was too short.
     */
    public static final long LEAST_MS = 1000;

    private static final List<String> DERIVED = List.of("consensus", "hold", "token_retransmit");
    private static final int STEP_MS = 100;

    /**
     * Works out timers.
     *
     * @param keys    of the running engine
     * @param usualMs what nearly all rotations take at most
     * @param pauseMs the longest time for which a node was seen to stand still
     * @param leastMs a shorter token timeout is not proposed
     */
    public static TimerAdvice of(final ConfigMap keys, final double usualMs, final double pauseMs, final long leastMs) {
        // A token is sent again after its share of the timeout: one that is only as late as usual should not be.
        final double forRotations =
            usualMs * (keys.getU32(TotemTunables.IN_FORCE + "token_retransmits_before_loss_const", 0) + 1);
        // Two nodes may stand still in one rotation.
        final double forPauses = 2 * pauseMs;
        final double needed = Math.max(leastMs, Math.max(forRotations, forPauses));
        final ConfigMap changed = keys.copy();
        changed.put("totem.token", Value.ofU32((long)Math.ceil(needed / STEP_MS) * STEP_MS));
        changed.put("totem.token_coefficient", Value.ofU32(0));
        final List<String> obsolete = DERIVED.stream().filter(name -> changed.getU32("totem." + name, 0) != 0).toList();
        obsolete.forEach(name -> changed.delete("totem." + name));
        TotemTunables.of(changed, 1).publish(changed);
        final String reason = needed == forPauses ? "tolerates twice the longest measured pause in one token rotation"
            : needed == forRotations ? "avoids token retransmits at the measured p99 latency"
            : "a shorter timeout would cover the measurements, but leave no margin for rare pauses";
        return new TimerAdvice(Timers.of(keys), Timers.of(changed), reason, obsolete);
    }
}
