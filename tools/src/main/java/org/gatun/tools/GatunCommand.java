package org.gatun.tools;

import static org.gatun.tools.cli.Tool.C_PREFIX;

import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.gatun.engine.runtime.daemon.DaemonOptions;
import org.gatun.tools.admin.AdoptTool;
import org.gatun.tools.admin.AdviseTool;
import org.gatun.tools.admin.CheckTool;
import org.gatun.tools.admin.ExplainTool;
import org.gatun.tools.admin.LatencyTool;
import org.gatun.tools.admin.MetricsTool;
import org.gatun.tools.admin.ReportTool;
import org.gatun.tools.admin.StatusTool;
import org.gatun.tools.admin.TopTool;
import org.gatun.tools.admin.WhyTool;
import org.gatun.tools.cli.Tool;
import org.gatun.tools.corosync.BlackboxTool;
import org.gatun.tools.corosync.CfgTool;
import org.gatun.tools.corosync.CmapTool;
import org.gatun.tools.corosync.CpgTool;
import org.gatun.tools.corosync.KeygenTool;
import org.gatun.tools.corosync.NotifyTool;
import org.gatun.tools.corosync.QuorumTool;
import org.gatun.tools.corosync.XmlTool;
import org.gatun.tools.demo.Demo;
import org.gatun.tools.sam.SamCommand;
import org.gatun.tools.store.DevTool;
import org.gatun.tools.store.StoreCommand;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;

/** The {@code gatun} command, which is the entry point of every tool. */
@Command(
        name = "gatun",
        description = "The Corosync Cluster Engine for the JVM.",
        mixinStandardHelpOptions = true,
        subcommands = {
            HelpCommand.class,
            GatunCommand.VersionCommand.class,
            Demo.class,
            SamCommand.class,
            SwitchCommand.class,
            GatunCommand.CompletionCommand.class
        },
        footer = {
            "",
            "Run \"gatun COMMAND --help\" for the options of a command.",
            "The corosync tools are also available under their own names, such as corosync-cfgtool.",
            "If the engine sets gatun.ipc_name_suffix, set GATUN_IPC_NAME_SUFFIX to the same value."
        })
public final class GatunCommand {
    /** The tools that have a C corosync counterpart, by name. */
    private static final Map<String, Supplier<Tool>> COROSYNC_TOOLS = new TreeMap<>(Map.ofEntries(
            Map.entry("blackbox", BlackboxTool::new),
            Map.entry("cfgtool", CfgTool::new),
            Map.entry("cmapctl", CmapTool::new),
            Map.entry("cpgtool", CpgTool::new),
            Map.entry("keygen", KeygenTool::new),
            Map.entry("notifyd", NotifyTool::new),
            Map.entry("quorumtool", QuorumTool::new),
            Map.entry("xmlproc", XmlTool::new)));

    private static final Map<String, Supplier<Tool>> GATUN_TOOLS = new TreeMap<>(Map.ofEntries(
            Map.entry("adopt", AdoptTool::new),
            Map.entry("advise", AdviseTool::new),
            Map.entry("check", CheckTool::new),
            Map.entry("dev", DevTool::new),
            Map.entry("explain", ExplainTool::new),
            Map.entry("latency", LatencyTool::new),
            Map.entry("metrics", MetricsTool::new),
            Map.entry("report", ReportTool::new),
            Map.entry("status", StatusTool::new),
            Map.entry("top", TopTool::new),
            Map.entry("why", WhyTool::new)));

    private GatunCommand() {}

    /**
     * Runs one command and returns its exit status. The first argument may be a tool's corosync name, which messages
     * then use.
     */
    public static int execute(final String... args) {
        final String first = args.length == 0 ? "" : args[0];
        if (first.equals("version") && args.length == 1) {
            // Building the model of all commands would take several times as long as the JVM's start.
            new VersionCommand().run();
            return 0;
        }
        if (first.equals("store") && args.length > 1) {
            final Optional<Tool> storeTool = StoreCommand.find(args[1]);
            if (storeTool.isPresent()) {
                return storeTool.get().execute("gatun store " + args[1], Arrays.copyOfRange(args, 2, args.length));
            }
        }
        final boolean isCorosyncName = first.startsWith(C_PREFIX);
        final Supplier<Tool> tool = isCorosyncName
                ? COROSYNC_TOOLS.get(first.substring(C_PREFIX.length()))
                : COROSYNC_TOOLS.getOrDefault(first, GATUN_TOOLS.get(first));
        if (tool == null) {
            return executeWithPicocli(args);
        }
        // Builds only this tool's command model, which saves much of the startup time.
        final String[] rest = Arrays.copyOfRange(args, 1, args.length);
        return tool.get().execute(isCorosyncName ? first : "gatun " + first, rest);
    }

    /** Checks the command's name first, because picocli ignores an unknown one if {@code --help} follows. */
    private static int executeWithPicocli(final String... args) {
        final CommandLine gatun = fullCommandLine();
        CommandLine command = gatun;
        for (int i = 0; !command.getSubcommands().isEmpty(); i++) {
            if (i == args.length) {
                command.usage(System.out);
                return 0;
            }
            if (args[i].startsWith("-")) {
                break;
            }
            if (!command.getSubcommands().containsKey(args[i])) {
                return HelpCommand.reportUnknown(command, args[i]);
            }
            command = command.getSubcommands().get(args[i]);
        }
        return gatun.execute(args);
    }

    /** Returns true if C corosync has a tool of this name. */
    public static boolean isInCorosync(final String tool) {
        return COROSYNC_TOOLS.containsKey(tool);
    }

    /** Returns the command line with all subcommands. */
    public static CommandLine fullCommandLine() {
        // Everything after the first positional argument, or after --, belongs to the command that sam runs.
        final CommandLine line = new CommandLine(new GatunCommand()).setExpandAtFiles(false);
        line.getCommandSpec().version(version());
        line.getSubcommands().get("sam").setStopAtPositional(true);
        COROSYNC_TOOLS.forEach(
                (name, tool) -> line.addSubcommand(name, tool.get().commandLine(name)));
        GATUN_TOOLS.forEach((name, tool) -> line.addSubcommand(name, tool.get().commandLine(name)));
        line.addSubcommand(StoreCommand.commandLine());
        HelpCommand.install(line);
        return line;
    }

    /** Returns a command's description up to the first full stop or colon. */
    public static String summary(final CommandSpec command) {
        return command.usageMessage().description()[0].replaceFirst("[.:]( .*)?$", "");
    }

    private static String version() {
        return "gatun " + DaemonOptions.version() + "\nJava runtime " + Runtime.version() + " ("
                + System.getProperty("java.vendor") + ")";
    }

    /** The {@code gatun version} command. */
    @Command(name = "version", description = "Prints the versions of Gatun and of its bundled Java runtime.")
    static final class VersionCommand implements Runnable {
        @Override
        public void run() {
            System.out.println(version());
        }
    }

    /** The {@code gatun completion} command, which prints a shell completion script. */
    @Command(name = "completion", description = "Prints a completion script for bash and zsh.")
    static final class CompletionCommand implements Runnable {
        @Override
        public void run() {
            System.out.println(AutoComplete.bash("gatun", fullCommandLine()));
            COROSYNC_TOOLS.forEach((name, tool) -> System.out.println(
                    AutoComplete.bash(C_PREFIX + name, tool.get().commandLine(C_PREFIX + name))));
        }
    }
}
