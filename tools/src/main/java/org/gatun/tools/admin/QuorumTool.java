package org.gatun.tools.admin;

import java.util.List;
import org.gatun.client.CsException;
import org.gatun.client.VoteQuorum;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code corosync-quorumtool} command, which shows quorum, votes and members, and changes votes. */
@Command(
        name = "quorumtool",
        aliases = "corosync-quorumtool",
        description = "Shows quorum, votes and members, and changes votes. If several actions are given, only the "
                + "last is performed.")
public final class QuorumTool extends ToolWithShortHelp {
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
        UNREGISTER
    }

    private Action action = Action.STATUS;
    private int nodeId;
    private int votes;
    private QuorumStatusReport.Order order = QuorumStatusReport.Order.ADDRESS;

    @Option(names = "-a", description = "Show all names or addresses of a node.")
    private boolean isAll;

    @Option(names = "-p", description = "Always show the quorum device column; with -s and -l.")
    private boolean isParsable;

    @Option(names = "-H", description = "Show node ids in hexadecimal.")
    private boolean isHexadecimal;

    @Option(names = "-i", description = "Show addresses instead of names.")
    private boolean isNumeric;

    @Option(names = "--json", description = "Print JSON; with -s and -l.")
    private boolean isJson;

    @Parameters(hidden = true, description = "Ignored.")
    private List<String> ignored;

    private void selectAction(final boolean isGiven, final Action next) {
        if (isGiven) {
            action = next;
        }
    }

    @Option(names = "-s", description = "Show the status (default); exit status 2 = not quorate.")
    private void status(final boolean isGiven) {
        selectAction(isGiven, Action.STATUS);
    }

    @Option(names = "-m", description = "Show the status after each change.")
    private void monitor(final boolean isGiven) {
        selectAction(isGiven, Action.MONITOR);
    }

    @Option(names = "-l", description = "List the members.")
    private void list(final boolean isGiven) {
        selectAction(isGiven, Action.LIST);
    }

    @Option(names = "-f", description = "Unregister the quorum device (needs votequorum).")
    private void unregister(final boolean isGiven) {
        selectAction(isGiven, Action.UNREGISTER);
    }

    @Option(names = "-V", description = "Show the version.")
    private void version(final boolean isGiven) {
        if (isGiven) {
            exitEarly(() -> output().line(name() + " version: 3.1.7"), 0);
        }
    }

    @Option(names = "-v", paramLabel = "<votes>", description = "Set the votes of a node (needs votequorum).")
    private void votes(final String number) {
        if (number != null) {
            selectAction(true, Action.VOTES);
            votes = (int) number(number, 0, Integer.MAX_VALUE, WRONG_VOTES);
        }
    }

    @Option(names = "-e", paramLabel = "<votes>", description = "Set the expected votes (needs votequorum).")
    private void expected(final String number) {
        if (number != null) {
            selectAction(true, Action.EXPECTED);
            votes = (int) number(number, 1, Integer.MAX_VALUE, WRONG_EXPECTED);
        }
    }

    @Option(names = "-n", paramLabel = "<nodeid>", description = "The node to change; with -v.")
    private void node(final String number) {
        if (number != null) {
            nodeId = (int) number(number, 1, 0xffff_ffffL, WRONG_NODE);
        }
    }

    @Option(names = "-o", paramLabel = "<a|n|i>", description = "Order by address (default), name or node id.")
    private void order(final String letter) {
        if (letter != null) {
            switch (letter) {
                case "a" -> order = QuorumStatusReport.Order.ADDRESS;
                case "n" -> order = QuorumStatusReport.Order.NAME;
                case "i" -> order = QuorumStatusReport.Order.NODE_ID;
                default -> exitEarly(WRONG_ORDER);
            }
        }
    }

    @Override
    void reportUsageError(final String message) {
        super.reportUsageError(message);
        usage();
    }

    @Override
    int run() throws CsException {
        try (QuorumToolConnections source = QuorumToolConnections.open(endpoint())) {
            switch (action) {
                case LIST -> view(source).printMembers();
                case VOTES -> setVotes(source);
                case EXPECTED -> setExpected(votes(source, "expected votes"));
                case UNREGISTER -> unregister(source);
                case MONITOR -> monitor(source);
                default -> {
                    return view(source).printStatus() ? 0 : 2;
                }
            }
            return 0;
        }
    }

    private QuorumStatusReport view(final QuorumToolConnections source) throws CsException {
        return new QuorumStatusReport(
                source,
                output(),
                order,
                new QuorumStatusReport.Style(isHexadecimal, isParsable, isJson, isNumeric, isAll));
    }

    private static VoteQuorum votes(final QuorumToolConnections source, final String what) {
        if (source.votes() == null) {
            throw new ToolFailure("You cannot change " + what + ", corosync is not using votequorum");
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

    private void setExpected(final VoteQuorum service) {
        ToolFailure.check(service.setExpectedVotes(votes), "Unable to set expected votes: ");
    }

    private void unregister(final QuorumToolConnections source) throws CsException {
        final VoteQuorum service = votes(source, "quorum device");
        final String device = service.info(0).qdeviceName();
        if (!device.isEmpty()) {
            ToolFailure.check(service.qdeviceUnregister(device), "Unable to unregister qdevice: ");
        }
    }

    private void monitor(final QuorumToolConnections source) throws CsException {
        source.trackChanges();
        while (true) {
            view(source).printStatus();
            output().print("\n").flush();
            ToolFailure.check(source.awaitChange(), "Unable to dispatch quorum status: ");
        }
    }
}
