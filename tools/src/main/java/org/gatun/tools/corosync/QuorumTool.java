package org.gatun.tools.corosync;

import java.nio.charset.StandardCharsets;
import org.gatun.client.CsException;
import org.gatun.client.Tracking;
import org.gatun.client.VoteQuorum;
import org.gatun.client.VoteQuorumListener;
import org.gatun.tools.cli.OptionTable;
import org.gatun.tools.cli.Tool;
import org.gatun.tools.cli.ToolFailure;
import org.gatun.tools.cli.ToolOutput;
import picocli.CommandLine.Command;

/** The {@code corosync-quorumtool} command, which shows quorum, votes and members, and changes votes. */
@Command(
        name = "quorumtool",
        aliases = "corosync-quorumtool",
        description = "Shows quorum, votes and members, and changes votes. If several actions are given, only the "
                + "last is performed.")
public final class QuorumTool extends Tool {
    private static final String WRONG_VOTES = "New votes value was not valid, try a positive number or zero";
    private static final String WRONG_EXPECTED = "New expected votes value was not valid, try a positive number";
    private static final String WRONG_NODE = "The nodeid was not valid, try a positive number";
    private static final String WRONG_ORDER =
            "Invalid ordering option. valid orders are a(address), i(node ID) or n(name)";

    private enum Action {
        STATUS,
        MONITOR,
        LIST,
        VOTES,
        EXPECTED,
        UNREGISTER,
        EXTRA_INFO,
        WATCH
    }

    private Action action = Action.STATUS;
    private int nodeId;
    private int votes;
    private byte[] extraInfo;
    private String watched = "";
    private QuorumStatusReport.Order order = QuorumStatusReport.Order.ADDRESS;

    private boolean isAll;
    private boolean isParsable;
    private boolean isHexadecimal;
    private boolean isNumeric;
    private boolean isJson;

    @Override
    protected void declare(final OptionTable options) {
        options.flag("-a", "Show all names or addresses of a node.", () -> isAll = true);
        options.flag("-p", "Always show the quorum device column; with -s and -l.", () -> isParsable = true);
        options.flag("-H", "Show node ids in hexadecimal.", () -> isHexadecimal = true);
        options.flag("-i", "Show addresses instead of names.", () -> isNumeric = true);
        options.flag("--json", "Print JSON; with -s and -l.", () -> isJson = true);
        options.flag("-s", "Show the status (default); exit status 2 = not quorate.", () -> action = Action.STATUS);
        options.flag("-m", "Show the status after each change.", () -> action = Action.MONITOR);
        options.flag("-l", "List the members.", () -> action = Action.LIST);
        options.flag("-f", "Unregister the quorum device (needs votequorum).", () -> action = Action.UNREGISTER);
        options.value(
                "-W", "<q|x|qx>", "Watch the quorum state, the devices' extra information, or both.", this::watch);
        options.value(
                "-X",
                "<text>",
                "Set the extra information of this node's quorum device.",
                text -> extraInfo(text + '\0'));
        options.flag("-C", "Clear that information.", () -> extraInfo(""));
        options.flag("-V", "Show the version.", this::version);
        options.value("-v", "<votes>", "Set the votes of a node (needs votequorum).", this::votes);
        options.value("-e", "<votes>", "Set the expected votes (needs votequorum).", this::expected);
        options.value("-n", "<nodeid>", "The node to change; with -v.", this::node);
        options.value("-o", "<a|n|i>", "Order by address (default), name or node id.", this::order);
        options.flag("-h", "Show this help.", this::help);
    }

    private void version() {
        output().line(name() + " version: 3.1.7");
        throw ToolFailure.silent(0);
    }

    private void votes(final String number) {
        action = Action.VOTES;
        votes = (int) number(number, 0, Integer.MAX_VALUE, WRONG_VOTES);
    }

    private void expected(final String number) {
        action = Action.EXPECTED;
        votes = (int) number(number, 1, Integer.MAX_VALUE, WRONG_EXPECTED);
    }

    private void extraInfo(final String text) {
        action = Action.EXTRA_INFO;
        extraInfo = text.getBytes(StandardCharsets.UTF_8);
    }

    private void watch(final String letters) {
        action = Action.WATCH;
        watched += letters;
        if (!watched.contains("q") && !watched.contains("x")) {
            throw invalid("Invalid watch option. valid watch options are q(quorum) or x(qdevice extra info)");
        }
    }

    private void node(final String number) {
        nodeId = (int) number(number, 1, 0xffff_ffffL, WRONG_NODE);
    }

    private void order(final String letter) {
        order = switch (letter) {
            case "a" -> QuorumStatusReport.Order.ADDRESS;
            case "n" -> QuorumStatusReport.Order.NAME;
            case "i" -> QuorumStatusReport.Order.NODE_ID;
            default -> throw invalid(WRONG_ORDER);
        };
    }

    @Override
    protected void reportUsageError(final String message) {
        super.reportUsageError(message);
        usage();
    }

    @Override
    protected int run() throws CsException {
        try (QuorumToolConnections source = new QuorumToolConnections(endpoint())) {
            switch (action) {
                case LIST -> view(source, source.track(Tracking.CURRENT)).printMembers();
                case VOTES -> setVotes(source);
                case EXPECTED ->
                    ToolFailure.check(
                            votes(source, "expected votes").setExpectedVotes(votes), "Unable to set expected votes: ");
                case UNREGISTER -> unregister(source);
                case MONITOR -> monitor(source);
                case EXTRA_INFO ->
                    ToolFailure.check(
                            votes(source, "quorum device extra info").qdeviceSetExtraInfo(extraInfo),
                            "Failed to set extra info ");
                case WATCH -> printEvents(source);
                default -> {
                    final QuorumToolConnections.State state = source.track(Tracking.CURRENT);
                    view(source, state).printStatus();
                    return state.isQuorate() ? 0 : 2;
                }
            }
            return 0;
        }
    }

    private QuorumStatusReport view(final QuorumToolConnections source, final QuorumToolConnections.State state)
            throws CsException {
        return new QuorumStatusReport(
                source,
                state,
                output(),
                new QuorumStatusReport.Style(order, isHexadecimal, isParsable, isJson, isNumeric, isAll));
    }

    private static VoteQuorum votes(final QuorumToolConnections source, final String what) {
        if (source.votes() == null) {
            throw new ToolFailure("Cannot change " + what + ": quorum.provider is not corosync_votequorum");
        }
        return source.votes();
    }

    private void setVotes(final QuorumToolConnections source) {
        final VoteQuorum service = votes(source, "node votes");
        final int node = nodeId == 0 ? source.localNodeId() : nodeId;
        ToolFailure.check(
                service.setVotes(node, votes),
                "Unable to set votes " + votes + " for nodeid: " + ToolOutput.unsigned(node) + ": ");
    }

    private void unregister(final QuorumToolConnections source) throws CsException {
        final VoteQuorum service = votes(source, "quorum device");
        final String device = service.info(0).qdeviceName();
        if (!device.isEmpty()) {
            ToolFailure.check(service.qdeviceUnregister(device), "Unable to unregister qdevice: ");
        }
    }

    private void monitor(final QuorumToolConnections source) throws CsException {
        for (QuorumToolConnections.State state = source.track(Tracking.CHANGES); ; state = source.awaitChange()) {
            view(source, state).printStatus();
            output().print("\n").flush();
        }
    }

    private void printEvents(final QuorumToolConnections source) throws CsException {
        if (source.providerOr("").isEmpty()) {
            throw new ToolFailure("Quorum is not configured - cannot monitor");
        }
        printEvent("Watching for updates:");
        QuorumToolConnections.State state = source.track(Tracking.CHANGES);
        if (watched.contains("x") && source.votes() != null) {
            final VoteQuorum events = VoteQuorum.open(endpoint(), new VoteQuorumListener() {
                @Override
                public void qdeviceExtraInfo(final long context, final int node, final byte[] info) {
                    printEvent("%10s %s".formatted(ToolOutput.unsigned(node), QuorumStatusReport.describe(info)));
                }
            });
            ToolFailure.check(events.trackStart(Tracking.CHANGES, 0), "Unable to start votequorum status tracking: ");
            Thread.ofPlatform().daemon().start(() -> {
                while (events.dispatch(1, -1) >= 0) {
                    continue;
                }
            });
        }
        for (; ; state = source.awaitChange()) {
            if (watched.contains("q")) {
                printEvent(state.isQuorate() ? "Quorate" : "Not quorate");
            }
        }
    }

    private synchronized void printEvent(final String line) {
        output().line(line).flush();
    }
}
