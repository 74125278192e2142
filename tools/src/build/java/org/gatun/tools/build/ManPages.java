package org.gatun.tools.build;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.gatun.engine.config.ConfigSectionDoc;
import org.gatun.engine.runtime.daemon.DaemonOptions;
import org.gatun.tools.GatunCommand;
import org.gatun.tools.cli.Tool;
import org.gatun.tools.metrics.MetricsDocGenerator;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.codegen.docgen.manpage.ManPageGenerator;

/**
 * Generates the man pages in the directory given as its argument. The pages of the commands are AsciiDoc from
 * picocli's generator, which the package build converts. corosync.conf(5) is roff from the engine's key list, and
 * cmap_keys(7) is roff from the key list and the statistics.
 */
public final class ManPages {
    /** A usage width large enough that picocli wraps no lines. */
    private static final int WIDTH = 1000;

    private static final String COMMON_SECTIONS = """

        == Environment

        *GATUN_IPC_NAME_SUFFIX*::
          Selects one of several engines on this host. Must match the engine's *gatun.ipc_name_suffix*.

        == See also

        *gatun*(1), *gatund*(8), *corosync.conf*(5)
        """;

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
        final CommandLine gatun = GatunCommand.fullCommandLine();
        writeCommand(gatun.getCommandSpec(), 1);
        for (final CommandLine command : gatun.getSubcommands().values()) {
            final CommandSpec spec = command.getCommandSpec();
            if (GatunCommand.isInCorosync(spec.name())) {
                final String name = "corosync-" + spec.name();
                writeCommand(command.<Tool>getCommand().commandLine(name).getCommandSpec(), 8);
            } else {
                writeCommand(spec, 1);
                for (final CommandLine nested : spec.subcommands().values()) {
                    writeCommand(nested.getCommandSpec(), 1);
                }
            }
        }
    }

    private void writeCommand(final CommandSpec spec, final int section) throws IOException {
        // The header becomes the NAME section, which has room for one sentence.
        spec.usageMessage().header(GatunCommand.summary(spec));
        spec.usageMessage().width(WIDTH);
        spec.versionProvider(null).version("Gatun " + DaemonOptions.version());
        final StringWriter generated = new StringWriter();
        ManPageGenerator.writeSingleManPage(new PrintWriter(generated), spec);
        final String name = spec.qualifiedName("-");
        final String page = generated
                .toString()
                // The generator assumes section 1.
                .replace("= " + name + "(1)", "= " + name + "(" + section + ")")
                // It links subcommands to files that are not installed.
                .replaceAll("xref:\\S+\\[(.*)]::", "$1::")
                // It writes a comma after an option that has no long name.
                .replace(", ::", "::")
                .replace("*, _", "* _")
                // Asciidoctor would turn the end-of-options marker into a dash.
                .replace(" -- ", " +--+ ");
        put(section, name + "." + section + ".adoc", page + COMMON_SECTIONS);
    }

    private void writeKeys() throws IOException {
        final StringBuilder page =
                new StringBuilder(heading("corosync.conf", 5, "configuration of the cluster engine")).append("""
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
        for (final ConfigSectionDoc section : ConfigSectionDoc.all()) {
            page.append(".SH \"SECTION ")
                    .append(text(section.name()))
                    .append("\"\n")
                    .append(formatDescription(section.description()));
            for (final ConfigSectionDoc.Key key : section.keys()) {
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
        put(5, "corosync.conf.5", page);
    }

    private void writeMaps() throws IOException {
        final StringBuilder page = new StringBuilder(heading("cmap_keys", 7, "keys of a running cluster engine"));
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
        for (final ConfigSectionDoc section : ConfigSectionDoc.all()) {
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
            .B config.reload_error_message
            Why the last reload failed on this node. Absent if it succeeded.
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
        MetricsDocGenerator.keys()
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
        put(7, "cmap_keys.7", page);
    }

    /** Converts a key description to roff, with backquoted text in bold. */
    private static String formatDescription(final String description) {
        return text(description).replaceAll("`([^`]*)`", "\\\\fB$1\\\\fP") + "\n";
    }

    private static String heading(final String name, final int section, final String description) {
        return ".TH " + text(name) + " " + section + " \"\" \"Gatun " + DaemonOptions.version()
                + "\"\n.SH NAME\n" + text(name) + " \\- "
                + text(description) + "\n";
    }

    private void put(final int section, final String file, final CharSequence page) throws IOException {
        Files.writeString(
                Files.createDirectories(directory.resolve("man" + section)).resolve(file), page);
    }

    /** Escapes plain text for roff. */
    private static String text(final String plain) {
        final String escaped = plain.replace("\\", "\\e").replace("-", "\\-");
        return escaped.startsWith(".") || escaped.startsWith("'") ? "\\&" + escaped : escaped;
    }
}
