package org.gatun.tools.admin;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.gatun.client.CsException;
import org.gatun.engine.journal.JournalEntry;
import org.gatun.tools.check.HostPlatform;
import org.gatun.tools.check.SurvivedGaps;
import org.gatun.tools.check.TimeoutRecommendation;
import org.gatun.tools.check.WatchdogLimit;
import org.gatun.tools.cli.OptionTable;
import org.gatun.tools.cli.ToolFailure;
import org.gatun.tools.health.ClusterHealth;
import org.gatun.tools.health.QuorumRisk;
import org.gatun.tools.latency.LatencyProbe;
import org.gatun.tools.latency.LatencyResult;
import org.gatun.tools.latency.LatencySamples;
import org.gatun.tools.latency.ProbeSettings;
import org.gatun.tools.observe.EngineState;
import org.gatun.tools.text.Json;
import org.gatun.tools.why.MemberJournals;
import picocli.CommandLine.Command;

/** The {@code gatun advise} command, which recommends timeouts from the ring's past and its present latency. */
@Command(
        name = "advise",
        description = {
            "Proposes a token timeout that covers the longest stall that the ring has survived, and shows the resulting time to "
                    + "exclude a failed node. Changes nothing.",
            "Gatun members record the gaps between tokens from their start. With C corosync on this host, only the "
                    + "measurement of message latency counts, so run it under load.",
            "Proposes nothing while a node is missing, and no timeout that is too long for the watchdog of sbd or of Proxmox VE HA."
        })
public final class AdviseTool extends AdminTool {
    private static final int MAX_SECONDS = 7 * 24 * 3600;
    private static final int MAX_TOKEN_MS = 600_000;
    /** Weekly jobs, such as backups, are a common cause of pauses. */
    private static final Duration MIN_OBSERVED = Duration.ofDays(7);

    private static final int MAX_OBSERVED_S = 366 * 24 * 3600;
    /** With fewer messages, the 99th percentile is a single stall. */
    private static final int MIN_MESSAGES = 100;

    /** Outlasts the exclusion of a failed node with the default timeouts. */
    private static final Duration STALL_TIMEOUT = Duration.ofSeconds(15);

    private long seconds = 10;
    private long minTokenMs = TimeoutRecommendation.MIN_TOKEN_MS;
    private boolean wantsLower;
    private Duration minObserved = MIN_OBSERVED;
    private boolean isJson;
    private SurvivedGaps gaps;
    private Duration observed;
    private LatencySamples rotations;
    private boolean hasMembershipChanged;
    private double localPauseMs;
    private long recordedPauseMs;
    private long recordedStallMs;
    private long lostTokens;
    /** The configured nodes that were missing at the start or the end of the measurement. */
    private List<Integer> unseen;

    @Override
    void declareOptions(final OptionTable options) {
        options.value(
                "-s --seconds",
                "<seconds>",
                "Duration of the measurement. Default: 10.",
                text -> seconds = positive("--seconds", text, MAX_SECONDS));
        options.value(
                "-m --min-token",
                "<ms>",
                "Lower bound for the proposed token timeout, as a margin for rare pauses that the measurement misses. "
                        + "Default: 1000.",
                text -> minTokenMs = positive("--min-token", text, MAX_TOKEN_MS));
        options.flag(
                "--lower",
                "Also propose a timeout below the current one, if the ring's past allows it.",
                () -> wantsLower = true);
        options.value(
                "--min-observed",
                "<seconds>",
                "How long every member must have observed the ring for --lower. Default: 604800, one week.",
                text -> minObserved = Duration.ofSeconds(positive("--min-observed", text, MAX_OBSERVED_S)));
        options.flag("--json", "Print JSON.", () -> isJson = true);
    }

    @Override
    protected int run() throws CsException {
        final EngineState atStart = readEngine();
        if (ClusterHealth.of(atStart).isStalled()) {
            throw stalled();
        }
        if (!isJson) {
            output().line("Measuring for " + seconds + " s ...").flush();
        }
        final LatencyResult result = LatencyProbe.measure(
                endpoint(),
                ProbeSettings.alone(Duration.ofSeconds(seconds), STALL_TIMEOUT),
                atStart.isGatun(),
                () -> {});
        final EngineState engine = findEngine().orElseThrow(() -> new ToolFailure(name() + ": the engine has exited"));
        if (result.isStalled()) {
            throw stalled();
        }
        rotations = result.own();
        hasMembershipChanged = result.ringChanges() > 0;
        unseen = engine.nodes().keySet().stream()
                .filter(id ->
                        !atStart.members().contains(id) || !engine.members().contains(id))
                .toList();
        localPauseMs = longestPauseMs(engine);
        lostTokens = (long) engine.number("stats.srp.operational_token_lost");
        final List<JournalEntry> past = MemberJournals.collect(endpoint(), engine).stream()
                .flatMap(members -> members.journals().values().stream())
                .flatMap(journal -> journal.entries().stream())
                .toList();
        recordedPauseMs = past.stream()
                .mapToLong(entry -> entry.interruption().pauseMs())
                .max()
                .orElse(0);
        gaps = SurvivedGaps.collect(endpoint(), engine);
        recordedStallMs = SurvivedGaps.recordedStallMs(past);
        observed = engine.isGatun() ? Duration.ofMillis(gaps.observedMs()) : Duration.ofSeconds(seconds);
        final TimeoutRecommendation.Evidence evidence = new TimeoutRecommendation.Evidence(
                rotations.count() < MIN_MESSAGES ? 0 : rotations.percentileMs(99),
                // The probe's latency includes the pauses of this tool.
                engine.isGatun() ? (double) gaps.longestStallMs() : rotations.percentileMs(100),
                Math.max(
                        (double) Math.max(gaps.longestMs(), Math.max(recordedPauseMs, recordedStallMs)),
                        Math.max(rotations.percentileMs(100), localPauseMs)));
        final TimeoutRecommendation advice =
                TimeoutRecommendation.of(engine.keys(), evidence, mayLower(), minTokenMs, WatchdogLimit.detect());
        if (isJson) {
            output().line(json(engine, advice));
        } else {
            print(engine, advice);
        }
        return 0;
    }

    private ToolFailure stalled() {
        return new ToolFailure(name() + ": the ring has stalled; see gatun status");
    }

    private boolean mayLower() {
        return wantsLower && observed.compareTo(minObserved) >= 0;
    }

    private static String text(final Duration time) {
        return time.toDays() > 1
                ? time.toDays() + " days"
                : time.toHours() > 1
                        ? time.toHours() + " h"
                        : time.toMinutes() > 1 ? time.toMinutes() + " min" : time.toSeconds() + " s";
    }

    /** Explains why the timeouts should stay as they are. */
    private String unchanged(final TimeoutRecommendation advice) {
        if (wantsLower && !mayLower()) {
            return "No lower timeout is proposed until every member has observed the ring for " + text(minObserved)
                    + " (--min-observed).";
        }
        if (!advice.warnings().isEmpty()) {
            return wantsLower
                    ? "No timeout meets both requirements. Remove the cause of the delays, and measure again."
                    : "The watchdog allows no longer timeout. Remove the cause of any delays; --lower asks for a shorter one.";
        }
        return "The current timeouts cover what the ring has survived. "
                + (wantsLower ? "Its past allows no shorter ones." : "--lower asks for shorter ones.");
    }

    /** Returns the longest pause that the engine has recorded. C corosync records only those close to its token timeout. */
    private static double longestPauseMs(final EngineState engine) {
        return engine.statistics().keySet().stream()
                .filter(key -> key.startsWith("stats.schedmiss.") && key.endsWith(".delay"))
                .mapToDouble(engine::number)
                .reduce(engine.number("stats.engine.max_cycle_time_us") / 1000, Math::max);
    }

    private void print(final EngineState engine, final TimeoutRecommendation advice) {
        output().line(String.format(
                Locale.ROOT,
                "Ring:      median latency %.1f ms, p99 %.1f ms, max %.1f ms (%d messages, %d %s)",
                rotations.percentileMs(50),
                rotations.percentileMs(99),
                rotations.percentileMs(100),
                rotations.count(),
                engine.members().size(),
                engine.members().size() == 1 ? "node" : "nodes"));
        output().line(String.format(
                Locale.ROOT,
                "This node: longest duty cycle or logged pause %.1f ms, %d tokens lost",
                localPauseMs,
                lostTokens));
        output().line("Observed:  for " + text(observed)
                + (engine.isGatun()
                        ? "; the longest gap between tokens that the ring survived was " + gaps.longestMs() + " ms"
                                + (gaps.longestMs() > gaps.longestStallMs() ? " (a token hold or a merge)" : "")
                        : ", because C corosync records no gaps between tokens"));
        if (recordedStallMs > gaps.longestMs()) {
            output().line("History:   service stopped for " + recordedStallMs
                    + " ms without a change of members; see gatun why");
        }
        if (recordedPauseMs > gaps.longestMs()) {
            output().line("History:   a member paused for " + recordedPauseMs
                    + " ms; see gatun why. To cover that too, use --min-token");
        }
        output().line("Current:   " + advice.before());
        advice.watchdog().ifPresent(limit -> output().line("Watchdog:  " + limit.description()));
        advice.warnings().forEach(warning -> output().line("Warning:   " + warning));
        if (!unseen.isEmpty()) {
            output().line("No proposal, because the measurement did not cover "
                    + engine.labels(unseen)
                    + ". Measure again when all nodes are in the ring.");
            return;
        }
        if (hasMembershipChanged) {
            output().line("No proposal, because the membership changed during the measurement. Run it again.");
            return;
        }
        if (advice.after().equals(advice.before())) {
            output().line(unchanged(advice));
            return;
        }
        output().line("Proposed:  " + advice.after());
        output().line("           " + advice.reason());
        output().line("totem {")
                .line("    token: " + advice.after().token())
                .line("    token_coefficient: 0")
                .line("}");
        if (!advice.obsolete().isEmpty()) {
            output().line("Remove " + String.join(", ", advice.obsolete())
                    + ": these settings are derived from the token timeout.");
        }
        output().line(HostPlatform.LOCAL.editAdvice() + " Measure again after adding nodes.");
        new QuorumRisk(engine).ofReload().ifPresent(risk -> output().line("Warning:   " + risk));
    }

    private Json json(final EngineState engine, final TimeoutRecommendation advice) {
        final Json measured = new Json()
                .put("messages", rotations.count())
                .put("median_ms", rotations.percentileMs(50))
                .put("p99_ms", rotations.percentileMs(99))
                .put("longest_ms", rotations.percentileMs(100))
                .put("membership_changed", hasMembershipChanged)
                .put("longest_pause_here_ms", localPauseMs)
                .put("longest_recorded_pause_ms", recordedPauseMs)
                .put("observed_ms", observed.toMillis())
                .put("longest_token_gap_ms", gaps.longestMs())
                .put("longest_token_stall_ms", gaps.longestStallMs())
                .put("longest_recorded_stall_ms", recordedStallMs)
                .put("lost_tokens", lostTokens);
        final Json inForce = new Json()
                .put("token", advice.before().token())
                .put("consensus", advice.before().consensus())
                .put("failover_ms", advice.before().failoverMs());
        final Json proposed = new Json()
                .put("token", advice.after().token())
                .put("token_coefficient", 0)
                .put("consensus", advice.after().consensus())
                .put("failover_ms", advice.after().failoverMs())
                .put("reason", advice.reason())
                .put("remove", advice.obsolete())
                .put("quorum_warning", new QuorumRisk(engine).ofReload());
        return new Json()
                .put("measured", measured)
                .put("in_force", inForce)
                .put("unseen_nodes", unseen)
                .put("proposed", Optional.of(proposed).filter(_ -> unseen.isEmpty() && !hasMembershipChanged))
                .put("watchdog", advice.watchdog().map(WatchdogLimit::description))
                .put("warnings", advice.warnings());
    }
}
