package org.gatun.tools.check;

import java.util.List;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.config.model.TotemTunables;

/**
 * Timeouts recommended from latency and pause measurements. Immutable.
 *
 * @param before the current timeouts
 * @param after the recommended timeouts, all derived from the token timeout
 * @param reason the factor that determined the recommendation
 * @param obsolete the keys to remove from the {@code totem} section because they would override derived values, without
 *     the section prefix
 */
public record TimeoutRecommendation(
        FailureDetectionTimeouts before, FailureDetectionTimeouts after, String reason, List<String> obsolete) {
    /**
     * Default lower bound of the recommended token timeout, in milliseconds. A short measurement misses rare stalls
     * such as backups or VM migrations. This was corosync's default for many years, so its limits are well known.
     */
    public static final long MIN_TOKEN_MS = 1000;

    private static final List<String> DERIVED = List.of("consensus", "hold", "token_retransmit");
    private static final int STEP_MS = 100;

    /**
     * Computes the recommended timeouts.
     *
     * @param keys the keys of the running engine
     * @param p99Ms the 99th percentile of the rotation time
     * @param pauseMs the longest observed pause of a node
     * @param minTokenMs the lower bound of the recommended token timeout
     */
    public static TimeoutRecommendation of(
            final ConfigMap keys, final double p99Ms, final double pauseMs, final long minTokenMs) {
        // The retransmit timeout is a fraction of the token timeout, and should exceed a normal rotation.
        final double forRotations =
                p99Ms * (keys.getU32(TotemTunables.EFFECTIVE_PREFIX + "token_retransmits_before_loss_const", 0) + 1);
        // Two nodes may pause during one rotation.
        final double forPauses = 2 * pauseMs;
        final double needed = Math.max((double) minTokenMs, Math.max(forRotations, forPauses));
        final ConfigMap changed = keys.copy();
        changed.put("totem.token", ConfigValue.ofU32((long) Math.ceil(needed / STEP_MS) * STEP_MS));
        changed.put("totem.token_coefficient", ConfigValue.ofU32(0));
        final List<String> obsolete = DERIVED.stream()
                .filter(name -> changed.getU32("totem." + name, 0) != 0)
                .toList();
        obsolete.forEach(name -> changed.delete("totem." + name));
        TotemTunables.of(changed, 1).publish(changed);
        final String reason = needed == forPauses
                ? "tolerates twice the longest measured pause in one token rotation"
                : needed == forRotations
                        ? "avoids token retransmits at the measured p99 latency"
                        : "a shorter timeout would cover the measurements, but leave no margin for rare pauses";
        return new TimeoutRecommendation(
                FailureDetectionTimeouts.of(keys), FailureDetectionTimeouts.of(changed), reason, obsolete);
    }
}
