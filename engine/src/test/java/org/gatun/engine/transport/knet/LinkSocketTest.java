package org.gatun.engine.transport.knet;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.foreign.Arena;
import java.net.InetAddress;
import org.gatun.engine.config.LinkSettings;
import org.gatun.natives.linux.SocketOptions;
import org.gatun.natives.linux.Sockets;
import org.junit.jupiter.api.Test;

class LinkSocketTest {
    /** Switches are configured to prioritize the packets of C corosync by this mark. */
    @Test
    void shouldMarkPacketsAsLibknetDoes() {
        final LinkSettings settings =
            new LinkSettings(0, InetAddress.ofLiteral("127.0.0.1"), null, false, 0, 0, 1, false, 500, 1000, 2048, 2);
        final LinkSocket socket = new LinkSocket(settings, null, Arena.ofAuto(), null, null);
        assertEquals(0, socket.open());
        try {
            final int fd = socket.descriptor();
            assertEquals(0x10, Sockets.getsockoptInt(fd, SocketOptions.IPPROTO_IP, SocketOptions.IP_TOS));
            assertEquals(6, Sockets.getsockoptInt(fd, SocketOptions.SOL_SOCKET, SocketOptions.SO_PRIORITY));
        } finally {
            socket.close();
        }
    }
}
