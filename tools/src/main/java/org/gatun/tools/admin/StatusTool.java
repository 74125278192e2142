package org.gatun.tools.admin;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.gatun.client.CsException;
import org.gatun.tools.cli.OptionTable;
import org.gatun.tools.health.ClusterHealth;
import org.gatun.tools.observe.EngineSnapshotReader;
import org.gatun.tools.observe.EngineState;
import org.gatun.tools.status.HostIdentity;
import org.gatun.tools.status.RecentChanges;
import org.gatun.tools.status.StatusJson;
import org.gatun.tools.status.StatusText;
import org.gatun.tools.top.Screen;
import picocli.CommandLine.Command;

/** The {@code gatun status} command, which reports the health of the cluster like a monitoring plugin. */
@Command(
        name = "status",
        description = {
            "Shows the health of the cluster through the local Gatun or corosync engine: "
                    + "its nodes, the links of all Gatun members, and the process groups.",
            "Exit status: 0 = OK, 1 = warning (reduced redundancy), 2 = critical (no quorum, or the engine is down or "
                    + "hung), 3 = unknown."
        })
public final class StatusTool extends AdminTool {
    private static final int MAX_TIMEOUT_S = 3600;

    private long timeoutS = 5;
    private boolean isJson;

    @Override
    void declareOptions(final OptionTable options) {
        options.flag("--json", "Print JSON.", () -> isJson = true);
        options.value(
                "-t --timeout",
                "<seconds>",
                "Time that the engine may take for each response, or twelve times that while it gets CPU time. "
                        + "Default: 5.",
                text -> timeoutS = positive("--timeout", text, MAX_TIMEOUT_S));
    }

    @Override
    protected int usageErrorStatus() {
        return ClusterHealth.Severity.UNKNOWN.exitStatus();
    }

    @Override
    protected int run() {
        try (EngineSnapshotReader reader = new EngineSnapshotReader(
                endpoint(), Duration.ofSeconds(timeoutS), EngineSnapshotReader.Extra.CLUSTER)) {
            final EngineState state = reader.read();
            final ClusterHealth health = ClusterHealth.of(state);
            final List<RecentChanges.Change> changes = RecentChanges.recorded(state);
            return report(
                    health,
                    isJson
                            ? List.of(StatusJson.of(health, state, changes, Map.of(), Instant.now()))
                            : StatusText.of(
                                    health, state, changes, Screen.size().width()));
        } catch (final CsException | RuntimeException e) {
            // An uncaught exception would exit with 1, which means a warning.
            final ClusterHealth health = ClusterHealth.ofFailure(e);
            final HostIdentity identity = HostIdentity.read("");
            return report(
                    health,
                    isJson
                            ? List.of(StatusJson.of(health, identity, Map.of(), Instant.now()))
                            : StatusText.of(health, identity));
        }
    }

    private int report(final ClusterHealth health, final List<String> lines) {
        lines.forEach(output()::line);
        return health.severity().exitStatus();
    }
}
