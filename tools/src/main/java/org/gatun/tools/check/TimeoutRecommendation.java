package org.gatun.tools.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.config.model.TotemTunables;

/**
 * Timeouts recommended from a ring's past. They are raised only for what the ring has survived, and lowered only on request,
 * and no further than any known delay allows. Immutable.
 *
 * @param before the current timeouts
 * @param after the recommended timeouts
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
    /** With the consensus timeout, the ring then survives a stall that is 2.75 times as long. */
    private static final double STALL_MARGIN = 1.25;

    /**
     * What is known about a ring's delays, in milliseconds.
     *
     * @param p99Ms the 99th percentile of the rotation time
     * @param stallMs the longest stall that the ring has survived
     * @param delayMs the longest gap or pause of any kind, even if a node was excluded for it
     */
    public record Evidence(double p99Ms, double stallMs, double delayMs) {}

    /**
     * Computes the recommended timeouts.
     *
     * @param keys the keys of the running engine
     * @param mayLower whether a timeout below the current one may be recommended
     * @param minTokenMs the lower bound of the recommended token timeout
     * @param watchdog the upper bound; no change that exceeds it is recommended
     */
    public static TimeoutRecommendation of(
            final ConfigMap keys,
            final Evidence evidence,
            final boolean mayLower,
            final long minTokenMs,
            final Optional<WatchdogLimit> watchdog) {
        // The retransmit timeout is a fraction of the token timeout, and should exceed a normal rotation.
        final double forRotations = evidence.p99Ms
                * (keys.getU32(TotemTunables.EFFECTIVE_PREFIX + "token_retransmits_before_loss_const", 0) + 1);
        final FailureDetectionTimeouts before = FailureDetectionTimeouts.of(keys);
        final double forStalls = STALL_MARGIN * evidence.stallMs;
        // Two nodes may pause during one rotation.
        final double floor = mayLower
                ? Math.min((double) before.token(), 2 * Math.max(evidence.stallMs, evidence.delayMs))
                : (double) before.token();
        final double needed = Math.max(Math.max((double) minTokenMs, floor), Math.max(forRotations, forStalls));
        final long rounded = (long) Math.ceil(needed / STEP_MS) * STEP_MS;
        final FailureDetectionTimeouts wanted =
                derive(keys, needed > (double) before.token() ? rounded : Math.min(rounded, before.token()));
        final List<String> warnings = new ArrayList<>();
        if (watchdog.isPresent() && !watchdog.get().allows(before)) {
            warnings.add("the current timeouts exceed the watchdog limit");
        }
        if (watchdog.isPresent() && !watchdog.get().allows(wanted) && !wanted.equals(before)) {
            warnings.add("a token timeout of " + wanted.token() + " ms is needed, which exceeds the watchdog limit");
            // The limit never shortens a timeout that is already too short for the measured pauses.
            FailureDetectionTimeouts after = before;
            for (long token = (before.token() / STEP_MS + 1) * STEP_MS;
                    watchdog.get().allows(derive(keys, token));
                    token += STEP_MS) {
                after = derive(keys, token);
            }
            final String reason = "the watchdog allows no longer timeout";
            return new TimeoutRecommendation(
                    before, after, reason, obsolete(keys, after), watchdog, List.copyOf(warnings));
        }
        final String reason = needed == forStalls
                ? "covers the longest stall that the ring has survived, and a quarter more"
                : needed == floor
                        ? "tolerates twice the longest gap or pause in one token rotation"
                        : needed == forRotations
                                ? "avoids token retransmits at the measured p99 latency"
                                : "a shorter timeout would cover the measurements, but leave no margin for rare pauses";
        return new TimeoutRecommendation(
                before, wanted, reason, obsolete(keys, wanted), watchdog, List.copyOf(warnings));
    }

    private static List<String> obsolete(final ConfigMap keys, final FailureDetectionTimeouts after) {
        final FailureDetectionTimeouts before = FailureDetectionTimeouts.of(keys);
        return DERIVED.stream()
                .filter(name -> keys.getU32("totem." + name, 0) != 0)
                .filter(name ->
                        name.equals("consensus") ? after.consensus() != before.consensus() : !after.equals(before))
                .toList();
    }

    /** Returns the timeouts that go with a token timeout. Raising that never shortens an explicit consensus timeout. */
    private static FailureDetectionTimeouts derive(final ConfigMap keys, final long tokenMs) {
        final FailureDetectionTimeouts before = FailureDetectionTimeouts.of(keys);
        if (tokenMs == before.token()) {
            return before;
        }
        final ConfigMap changed = keys.copy();
        changed.put("totem.token", ConfigValue.ofU32(tokenMs));
        changed.put("totem.token_coefficient", ConfigValue.ofU32(0));
        DERIVED.forEach(name -> changed.delete("totem." + name));
        TotemTunables.of(changed, 1).publish(changed);
        final long consensusMs = FailureDetectionTimeouts.of(changed).consensus();
        return new FailureDetectionTimeouts(
                tokenMs, tokenMs > before.token() ? Math.max(consensusMs, before.consensus()) : consensusMs);
    }
}
