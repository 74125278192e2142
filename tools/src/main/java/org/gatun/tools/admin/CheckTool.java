package org.gatun.tools.admin;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.gatun.client.CsException;
import org.gatun.engine.config.HostResolver;
import org.gatun.engine.runtime.daemon.DaemonOptions;
import org.gatun.tools.check.CheckFinding;
import org.gatun.tools.check.ConfigurationCheck;
import org.gatun.tools.cli.OptionTable;
import org.gatun.tools.observe.EngineState;
import org.gatun.tools.text.Json;
import picocli.CommandLine.Command;

/**
 * The {@code gatun check} command, which compares the configuration files of several nodes with each other and with the
 * running engine.
 */
@Command(
        name = "check",
        description = {
            "Compares the configuration files and authentication keys of several nodes. Shows what reloading the first "
                    + "file would change in the local engine, and what that would disrupt. Changes nothing.",
            "The exit status is 0 if there are no errors or warnings, otherwise 1."
        })
public final class CheckTool extends AdminTool {
    private boolean isJson;
    private final List<Path> files = new ArrayList<>();

    @Override
    void declareOptions(final OptionTable options) {
        options.flag("--json", "Print JSON.", () -> isJson = true);
        options.operands(
                "<file>",
                OptionTable.UNLIMITED,
                "A node's corosync.conf, or the directory that contains it. The key file is looked up by name in the "
                        + "same directory. Default: this host's configuration file.",
                file -> files.add(Path.of(file)));
    }

    @Override
    protected int run() throws CsException {
        if (files.isEmpty()) {
            files.add(DaemonOptions.DEFAULT_FILE);
        }
        final Optional<EngineState> engine = findEngine();
        final ConfigurationCheck check = ConfigurationCheck.of(files, engine, HostResolver.ofSystem());
        if (isJson) {
            output().line(new Json()
                    .put("files", check.files().stream().map(CheckFinding::json))
                    .put("reload", check.reload().map(found -> found.stream().map(CheckFinding::json))));
        } else {
            print(check);
        }
        return check.isGood() ? 0 : 1;
    }

    private void print(final ConfigurationCheck check) {
        final String subject = files.size() == 1 ? files.getFirst().toString() : files.size() + " files";
        print(subject + (files.size() == 1 ? " is valid" : " are valid and consistent"), subject + ':', check.files());
        if (check.reload().isPresent()) {
            print(
                    "A reload of " + files.getFirst() + " would change nothing on this node",
                    "A reload of " + files.getFirst() + " on this node:",
                    check.reload().get());
        } else {
            output().line("No engine is running on this host; skipping the reload preview");
        }
    }
}
