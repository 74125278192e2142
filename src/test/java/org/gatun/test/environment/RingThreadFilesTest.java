package org.gatun.test.environment;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.ClusterTransport;
import org.gatun.test.engines.CpgRecorderGroup;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.hosts.CheckoutPaths;
import org.gatun.test.hosts.TestPrerequisite;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Plays every kind of event on a new engine, and checks that its ring thread touches no file that could be on a disk. It
 * runs alone, because bzip2 stalls engines that are short of CPU time; see docs/LIMITS.md.
 */
@Tag("interop")
@Tag("latency")
class RingThreadFilesTest {
    /** Matches the path of an argument or a descriptor, unless it is in the kernel's memory. */
    private static final Pattern DISK_PATH = Pattern.compile("(?<!AT_FDCWD)[<\"]/(?!dev/|proc/|sys/|memfd:)");

    private static final List<Integer> ALL = List.of(1, 2, 3);
    private static final List<String> COMMANDS = List.of(
            "corosync-cmapctl",
            "corosync-cmapctl -m stats",
            "corosync-cmapctl -s runtime.blackbox.dump_state str now",
            "corosync-cmapctl -s runtime.blackbox.dump_flight_data str now",
            "corosync-cmapctl -s logging.debug str on",
            "corosync-cmapctl -s logging.debug str off",
            "corosync-cmapctl -C all",
            "corosync-cfgtool -s",
            "corosync-cfgtool -n",
            "corosync-cfgtool -L",
            "corosync-cpgtool",
            "corosync-quorumtool -e 3",
            CheckoutPaths.gatun() + " status",
            CheckoutPaths.gatun() + " why");

    @ParameterizedTest
    @CsvSource({
        "GGG, KNET_TWO_LINKS, openssl",
        "GGC, KNET_TWO_LINKS, bouncycastle",
        "LGC, KNET_TWO_LINKS, openssl",
        "GGG, UDPU_IPV4,"
    })
    void shouldReadNoFile(
            final String letters, final ClusterTransport transport, final String crypto, @TempDir final Path directory)
            throws IOException, InterruptedException {
        TestPrerequisite.require(TestPrerequisite.STRACE);
        final Path trace = directory.resolve("trace");
        try (Cluster cluster = new Cluster(new EngineMix(letters), ClusterSettings.QUICK.withTransport(transport), 7)) {
            final EngineUnderTest engine = cluster.engine(1);
            if ("bouncycastle".equals(crypto)) {
                engine.editConfiguration(text -> text + "gatun {\n crypto_provider: bouncycastle\n}\n");
            }
            engine.start();
            cluster.awaitRing(List.of(1));
            final Process strace = new ProcessBuilder(
                            "strace",
                            "-y",
                            "-s0",
                            "-o" + trace,
                            "-etrace=%file,/read,mmap,accept4",
                            "-p" + ringThread(engine))
                    .start();
            try {
                final String line = strace.errorReader().readLine();
                assertTrue(line.contains("attached"), line);
                playFaults(cluster);
                if (crypto != null) {
                    playReloads(cluster);
                }
                reload(
                        cluster,
                        text -> text.replace(
                                "to_stderr: yes",
                                "to_stderr: yes\nto_logfile: yes\nlogfile: " + directory.resolve("log")));
                COMMANDS.forEach(command -> engine.run(command.split(" ")));
                playRestarts(cluster);
            } finally {
                strace.destroy();
                strace.waitFor();
            }
        }
        final List<String> calls = Files.readAllLines(trace);
        assertTrue(calls.stream().anyMatch(call -> call.startsWith("accept4")), "this is not the ring thread");
        assertEquals(
                List.of(),
                calls.stream().filter(DISK_PATH.asPredicate()).limit(20).toList());
    }

    /** The ring runs on the main thread of Java, which is the first that the launcher creates. */
    private static Path ringThread(final EngineUnderTest engine) throws IOException {
        try (Stream<Path> threads = Files.list(Path.of("/proc/" + engine.pid() + "/task"))) {
            return threads.skip(1).findFirst().orElseThrow().getFileName();
        }
    }

    private static void playFaults(final Cluster cluster) {
        cluster.engine(2).start();
        cluster.engine(3).start();
        cluster.awaitRing(ALL);
        cluster.network().setFaults(link -> link.withLoss(0.1));
        exchangeMessages(cluster);
        cluster.network().partition(List.of(List.of(1), List.of(2, 3)));
        cluster.awaitRing(List.of(1));
        cluster.network().heal();
        cluster.awaitRing(ALL);
        for (final int paused : List.of(1, 2)) {
            cluster.engine(paused).pause();
            cluster.awaitRing(List.of(3 - paused, 3));
            cluster.engine(paused).resume();
            cluster.awaitRing(ALL);
        }
    }

    private static void playReloads(final Cluster cluster) {
        final String crypto = String.join("\n", ClusterSettings.crypto("openssl", "aes256", "sha256"));
        reload(cluster, text -> text.replace("totem {", "totem {\nknet_compression_model: zlib\n" + crypto));
        exchangeMessages(cluster);
        // libknet 1.25 crashes on a zstd packet that arrives before its own reload.
        final boolean hasLibknet = !cluster.mix().letters().equals("GGG");
        for (final String model : hasLibknet ? List.of("lz4") : List.of("lz4", "lzo2", "lzma", "bzip2", "zstd")) {
            reload(cluster, text -> text.replaceFirst("(knet_compression_model:) \\w+", "$1 " + model));
            exchangeMessages(cluster);
        }
        reload(cluster, text -> text.replace("k3y-", "n3w-").replace("sha256", "sha512"));
    }

    private static void playRestarts(final Cluster cluster) {
        cluster.engine(2).kill();
        cluster.engine(3).stop();
        cluster.awaitRing(List.of(1));
        cluster.engine(2).start();
        cluster.awaitRing(List.of(1, 2));
        cluster.engine(1).editConfiguration(text -> text + "}");
        assertTrue(cluster.engine(1).run("corosync-cfgtool", "-R").output().contains("Could not reload"));
    }

    private static void exchangeMessages(final Cluster cluster) {
        try (CpgRecorderGroup group = new CpgRecorderGroup(cluster, "files").join(ALL)) {
            group.send(ALL, 1, "20:1:1400 1:1:30000");
            group.awaitSent(ALL, 1);
            // Loss or slow compression may exclude a node for a moment, which is one more kind of event.
            group.mark(1, "sent", List.of(1));
        }
    }

    private static void reload(final Cluster cluster, final UnaryOperator<String> edit) {
        cluster.awaitRing(ALL);
        cluster.engines().forEach(engine -> engine.editConfiguration(edit));
        // A reload is refused until the previous change of the key is complete.
        Await.untilTrue(
                "the reload",
                () -> cluster.engine(1).run("corosync-cfgtool", "-R").isSuccess(),
                cluster::diagnosis);
    }
}
