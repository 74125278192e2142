package org.gatun.tools.admin;

import java.util.List;
import java.util.Locale;
import org.gatun.client.CsException;
import org.gatun.engine.service.history.RingChange;
import org.gatun.tools.check.HostPlatform;
import org.gatun.tools.check.RingLatencyProbe;
import org.gatun.tools.check.RunningEngineSnapshot;
import org.gatun.tools.check.TimeoutRecommendation;
import org.gatun.tools.check.WatchdogLimit;
import org.gatun.tools.cli.OptionTable;
import org.gatun.tools.cli.ToolFailure;
import org.gatun.tools.text.Json;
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
            "Proposes no timeout that is too long for the watchdog of sbd or of Proxmox VE HA."
        })
public final class AdviseTool extends AdminTool {
    private static final int MAX_SECONDS = 7 * 24 * 3600;
    private static final int MAX_TOKEN_MS = 600_000;
    private long seconds = 10;
    private long minTokenMs = TimeoutRecommendation.MIN_TOKEN_MS;
    private boolean isJson;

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
        final RingLatencyProbe.Rotations rotations = RingLatencyProbe.measure(responsiveEndpoint(), seconds);
        final RunningEngineSnapshot engine = RunningEngineSnapshot.query(endpoint())
                .orElseThrow(() -> new ToolFailure(name() + ": the engine has exited"));
        final long recordedPauseMs = MemberHistories.collect(endpoint()).stream()
                .flatMap(histories -> histories.changes().values().stream())
                .flatMap(List::stream)
                .mapToLong(RingChange::pauseMs)
                .max()
                .orElse(0);
        final double pauseMs = Math.max((double) recordedPauseMs, Math.max(rotations.maxMs(), engine.longestPauseMs()));
        final TimeoutRecommendation advice =
                TimeoutRecommendation.of(engine.keys(), rotations.p99Ms(), pauseMs, minTokenMs, WatchdogLimit.detect());
        if (isJson) {
            output().line(json(rotations, engine, recordedPauseMs, advice));
        } else {
            print(rotations, engine, recordedPauseMs, advice);
        }
        return 0;
    }

    private void print(
            final RingLatencyProbe.Rotations rotations,
            final RunningEngineSnapshot engine,
            final long recordedPauseMs,
            final TimeoutRecommendation advice) {
        output().line(String.format(
                Locale.ROOT,
                "Ring:      median latency %.1f ms, p99 %.1f ms, max %.1f ms (%d messages, %d nodes)",
                rotations.medianMs(),
                rotations.p99Ms(),
                rotations.maxMs(),
                rotations.messages(),
                engine.memberCount()));
        output().line(String.format(
                Locale.ROOT,
                "This node: longest pause %.1f ms, %d tokens lost since startup",
                engine.longestPauseMs(),
                engine.lostTokens()));
        if (recordedPauseMs > 0) {
            output().line("History:   a member paused for " + recordedPauseMs + " ms; see gatun why");
        }
        if (rotations.membershipChanged()) {
            output().line("           The membership changed during the measurement. Run it again.");
        }
        output().line("Current:   " + advice.before());
        advice.watchdog().ifPresent(limit -> output().line("Watchdog:  " + limit.description()));
        advice.warnings().forEach(warning -> output().line("Warning:   " + warning));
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

    private static Json json(
            final RingLatencyProbe.Rotations rotations,
            final RunningEngineSnapshot engine,
            final long recordedPauseMs,
            final TimeoutRecommendation advice) {
        final Json measured = new Json()
                .put("messages", rotations.messages())
                .put("median_ms", rotations.medianMs())
                .put("p99_ms", rotations.p99Ms())
                .put("longest_ms", rotations.maxMs())
                .put("membership_changed", rotations.membershipChanged())
                .put("longest_pause_here_ms", engine.longestPauseMs())
                .put("longest_recorded_pause_ms", recordedPauseMs)
                .put("lost_tokens", engine.lostTokens());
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
                .put("proposed", proposed)
                .put("watchdog", advice.watchdog().map(WatchdogLimit::description))
                .put("warnings", advice.warnings());
    }
}
