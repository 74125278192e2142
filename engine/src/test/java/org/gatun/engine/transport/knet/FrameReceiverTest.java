package org.gatun.engine.transport.knet;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.List;
import org.gatun.engine.LogCapture;
import org.gatun.engine.config.model.SessionSettings;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.totem.TransportListener;
import org.gatun.engine.transport.CountingTransportListener;
import org.gatun.engine.transport.knet.crypto.FrameCrypto;
import org.gatun.engine.transport.knet.frame.KnetFrame;
import org.gatun.engine.transport.libknet.KnetNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FrameReceiverTest {
    private static final long S = 1_000_000_000;

    /**
     * Happens after an address change or with NAT. The log line uses libknet's wording, which administrators search
     * for.
     */
    @Test
    void shouldLogFramesFromUnexpectedSourceAddress(@TempDir final Path directory) {
        final TotemSettings settings = KnetNode.settings(directory, 1, 2, 5405, "");
        final KnetProtocol knet = new KnetProtocol(settings, SessionSettings.DEFAULT, new FakeNetwork().ports(1));
        knet.start(new CountingTransportListener(), 0);
        final byte[] ping = new byte[KnetFrame.PING_LENGTH];
        KnetFrame.putHeader(ping, KnetFrame.PING, 2);

        try (LogCapture log = new LogCapture("KNET")) {
            for (final String address : List.of("127.0.0.2", "127.0.0.3", "127.0.0.3")) {
                knet.onDatagram(MemorySegment.ofArray(ping), 0, ping.length, FakeNetwork.Address.of(address), 0);
            }
            knet.onDatagram(MemorySegment.ofArray(ping), 0, ping.length, FakeNetwork.Address.of("127.0.0.3"), 10 * S);

            assertEquals(3, knet.rxDropped());
            assertEquals(
                    List.of(
                            "WARN rx: Packet rejected from 127.0.0.3:5405 (0 similar messages suppressed)",
                            "WARN rx: Packet rejected from 127.0.0.3:5405 (1 similar messages suppressed)"),
                    log.take());
        }
    }

    @Test
    void shouldDecryptWithinTheHeadroomOfAReceiveBuffer() {
        assertTrue(FrameCrypto.HEADROOM + KnetFrame.PAYLOAD <= TransportListener.ReceiveBuffer.HEADROOM);
    }
}
