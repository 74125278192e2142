package org.gatun.test.chaos;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.EngineUnderTest;

/** A key file that all engines of a cluster read, and that is replaced while they run. Thread-safe. */
final class SharedKeyFile {
    private static final int KEY_BYTES = 256;
    private static final int FINGERPRINT_BYTES = 8;

    private final Path path;
    private final Random keys;
    private final byte[] key = new byte[KEY_BYTES];

    /** Writes the first key to {@code authkey} in the directory. */
    SharedKeyFile(final Path directory, final long seed) {
        path = directory.resolve("authkey");
        keys = new Random(seed);
        replace();
    }

    Path path() {
        return path;
    }

    /** Writes a new key, which takes effect at the next reload. */
    synchronized void replace() {
        keys.nextBytes(key);
        try {
            Files.move(Files.write(path.resolveSibling("authkey.new"), key), path, StandardCopyOption.ATOMIC_MOVE);
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits until all nodes use the last key. Meanwhile, passes the ids of the others to the consumer. */
    synchronized void awaitInUse(final Cluster cluster, final Consumer<Integer> onStale) {
        final String fingerprint;
        try {
            fingerprint = HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256").digest(key), 0, FINGERPRINT_BYTES);
        } catch (final NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
        Await.until(
                "all nodes use the key " + fingerprint,
                () -> {
                    final List<Integer> stale = cluster.engines().stream()
                            .filter(engine -> !engine.run("corosync-cmapctl", "-m", "stats", "stats.engine.key_f")
                                    .output()
                                    .contains(fingerprint))
                            .map(EngineUnderTest::nodeId)
                            .toList();
                    stale.forEach(onStale);
                    return stale.isEmpty() ? Optional.empty() : Optional.of("not the nodes " + stale);
                },
                cluster::diagnosis);
    }
}
