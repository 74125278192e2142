package org.gatun.test.knet;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.ClusterTransport;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.EngineUnderTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests encrypted rings of Gatun and C nodes with every cipher and hash, both crypto libraries, both key formats, and a
 * wrong key.
 */
@Tag("interop")
class KnetCryptoTest {
    private static final ClusterSettings SETTINGS = ClusterSettings.QUICK.withTransport(ClusterTransport.KNET_IPV4);

    static Stream<Arguments> suites() {
        return Stream.of(
                Arguments.of("GCC", "nss", "aes128", "sha1"),
                Arguments.of("CGG", "nss", "aes192", "sha384"),
                Arguments.of("GCG", "openssl", "aes256", "sha512"),
                Arguments.of("GGC", "openssl", "aes256", "md5"),
                Arguments.of("GGG", "nss", "aes256", "sha256"));
    }

    @Execution(ExecutionMode.CONCURRENT)
    @ParameterizedTest(name = "{0} {1} {2} {3}")
    @MethodSource("suites")
    void shouldDeliverMessagesWhenEncrypted(
            final EngineMix mix, final String model, final String cipher, final String hash) {
        try (Cluster cluster =
                new Cluster(mix, SETTINGS.with(ClusterSettings.crypto(model, cipher, hash)), 1).start()) {
            DeliveryAssertions.assertAllDelivered(cluster);
        }
    }

    @Execution(ExecutionMode.CONCURRENT)
    @ParameterizedTest(name = "{0}")
    @MethodSource("mixes")
    void shouldDeliverMessagesWhenNodesUseDifferentLibraries(final EngineMix mix) {
        try (Cluster cluster =
                new Cluster(mix, SETTINGS.with(ClusterSettings.crypto("openssl", "aes256", "sha256")), 2)) {
            cluster.engine(1).editConfiguration(text -> text.replace("crypto_model: openssl", "crypto_model: nss"));
            cluster.start();
            DeliveryAssertions.assertAllDelivered(cluster);
        }
    }

    static Stream<EngineMix> mixes() {
        return EngineMix.selected("GCC", "CLG");
    }

    @Execution(ExecutionMode.CONCURRENT)
    @ParameterizedTest(name = "{0}")
    @MethodSource("mixes")
    void shouldKeepANodeOutWhenItsKeyIsWrong(final EngineMix mix) {
        try (Cluster cluster = new Cluster(mix, SETTINGS.with(ClusterSettings.crypto("nss", "aes256", "sha256")), 3)) {
            cluster.engine(3).editConfiguration(text -> text.replace("k3y-", "wr0n"));
            final List<Integer> others = List.of(1, 2);
            others.forEach(id -> cluster.engine(id).start());
            cluster.awaitRing(others);
            cluster.engine(3).start();
            for (final EngineUnderTest engine : cluster.engines()) {
                Await.until(
                        engine + " logs that it cannot decrypt packets",
                        () -> engine.log().stream().anyMatch(line -> line.contains("Digest does not match"))
                                        && engine.log().stream()
                                                .anyMatch(line -> line.contains("Unable to decrypt packet from "))
                                ? Optional.empty()
                                : Optional.of(engine.lastLogLines(5)),
                        cluster::diagnosis);
            }
            assertEquals(
                    others, cluster.status(1).orElseThrow().members().stream().toList());
            cluster.engine(3).kill();
            cluster.engine(3).editConfiguration(text -> text.replace("wr0n", "k3y-"));
            cluster.engine(3).start();
            cluster.awaitRing(mix.nodeIds());
        }
    }

    /** CVE-2026-15811: libknet leaves a replaced key in the process's memory. */
    @Test
    void shouldEraseReplacedKeyFromMemory(@TempDir final Path directory) throws IOException {
        final Path keyFile = directory.resolve("authkey");
        final String oldKey = writeRandomKey(keyFile);
        try (Cluster cluster = new Cluster(
                        new EngineMix("G"), SETTINGS.with(List.of("secauth: on", "keyfile: " + keyFile)), 4)
                .start()) {
            final EngineUnderTest engine = cluster.engine(1);
            engine.run("corosync-cfgtool", "-R").orThrow();
            assertTrue(findInMemory(engine, oldKey).isPresent());
            writeRandomKey(keyFile);
            engine.run("corosync-cfgtool", "-R").orThrow();
            Await.until("the old key is erased", () -> findInMemory(engine, oldKey), cluster::diagnosis);
            DeliveryAssertions.assertAllDelivered(cluster);
        }
    }

    /** Writes a key file, and returns its AES-256 key with one character per byte. */
    private static String writeRandomKey(final Path file) throws IOException {
        final byte[] key = new byte[256];
        new SecureRandom().nextBytes(key);
        Files.write(file, key);
        return new String(key, 0, 32, StandardCharsets.ISO_8859_1);
    }

    /** Returns the first private writable mapping of the engine that contains the bytes. */
    private static Optional<String> findInMemory(final EngineUnderTest engine, final String bytes) {
        final Path process = Path.of("/proc/" + engine.pid());
        try (FileChannel memory = FileChannel.open(process.resolve("mem"))) {
            for (final String mapping : Files.readAllLines(process.resolve("maps"))) {
                final String[] fields = mapping.split("[- ]");
                if (mapping.contains(" rw-p ")) {
                    final long start = Long.parseLong(fields[0], 16);
                    final ByteBuffer content =
                            ByteBuffer.allocate(Math.toIntExact(Long.parseLong(fields[1], 16) - start));
                    try {
                        memory.read(content, start);
                    } catch (final IOException e) {
                        // The compilers unmap their blocks all the time.
                        if (Files.readAllLines(process.resolve("maps")).contains(mapping)) {
                            throw e;
                        }
                    }
                    if (new String(content.array(), StandardCharsets.ISO_8859_1).contains(bytes)) {
                        return Optional.of(mapping);
                    }
                }
            }
            return Optional.empty();
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
