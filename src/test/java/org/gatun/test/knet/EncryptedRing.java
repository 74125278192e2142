package org.gatun.test.knet;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.ClusterTransport;
import org.gatun.test.engines.CorosyncTools;
import org.gatun.test.engines.CpgRecorderGroup;
import org.gatun.test.engines.EngineKind;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.hosts.Datagram;
import org.gatun.test.hosts.DatagramCapture;

/** An encrypted cluster with two links and a CPG recorder on each node. Not thread-safe. */
final class EncryptedRing implements AutoCloseable {
    static final String KEY = "k3y-".repeat(40);
    static final String OTHER_KEY = "n3w-".repeat(40);
    static final int TOKEN_MS = 3000;
    static final String DOWNGRADE = "no longer uses session keys";

    private static final ClusterSettings SETTINGS = ClusterSettings.QUICK
            .withTransport(ClusterTransport.KNET_TWO_LINKS)
            .withTokenMs(TOKEN_MS)
            .with(List.of("crypto_cipher: aes256", "crypto_hash: sha256", "key: " + KEY));
    /** About 200 messages per second from each node. */
    private static final String LOAD = "flow 5000";
    /** The number of messages that are delivered before an action under load begins. */
    private static final int LEAD_MESSAGES = 20;

    private final Cluster cluster;
    private final CpgRecorderGroup group;
    private String key = KEY;
    private int sections;

    /** Creates the hosts, and configuration files with these lines in the {@code gatun} section. */
    EncryptedRing(final String mix, final String... gatunLines) {
        cluster = new Cluster(new EngineMix(mix), SETTINGS, 1);
        group = new CpgRecorderGroup(cluster, "load");
        final String section = "gatun {\n" + String.join("\n", gatunLines) + "\n}\n";
        cluster.engines().forEach(engine -> engine.editConfiguration(text -> text + section));
    }

    void start() {
        cluster.start();
        group.join(nodes());
    }

    Cluster cluster() {
        return cluster;
    }

    CpgRecorderGroup group() {
        return group;
    }

    List<Integer> nodes() {
        return cluster.mix().nodeIds();
    }

    /** Waits for one ring of all nodes, and returns its id. */
    String awaitRing() {
        return cluster.awaitRing(nodes());
    }

    /** Returns {@code stats.engine.NAME} of a Gatun node. */
    long counter(final int nodeId, final String name) {
        return new CorosyncTools(cluster.engine(nodeId)).counter("stats.engine." + name);
    }

    /** Returns the sum of {@code stats.engine.NAME} over all nodes, which must run Gatun. */
    long total(final String name) {
        return nodes().stream().mapToLong(id -> counter(id, name)).sum();
    }

    /** Waits until every node has replaced its session key {@code count} more times. */
    void awaitRekeys(final int count) {
        final List<Long> before =
                nodes().stream().map(id -> counter(id, "session_rekeys")).toList();
        for (final int id : nodes()) {
            await(count + " rekeys on node " + id, () -> counter(id, "session_rekeys") >= before.get(id - 1) + count);
        }
    }

    /** Returns whether a node has logged a line that contains the regular expression. */
    boolean hasLogged(final int nodeId, final String pattern) {
        return cluster.engine(nodeId).log().stream().anyMatch(line -> line.matches(".*" + pattern + ".*"));
    }

    void await(final String what, final BooleanSupplier condition) {
        Await.untilTrue(what, condition::getAsBoolean, cluster::diagnosis);
    }

    /** Changes the key of all nodes under load, and asserts that this does not disturb the ring. */
    void changeKey(final String next) {
        assertUndisturbedBy(() -> changeKey(nodes(), next));
    }

    /** Changes the key of the members of node 1's ring, and waits until they have unloaded the old one. */
    void changeKey(final List<Integer> members, final String next) {
        try (CpgRecorderGroup marks = new CpgRecorderGroup(cluster, nextSection()).join(members)) {
            final List<Long> before =
                    cluster.engines().stream().map(EncryptedRing::keysLoaded).toList();
            KnetReloadTest.reload(cluster, text -> text.replace(key, next));
            members.forEach(id ->
                    await("the new key on node " + id, () -> keysLoaded(cluster.engine(id)) > before.get(id - 1)));
            KnetReloadTest.awaitRollOver(marks, "key");
        }
        key = next;
    }

    private static long keysLoaded(final EngineUnderTest engine) {
        return engine.log().stream()
                .filter(line -> line.contains("crypto reconfigured on index"))
                .count();
    }

    /**
     * Terminates an engine and immediately starts one of the given kind. Asserts that the other nodes, which are under
     * load, deliver each of their messages exactly once.
     */
    void restart(final int nodeId, final Consumer<EngineUnderTest> termination, final EngineKind kind) {
        underLoad(nodes().stream().filter(id -> id != nodeId).toList(), () -> {
            termination.accept(cluster.engine(nodeId));
            cluster.replace(nodeId, kind);
            cluster.engine(nodeId).start();
            group.removeExited(nodeId);
            awaitRing();
            group.join(List.of(nodeId));
        });
    }

    /**
     * Runs an action under load. Asserts that the ring id stays the same, and that all nodes deliver each message
     * exactly once and in the same order.
     *
     * @return the longest time between two deliveries on any node, in milliseconds
     */
    long assertUndisturbedBy(final Runnable action) {
        final String ringId = awaitRing();
        final String section = underLoad(nodes(), action);
        assertEquals(List.of(), group.changes(1, section), cluster::diagnosis);
        assertEquals(ringId, awaitRing(), cluster::diagnosis);
        return nodes().stream().mapToLong(id -> lastNumber(id, "gap ")).max().orElseThrow();
    }

    /** Returns the name of the section that holds the load. */
    private String underLoad(final List<Integer> senders, final Runnable action) {
        final String section = nextSection();
        final int first = senders.getFirst();
        final long sentBefore = sent(senders);
        group.watch(first, LEAD_MESSAGES);
        group.mark(first, section, nodes());
        senders.forEach(id -> group.recorder(id).command(LOAD));
        group.awaitDelivered(first, section, LEAD_MESSAGES);
        action.run();
        senders.forEach(id -> group.recorder(id).command("gap"));
        senders.forEach(id -> group.recorder(id).await("gap " + section));
        group.mark(nextSection());
        group.assertSameSection(section, senders);
        final long sent = sent(senders) - sentBefore;
        final String end = group.end(first, section);
        assertTrue(end.contains(" n=" + sent + " "), () -> sent + " sent, but " + end);
        return section;
    }

    private String nextSection() {
        return ++sections + "-section";
    }

    private long sent(final List<Integer> senders) {
        return senders.stream().mapToLong(id -> lastNumber(id, "sent ")).sum();
    }

    private long lastNumber(final int nodeId, final String prefix) {
        final List<String> reports = group.recorder(nodeId).reports(prefix);
        return reports.isEmpty() ? 0 : Long.parseLong(reports.getLast().replaceAll(".* ", ""));
    }

    /**
     * Asserts that the cluster's key decrypts the data between two nodes if and only if one of them runs C corosync.
     * Asserts that the statistics agree. Ends any running capture.
     */
    void assertProtection() {
        final DatagramCapture capture = cluster.network().startCapture();
        nodes().forEach(id -> group.mark(id, nextSection(), nodes()));
        cluster.network().stopCapture();
        final List<Datagram> frames = new Eavesdropper(key).decrypt(capture.drain());
        for (final int from : nodes()) {
            nodes().stream()
                    .filter(to -> to != from && isGatun(from))
                    .forEach(to -> assertEquals(
                            isGatun(to) ? 1 : 0,
                            counter(from, "node" + to + ".session"),
                            "session of node " + from + " with node " + to));
            nodes().stream()
                    .filter(to -> to != from)
                    .forEach(to -> assertEquals(
                            !isGatun(from) || !isGatun(to),
                            frames.stream()
                                    .anyMatch(frame ->
                                            frame.from() == from && frame.to() == to && Eavesdropper.isData(frame)),
                            () -> "authkey decrypts data from node " + from + " to node " + to + "\n"
                                    + cluster.diagnosis()));
        }
    }

    private boolean isGatun(final int nodeId) {
        return cluster.engine(nodeId).kind() == EngineKind.GATUN;
    }

    @Override
    public void close() {
        cluster.close();
    }
}
