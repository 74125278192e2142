package org.gatun.engine.transport.libknet;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.nio.file.Path;
import org.gatun.engine.config.GatunSettings;
import org.gatun.engine.transport.knet.host.KnetTransport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/**
 * Packets in clear of a node of the ring to knet in Java: captured ones that were damaged, data with any numbers, and
 * anything. The node hears its other neighbour afterwards.
 */
final class KnetPacketFuzzTest {
    private static final int PORT = 24_707;

    @TempDir
    private static Path directory;
    private static ForgedRing ring;

    /** One ring for all inputs: what they leave behind is a part of the test. */
    @BeforeAll
    static void open() {
        ring = new ForgedRing(directory, PORT,
            settings -> new KnetTransport(settings, GatunSettings.Crypto.AUTO));
    }

    @AfterAll
    static void close() {
        ring.close();
    }

    @FuzzTest
    void shouldSurvivePackets(final byte[] bytes) {
        ring.survive(bytes, packet -> ring.forger.send(2, packet));
    }
}
