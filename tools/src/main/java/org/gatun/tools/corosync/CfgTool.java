package org.gatun.tools.corosync;

import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import org.gatun.client.Cfg;
import org.gatun.client.CfgShutdown;
import org.gatun.client.Cmap;
import org.gatun.client.CmapMap;
import org.gatun.client.CmapValue;
import org.gatun.client.CsException;
import org.gatun.ipc.api.CsError;
import org.gatun.tools.cli.OptionTable;
import org.gatun.tools.cli.Tool;
import org.gatun.tools.cli.ToolFailure;
import org.gatun.tools.cli.ToolOutput;
import org.gatun.tools.text.Json;
import picocli.CommandLine.Command;

/**
 * The {@code corosync-cfgtool} command, which shows links and nodes, reloads the configuration and shuts nodes down. If
 * several actions are given, the last one wins.
 */
@Command(
        name = "cfgtool",
        aliases = "corosync-cfgtool",
        description = "Shows the status of the engine and controls it. If several actions are given, only the last "
                + "is performed.")
public final class CfgTool extends Tool {
    private static final int SHUTDOWN_ATTEMPTS = 30;
    private static final String WRONG_NODE = "The nodeid was not valid, try a positive number";

    private Runnable action = this::usage;
    private int nodeId;

    private boolean isBrief;
    private boolean isForced;
    private boolean isJson;

    @Override
    protected void declare(final OptionTable options) {
        options.flag("-b --brief", "Show a brief status; with -s.", () -> isBrief = true);
        options.flag("--force", "Shut down without allowing clients to veto; with -H.", () -> isForced = true);
        options.flag("--json", "Print JSON; with -s, -n and -a.", () -> isJson = true);
        options.value("-i --if", "<link>", "Ignored.", ignored -> {});
        options.flag("-r", "", () -> {});
        options.flag("-h", "Show this help, unless there is an action.", () -> {});
        options.flag(
                "-s --status", "Show the local links and the nodes connected over each.", () -> action = this::status);
        options.flag(
                "-n --nodes", "Show the nodes that are reachable and the links to them.", () -> action = this::nodes);
        options.flag("-R --reload", "Reload the configuration on all nodes.", () -> action = this::reload);
        options.flag("-L --reopen", "Reopen the engine's log files.", () -> action = this::reopen);
        options.value(
                "-k --kill", "<nodeid>", "Terminate a node's engine immediately.", node -> node(node, this::kill));
        options.value("-a --address", "<nodeid>", "Show a node's addresses.", node -> node(node, this::addresses));
        options.flag("-H --shutdown", "Shut down the local engine.", () -> action = this::shutdown);
    }

    private void node(final String node, final Runnable next) {
        action = next;
        nodeId = (int) number(node, 1, 0xffff_ffffL, WRONG_NODE);
    }

    @Override
    protected int run() {
        action.run();
        return 0;
    }

    private void status() {
        LinkStatus.read(endpoint()).print(output(), isBrief, isJson);
    }

    private void nodes() {
        LinkStatus.read(endpoint()).printNodes(output(), isJson);
    }

    private Cfg open(final BiFunction<String, CsException, ToolFailure> failure) {
        try {
            return Cfg.open(endpoint(), (kind, error) -> {});
        } catch (final CsException e) {
            throw failure.apply("Could not initialize corosync configuration API error ", e);
        }
    }

    private void reload() {
        output().line("Reloading corosync.conf...");
        final CsError error;
        try (Cfg cfg = open(ToolFailure::withSymbol)) {
            error = cfg.reload();
        }
        if (error == CsError.OK) {
            output().line("Done");
        }
        final Optional<CmapValue> reason = reloadError();
        reason.ifPresent(text -> output().line("ERROR from reload: " + text));
        if (error != CsError.OK) {
            throw new ToolFailure(error.code(), "Could not reload configuration. Error " + error.symbol());
        }
        if (reason.isPresent()) {
            // C corosync reports success even if knet has rejected part of the configuration.
            throw new ToolFailure(
                    "The reload was incomplete: the engine may be using settings that differ from the file");
        }
    }

    /** Returns why the last reload failed. C corosync records this since version 3.1.9. */
    private Optional<CmapValue> reloadError() {
        try (Cmap cmap = Cmap.open(endpoint(), CmapMap.ICMAP)) {
            return cmap.find("config.reload_error_message");
        } catch (final CsException e) {
            throw ToolFailure.withCode("Cannot read the result of the reload: error=", e);
        }
    }

    private void reopen() {
        try (Cfg cfg = open(ToolFailure::withSymbol)) {
            final CsError error = cfg.reopenLogFiles();
            if (error != CsError.OK) {
                throw new ToolFailure(error.code(), "Cannot reopen the log files: " + error.symbol());
            }
        }
    }

    private void kill() {
        output().line("Killing node " + ToolOutput.unsigned(nodeId));
        try (Cfg cfg = open(ToolFailure::withCode)) {
            final CsError error = cfg.killNode(nodeId, "Killed by corosync-cfgtool");
            if (error != CsError.OK) {
                throw new ToolFailure("Could not kill node (error = " + error.symbol() + ")");
            }
        }
    }

    private void addresses() {
        try (Cfg cfg = open(ToolFailure::withCode)) {
            final List<String> addresses = cfg.nodeAddresses(nodeId).stream()
                    .map(InetAddress::getHostAddress)
                    .toList();
            output().line(isJson ? Json.array(addresses.stream()) : String.join(" ", addresses));
        } catch (final CsException e) {
            throw new ToolFailure("Could not get node address for nodeid " + ToolOutput.unsigned(nodeId));
        }
    }

    private void shutdown() {
        try (Cfg cfg = open(ToolFailure::withCode)) {
            output().line("Shutting down corosync");
            output().flush();
            final CfgShutdown kind = isForced ? CfgShutdown.REGARDLESS : CfgShutdown.REQUEST;
            CsError error = cfg.tryShutdown(kind);
            for (int i = 1; i < SHUTDOWN_ATTEMPTS && error == CsError.TRY_AGAIN; i++) {
                pause();
                error = cfg.tryShutdown(kind);
            }
            if (error != CsError.OK) {
                output().error("Could not shutdown (error = " + error.symbol() + ")");
            }
        }
    }
}
