package org.gatun.natives.linux;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.NetworkInterface;
import org.gatun.natives.abi.LinuxAbi;
import org.junit.jupiter.api.Test;

class NetworkInterfacesTest {
    @Test
    void shouldListTheLoopbackInterface() throws Exception {
        final NetworkInterfaces.InterfaceAddress lo = NetworkInterfaces.getifaddrs().stream()
                .filter(a -> a.address().equals(InetAddress.ofLiteral("127.0.0.1")))
                .findFirst()
                .orElseThrow();
        assertEquals("lo", lo.name());
        assertEquals(8, lo.prefixLength());
        assertTrue(lo.isUp());
        assertEquals(LinuxAbi.IFF_LOOPBACK, lo.flags() & LinuxAbi.IFF_LOOPBACK);
        assertEquals(NetworkInterface.getByName("lo").getIndex(), NetworkInterfaces.ifNametoindex("lo"));
        assertEquals(-LinuxAbi.ENODEV, NetworkInterfaces.ifNametoindex("no-such-if"));
    }
}
