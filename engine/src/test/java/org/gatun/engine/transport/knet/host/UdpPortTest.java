package org.gatun.engine.transport.knet.host;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.foreign.Arena;
import java.net.InetAddress;
import org.gatun.engine.config.model.LinkSettings;
import org.gatun.natives.linux.SocketOptions;
import org.gatun.natives.linux.Sockets;
import org.junit.jupiter.api.Test;

class UdpPortTest {
    /** Switches are configured to prioritize the packets of C corosync by this mark. */
    @Test
    void shouldMarkPacketsAsLibknetDoes() {
        final LinkSettings settings = new LinkSettings(
                0, InetAddress.ofLiteral("127.0.0.1"), null, false, 0, 0, 1, false, 500, 1000, 2048, 2);
        final UdpPort socket = new UdpPort(Arena.ofAuto(), null);
        socket.configure(settings);
        socket.bind(-1, 0);
        try {
            final int fd = socket.descriptor();
            assertEquals(0x10, Sockets.getsockoptInt(fd, SocketOptions.IPPROTO_IP, SocketOptions.IP_TOS));
            assertEquals(6, Sockets.getsockoptInt(fd, SocketOptions.SOL_SOCKET, SocketOptions.SO_PRIORITY));
        } finally {
            socket.close();
        }
    }
}
