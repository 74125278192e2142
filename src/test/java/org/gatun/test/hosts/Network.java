package org.gatun.test.hosts;

import java.util.ArrayList;
import java.util.List;

/** Test hosts on one Ethernet segment. {@link #close} removes the hosts and kills their processes. Not thread-safe. */
public abstract class Network implements AutoCloseable {
    private final List<Host> hosts;

    /** Creates the namespaces. The subclass must connect them and then call {@link #configureHosts}. */
    Network(final int hostCount) {
        if (hostCount < 1 || hostCount > 250) {
            throw new IllegalArgumentException("host count out of range 1..250: hostCount=" + hostCount);
        }
        final List<Host> created = new ArrayList<>();
        for (int i = 1; i <= hostCount; i++) {
            final Host host = new Host(i, Namespaces.newName("n" + i));
            Namespaces.add(host.namespace());
            created.add(host);
        }
        hosts = List.copyOf(created);
    }

    /** Returns the hosts in index order. */
    public final List<Host> hosts() {
        return hosts;
    }

    /** Returns the host with the given 1-based index. */
    public final Host host(final int index) {
        return hosts.get(index - 1);
    }

    final void configureHosts() {
        for (final Host host : hosts) {
            CommandRunner.run(
                            List.of("ip", "-n", host.namespace(), "-batch", "-"),
                            String.join("\n", host.configure(hosts.size())) + "\n")
                    .orThrow();
            // Recovery frames exceed the MTU and are fragmented. After a loss, the remaining fragments would occupy
            // reassembly memory for up to a minute, soon exhaust it, and block all further fragmented frames.
            CommandRunner.run(
                            host.onHost(List.of("sysctl", "-qw", "net.ipv4.ipfrag_time=1", "net.ipv6.ip6frag_time=1")),
                            "")
                    .orThrow();
        }
    }

    /** Sets the MTU of every host's interface, in bytes. */
    public void setMtu(final int mtu) {
        for (final Host host : hosts) {
            CommandRunner.run("ip", "-n", host.namespace(), "link", "set", "eth0", "mtu", Integer.toString(mtu))
                    .orThrow();
        }
    }

    /** Throws an exception if the test network itself has malfunctioned. */
    public void check() {
        // A kernel network has no such failures.
    }

    @Override
    public void close() {
        hosts.forEach(host -> Namespaces.remove(host.namespace()));
    }
}
