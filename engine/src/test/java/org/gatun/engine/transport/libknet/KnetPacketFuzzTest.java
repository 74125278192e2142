package org.gatun.engine.transport.libknet;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.nio.file.Path;
import org.gatun.engine.config.model.GatunSettings;
import org.gatun.engine.config.model.SessionSettings;
import org.gatun.engine.transport.knet.host.KnetTransport;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/**
 * Fuzzes the Java knet implementation with plaintext packets from a configured node: mutated captures, data frames with
 * arbitrary header fields, and random bytes. Afterwards the node must still receive from its other peer.
 */
final class KnetPacketFuzzTest {
    private static final int PORT = 24_707;

    @TempDir
    private static Path directory;

    private static ForgedPacketCluster ring;

    /** All inputs share one cluster, so state left by earlier inputs is part of the test. */
    @BeforeAll
    static void open() {
        ring = new ForgedPacketCluster(
                directory,
                PORT,
                settings -> new KnetTransport(settings, GatunSettings.Crypto.AUTO, SessionSettings.DEFAULT));
    }

    @AfterAll
    static void close() {
        ring.close();
    }

    @FuzzTest
    void shouldSurvivePackets(final byte[] bytes) {
        ring.assertSurvives(bytes, packet -> ring.forger.send(2, packet));
    }
}
