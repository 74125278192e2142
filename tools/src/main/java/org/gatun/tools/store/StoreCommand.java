package org.gatun.tools.store;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.gatun.tools.cli.Tool;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The {@code gatun store} command, which selects one of its tools. */
@Command(
        name = "store",
        description = {
            "Runs and administers a replicated key-value store with locks.",
            "Run \"gatun store serve NAME\" on each node, and then \"gatun store create NAME\" on one. Each command has --help."
        },
        exitCodeListHeading = "%nExit status, except of the command status:%n",
        exitCodeList = {
            "0:Success.",
            "1:Failure.",
            "2:The command line is invalid.",
            "3:The key or session does not exist, or the condition is false.",
            "4:Timeout. A change may still take effect."
        })
public final class StoreCommand {
    private static final List<Map.Entry<String, Supplier<Tool>>> TOOLS = List.of(
            Map.entry("serve", ServeTool::new),
            Map.entry("create", MaintenanceTools.Create::new),
            Map.entry("status", StoreStatusTool::new),
            Map.entry("get", KeyTools.Get::new),
            Map.entry("put", KeyTools.Put::new),
            Map.entry("delete", KeyTools.Delete::new),
            Map.entry("list", KeyTools.ListKeys::new),
            Map.entry("locks", SessionTools.Locks::new),
            Map.entry("sessions", SessionTools.Sessions::new),
            Map.entry("revoke", SessionTools.Revoke::new),
            Map.entry("backup", MaintenanceTools.Backup::new),
            Map.entry("restore", MaintenanceTools.Restore::new),
            Map.entry("recover", MaintenanceTools.Recover::new),
            Map.entry("voters", MaintenanceTools.Voters::new));

    private StoreCommand() {}

    /** Returns a new instance of the tool with this name, if there is one. */
    public static Optional<Tool> find(final String name) {
        return TOOLS.stream()
                .filter(tool -> tool.getKey().equals(name))
                .findFirst()
                .map(tool -> tool.getValue().get());
    }

    /** Returns the model for help, man pages and shell completion. */
    public static CommandLine commandLine() {
        final CommandLine line = new CommandLine(new StoreCommand());
        TOOLS.forEach(tool -> line.addSubcommand(tool.getValue().get().commandLine(tool.getKey())));
        return line;
    }
}
