package org.gatun.tools.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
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
 * @param watchdog the limit that was applied, if any
 * @param warnings the conflicts with the watchdog limit
 */
public record TimeoutRecommendation(
        FailureDetectionTimeouts before,
        FailureDetectionTimeouts after,
        String reason,
        List<String> obsolete,
        Optional<WatchdogLimit> watchdog,
        List<String> warnings) {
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
     * @param watchdog the upper bound; no change that exceeds it is recommended
     */
    public static TimeoutRecommendation of(
            final ConfigMap keys,
            final double p99Ms,
            final double pauseMs,
            final long minTokenMs,
            final Optional<WatchdogLimit> watchdog) {
        // The retransmit timeout is a fraction of the token timeout, and should exceed a normal rotation.
        final double forRotations =
                p99Ms * (keys.getU32(TotemTunables.EFFECTIVE_PREFIX + "token_retransmits_before_loss_const", 0) + 1);
        // Two nodes may pause during one rotation.
        final double forPauses = 2 * pauseMs;
        final double needed = Math.max((double) minTokenMs, Math.max(forRotations, forPauses));
        final FailureDetectionTimeouts before = FailureDetectionTimeouts.of(keys);
        final FailureDetectionTimeouts wanted = derive(keys, (long) Math.ceil(needed / STEP_MS) * STEP_MS);
        final List<String> obsolete = DERIVED.stream()
                .filter(name -> keys.getU32("totem." + name, 0) != 0)
                .toList();
        final List<String> warnings = new ArrayList<>();
        if (watchdog.isPresent() && !watchdog.get().allows(before)) {
            warnings.add("the current timeouts exceed the watchdog limit");
        }
        if (watchdog.isPresent() && !watchdog.get().allows(wanted)) {
            warnings.add("a token timeout of " + wanted.token() + " ms is needed, which exceeds the watchdog limit");
            // The limit never shortens a timeout that is already too short for the measured pauses.
            FailureDetectionTimeouts after = before;
            for (long token = (before.token() / STEP_MS + 1) * STEP_MS;
                    watchdog.get().allows(derive(keys, token));
                    token += STEP_MS) {
                after = derive(keys, token);
            }
            final List<String> removed = after.equals(before) ? List.of() : obsolete;
            final String reason = "the watchdog allows no longer timeout";
            return new TimeoutRecommendation(before, after, reason, removed, watchdog, List.copyOf(warnings));
        }
        final String reason = needed == forPauses
                ? "tolerates twice the longest measured pause in one token rotation"
                : needed == forRotations
                        ? "avoids token retransmits at the measured p99 latency"
                        : "a shorter timeout would cover the measurements, but leave no margin for rare pauses";
        return new TimeoutRecommendation(before, wanted, reason, obsolete, watchdog, List.copyOf(warnings));
    }

    /** Returns the timeouts that the engine derives from a token timeout. */
    private static FailureDetectionTimeouts derive(final ConfigMap keys, final long tokenMs) {
        final ConfigMap changed = keys.copy();
        changed.put("totem.token", ConfigValue.ofU32(tokenMs));
        changed.put("totem.token_coefficient", ConfigValue.ofU32(0));
        DERIVED.forEach(name -> changed.delete("totem." + name));
        TotemTunables.of(changed, 1).publish(changed);
        return FailureDetectionTimeouts.of(changed);
    }
}
