package org.gatun.tools;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Column;
import picocli.CommandLine.Help.TextTable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code gatun help} command, and the help that all commands share. Not thread-safe. */
@Command(name = "help", description = "Shows the help of a command.")
final class HelpCommand implements Callable<Integer> {
    /** The headings of {@code gatun --help} with their commands, the most frequently used first. */
    private static final List<Map.Entry<String, List<String>>> GROUPS = List.of(
            Map.entry(
                    "Monitor and diagnose", List.of("status", "top", "why", "explain", "latency", "metrics", "report")),
            Map.entry("Configure and migrate", List.of("check", "advise", "adopt", "switch")),
            Map.entry("Run and develop applications", List.of("store", "sam", "dev", "demo")),
            Map.entry(
                    "Corosync tools",
                    List.of("cfgtool", "quorumtool", "cmapctl", "cpgtool", "keygen", "blackbox", "notifyd", "xmlproc")),
            Map.entry("Other commands", List.of("help", "version", "completion")));

    private static final int NAME_WIDTH = 14;

    @Spec
    CommandSpec spec;

    @Parameters(paramLabel = "<command>", description = "A command, such as \"status\" or \"store get\".")
    List<String> names = new ArrayList<>();

    @Override
    public Integer call() {
        CommandLine command = spec.root().commandLine();
        for (final String name : names) {
            if (!command.getSubcommands().containsKey(name)) {
                return reportUnknown(command, name);
            }
            command = command.getSubcommands().get(name);
        }
        command.usage(System.out);
        return ExitCode.OK;
    }

    /** Reports that {@code parent} has no such subcommand, and returns the exit status. */
    static int reportUnknown(final CommandLine parent, final String name) {
        final String parentName = parent.getCommandSpec().qualifiedName();
        System.err.println(parentName + ": unknown command '" + name + "'; see " + parentName + " --help");
        return ExitCode.USAGE;
    }

    /** Groups the list of subcommands, and adds the help option to those that do not inherit it from {@code Tool}. */
    static void install(final CommandLine gatun) {
        gatun.getCommandSpec().usageMessage().commandListHeading("");
        gatun.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, HelpCommand::listGroups);
        for (final CommandLine command : gatun.getSubcommands().values()) {
            final CommandSpec model = command.getCommandSpec();
            if (model.findOption("--help") == null) {
                model.addOption(OptionSpec.builder("-h", "--help")
                        .usageHelp(true)
                        .description("Show this help.")
                        .build());
            }
        }
    }

    private static String listGroups(final Help help) {
        final CommandSpec gatun = help.commandSpec();
        final StringBuilder text = new StringBuilder();
        for (final Map.Entry<String, List<String>> group : GROUPS) {
            final TextTable table = TextTable.forColumns(
                    help.colorScheme(),
                    new Column(NAME_WIDTH, 2, Column.Overflow.SPAN),
                    new Column(gatun.usageMessage().width() - NAME_WIDTH, 0, Column.Overflow.WRAP));
            table.indentWrappedLines = 0;
            for (final String name : group.getValue()) {
                table.addRowValues(
                        name, GatunCommand.summary(gatun.subcommands().get(name).getCommandSpec()));
            }
            text.append('\n').append(group.getKey()).append(":\n").append(table);
        }
        return text.toString();
    }
}
