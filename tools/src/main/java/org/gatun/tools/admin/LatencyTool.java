package org.gatun.tools.admin;

import java.time.Duration;
import org.gatun.client.CsException;
import org.gatun.tools.cli.OptionTable;
import org.gatun.tools.cli.ToolFailure;
import org.gatun.tools.latency.LatencyProbe;
import org.gatun.tools.latency.LatencyReport;
import org.gatun.tools.latency.LatencyResult;
import org.gatun.tools.latency.ProbeSettings;
import org.gatun.tools.observe.EngineSnapshotReader;
import org.gatun.tools.observe.EngineState;
import org.gatun.tools.text.TerminalText;
import picocli.CommandLine.Command;

/** The {@code gatun latency} command, which measures a running ring from the nodes on which it is started. */
@Command(
        name = "latency",
        description = {
            "Measures the latency of messages on a running cluster, with Gatun or C corosync. Start it on each node; it "
                    + "waits for the others.",
            "Prints the time until this node receives its own message, and until another node's reply arrives, beside the "
                    + "average round trip of knet's pings.",
            "Messages have 64 bytes. The nodes share the rate, so the load does not grow with their number.",
            "Exit status: 0 = measured, 1 = the engine is down, the ring has stalled, or a node did not reply."
        })
public final class LatencyTool extends AdminTool {
    private static final int MAX_SECONDS = 600;
    private static final int MAX_WAIT_S = 300;
    /** At a lower rate, a large ring could be silent for so long that it seems stalled. */
    private static final int MIN_RATE = 10;

    private long seconds = 30;
    private long rate = 200;
    private long waitS = 30;
    private boolean isJson;

    @Override
    void declareOptions(final OptionTable options) {
        options.value(
                "-s --seconds",
                "<seconds>",
                "Duration of the measurement, at most " + MAX_SECONDS + ". Default: 30.",
                text -> seconds = positive("--seconds", text, MAX_SECONDS));
        options.value(
                "-r --rate",
                "<number>",
                "Requests per second from all nodes together, " + MIN_RATE + " to " + ProbeSettings.MAX_RATE
                        + ". Each gets one reply. Default: 200.",
                text -> rate = between("--rate", text, MIN_RATE, ProbeSettings.MAX_RATE));
        options.value(
                "-w --wait",
                "<seconds>",
                "How long to wait until the command runs on all nodes of the ring, at most " + MAX_WAIT_S
                        + ". Default: 30.",
                text -> waitS = between("--wait", text, 0, MAX_WAIT_S));
        options.flag("--json", "Print JSON.", () -> isJson = true);
    }

    @Override
    protected int run() throws CsException {
        final EngineState atStart = readEngine();
        if (waitS > 0 && atStart.members().size() > 1) {
            progress("Waiting up to " + waitS + " s for gatun latency on the other nodes ...");
        }
        final String measuring = "Measuring for " + seconds + " s, at " + rate + " requests a second in total ...";
        final LatencyResult result;
        try {
            result = LatencyProbe.measure(
                    endpoint(),
                    ProbeSettings.withPeers((int) rate, Duration.ofSeconds(waitS), Duration.ofSeconds(seconds)),
                    atStart.isGatun(),
                    () -> progress(measuring));
        } catch (final CsException e) {
            if (ToolFailure.isEngineDown(e)) {
                throw new ToolFailure(name() + ": the engine exited during the measurement");
            }
            throw e;
        }
        // Read Gatun's link report too: it has recent round trips, whereas the statistics average all since the start.
        final EngineState engine = atStart.isGatun() ? readEngine(EngineSnapshotReader.Extra.CLUSTER) : readEngine();
        final LatencyReport report = new LatencyReport(result, engine);
        if (isJson) {
            output().line(report.json().put("seconds", seconds).put("rate", rate));
        } else {
            report.table().forEach(output()::line);
            report.notes().stream()
                    .flatMap(note -> TerminalText.wrap(note, TerminalText.WIDTH))
                    .forEach(output()::line);
        }
        return result.isComplete() ? 0 : 1;
    }

    private void progress(final String line) {
        if (!isJson) {
            output().line(line).flush();
        }
    }
}
