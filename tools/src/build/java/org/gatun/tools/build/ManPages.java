package org.gatun.tools.build;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import org.gatun.engine.config.KeySection;
import org.gatun.engine.runtime.DaemonOptions;
import org.gatun.tools.Gatun;
import org.gatun.tools.metrics.MetricsList;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Generates the man pages in the directory given as its argument. It writes one page per command from the
 * {@code --help} text, corosync.conf(5) from the engine's key list, and cmap_keys(7) from the key list and the
 * statistics.
 */
public final class ManPages {
    /** A usage width large enough that picocli wraps no lines. */
    private static final int WIDTH = 1000;

    private final Path directory;

    private ManPages(final Path directory) {
        this.directory = directory;
    }

    public static void main(final String[] args) throws IOException {
        final ManPages pages = new ManPages(Path.of(args[0]));
        pages.writeCommands();
        pages.writeKeys();
        pages.writeMaps();
    }

    private void writeCommands() throws IOException {
        final CommandSpec gatun = Gatun.fullCommandLine().getCommandSpec();
        final StringBuilder commands = new StringBuilder(".SH COMMANDS\n");
        // The set removes the duplicates caused by aliases.
        for (final CommandLine command : new LinkedHashSet<>(gatun.subcommands().values())) {
            final CommandSpec spec = command.getCommandSpec();
            final boolean isInCorosync = Gatun.isInCorosync(spec.name());
            commands.append(".TP\n.B ")
                    .append(text(spec.name()))
                    .append('\n')
                    .append(description(spec))
                    .append('\n');
            if (isInCorosync
                    || !spec.options().isEmpty()
                    || !spec.positionalParameters().isEmpty()) {
                final String name = (isInCorosync ? "corosync-" : "gatun-") + spec.name();
                final int section = isInCorosync ? 8 : 1;
                write(name, section, spec, "");
                commands.append("See\n.BR ")
                        .append(text(name))
                        .append(" (")
                        .append(section)
                        .append(").\n");
            }
        }
        write("gatun", 1, gatun, commands.toString());
    }

    private void write(final String name, final int section, final CommandSpec spec, final String more)
            throws IOException {
        final StringBuilder page =
                new StringBuilder(heading(name, section, spec.usageMessage().description()[0]));
        final String called = section == 1 ? name.replace("gatun-", "gatun ") : name;
        spec.usageMessage().width(WIDTH);
        final String synopsis = new Help(spec, Help.defaultColorScheme(Help.Ansi.OFF))
                .synopsis(0)
                .strip()
                .replaceAll("\\s+", " ");
        page.append(".SH SYNOPSIS\n.B ")
                .append(text(called))
                .append('\n')
                .append(text(synopsis.substring(
                                Math.min(synopsis.length(), spec.qualifiedName().length()))
                        .strip()))
                .append('\n')
                .append(".SH DESCRIPTION\n")
                .append(description(spec))
                .append('\n');
        final List<OptionSpec> options = new ArrayList<>(spec.options());
        options.removeIf(OptionSpec::hidden);
        options.sort(Comparator.comparing(option -> option.longestName().replaceFirst("^-+", "")));
        final List<ArgSpec> arguments = new ArrayList<>(spec.positionalParameters());
        arguments.removeIf(ArgSpec::hidden);
        arguments.addAll(options);
        if (!arguments.isEmpty()) {
            page.append(".SH OPTIONS\n");
        }
        for (final ArgSpec argument : arguments) {
            final String names = argument instanceof final OptionSpec option
                    ? "\\fB" + text(String.join(", ", option.names())) + "\\fP "
                    : "";
            final String label = argument.arity().max() == 0 ? "" : "\\fI" + text(argument.paramLabel()) + "\\fP";
            page.append(".TP\n")
                    .append((names + label).strip())
                    .append('\n')
                    .append(text(String.join(" ", argument.description())))
                    .append('\n');
        }
        page.append(more).append("""
            .SH ENVIRONMENT
            .TP
            .B GATUN_IPC_NAME_SUFFIX
            Selects one of several engines on this host. Must match the engine's \\fBgatun.ipc_name_suffix\\fP.
            .SH EXIT STATUS
            0 on success.
            .SH SEE ALSO
            .BR gatun (1),
            .BR gatund (8),
            .BR corosync.conf (5)
            """);
        put(name, section, page);
    }

    private static String description(final CommandSpec spec) {
        return text(String.join(" ", spec.usageMessage().description()));
    }

    private void writeKeys() throws IOException {
        final StringBuilder page =
                new StringBuilder(heading("corosync.conf", 5, "configuration of the cluster engine.")).append("""
            .SH DESCRIPTION
            .B /etc/corosync/corosync.conf
            consists of sections, which contain keys and nested sections:
            .PP
            .EX
            totem {
                version: 2
                cluster_name: example
            }
            .EE
            .PP
            A line that begins with # is a comment. Nothing may follow a value or a brace on the same line.
            .B gatund \\-t
            validates the file,
            .B gatun check
            compares it with the files of other nodes and shows what a reload would change, and
            .B corosync\\-cfgtool \\-R
            reloads the configuration on all nodes.
            """);
        for (final KeySection section : KeySection.all()) {
            page.append(".SH \"SECTION ")
                    .append(text(section.name()))
                    .append("\"\n")
                    .append(formatDescription(section.description()));
            for (final KeySection.Key key : section.keys()) {
                page.append(".TP\n\\fB")
                        .append(text(key.name()))
                        .append("\\fP: \\fI")
                        .append(text(key.values()))
                        .append("\\fP")
                        .append(key.defaultValue().isEmpty() ? "" : " (default: " + text(key.defaultValue()) + ")")
                        .append('\n')
                        .append(formatDescription(key.description()));
            }
        }
        page.append("""
            .SH FILES
            .TP
            .I /etc/corosync/authkey
            The key that all nodes share.
            .TP
            .I /etc/corosync/uidgid.d
            Additional files that contain sections named
            .BR uidgid .
            .SH SEE ALSO
            .BR gatund (8),
            .BR corosync\\-cfgtool (8),
            .BR corosync\\-keygen (8),
            .BR gatun\\-check (1),
            .BR gatun\\-advise (1)
            """);
        put("corosync.conf", 5, page);
    }

    private void writeMaps() throws IOException {
        final StringBuilder page = new StringBuilder(heading("cmap_keys", 7, "keys of a running cluster engine."));
        page.append("""
            .SH DESCRIPTION
            The engine has two key-value maps: icmap and stats.
            .B corosync\\-cmapctl
            reads and writes the first, or with
            .B \\-m stats
            the second. Applications track changes with libcmap.
            .SH CONFIGURATION
            The sections and keys of
            .BR corosync.conf (5).
            If a section can be repeated, an index follows its name.
            """);
        for (final KeySection section : KeySection.all()) {
            page.append(".TP\n.B ")
                    .append(text(section.name()))
                    .append(".*\n")
                    .append(formatDescription(section.description()));
        }
        page.append("""
            .SH STATE
            .TP
            .B runtime.config.*
            The effective Totem settings, including defaults and derived values.
            .TP
            .B runtime.members.{node_id}.*
            Current and former members: \\fBstatus\\fP (joined or left), \\fBip\\fP, \\fBjoin_count\\fP, and
            the \\fBconfig_version\\fP of their files.
            .TP
            .B runtime.votequorum.*
            Values derived from the quorum section and the votes of the members.
            .TP
            .B runtime.services.*, internal_configuration.*
            The engine's services, and how many messages of each kind they have sent and received.
            .TP
            .B nodelist.local_node_pos
            The index of the local node in the nodelist.
            .TP
            .B config.reload_in_progress, config.totemconfig_reload_in_progress
            1 while a reload is changing keys. The second remains 1 until the Totem settings are applied.
            .TP
            .B resources.process.{pid}.*
            Processes supervised by libsam: \\fBstate\\fP, \\fBrecovery\\fP, \\fBpoll_period\\fP,
            \\fBlast_updated\\fP.
            .SH REQUESTS
            Setting one of these keys triggers an action in the engine.
            .TP
            .B runtime.blackbox.dump_flight_data, runtime.blackbox.dump_state
            The first writes the black box. The second logs all keys.
            .TP
            .B runtime.force_gather
            Enter the gather state and form a new ring.
            .TP
            .B quorum.cancel_wait_for_all
            Set to 1 to stop waiting for nodes that have not joined since startup.
            .TP
            .B cfg.shutdown_timeout
            The time in ms that clients have to veto a shutdown request. Default: 5000.
            .TP
            .B uidgid.uid.{number}, uidgid.gid.{number}
            Set to 1 to allow this user or group to connect.
            .TP
            .B stats.clear.totem, stats.clear.knet, stats.clear.ipc, stats.clear.schedmiss, stats.clear.all
            Reset the statistics. These keys are in the stats map.
            .SH STATISTICS
            These keys are in the stats map. A word in braces is a placeholder.
            """);
        MetricsList.keys()
                .forEach((key, help) -> page.append(".TP\n.B ")
                        .append(text(key))
                        .append('\n')
                        .append(text(help))
                        .append(".\n"));
        page.append("""
            .SH SEE ALSO
            .BR corosync\\-cmapctl (8),
            .BR corosync.conf (5),
            .BR gatun\\-metrics (1)
            """);
        put("cmap_keys", 7, page);
    }

    /** Converts a key description to roff, with backquoted text in bold. */
    private static String formatDescription(final String description) {
        return text(description).replaceAll("`([^`]*)`", "\\\\fB$1\\\\fP") + "\n";
    }

    private static String heading(final String name, final int section, final String description) {
        return ".TH " + text(name) + " " + section + " \"\" \"Gatun " + DaemonOptions.version()
                + "\"\n.SH NAME\n" + text(name) + " \\- "
                + text(description.replaceFirst("\\.( .*)?$", "")) + "\n";
    }

    private void put(final String name, final int section, final CharSequence page) throws IOException {
        Files.writeString(
                Files.createDirectories(directory.resolve("man" + section)).resolve(name + "." + section), page);
    }

    /** Escapes plain text for roff. */
    private static String text(final String plain) {
        final String escaped = plain.replace("\\", "\\e").replace("-", "\\-");
        return escaped.startsWith(".") || escaped.startsWith("'") ? "\\&" + escaped : escaped;
    }
}
