package org.gatun.test.hosts;

import java.util.ArrayList;
import java.util.List;

/**
 * A test network that connects its hosts through a kernel bridge. It injects no faults and adds no user-space overhead
 * to measurements. Not thread-safe.
 */
public final class BridgedNetwork extends Network {
    private final String bridgeNamespace;

    public BridgedNetwork(final int hostCount) {
        super(hostCount);
        bridgeNamespace = Namespaces.newName("sw");
        Namespaces.add(bridgeNamespace);
        final List<String> lines =
                new ArrayList<>(List.of("link add br0 type bridge mcast_snooping 0", "link set br0 up"));
        for (final Host host : hosts()) {
            final String port = port(host);
            lines.add("link add " + port + " type veth peer name eth0 netns " + host.namespace());
            lines.add("link set " + port + " master br0 up");
        }
        CommandRunner.run(List.of("ip", "-n", bridgeNamespace, "-batch", "-"), String.join("\n", lines) + "\n")
                .orThrow();
        configureHosts();
    }

    /** Returns the name of the bridge port that leads to the host. */
    static String port(final Host host) {
        return "p" + host.index();
    }

    /** Deletes the host's interface, and creates it again with its addresses and the given interface index. */
    public void recreateInterface(final Host host, final int index) {
        final String port = port(host);
        host.run("ip", "link", "del", "eth0").orThrow();
        final List<String> lines = new ArrayList<>(
                List.of("link add eth0 index " + index + " type veth peer name " + port + " netns " + bridgeNamespace));
        lines.addAll(host.configure(hosts().size()));
        CommandRunner.run(List.of("ip", "-n", host.namespace(), "-batch", "-"), String.join("\n", lines) + "\n")
                .orThrow();
        CommandRunner.run("ip", "-n", bridgeNamespace, "link", "set", port, "master", "br0", "up")
                .orThrow();
    }

    /** Wraps a command so that it runs in the network namespace of the bridge. Thread-safe. */
    public List<String> onBridge(final List<String> command) {
        return new Host(0, bridgeNamespace).onHost(command);
    }

    @Override
    public void close() {
        super.close();
        Namespaces.remove(bridgeNamespace);
    }
}
