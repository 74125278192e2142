package org.gatun.test.knet;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.Stream;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.ClusterTransport;
import org.gatun.test.engines.CorosyncTools;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.EngineUnderTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests rings with compression. Each packet names its algorithm, so nodes may use different ones. The exception is
 * zstd: libknet 1.25 decompresses it with the state of the node's own model, and segfaults if that model is not zstd.
 */
@Tag("interop")
class KnetCompressionTest {
    private static final ClusterSettings SETTINGS = ClusterSettings.QUICK
            .withTransport(ClusterTransport.KNET_IPV4)
            .with(ClusterSettings.crypto("openssl", "aes256", "sha256"));

    static Stream<Arguments> mixesAndModels() {
        return Stream.of(List.of("zlib", "lz4", "lzma"), List.of("zstd", "zstd", "zstd"))
                .flatMap(models -> EngineMix.selected("GCL", "CGC").map(mix -> Arguments.of(mix, models)));
    }

    @ParameterizedTest(name = "{0} {1}")
    @MethodSource("mixesAndModels")
    void shouldDeliverCompressedMessages(final EngineMix mix, final List<String> models) {
        try (Cluster cluster = new Cluster(mix, SETTINGS, 24)) {
            for (final EngineUnderTest engine : cluster.engines()) {
                engine.editConfiguration(text -> text.replace(
                        "totem {\n",
                        "totem {\n    knet_compression_model: " + models.get(engine.nodeId() - 1)
                                + "\n    knet_compression_threshold: 200\n"));
            }
            cluster.start();
            DeliveryAssertions.assertAllDelivered(cluster);
            for (final EngineUnderTest engine : cluster.engines()) {
                final CorosyncTools tools = new CorosyncTools(engine);
                for (final String direction : List.of("tx", "rx")) {
                    final String prefix = "stats.knet.handle." + direction + "_compressed_";
                    assertTrue(tools.counter(prefix + "packets") > 0, () -> engine + ": " + direction);
                    assertTrue(
                            tools.counter(prefix + "original_bytes") > tools.counter(prefix + "size_bytes"),
                            () -> engine + ": " + direction);
                }
            }
        }
    }
}
