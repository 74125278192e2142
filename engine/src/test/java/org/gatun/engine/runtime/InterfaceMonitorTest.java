package org.gatun.engine.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.Supplier;
import org.gatun.engine.config.HostResolver;
import org.gatun.engine.config.TotemConfigReader;
import org.gatun.engine.config.model.IpAddressFormatter;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.config.parser.ConfigFile;
import org.gatun.engine.config.parser.ConfigurationException;
import org.gatun.engine.transport.LocalInterface;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.LinuxException;
import org.gatun.natives.linux.NetworkInterfaces.InterfaceAddress;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An interface is written as {@code NAME INDEX ADDRESS/PREFIX [down]}, and a report as {@code ADDRESS INDEX …}. */
class InterfaceMonitorTest {
    private static final long DOWNCHECK_NS = 1_000_000_000L;

    @TempDir
    Path directory;

    private final FakeHost host = new FakeHost();
    private final Queue<Supplier<Runnable>> tasks = new ArrayDeque<>();
    private final List<String> reports = new ArrayList<>();
    private TotemSettings settings;
    private final InterfaceMonitor monitor =
            new InterfaceMonitor(() -> settings, host, (work, whenFailed) -> tasks.add(work), this::report);
    private long nowNs;

    @ParameterizedTest
    @ValueSource(strings = {"knet", "udpu", "udp"})
    void shouldFollowTheZoneThroughDeletionAndRenaming(final String transport) {
        final String parent = "eth0 2 fe80::1/64";
        assertEquals("fe80::1 3", start(transport, "fe80::1%vlan", parent, "vlan 3 fe80::1/64"));
        assertEquals("none", check(parent, "veth 8 fe80::77/64"));
        assertEquals("fe80::1 9 down", check(parent, "vlan 9 fe80::1/64 down"));
        assertEquals("fe80::1 9", check(parent, "vlan 9 fe80::1/64"));
        assertEquals("", check(parent, "old 9 fe80::1/64"));
        assertEquals("fe80::1 10", check(parent, "old 9 fe80::1/64", "vlan 10 fe80::1/64"));
    }

    @Test
    void shouldReturnToTheFirstInterfaceOfAnAddressWithoutZone() {
        assertEquals("fe80::1 3", start("knet", "fe80::1", "bond 3 fe80::1/64"));
        assertEquals("", check("eth0 2 fe80::1/64", "bond 3 fe80::1/64"));
        assertEquals("fe80::1 2", check("eth0 2 fe80::1/64", "bond 3 fe80::1/64 down"));
        assertEquals("fe80::1 9", check("eth0 2 fe80::1/64", "bond 9 fe80::1/64"));
    }

    @ParameterizedTest
    @CsvSource({
        "udpu, 10.1.2.4, 10.1.2.4 3",
        "udpu, 10.1.2.0, 10.1.2.3 2 down",
        "udpu, 10.3.127.0, 10.3.0.1 4",
        "udpu, 10.3.128.0, none",
        "udpu, fd00::1:0, fd00::1:1 4",
        "udpu, fd00::2:0, none",
        "udpu, 127.0.0.3, 127.0.0.3 1",
        "udpu, 127.0.0.0, 127.0.0.1 1",
        "udpu, ::1, ::1 1",
        "knet, 127.0.0.3, 127.0.0.3 1",
        "knet, 10.1.2.9, none"
    })
    void shouldPreferTheExactAddressToTheSubnet(final String transport, final String address, final String expected) {
        assertEquals(
                expected,
                start(
                        transport,
                        address,
                        "lo 1 127.0.0.1/8",
                        "lo 1 ::1/128",
                        "eth0 2 10.1.2.3/24 down",
                        "eth1 3 10.1.2.4/24",
                        "eth2 4 fd00::1:1/112",
                        "eth2 4 10.3.0.1/17"));
    }

    @Test
    void shouldIgnoreOtherInterfacesAndIncompleteOrFailedListings() {
        start("udpu", "10.0.0.1", "eth0 2 10.0.0.1/24");
        assertEquals("", check("tap 7 10.0.0.9/24", "veth 8 fe80::8/64 down", "eth0 2 10.0.0.1/24"));
        host.omitsOnce = true;
        assertEquals("", check("eth0 2 10.0.0.1/24"));
        host.fails = true;
        assertEquals("", check("eth0 5 10.0.0.1/24"));
        host.fails = false;
        assertEquals("10.0.0.1 5", check("eth0 5 10.0.0.1/24"));
    }

    @Test
    void shouldReportMissingGroupUntilItIsJoined() {
        start("udp", "10.0.0.1", "eth0 2 10.0.0.1/24");
        host.lacksGroup = true;
        assertEquals("10.0.0.1 2 join", check("eth0 2 10.0.0.1/24"));
        assertEquals("10.0.0.1 2 join", check("eth0 2 10.0.0.1/24"));
        host.lacksGroup = false;
        assertEquals("10.0.0.1 2", check("eth0 2 10.0.0.1/24"));
    }

    @Test
    void shouldCheckGlobalKnetAddressOnlyAfterConfigurationChange() {
        start("knet", "10.0.0.1", "eth0 2 10.0.0.1/24");
        assertEquals("", check());
        configure("knet", "fe80::1%eth1");
        assertEquals("fe80::1 3", check("eth1 3 fe80::1/64"));
        assertEquals("fe80::1 4", check("eth1 4 fe80::1/64"));
    }

    @Test
    void shouldRunOneCheckAtATimeAndOnlyWhenDue() {
        start("udpu", "10.0.0.1", "eth0 2 10.0.0.1/24");
        assertEquals(0, monitor.doWork(DOWNCHECK_NS - 1));
        assertEquals(1, monitor.doWork(DOWNCHECK_NS));
        assertEquals(0, monitor.doWork(9 * DOWNCHECK_NS));
        assertTrue(monitor.nextDeadlineNs(9 * DOWNCHECK_NS) > 9 * DOWNCHECK_NS);
    }

    @ParameterizedTest
    @CsvSource({"224.0.0.1, 239.255.3.4", "ff02::1, ff15::304"})
    void shouldReadGroupMembershipsFromTheKernel(final String allHosts, final String other) {
        final HostInterfaces kernel = new HostInterfaces();
        final int lo = kernel.indexOf("lo");
        assertFalse(kernel.lacksGroup(lo, InetAddress.ofLiteral(allHosts)));
        assertTrue(kernel.lacksGroup(lo, InetAddress.ofLiteral(other)));
        assertFalse(kernel.lacksGroup(0, InetAddress.ofLiteral(allHosts)));
        assertTrue(kernel.lacksGroup(0, InetAddress.ofLiteral(other)));
        assertTrue(kernel.lacksGroup(Integer.MAX_VALUE, InetAddress.ofLiteral(allHosts)));
        assertThrows(LinuxException.class, () -> kernel.indexOf("no-such-if"));
    }

    private String start(final String transport, final String address, final String... interfaces) {
        configure(transport, address);
        host.set(interfaces);
        monitor.start(nowNs);
        return String.join(", ", reports);
    }

    private String check(final String... interfaces) {
        reports.clear();
        host.set(interfaces);
        nowNs += DOWNCHECK_NS;
        monitor.doWork(nowNs);
        while (!tasks.isEmpty()) {
            tasks.remove().get().run();
        }
        return String.join(", ", reports);
    }

    private void report(final int link, final LocalInterface local) {
        reports.add(
                local == null
                        ? "none"
                        : IpAddressFormatter.of(local.address()) + " " + local.index() + (local.up() ? "" : " down")
                                + (local.needsJoin() ? " join" : ""));
    }

    private void configure(final String transport, final String address) {
        final String text = "totem {\nversion: 2\nsecauth: off\ncluster_name: c\nip_version: ipv6-4\ntransport: "
                + transport + "\n}\nnodelist {\nnode {\nnodeid: 1\nname: self\nring0_addr: " + address + "\n}\n}\n";
        try {
            final Path file = Files.writeString(directory.resolve("corosync.conf"), text);
            settings = new TotemConfigReader(ConfigFile.read(file), new LiteralResolver()).read();
        } catch (final IOException | ConfigurationException e) {
            throw new AssertionError(e);
        }
    }

    private static final class LiteralResolver implements HostResolver {
        @Override
        public String nodeName() {
            return "self";
        }

        @Override
        public List<InetAddress> interfaceAddresses() {
            return List.of();
        }

        @Override
        public List<InetAddress> resolve(final String name) {
            return List.of(InetAddress.ofLiteral(name.replaceAll("%.*", "")));
        }

        @Override
        public String nameOf(final InetAddress address) {
            return null;
        }
    }

    private static final class FakeHost extends HostInterfaces {
        private final List<InterfaceAddress> addresses = new ArrayList<>();
        private final Map<String, Integer> indexes = new HashMap<>();
        private boolean omitsOnce;
        private boolean fails;
        private boolean lacksGroup;

        void set(final String... interfaces) {
            addresses.clear();
            for (final String text : interfaces) {
                final String[] words = text.split("[ /]");
                indexes.put(words[0], Integer.valueOf(words[1]));
                addresses.add(new InterfaceAddress(
                        words[0],
                        text.endsWith("down") ? 0 : LinuxAbi.IFF_UP,
                        InetAddress.ofLiteral(words[2]),
                        Integer.parseInt(words[3])));
            }
        }

        @Override
        List<InterfaceAddress> addresses() {
            if (fails) {
                throw new LinuxException("getifaddrs", LinuxAbi.ENOBUFS);
            }
            final boolean omits = omitsOnce;
            omitsOnce = false;
            return omits ? List.of() : addresses;
        }

        @Override
        int indexOf(final String name) {
            return indexes.get(name);
        }

        @Override
        boolean lacksGroup(final int index, final InetAddress group) {
            return lacksGroup;
        }
    }
}
