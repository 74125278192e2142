package org.gatun.tools.corosync;

import java.net.InetAddress;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.gatun.client.Cfg;
import org.gatun.client.Cpg;
import org.gatun.client.CpgIterationEntry;
import org.gatun.client.CsException;
import org.gatun.tools.cli.OptionTable;
import org.gatun.tools.cli.Tool;
import org.gatun.tools.cli.ToolFailure;
import org.gatun.tools.cli.ToolOutput;
import org.gatun.tools.text.Json;
import picocli.CommandLine.Command;

/** The {@code corosync-cpgtool} command, which lists the cluster's process groups and their members. */
@Command(name = "cpgtool", aliases = "corosync-cpgtool", description = "Shows process groups and their members.")
public final class CpgTool extends Tool {
    private String delimiter;
    private boolean isRaw;
    private boolean isNamesOnly;
    private boolean isJson;

    @Override
    protected void declare(final OptionTable options) {
        options.value("-d", "<delimiter>", "Field delimiter, for machine-readable output.", text -> delimiter = text);
        options.flag("-e", "Do not escape unprintable bytes in group names.", () -> isRaw = true);
        options.flag("-n", "Show the names of groups only.", () -> isNamesOnly = true);
        options.flag("--json", "Print JSON.", () -> isJson = true);
        options.flag("-h", "Show this help.", this::help);
    }

    @Override
    protected int run() throws CsException {
        if (delimiter != null && delimiter.length() > 1) {
            delimiter = delimiter.substring(0, 1);
        }
        final boolean isDelimited = delimiter != null && !delimiter.isEmpty();
        try (Cpg cpg = open()) {
            if (isJson) {
                final List<CpgIterationEntry> processes = isNamesOnly ? cpg.groups() : cpg.processes();
                output().line(Json.array(processes.stream().map(this::json)));
            } else if (isNamesOnly) {
                names(cpg.groups(), isDelimited);
            } else if (isDelimited) {
                rows(cpg.processes());
            } else {
                table(cpg.processes());
            }
        }
        return 0;
    }

    private static Cpg open() {
        try {
            return Cpg.open(
                    endpoint(), (nodeId, pid, message, offset, length) -> {}, /* initialTotemConfiguration= */ false);
        } catch (final CsException e) {
            throw ToolFailure.withCode("Could not initialize corosync cpg API error ", e);
        }
    }

    private void name(final byte[] group) {
        if (isRaw) {
            output().print(group, group.length);
        } else {
            output().print(CmapValueFormat.escape(group));
        }
    }

    private void names(final List<CpgIterationEntry> groups, final boolean isDelimited) {
        for (final CpgIterationEntry group : groups) {
            name(group.group());
            output().print(isDelimited ? delimiter : "\n");
        }
        if (isDelimited) {
            output().print("\n");
        }
    }

    private void rows(final List<CpgIterationEntry> processes) {
        output().line("GRP_NAME" + delimiter + "PID" + delimiter + "NODEID");
        for (final CpgIterationEntry process : processes) {
            name(process.group());
            output().line(delimiter + process.pid() + delimiter + ToolOutput.unsigned(process.nodeId()));
        }
    }

    private void table(final List<CpgIterationEntry> processes) throws CsException {
        output().line("Group Name\t%10s\t%10s".formatted("PID", "Node ID"));
        if (processes.isEmpty()) {
            return;
        }
        byte[] group = null;
        try (Cfg cfg = Cfg.open(endpoint(), (kind, error) -> {})) {
            for (final CpgIterationEntry process : processes) {
                if (!Arrays.equals(group, process.group())) {
                    group = process.group();
                    name(group);
                    output().print("\n");
                }
                final String node = ToolOutput.unsigned(process.nodeId());
                output().line("\t\t%10s\t%10s (%s)".formatted(process.pid(), node, addresses(cfg, process.nodeId())));
            }
        }
    }

    /** Returns a node's addresses separated by spaces, or an empty string if there is no such node. */
    private static String addresses(final Cfg cfg, final int nodeId) {
        try {
            return cfg.nodeAddresses(nodeId).stream()
                    .map(InetAddress::getHostAddress)
                    .collect(Collectors.joining(" "));
        } catch (final CsException e) {
            return "";
        }
    }

    private Json json(final CpgIterationEntry process) {
        final Json group = new Json().put("group", CmapValueFormat.escape(process.group()));
        return isNamesOnly ? group : group.put("pid", process.pid()).put("nodeId", process.nodeId());
    }
}
