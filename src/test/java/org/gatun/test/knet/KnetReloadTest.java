package org.gatun.test.knet;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.ClusterTransport;
import org.gatun.test.engines.CorosyncTools;
import org.gatun.test.engines.CpgRecorderGroup;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.hosts.CheckoutPaths;
import org.gatun.test.hosts.CommandRunner;
import org.gatun.test.hosts.TestPrerequisite;
import org.gatun.test.hosts.TimeoutFactor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests reloads of {@code corosync.conf} on a running ring of Gatun and C nodes. */
@Tag("interop")
@Tag("busy")
class KnetReloadTest {
    /** Number of messages that each node sends during a change. */
    private static final int LOAD = 20_000;

    private static final ClusterSettings SETTINGS =
            ClusterSettings.QUICK.withTransport(ClusterTransport.KNET_TWO_LINKS);
    private static final ClusterSettings ENCRYPTED =
            SETTINGS.with(ClusterSettings.crypto("openssl", "aes256", "sha256"));

    static Stream<EngineMix> mixes() {
        return EngineMix.selected("GCC", "CLG");
    }

    static Stream<EngineMix> mixesAndGatun() {
        return EngineMix.selected("CGL", "GGG");
    }

    /** Changes the cipher, then the key, then disables encryption, each time under load. */
    @ParameterizedTest(name = "{0}")
    @MethodSource("mixesAndGatun")
    @Tag("full")
    void shouldLoseNothingWhenCipherAndKeyChange(final EngineMix mix) {
        try (Cluster cluster = new Cluster(mix, ENCRYPTED.withTokenMs(5000), 7).start();
                CpgRecorderGroup group = new CpgRecorderGroup(cluster, "rollover").join(mix.nodeIds());
                CpgRecorderGroup marks = new CpgRecorderGroup(cluster, "marks").join(mix.nodeIds())) {
            // Changing only the cipher loses packets with libknet: the old HMAC still matches, so it does not try the
            // other configuration.
            changeUnderLoad(
                    cluster,
                    group,
                    marks,
                    1,
                    "crypto reconfigured on index 2: openssl/aes128/sha512",
                    text -> text.replace("crypto_cipher: aes256", "crypto_cipher: aes128")
                            .replace("crypto_hash: sha256", "crypto_hash: sha512"));
            changeUnderLoad(
                    cluster,
                    group,
                    marks,
                    2,
                    "crypto reconfigured on index 1: openssl/aes128/sha512",
                    text -> text.replace("k3y-", "n3w-"));
            changeUnderLoad(
                    cluster,
                    group,
                    marks,
                    3,
                    "crypto reconfigured on index 2: openssl/none/none",
                    text -> text.replace("crypto_cipher: aes128", "crypto_cipher: none")
                            .replace("crypto_hash: sha512", "crypto_hash: none"));
        }
    }

    /** The C node switches keys within two rotations, long before Gatun has read its file. */
    @ParameterizedTest(name = "{0}")
    @ValueSource(strings = "CG")
    @Tag("latency")
    void shouldNotLoseTheTokenWhenTheKeyChanges(final String letters) {
        final EngineMix mix = new EngineMix(letters);
        final int tokenMs = 20_000;
        try (Cluster cluster = new Cluster(mix, ENCRYPTED.withTokenMs(tokenMs), 7).start();
                CpgRecorderGroup marks = new CpgRecorderGroup(cluster, "marks").join(mix.nodeIds())) {
            for (final List<String> keys : List.of(List.of("k3y-", "n3w-"), List.of("n3w-", "k3y-"))) {
                final long startNs = System.nanoTime();
                reload(cluster, text -> text.replace(keys.getFirst(), keys.getLast()));
                awaitRollOver(marks, keys.getLast());
                final long elapsedMs =
                        Duration.ofNanos(System.nanoTime() - startNs).toMillis();
                // A lost token is retransmitted after token / 4.2.
                assertTrue(elapsedMs < tokenMs / 5, () -> elapsedMs + " ms\n" + cluster.diagnosis());
            }
            awaitLog(cluster, "crypto reconfigured on index 1");
        }
    }

    /** The node with libknet takes 200 ms to open its file, which is hundreds of rotations. On a busy host, strace makes that seconds. */
    @Tag("latency")
    @ParameterizedTest(name = "{0}")
    @ValueSource(strings = {"CGL", "CL"})
    void shouldKeepTheRingWhenLibknetLoadsTheKeyLate(final String letters) throws IOException, InterruptedException {
        TestPrerequisite.require(TestPrerequisite.STRACE);
        final EngineMix mix = new EngineMix(letters);
        try (Cluster cluster = new Cluster(mix, ENCRYPTED.withTokenMs(5000), 7).start();
                CpgRecorderGroup marks = new CpgRecorderGroup(cluster, "marks").join(mix.nodeIds())) {
            final EngineUnderTest slow = cluster.engines().get(letters.indexOf('L'));
            final String ring = cluster.status(1).orElseThrow().ringId();
            final Process strace = new ProcessBuilder(
                            "strace",
                            "-f",
                            "-o/dev/null",
                            "-P" + slow.configuration(),
                            "-einject=openat:delay_enter=200ms",
                            "-p" + slow.pid())
                    .start();
            try {
                final String line = strace.errorReader().readLine();
                assertTrue(line.contains("attached"), line);
                for (final List<String> keys : List.of(List.of("k3y-", "n3w-"), List.of("n3w-", "k3y-"))) {
                    reload(cluster, text -> text.replace(keys.getFirst(), keys.getLast()));
                    awaitRollOver(marks, keys.getLast());
                    assertEquals(ring, cluster.status(1).orElseThrow().ringId(), cluster::diagnosis);
                }
                awaitLog(cluster, "crypto reconfigured on index 1");
            } finally {
                strace.destroyForcibly().waitFor();
            }
        }
    }

    @Test
    void shouldReportWhyAReloadFailed() {
        try (Cluster cluster = new Cluster(new EngineMix("G"), SETTINGS, 7).start()) {
            assertReportsReloadError(
                    cluster.engine(1),
                    CheckoutPaths.gatun().resolveSibling("corosync-cfgtool").toString());
        }
    }

    @Test
    void shouldRefuseNewAddressesWhileAnotherNodeRunsDlm() {
        try (Cluster cluster = new Cluster(new EngineMix("GG"), SETTINGS, 7).start();
                CpgRecorderGroup dlm = new CpgRecorderGroup(cluster, "dlm:controld")) {
            dlm.join(List.of(2));
            cluster.engines().forEach(node -> node.editConfiguration(text -> text.replace("fd77::1", "fd77::11")));
            final EngineUnderTest first = cluster.engine(1);
            assertFalse(first.run("corosync-cfgtool", "-R").isSuccess());
            awaitLog(cluster, "but DLM runs on node 2");
            final String preview = first.run(
                            CheckoutPaths.gatun().toString(),
                            "check",
                            first.configuration().toString())
                    .output();
            assertTrue(preview.contains("dlm_controld"), preview);
        }
    }

    /** Asserts that the tool prints the reason of a failed reload, and that the next reload clears it. */
    static void assertReportsReloadError(final EngineUnderTest engine, final String cfgtool) {
        engine.editConfiguration(text -> text.replace("version: 2", "version: 2\nnetmtu: x"));
        final CommandRunner.Result failed = engine.run(cfgtool, "-R");
        assertFalse(failed.isSuccess(), failed::output);
        assertTrue(
                failed.output().matches("(?s).*ERROR from reload: .*corosync.conf:3: .*totem.netmtu.*"),
                failed::output);
        engine.editConfiguration(text -> text.replace("netmtu: x", ""));
        assertEquals(
                "Reloading corosync.conf...\nDone\n",
                engine.run(cfgtool, "-R").orThrow().output());
    }

    private static void changeUnderLoad(
            final Cluster cluster,
            final CpgRecorderGroup group,
            final CpgRecorderGroup marks,
            final int number,
            final String logged,
            final UnaryOperator<String> edit) {
        final List<Integer> ids = cluster.mix().nodeIds();
        final String section = "load" + number;
        group.mark(section);
        group.watch(1, LOAD / 10);
        group.send(ids, 6 + number, LOAD + ":1:1400");
        group.awaitDelivered(1, section, LOAD / 10);
        reload(cluster, edit);
        awaitLog(cluster, logged);
        assertTrue(
                ids.stream().anyMatch(id -> group.loadsSent(id) < number),
                "all was sent before the settings were loaded");
        awaitRollOver(marks, section);
        group.awaitSent(ids, number, TimeoutFactor.scale(Duration.ofSeconds(120)));
        group.mark("end" + number);
        group.assertSameSection(section, ids);
        assertTrue(group.end(1, section).contains(" n=" + LOAD * ids.size() + " "), () -> group.end(1, section));
        assertEquals(List.of(), group.changes(1, section));
    }

    /** Switches a running ring through all suites in turn. */
    @ParameterizedTest(name = "{0}")
    @ValueSource(strings = "CGG")
    @Tag("full")
    void shouldDeliverMessagesWithEveryCipherAndHash(final String mix) {
        try (Cluster cluster = new Cluster(new EngineMix(mix), ENCRYPTED.withTokenMs(5000), 10).start()) {
            for (final String suite : suites()) {
                final String[] words = suite.split("/");
                reload(
                        cluster,
                        text -> text.replaceAll("crypto_model: .*", "crypto_model: " + words[0])
                                .replaceAll("crypto_cipher: .*", "crypto_cipher: " + words[1])
                                .replaceAll("crypto_hash: .*", "crypto_hash: " + words[2]));
                awaitLog(cluster, ": " + suite);
                awaitQuiet(cluster);
                DeliveryAssertions.assertAllDelivered(cluster);
            }
        }
    }

    /**
     * Returns every combination of cipher and hash. Both change at each step, because libknet does not try the other
     * configuration while the old HMAC matches.
     */
    private static List<String> suites() {
        final List<String> ciphers = List.of("aes128", "aes192", "aes256");
        final List<String> hashes = List.of("md5", "sha1", "sha256", "sha384", "sha512");
        return IntStream.range(0, ciphers.size() * hashes.size())
                .mapToObj(i -> (i % 2 == 0 ? "nss/" : "openssl/")
                        + ciphers.get(i % ciphers.size())
                        + '/'
                        + hashes.get(i % hashes.size()))
                .toList();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("mixes")
    void shouldChangeLinksTimersAndNodes(final EngineMix mix) {
        try (Cluster cluster = new Cluster(mix, SETTINGS, 8)) {
            final String[] node3 = new String[1];
            for (final EngineUnderTest engine : cluster.engines()) {
                engine.editConfiguration(text -> {
                    final int from = text.indexOf("    node {\n        nodeid: 3");
                    final int to = text.indexOf("    }\n", from) + "    }\n".length();
                    node3[0] = text.substring(from, to);
                    return engine.nodeId() == 3 ? text : text.replace(node3[0], "");
                });
            }
            final List<Integer> two = List.of(1, 2);
            two.forEach(id -> cluster.engine(id).start());
            awaitMembers(cluster, two);
            cluster.engine(3).start();
            reload(cluster, two, text -> text.replace("nodelist {\n", "nodelist {\n" + node3[0]));
            cluster.awaitRing(mix.nodeIds());
            reload(cluster, text -> text.replaceAll("ring1_addr: .*", ""));
            awaitLinks(cluster, mix.nodeIds(), 1);
            reload(
                    cluster,
                    text -> text.replaceAll("(ring0_addr: 10\\.77\\.0\\.(\\d))", "$1\n        ring1_addr: fd77::$2")
                            .replace(
                                    "totem {\n",
                                    "totem {\n    interface {\n        linknumber: 1\n        knet_ping_interval: 333\n"
                                            + "        knet_ping_timeout: 2000\n    }\n"));
            awaitLinks(cluster, mix.nodeIds(), 2);
            cluster.engines()
                    .forEach(engine -> assertTrue(
                            engine.run("corosync-cmapctl", "-g", "runtime.config.totem.interface.1.knet_ping_interval")
                                    .output()
                                    .contains("= 333"),
                            engine::toString));
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("mixes")
    void shouldKeepConfigWhenReloadedFileIsInvalid(final EngineMix mix) {
        try (Cluster cluster = new Cluster(mix, SETTINGS, 9).start()) {
            final EngineUnderTest gatun = cluster.engines().get(mix.letters().indexOf('G'));
            final String ring = cluster.status(1).orElseThrow().ringId();
            gatun.editConfiguration(text -> text.replace("ring1_addr: fd77::1", "ring1_addr: fd77::11"));
            assertFalse(gatun.run("corosync-cfgtool", "-R").isSuccess());
            cluster.awaitLog(gatun, "New config has different address for link 1");
            cluster.awaitLog(gatun, "nodelist.node.0.ring1_addr would change from fd77::1 to fd77::11, but node");
            assertTrue(gatun.run("corosync-cmapctl", "-g", "nodelist.node.0.ring1_addr")
                    .output()
                    .endsWith("= fd77::1\n"));
            awaitLinks(cluster, mix.nodeIds(), 2);
            assertEquals(ring, cluster.status(1).orElseThrow().ringId());
        }
    }

    /** Waits until no node has sent a message for a while. */
    private static void awaitQuiet(final Cluster cluster) {
        final List<CorosyncTools> tools =
                cluster.engines().stream().map(CorosyncTools::new).toList();
        final List<Long> last = new ArrayList<>();
        Await.until(
                "no more messages",
                () -> {
                    final List<Long> sent = tools.stream()
                            .map(node -> node.counter("stats.srp.mcast_tx"))
                            .toList();
                    final boolean same = sent.equals(last);
                    last.clear();
                    last.addAll(sent);
                    return same ? Optional.empty() : Optional.of("sent " + sent);
                },
                cluster::diagnosis);
    }

    /**
     * Waits until all nodes have discarded the old crypto configuration. Each node sends two rollover messages, the
     * second after the first is delivered, so marks sent in later rounds are delivered after both.
     */
    static void awaitRollOver(final CpgRecorderGroup marks, final String change) {
        for (int round = 1; round <= 3; round++) {
            for (final int id : marks.nodeIds()) {
                marks.mark(id, change + "-round" + round + "-" + id, marks.nodeIds());
            }
        }
    }

    static void reload(final Cluster cluster, final UnaryOperator<String> edit) {
        reload(cluster, cluster.mix().nodeIds(), edit);
    }

    private static void reload(final Cluster cluster, final List<Integer> nodes, final UnaryOperator<String> edit) {
        nodes.forEach(id -> cluster.engine(id).editConfiguration(edit));
        final CommandRunner.Result result = cluster.engine(nodes.getFirst()).run("corosync-cfgtool", "-R");
        assertTrue(result.isSuccess(), () -> result.output() + "\n" + cluster.diagnosis());
    }

    private static void awaitLog(final Cluster cluster, final String words) {
        cluster.engines().forEach(engine -> cluster.awaitLog(engine, words));
    }

    private static void awaitMembers(final Cluster cluster, final List<Integer> nodes) {
        for (final int id : nodes) {
            Await.until(
                    "node " + id + " has the members " + nodes,
                    () -> cluster.status(id)
                                    .filter(status ->
                                            List.copyOf(status.members()).equals(nodes))
                                    .isPresent()
                            ? Optional.empty()
                            : Optional.of("" + cluster.status(id)),
                    cluster::diagnosis);
        }
    }

    /** Waits until every node is connected to all others by the given number of links. */
    private static void awaitLinks(final Cluster cluster, final List<Integer> nodes, final int links) {
        for (final int id : nodes) {
            Await.until(
                    "node " + id + " has " + links + " links",
                    () -> {
                        final String text =
                                cluster.engine(id).run("corosync-cfgtool", "-n").output();
                        final long connected = text.lines()
                                .filter(line -> line.contains("enabled connected"))
                                .count();
                        final long all = text.lines()
                                .filter(line -> line.contains("LINK: "))
                                .count();
                        return connected == (long) links * (nodes.size() - 1) && all == connected
                                ? Optional.empty()
                                : Optional.of(text);
                    },
                    cluster::diagnosis);
        }
    }
}
