package org.gatun.test.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.ClusterTransport;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.hosts.CheckoutPaths;
import org.gatun.test.hosts.CommandRunner;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Takes reports of a ring with an inline key: beside either engine, without quorum and without an engine. */
@Tag("interop")
@Tag("busy")
class ReportTest {
    private static Map<String, String> report(final EngineUnderTest engine, final String name) throws IOException {
        final Path archive = engine.configuration().resolveSibling(name + ".zip");
        CommandRunner.run(
                        engine.onHost(List.of(
                                CheckoutPaths.gatun().toString(),
                                "report",
                                "-c",
                                engine.configuration().toString(),
                                archive.toString())),
                        "",
                        Duration.ofMinutes(2))
                .orThrow();
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(archive)));
        final Map<String, String> parts = new TreeMap<>();
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(archive))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                parts.put(entry.getName(), new String(zip.readAllBytes(), StandardCharsets.ISO_8859_1));
            }
        }
        parts.forEach((part, text) -> assertFalse(text.contains("k3y-"), () -> part + " of " + name + " has the key"));
        assertHas(parts, "corosync.conf", "key: (removed)");
        return parts;
    }

    private static void assertHas(final Map<String, String> parts, final String name, final String text) {
        assertTrue(parts.getOrDefault(name, "").contains(text), () -> name + " lacks " + text + ": " + parts.get(name));
    }

    @Test
    void shouldHaveEverythingButTheKey() throws IOException {
        final ClusterSettings settings = ClusterSettings.DEFAULT
                .withTransport(ClusterTransport.KNET_IPV4)
                .withTokenMs(3000)
                .with(ClusterSettings.crypto("openssl", "aes256", "sha256"));
        try (Cluster cluster = new Cluster(new EngineMix("GC"), settings, 97).start()) {
            final Map<String, String> corosync = report(cluster.engine(2), "corosync");
            assertHas(corosync, "status.txt", "2 of 2 nodes");
            assertHas(corosync, "settings.txt", "totem.key (str) = (removed)");
            assertHas(corosync, "blackbox.txt", "A new membership");

            cluster.engine(2).stop();
            cluster.awaitRing(List.of(1));
            final Map<String, String> alone = report(cluster.engine(1), "alone");
            assertHas(alone, "status.txt", "no quorum");
            assertHas(alone, "why.txt", "node2 left cleanly");
            assertHas(alone, "blackbox.txt", "A new membership");

            cluster.engine(1).stop();
            final Map<String, String> stopped = report(cluster.engine(1), "stopped");
            assertHas(stopped, "why.txt", "node2 left cleanly");
            assertHas(stopped, "blackbox-earlier.txt", "A new membership");
        }
    }
}
