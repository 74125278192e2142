package org.gatun.test.knet;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.ClusterTransport;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.EngineUnderTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the engine obeys the host's crypto policy. The full tests use Debian 13's OpenSSL FIPS provider. */
@Tag("interop")
class CryptoPolicyTest {
    private static final String FIPS_PROPERTY = "default_properties = fips=yes";
    private static final String MD5_REFUSED = "totem.crypto_hash is md5: OpenSSL refuses HMAC-MD5";
    private static final String HIDE_LIBCRYPTO =
            "for file in /usr/lib/*/libcrypto.so.*; do mount --bind /dev/null $file; done; ";
    private static final String KERNEL_IN_FIPS_MODE =
            "mount -t tmpfs tmpfs /proc/sys; mkdir /proc/sys/crypto; echo 1 >/proc/sys/crypto/fips_enabled; ";

    @TempDir
    Path directory;

    @Test
    void shouldNotFallBackWhenOpensslRefusesAnAlgorithm() throws IOException {
        try (Cluster cluster = cluster("G", "md5")) {
            configureOpenssl(cluster.engine(1), "", "default = active", FIPS_PROPERTY);

            assertRefusesToStart(cluster.engine(1), MD5_REFUSED);
        }
    }

    @Test
    void shouldFallBackWithoutLibcryptoUnlessKernelIsInFipsMode() {
        try (Cluster cluster = cluster("G", "sha256")) {
            final EngineUnderTest engine = cluster.engine(1);
            runBeforeStart(engine, HIDE_LIBCRYPTO + KERNEL_IN_FIPS_MODE);
            assertRefusesToStart(engine, "the kernel is in FIPS mode");

            runBeforeStart(engine, HIDE_LIBCRYPTO);
            cluster.start();
            awaitLog(engine, "Falling back to the JDK");
        }
    }

    @Test
    void shouldRefuseRequiredSessionKeysWhenKernelIsInFipsMode() {
        try (Cluster cluster = cluster("G", "sha256")) {
            runBeforeStart(cluster.engine(1), KERNEL_IN_FIPS_MODE);
            configureGatun(cluster.engine(1), "session_keys: required");

            assertRefusesToStart(cluster.engine(1), "X25519");
        }
    }

    @Tag("full")
    @Test
    void shouldRefuseMd5LikeCorosync() throws IOException {
        try (Cluster cluster = cluster("GC", "md5").onDebian13()) {
            enableFips(cluster.engine(1), FIPS_PROPERTY);
            enableFips(cluster.engine(2), FIPS_PROPERTY);

            assertRefusesToStart(cluster.engine(1), MD5_REFUSED);
            assertRefusesToStart(cluster.engine(2), "unsupported crypto module parameters");
            assertEquals(cluster.engine(2).exitStatus(), cluster.engine(1).exitStatus());
            // The configuration test does not initialize crypto in either engine.
            for (final EngineUnderTest engine : cluster.engines()) {
                runBeforeStart(engine, "set -- \"$@\" -t; ");
                engine.start();
                assertTrue(engine.awaitExit(Await.TIMEOUT));
                assertEquals(0, engine.exitStatus(), () -> engine.lastLogLines(5));
            }
        }
    }

    @Tag("full")
    @Test
    void shouldFormRingWithCorosyncAndUnrestrictedNodes() throws IOException {
        try (Cluster cluster = cluster("GCGG", "sha256").onDebian13()) {
            enableFips(cluster.engine(1), FIPS_PROPERTY);
            enableFips(cluster.engine(2), FIPS_PROPERTY);

            DeliveryAssertions.assertAllDelivered(cluster.start());

            awaitLog(cluster.engine(1), "X25519");
        }
    }

    @Tag("full")
    @Test
    void shouldRefuseReloadToMd5AndKeepTheRing() throws IOException {
        try (Cluster cluster = cluster("GG", "sha256").onDebian13()) {
            for (final EngineUnderTest engine : cluster.engines()) {
                enableFips(engine, FIPS_PROPERTY);
            }
            final String ring = cluster.start().awaitRing(List.of(1, 2));
            cluster.engines().forEach(engine -> engine.editConfiguration(text -> text.replace("sha256", "md5")));

            assertNotEquals(0, cluster.engine(1).run("corosync-cfgtool", "-R").status());

            cluster.engines().forEach(engine -> awaitLog(engine, MD5_REFUSED));
            DeliveryAssertions.assertAllDelivered(cluster);
            assertEquals(ring, cluster.awaitRing(List.of(1, 2)));
        }
    }

    @Tag("full")
    @Test
    void shouldUseNamedProvidersDespiteThePolicy() throws IOException {
        try (Cluster cluster = cluster("GG", "md5").onDebian13()) {
            enableFips(cluster.engine(1), FIPS_PROPERTY);
            enableFips(cluster.engine(2), FIPS_PROPERTY);
            configureGatun(cluster.engine(1), "crypto_provider: java\nsession_keys: required");
            configureGatun(cluster.engine(2), "crypto_provider: bouncycastle\nsession_keys: required");

            DeliveryAssertions.assertAllDelivered(cluster.start());
        }
    }

    /** Without the property, the policy consists in not loading the default provider. */
    @Tag("full")
    @ParameterizedTest
    @ValueSource(strings = {FIPS_PROPERTY, ""})
    void shouldRefuseRequiredSessionKeysWhenOpensslIsInFipsMode(final String properties) throws IOException {
        try (Cluster cluster = cluster("G", "sha256").onDebian13()) {
            enableFips(cluster.engine(1), properties);
            configureGatun(cluster.engine(1), "session_keys: required");

            assertRefusesToStart(cluster.engine(1), "X25519");
        }
    }

    private static Cluster cluster(final String mix, final String hash) {
        final ClusterSettings settings = ClusterSettings.QUICK.withTransport(ClusterTransport.KNET_IPV4);
        return new Cluster(new EngineMix(mix), settings.with(ClusterSettings.crypto("openssl", "aes256", hash)), 1);
    }

    private void enableFips(final EngineUnderTest engine, final String properties) throws IOException {
        final Path module = directory.resolve("fipsmodule.cnf");
        engine.run("sh", "-c", "openssl fipsinstall -module /usr/lib/*/ossl-modules/fips.so -out " + module)
                .orThrow();
        configureOpenssl(engine, Files.readString(module), "fips = fips_sect\nbase = active", properties);
    }

    private void configureOpenssl(
            final EngineUnderTest engine, final String sections, final String providers, final String properties)
            throws IOException {
        final Path file = Files.writeString(
                directory.resolve(engine.nodeId() + ".cnf"), """
                openssl_conf = init
                [init]
                providers = providers
                alg_section = algorithms
                [providers]
                %s
                [algorithms]
                %s
                [active]
                activate = 1
                %s
                """.formatted(providers, properties, sections));
        engine.setEnvironment("OPENSSL_CONF", file.toString());
    }

    private static void configureGatun(final EngineUnderTest engine, final String lines) {
        engine.editConfiguration(text -> text + "gatun {\n" + lines + "\n}\n");
    }

    /** Runs shell commands in the engine's private mount namespace. */
    private static void runBeforeStart(final EngineUnderTest engine, final String commands) {
        engine.setWrapper("sh", "-ec", commands + "exec \"$@\"", "wrapper");
    }

    private static void assertRefusesToStart(final EngineUnderTest engine, final String reason) {
        engine.start();
        assertTrue(engine.awaitExit(Await.TIMEOUT), () -> engine.lastLogLines(20));
        assertNotEquals(0, engine.exitStatus());
        awaitLog(engine, reason);
    }

    private static void awaitLog(final EngineUnderTest engine, final String text) {
        Await.untilTrue(
                engine + " logs: " + text,
                () -> engine.logOfLastRun().stream().anyMatch(line -> line.contains(text)),
                () -> engine.lastLogLines(20));
    }
}
