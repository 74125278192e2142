package org.gatun.tools.admin;

import java.nio.file.Path;
import org.gatun.client.CsException;
import org.gatun.engine.config.HostResolver;
import org.gatun.engine.runtime.daemon.DaemonOptions;
import org.gatun.tools.check.CheckFinding;
import org.gatun.tools.check.HostPlatform;
import org.gatun.tools.check.MigrationCheck;
import org.gatun.tools.check.MigrationHostState;
import org.gatun.tools.cli.OptionTable;
import org.gatun.tools.text.Json;
import picocli.CommandLine.Command;

/**
 * The {@code gatun adopt} command, which checks whether a C corosync node is ready to migrate to Gatun.
 */
@Command(
        name = "adopt",
        description = {
            "Checks whether this node can migrate from C corosync to Gatun now. Lists what this cluster gains, and its limits. "
                    + "Changes nothing: gatun switch runs this check and then migrates the node.",
            "The exit status is 0 if the node is ready to migrate, otherwise 1."
        })
public final class AdoptTool extends AdminTool {
    private boolean isJson;
    private Path file = DaemonOptions.DEFAULT_FILE;

    @Override
    void declareOptions(final OptionTable options) {
        options.flag("--json", "Print JSON.", () -> isJson = true);
        options.operands(
                "<file>",
                1,
                "The corosync.conf of this node. Default: this host's configuration file.",
                name -> file = Path.of(name));
    }

    @Override
    protected int run() throws CsException {
        final MigrationCheck check =
                MigrationCheck.of(file, findEngine(), HostResolver.ofSystem(), MigrationHostState.inspect(endpoint()));
        if (isJson) {
            output().line(new Json()
                    .put("ready", check.isReady())
                    .put("findings", check.findings().stream().map(CheckFinding::json)));
        } else {
            final String summary = check.isGatun()
                    ? "This node runs Gatun"
                    : check.isReady() ? "This node can migrate to Gatun" : "This node should not migrate to Gatun yet";
            print(summary, summary + ':', check.findings());
            HostPlatform.LOCAL.restartAdvice().ifPresent(output()::line);
        }
        return check.isReady() ? 0 : 1;
    }
}
