package org.gatun.test.hosts;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/**
 * A test host: a network namespace with one interface, {@code eth0}. Its {@link Network} creates and removes it.
 * Immutable.
 *
 * @param index the 1-based index in the network, which is also the last byte of the host's addresses
 * @param namespace the name of the network namespace
 */
public record Host(int index, String namespace) {
    /** Returns the host's IPv4 address, {@code 10.77.0.INDEX}, in a /24 network. */
    public String ipv4() {
        return "10.77.0." + index;
    }

    /** Returns the host's IPv6 address, {@code fd77::INDEX}, in a /64 network. */
    public String ipv6() {
        return "fd77::" + Integer.toHexString(index);
    }

    /** Returns the MAC address of {@code eth0}. */
    public String hardwareAddress() {
        return "02:67:74:00:00:" + HexFormat.of().toHexDigits((byte) index);
    }

    /** Runs a command on this host and waits for it to exit. See {@link CommandRunner#run(List, String)}. */
    public CommandRunner.Result run(final String... command) {
        return CommandRunner.run(onHost(List.of(command)), "");
    }

    /** Sends SIGKILL to all processes on this host. */
    public void killProcesses() {
        Namespaces.killProcesses(namespace);
    }

    /** Brings the interface up or down, to simulate plugging in or pulling the cable. */
    public void setInterfaceUp(final boolean up) {
        CommandRunner.run("ip", "-n", namespace, "link", "set", "eth0", up ? "up" : "down")
                .orThrow();
    }

    /**
     * Wraps a command so that it runs in this host's network namespace. The wrapper does not fork, so the command keeps
     * its PID.
     */
    public List<String> onHost(final List<String> command) {
        final List<String> all = new ArrayList<>(List.of("nsenter", "--net=" + Path.of("/run/netns", namespace)));
        all.addAll(command);
        return all;
    }

    /**
     * Returns the {@code ip(8)} commands that set the addresses, routes and neighbor entries of eth0, which must
     * already exist.
     */
    List<String> configure(final int hostCount) {
        final List<String> lines = new ArrayList<>(List.of(
                "link set lo up",
                "link set eth0 address " + hardwareAddress(),
                "addr add " + ipv4() + "/24 brd + dev eth0",
                "link set eth0 up",
                "addr add " + ipv6() + "/64 dev eth0 nodad",
                "route add 224.0.0.0/4 dev eth0",
                "route add 255.255.255.255/32 dev eth0"));
        // Neighbor entries are static, so an injected fault never stalls address resolution for seconds.
        for (int i = 1; i <= hostCount; i++) {
            if (i != index) {
                final Host peer = new Host(i, "");
                lines.add("neigh replace " + peer.ipv4() + " lladdr " + peer.hardwareAddress()
                        + " dev eth0 nud permanent");
                lines.add("neigh replace " + peer.ipv6() + " lladdr " + peer.hardwareAddress()
                        + " dev eth0 nud permanent");
            }
        }
        return lines;
    }
}
