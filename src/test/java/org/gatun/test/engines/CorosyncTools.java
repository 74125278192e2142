package org.gatun.test.engines;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.gatun.test.hosts.CommandRunner;

/**
 * Runs the C corosync tools on a node. Strips node-specific output (the time, which node is local, the order of
 * groups), so that results are equal on nodes that agree. Throws if a tool fails.
 */
public final class CorosyncTools {
    private static final Pattern CONNECTED = Pattern.compile("(?m)^\\s+nodeid:\\s+(\\d+):\\s+(connected|localhost)$");
    private static final Pattern REACHABLE = Pattern.compile("(?m)^nodeid: (\\d+) reachable$");

    private final EngineUnderTest engine;

    public CorosyncTools(final EngineUnderTest engine) {
        this.engine = engine;
    }

    private String output(final String... command) {
        final CommandRunner.Result result = engine.run(command);
        if (!result.isSuccess()) {
            throw new AssertionError(String.join(" ", command) + " on " + engine + ": status=" + result.status() + "\n"
                    + result.output() + "\n" + engine.lastLogLines(20));
        }
        return result.output();
    }

    /** Returns the members, votes and ring id from {@code corosync-quorumtool -s}. */
    public String quorum() {
        return output("corosync-quorumtool", "-s")
                .lines()
                .filter(line -> !line.matches("(Date|Node ID): .*"))
                .map(line -> line.replace(" (local)", ""))
                .collect(Collectors.joining("\n"));
    }

    /** Returns the groups and their members from {@code corosync-cpgtool}, sorted. */
    public String groups() {
        return output("corosync-cpgtool").lines().sorted().collect(Collectors.joining("\n"));
    }

    /** Returns the configuration keys from {@code corosync-cmapctl} that are the same on all nodes. */
    public String configuration() {
        return output("corosync-cmapctl")
                .lines()
                .filter(line -> line.matches("(nodelist|totem|quorum|runtime\\.config)\\..*"))
                .filter(line -> !line.matches("(nodelist\\.local_node_pos|totem\\.interface\\.\\d\\.bindnetaddr) .*"))
                .filter(line -> !isNewerThanPeer(line))
                .collect(Collectors.joining("\n"));
    }

    /** Returns whether a line of {@code corosync-cmapctl} has a key that corosync 3.2.0 has and 3.1.7 lacks. */
    public static boolean isNewerThanPeer(final String line) {
        return line.matches(
                "runtime\\.(config\\.totem\\.interface\\.\\d\\.mcastport|services\\.votequorum\\.4\\..x) .*");
    }

    /** Returns the members' addresses and states from {@code corosync-cmapctl}. */
    public String members() {
        return output("corosync-cmapctl")
                .lines()
                .filter(line -> line.matches("runtime\\.members\\.\\d+\\.(ip|status|config_version) .*"))
                .collect(Collectors.joining("\n"));
    }

    /** Returns the nodes connected on any link, including the local one, from {@code corosync-cfgtool -s}. */
    public List<Integer> connectedNodes() {
        return numbers(CONNECTED, output("corosync-cfgtool", "-s")).stream()
                .distinct()
                .toList();
    }

    /** Returns the other nodes that are reachable, from {@code corosync-cfgtool -n}. */
    public List<Integer> reachableNodes() {
        return numbers(REACHABLE, output("corosync-cfgtool", "-n"));
    }

    /** Returns an engine counter from {@code corosync-cmapctl -m stats -g KEY}. */
    public long counter(final String key) {
        return Long.parseLong(
                output("corosync-cmapctl", "-m", "stats", "-g", key).strip().replaceAll(".* = ", ""));
    }

    private static List<Integer> numbers(final Pattern pattern, final String text) {
        final List<Integer> numbers = new ArrayList<>();
        final Matcher matcher = pattern.matcher(text);
        while (matcher.find()) {
            numbers.add(Integer.valueOf(matcher.group(1)));
        }
        return numbers;
    }
}
