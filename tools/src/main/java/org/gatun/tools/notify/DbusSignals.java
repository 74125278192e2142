package org.gatun.tools.notify;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Builds the {@code dbus-send} commands that publish events on the system bus, with the same signals as
 * {@code corosync-notifyd -d}. Stateless.
 */
public final class DbusSignals {
    /** The program that sends signals, from the dbus package. */
    public static final String PROGRAM = "dbus-send";

    private static final String INTERFACE = "org.corosync.";
    private static final String PATH = "/org/corosync";

    private DbusSignals() {}

    /** Returns the command that sends the signal for an event. */
    public static Optional<List<String>> command(final ClusterEvent event) {
        return Optional.of(
                switch (event) {
                    case final ClusterEvent.Node node ->
                        signal(
                                "NodeStateChange",
                                text(node.name()),
                                number(node.nodeId()),
                                text(node.address()),
                                text(node.state()));
                    case final ClusterEvent.QuorumChange change ->
                        signal(
                                "QuorumStateChange",
                                text(change.host()),
                                number(change.localNodeId()),
                                text(SnmpTraps.quorumText(change)));
                    case final ClusterEvent.Connection connection ->
                        signal(
                                "ConnectionStateChange",
                                text(connection.host()),
                                number(connection.localNodeId()),
                                text(connection.client()),
                                text(connection.isConnected() ? "connected" : "disconnected"));
                    // Like corosync, uses the name of the quorum signal for link events.
                    case final ClusterEvent.Link link ->
                        signal(
                                "QuorumStateChange",
                                text(link.host()),
                                number(link.localNodeId()),
                                number(link.nodeId()),
                                number(link.link()),
                                text(link.state()));
                });
    }

    private static List<String> signal(final String name, final String... arguments) {
        final List<String> command =
                new ArrayList<>(List.of(PROGRAM, "--system", "--type=signal", PATH, INTERFACE + name));
        command.addAll(List.of(arguments));
        return command;
    }

    private static String text(final String value) {
        return "string:" + value;
    }

    private static String number(final int value) {
        return "uint32:" + Integer.toUnsignedString(value);
    }
}
