package org.gatun.engine.transport.knet;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.InetAddress;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import org.gatun.engine.LoggedLines;
import org.gatun.engine.config.TotemSettings;
import org.gatun.engine.transport.libknet.KnetNode;
import org.gatun.natives.linux.SocketAddresses;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FrameReceiverTest {
    private static final long S = 1_000_000_000;

    private final Arena arena = Arena.ofAuto();

    /** By addresses that have changed, or a router that changes them; administrators look for libknet's words. */
    @Test
    void shouldLogWhoseFramesComeFromAnotherAddress(@TempDir final Path directory) throws GeneralSecurityException {
        final TotemSettings settings = KnetNode.settings(directory, 1, 2, 5405, "");
        final LinkTable table = new LinkTable(arena, 1);
        table.apply(settings, 0);
        final FrameSealing sealing = new FrameSealing(new JavaCrypto(null), settings.knet().crypto());
        final LinkKeeper keeper = new LinkKeeper(arena, 1, table, sealing);
        keeper.apply(settings.knet(), 0);
        final FrameReceiver receiver =
            new FrameReceiver(arena, table, sealing, keeper, new Compression(),
            (channel, bytes, offset, length) -> { });
        receiver.blockUnlisted(true);
        final byte[] ping = new byte[KnetFrame.PING_LENGTH];
        KnetFrame.begin(ping, KnetFrame.PING, 2);
        final MemorySegment source = arena.allocate(SocketAddresses.SOCKADDR_MAX, 8);

        try (LoggedLines log = new LoggedLines("KNET")) {
            for (final String address : List.of("127.0.0.2", "127.0.0.3", "127.0.0.3")) {
                SocketAddresses.setInet(source, 0, InetAddress.ofLiteral(address), 5405, 0);
                receiver.onDatagram(MemorySegment.ofArray(ping), 0, ping.length, source, 0, 0);
            }
            receiver.onDatagram(MemorySegment.ofArray(ping), 0, ping.length, source, 0, 10 * S);

            assertEquals(3, receiver.refused());
            assertEquals(List.of("WARN rx: Packet rejected from 127.0.0.3:5405 (0 more since the last such line)",
                "WARN rx: Packet rejected from 127.0.0.3:5405 (1 more since the last such line)"), log.take());
        }
    }
}
