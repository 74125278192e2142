package org.gatun.engine.transport.libknet;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/**
 * Fuzzes libknet behind the packet filter with plaintext packets from a configured node: mutated captures, data frames
 * with arbitrary header fields, and random bytes. The process must survive, and the node must still receive from its
 * other peer.
 *
 * <p>Excludes inputs that neither a stateless filter nor libknet 1.25 detects: inconsistent fragments of one message,
 * invalid LZO data, and messages that overflow libknet's buffers when decompressed.
 */
@Tag("interop")
final class LibknetPacketFuzzTest {
    private static final int PORT = 24_705;
    private static final int COMPRESSION_AT = 8;
    private static final int FRAGMENTS_AT = 11;
    private static final int LZO = 4;
    /** Maximum fragment payload in bytes. 254 such fragments stay below the maximum message size. */
    private static final int FRAGMENT_MAX = 250;
    /**
     * Maximum compressed payload in bytes. Deflate expands each byte at most 1032-fold, which stays below the maximum
     * message size.
     */
    private static final int COMPRESSED_MAX = 60;

    @TempDir
    private static Path directory;

    private static ForgedPacketCluster ring;

    /** All inputs share one cluster, so state left by earlier inputs is part of the test. */
    @BeforeAll
    static void open() {
        ring = new ForgedPacketCluster(
                directory, PORT, settings -> new LibknetTransport(settings, /* fallbackAllowed= */ true));
    }

    @AfterAll
    static void close() {
        ring.close();
    }

    @FuzzTest
    void shouldSurvivePackets(final byte[] bytes) {
        ring.assertSurvives(bytes, LibknetPacketFuzzTest::send);
    }

    /** Sends the packet after altering it to avoid the excluded inputs. */
    private static void send(final byte[] packet) {
        if (packet.length < KnetPacketForger.DATA_HEADER || packet[1] != KnetPacketForger.DATA) {
            ring.forger.send(2, packet);
            return;
        }
        final boolean isFragment = (packet[FRAGMENTS_AT] & 0xff) > 1;
        if (isFragment || packet[COMPRESSION_AT] == LZO) {
            packet[COMPRESSION_AT] = 0;
        }
        final int maxPayload = isFragment ? FRAGMENT_MAX : packet[COMPRESSION_AT] != 0 ? COMPRESSED_MAX : packet.length;
        ring.forger.send(2, Arrays.copyOf(packet, Math.min(packet.length, KnetPacketForger.DATA_HEADER + maxPayload)));
    }
}
