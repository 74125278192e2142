package org.gatun.tools.admin;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.gatun.client.CsException;
import org.gatun.engine.service.journal.RingChange;
import org.gatun.tools.check.HostPlatform;
import org.gatun.tools.check.RingLatencyProbe;
import org.gatun.tools.check.TimeoutRecommendation;
import org.gatun.tools.check.WatchdogLimit;
import org.gatun.tools.cli.OptionTable;
import org.gatun.tools.cli.ToolFailure;
import org.gatun.tools.observe.EngineState;
import org.gatun.tools.text.Json;
import org.gatun.tools.text.TerminalText;
import org.gatun.tools.why.MemberHistories;
import picocli.CommandLine.Command;

/** The {@code gatun advise} command, which recommends timeouts based on measured ring latency and node pauses. */
@Command(
        name = "advise",
        description = {
            "Measures message latency and process pauses, then proposes a token timeout and shows the resulting time to "
                    + "exclude a failed node. Changes nothing.",
            "Includes the pauses that Gatun members have recorded with membership changes. Shorter pauses on other nodes "
                    + "are detected only during the measurement, so run it while they are under load.",
            "Proposes nothing while a node is missing, and no timeout that is too long for the watchdog of sbd or of Proxmox VE HA."
        })
public final class AdviseTool extends AdminTool {
    private static final int MAX_SECONDS = 7 * 24 * 3600;
    private static final int MAX_TOKEN_MS = 600_000;
    private long seconds = 10;
    private long minTokenMs = TimeoutRecommendation.MIN_TOKEN_MS;
    private boolean isJson;
    private RingLatencyProbe.Rotations rotations;
    private double localPauseMs;
    private long recordedPauseMs;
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
        options.flag("--json", "Print JSON.", () -> isJson = true);
    }

    @Override
    protected int run() throws CsException {
        if (!isJson) {
            output().line("Measuring for " + seconds + " s ...").flush();
        }
        final EngineState atStart = readEngine();
        rotations = RingLatencyProbe.measure(endpoint(), seconds);
        final EngineState engine = findEngine().orElseThrow(() -> new ToolFailure(name() + ": the engine has exited"));
        unseen = engine.nodes().keySet().stream()
                .filter(id ->
                        !atStart.members().contains(id) || !engine.members().contains(id))
                .toList();
        localPauseMs = longestPauseMs(engine);
        lostTokens = (long) engine.number("stats.srp.operational_token_lost");
        recordedPauseMs = MemberHistories.collect(endpoint(), engine.members()).stream()
                .flatMap(histories -> histories.changes().values().stream())
                .flatMap(List::stream)
                .mapToLong(RingChange::pauseMs)
                .max()
                .orElse(0);
        final double pauseMs = Math.max((double) recordedPauseMs, Math.max(rotations.maxMs(), localPauseMs));
        final TimeoutRecommendation advice =
                TimeoutRecommendation.of(engine.keys(), rotations.p99Ms(), pauseMs, minTokenMs, WatchdogLimit.detect());
        if (isJson) {
            output().line(json(advice));
        } else {
            print(engine, advice);
        }
        return 0;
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
                "Ring:      median latency %.1f ms, p99 %.1f ms, max %.1f ms (%d messages, %d nodes)",
                rotations.medianMs(),
                rotations.p99Ms(),
                rotations.maxMs(),
                rotations.messages(),
                engine.members().size()));
        output().line(String.format(
                Locale.ROOT,
                "This node: longest pause %.1f ms, %d tokens lost since startup",
                localPauseMs,
                lostTokens));
        if (recordedPauseMs > 0) {
            output().line("History:   a member paused for " + recordedPauseMs + " ms; see gatun why");
        }
        if (rotations.membershipChanged()) {
            output().line("           The membership changed during the measurement. Run it again.");
        }
        output().line("Current:   " + advice.before());
        advice.watchdog().ifPresent(limit -> output().line("Watchdog:  " + limit.description()));
        advice.warnings().forEach(warning -> output().line("Warning:   " + warning));
        if (!unseen.isEmpty()) {
            output().line("No proposal, because the measurement did not cover "
                    + TerminalText.someOf(unseen.stream().map(engine::label).toList())
                    + ". Measure again when all nodes are in the ring.");
            return;
        }
        if (advice.after().equals(advice.before())) {
            output().line(
                            advice.warnings().isEmpty()
                                    ? "The current timeouts need no change."
                                    : "No timeout meets both requirements. Remove the cause of the delays, and measure again.");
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
    }

    private Json json(final TimeoutRecommendation advice) {
        final Json measured = new Json()
                .put("messages", rotations.messages())
                .put("median_ms", rotations.medianMs())
                .put("p99_ms", rotations.p99Ms())
                .put("longest_ms", rotations.maxMs())
                .put("membership_changed", rotations.membershipChanged())
                .put("longest_pause_here_ms", localPauseMs)
                .put("longest_recorded_pause_ms", recordedPauseMs)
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
                .put("remove", advice.obsolete());
        return new Json()
                .put("measured", measured)
                .put("in_force", inForce)
                .put("unseen_nodes", unseen)
                .put("proposed", Optional.of(proposed).filter(_ -> unseen.isEmpty()))
                .put("watchdog", advice.watchdog().map(WatchdogLimit::description))
                .put("warnings", advice.warnings());
    }
}
