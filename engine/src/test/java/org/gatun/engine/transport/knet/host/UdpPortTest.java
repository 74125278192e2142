package org.gatun.engine.transport.knet.host;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.foreign.Arena;
import java.net.InetAddress;
import org.gatun.engine.config.model.LinkSettings;
import org.gatun.engine.transport.datagram.SendFailureDetector;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.Sockets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UdpPortTest {
    /** Switches are configured to prioritize the packets of C corosync by this mark. */
    @ParameterizedTest
    @CsvSource({"0, 0x10", "34, 0x88"})
    void shouldMarkPacketsAsLibknetDoes(final int dscp, final int tos) {
        final LinkSettings settings = new LinkSettings(
                0,
                InetAddress.ofLiteral("127.0.0.1"),
                null,
                /* broadcast= */ false,
                0,
                0,
                1,
                /* knetSctp= */ false,
                500,
                1000,
                2048,
                2,
                dscp);
        final UdpPort socket = new UdpPort(Arena.ofAuto(), new SendFailureDetector(System::nanoTime));
        socket.configure(settings);
        socket.bind(-1, 0);
        try {
            final int fd = socket.descriptor();
            assertEquals(tos, Sockets.getsockoptInt(fd, LinuxAbi.IPPROTO_IP, LinuxAbi.IP_TOS));
            assertEquals(6, Sockets.getsockoptInt(fd, LinuxAbi.SOL_SOCKET, LinuxAbi.SO_PRIORITY));
        } finally {
            socket.close();
        }
    }
}
