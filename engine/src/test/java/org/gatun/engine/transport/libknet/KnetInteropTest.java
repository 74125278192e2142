package org.gatun.engine.transport.libknet;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.gatun.engine.config.model.GatunSettings;
import org.gatun.engine.config.model.KnetLink;
import org.gatun.engine.config.model.SessionSettings;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.transport.KeyRotation;
import org.gatun.engine.transport.LinkState;
import org.gatun.engine.transport.RingTransport;
import org.gatun.engine.transport.knet.host.KnetTransport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Interoperability of the Java knet implementation (nodes 1 and 3) with libknet (node 2). */
@Tag("interop")
@Timeout(120)
class KnetInteropTest {
    private static final int PORT = 24_805;
    private static final int NODES = 3;

    @TempDir
    Path directory;

    private final List<RingTransport> transports = new ArrayList<>();
    private final List<KnetNode> nodes = new ArrayList<>();

    @AfterEach
    void tearDown() {
        nodes.forEach(KnetNode::close);
    }

    private void start(final String totem) {
        for (int id = 1; id <= NODES; id++) {
            final TotemSettings settings = settings(id, totem);
            final RingTransport transport = id == 2
                    ? new LibknetTransport(settings, /* fallbackAllowed= */ true)
                    : new KnetTransport(settings, GatunSettings.Crypto.AUTO, SessionSettings.DEFAULT);
            transports.add(transport);
            nodes.add(new KnetNode(transport));
        }
        await(() -> transports.stream()
                .allMatch(transport -> transport.knetLinks().all().size() == NODES
                        && transport.knetLinks().all().stream()
                                .allMatch(link -> transport.knetLinks().isReachable(link.nodeId()))));
    }

    private static String crypto(final String cipher, final String hash) {
        return "crypto_cipher: " + cipher + "\ncrypto_hash: " + hash + '\n' + KnetNode.KEY + '\n';
    }

    private TotemSettings settings(final int id, final String totem) {
        return KnetNode.settings(directory, id, NODES, PORT, totem);
    }

    private void await(final BooleanSupplier condition) {
        KnetNode.await(condition, nodes.toArray(new KnetNode[0]));
    }

    private static byte[] frame(final int sender, final int target, final int length) {
        final byte[] frame = new byte[length];
        ByteBuffer.wrap(frame)
                .order(ByteOrder.nativeOrder())
                .putShort((short) 0xC070)
                .put((byte) 3)
                .put((byte) 1)
                .put((byte) 2)
                .putInt(sender)
                .putInt(target);
        for (int i = 13; i < length; i++) {
            frame[i] = (byte) (i * 7 + i / 251);
        }
        return frame;
    }

    private void exchange(final int length) {
        nodes.forEach(node -> node.frames.clear());
        for (int id = 1; id <= NODES; id++) {
            final KnetNode node = nodes.get(id - 1);
            final RingTransport transport = transports.get(id - 1);
            transport.multicast(node.segment(frame(id, 0, length)), 0, length);
            transport.sendToken(id % NODES + 1, node.segment(frame(id, 0, length)), 0, length);
            transport.flush();
        }
        await(() -> nodes.stream().allMatch(node -> node.frames.size() == NODES));
        for (int id = 1; id <= NODES; id++) {
            final int before = id == 1 ? NODES : id - 1;
            final List<byte[]> frames = nodes.get(id - 1).frames;
            final byte[] token = frame(before, id, length);
            assertTrue(frames.stream().anyMatch(frame -> Arrays.equals(frame, token)), "the token for " + id);
            assertEquals(2, frames.stream().filter(frame -> frame[9] == 0).count());
            frames.forEach(frame -> assertArrayEquals(frame(frame[5], frame[9], length), frame));
        }
    }

    @ParameterizedTest
    @CsvSource({"none, none, 0", "aes256, sha256, 0", "aes128, sha512, 0", "aes256, sha256, 1500"})
    void shouldExchangeFramesOfAllSizesWithLibknet(final String cipher, final String hash, final int mtu) {
        start(crypto(cipher, hash) + "knet_mtu: " + mtu + '\n');
        for (final int length : new int[] {13, 73, 1400, 9000, 65_000}) {
            exchange(length);
        }
        final KnetLink link = new KnetLink(2, 0);
        assertTrue(transports.getFirst().knetLinks().statistic(link, "rx_data_packets") > 0);
        assertTrue(transports.getFirst().knetLinks().statistic(link, "latency_ave") >= 0);
        for (final RingTransport transport : transports.subList(0, 2)) {
            final LinkState state = transport.knetLinks().state(new KnetLink(NODES, 0));
            assertTrue(state.enabled() && state.up() && state.mtu() > 0, state::toString);
            assertEquals("127.0.0.3", state.destination());
            assertNull(transport.knetLinks().state(new KnetLink(NODES + 1, 0)));
        }
    }

    @ParameterizedTest
    @CsvSource({"aes192, sha384", "none, none"})
    void shouldRotateKeysUnderTraffic(final String cipher, final String hash) {
        final String next = crypto(cipher, hash);
        start(KnetNode.ENCRYPTED);
        exchange(100);
        for (int id = 1; id <= NODES; id++) {
            assertEquals(
                    KeyRotation.LoadResult.LOADED,
                    transports
                            .get(id - 1)
                            .keyRotation()
                            .load(settings(id, next).knet().crypto()));
            exchange(100);
        }
        for (final RingTransport transport : transports) {
            transport.keyRotation().activate();
            exchange(100);
        }
        transports.forEach(transport -> transport.keyRotation().cleanUp());
        exchange(100);
    }
}
