package org.gatun.tools.notify;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * A cluster event that {@code corosync-notifyd} reports, with the same D-Bus signal and SNMP trap as in corosync.
 *
 * @param text the log line
 * @param signal the name of the D-Bus signal
 * @param trap the number of the trap in corosync's MIB, or 0 if the event has none
 * @param fields the arguments of both the signal and the trap
 */
public record ClusterEvent(String text, String signal, int trap, List<Field> fields) {
    /** The enterprise OID of corosync's MIB. */
    private static final String ENTERPRISE = ".1.3.6.1.4.1.35488";

    private static final int OBJECT_NAME = 1;
    private static final int OBJECT_NODE_ID = 2;
    private static final int OBJECT_NODE_STATUS = 3;
    private static final int OBJECT_NODE_ADDRESS = 4;
    private static final int OBJECT_LOCAL_NODE_ID = 5;
    private static final int OBJECT_QUORUM_STATUS = 21;
    private static final int OBJECT_LINK_NUMBER = 60;
    private static final int OBJECT_LINK_STATUS = 61;

    /**
     * An argument of an event.
     *
     * @param object its number in the MIB, or 0 if the event has no trap
     * @param type snmptrap's letter for a string (s), an unsigned number (u) or a signed one (i)
     */
    public record Field(int object, String type, String value) {}

    /** A node joined or left the ring. The state is {@code joined} or {@code left}. */
    static ClusterEvent node(final String name, final int nodeId, final String address, final String state) {
        final List<Field> fields = List.of(
                string(OBJECT_NAME, name),
                id(OBJECT_NODE_ID, nodeId),
                string(OBJECT_NODE_ADDRESS, address),
                string(OBJECT_NODE_STATUS, state));
        return new ClusterEvent(at(name, nodeId) + " ip:" + address + " " + state, "NodeStateChange", 1, fields);
    }

    /** The local partition gained or lost quorum. */
    static ClusterEvent quorum(final String host, final int localId, final boolean isQuorate) {
        final String state = isQuorate ? "quorate" : "not quorate";
        final List<Field> fields =
                List.of(string(OBJECT_NAME, host), id(OBJECT_NODE_ID, localId), string(OBJECT_QUORUM_STATUS, state));
        final String text = at(host, localId) + (isQuorate ? " is now quorate" : " has lost quorum");
        return new ClusterEvent(text, "QuorumStateChange", 2, fields);
    }

    /** A client connected or disconnected. Its name is the connection id, process id and process name. */
    static ClusterEvent connection(final String host, final int localId, final String client, final boolean isUp) {
        final String state = isUp ? "connected" : "disconnected";
        final List<Field> fields = List.of(string(0, host), id(0, localId), string(0, client), string(0, state));
        final String text = at(host, localId) + " " + client + " is now " + state + (isUp ? " to" : " from");
        return new ClusterEvent(text + " corosync", "ConnectionStateChange", 0, fields);
    }

    /** A link from this node to another went up or down. As in corosync, its signal has the name of the quorum signal. */
    static ClusterEvent link(
            final String host, final int localId, final int nodeId, final int link, final boolean isUp) {
        final String state = isUp ? "operational" : "disconnected";
        final List<Field> fields = List.of(
                string(OBJECT_NAME, host),
                id(OBJECT_LOCAL_NODE_ID, localId),
                id(OBJECT_NODE_ID, nodeId),
                new Field(OBJECT_LINK_NUMBER, "i", Integer.toString(link)),
                string(OBJECT_LINK_STATUS, state));
        final String text = at(host, localId) + " link " + link + " to node " + Integer.toUnsignedString(nodeId);
        return new ClusterEvent(text + " is now " + state, "QuorumStateChange", 4, fields);
    }

    private static String at(final String name, final int nodeId) {
        return name + "[" + Integer.toUnsignedString(nodeId) + "]";
    }

    private static Field string(final int object, final String value) {
        return new Field(object, "s", value);
    }

    private static Field id(final int object, final int nodeId) {
        return new Field(object, "u", Integer.toUnsignedString(nodeId));
    }

    /** Returns the command that sends the signal on the system bus. */
    public List<String> dbusCommand() {
        final List<String> command = new ArrayList<>(
                List.of("dbus-send", "--system", "--type=signal", "/org/corosync", "org.corosync." + signal));
        fields.forEach(field -> command.add((field.type.equals("s") ? "string:" : "uint32:") + field.value));
        return command;
    }

    /** Returns the command that sends the SNMPv2c trap to a manager host. The community may be empty. */
    public List<String> snmpCommand(final String manager, final String community) {
        // Loads no MIB. As in corosync, the uptime field holds the wall-clock time in seconds.
        final String uptime = Long.toString(Instant.now().getEpochSecond());
        final List<String> command = new ArrayList<>(
                List.of("snmptrap", "-v", "2c", "-m", "", "-c", community, manager, uptime, ENTERPRISE + ".0." + trap));
        fields.forEach(field -> command.addAll(List.of(ENTERPRISE + ".1." + field.object, field.type, field.value)));
        return command;
    }
}
