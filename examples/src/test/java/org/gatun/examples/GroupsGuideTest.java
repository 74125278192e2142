package org.gatun.examples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.gatun.DeliveryGuarantee;
import org.gatun.Gatun;
import org.gatun.Group;
import org.gatun.GroupListener;
import org.gatun.Replica;
import org.gatun.ReplicaOptions;
import org.gatun.StateMachine;
import org.gatun.Watch;
import org.gatun.testkit.TestCluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the examples of {@code docs/GROUPS.md} on one node, like {@code gatun dev}. {@code DocumentationTest} checks that
 * the page has the same text.
 */
@Timeout(60)
class GroupsGuideTest {
    @RegisterExtension
    static final TestCluster cluster = new TestCluster(1);

    @RegisterExtension
    final PrintedLines output = new PrintedLines();

    private final Gatun gatun = cluster.connect(1);

    @TempDir
    private Path directory;

    final class Tally implements StateMachine {
        private long total;

        @Override
        public byte[] apply(long index, ByteBuffer command) {
            total += Long.parseLong(UTF_8.decode(command).toString());
            return Long.toString(total).getBytes(UTF_8);
        }

        @Override
        public void snapshot(OutputStream out) throws IOException {
            new DataOutputStream(out).writeLong(total);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            total = new DataInputStream(in).readLong();
        }

        long total() {
            return total;
        }
    }

    @Test
    void shouldGrantSafeDelivery() {
        GroupListener listener = (from, message) -> {};
        try (Group orders = gatun.join("orders", DeliveryGuarantee.SAFE, listener)) {
            System.out.println(orders.deliveryGuarantee()); // SAFE, or AGREED if a node runs C corosync
        }

        assertEquals(List.of("SAFE"), output.lines());
    }

    @Test
    void shouldReportQuorumAndSettings() {
        gatun.quorum().await(); // blocks until this node is in a quorate partition
        Watch watch = gatun.quorum().watch(state -> System.out.println(state.isQuorate())); // true
        watch.close(); // until then, the watcher is also called at each change
        String key = "runtime.config.totem.token";
        System.out.println(gatun.keys().get(key).orElseThrow().asLong()); // 3000 with one or two nodes

        assertLinesMatch(List.of("true", "[0-9]+"), output.lines());
    }

    @Test
    void shouldApplyCommands() {
        Tally tally = new Tally();
        try (Replica replica = gatun.replicate("tally", tally)) {
            replica.initialize(); // creates the state if there is none; that needs a replica on every node
            System.out.println(replica.submit("5")); // 5
            System.out.println(replica.submit("2")); // 7
            System.out.println(replica.read(tally::total)); // 7
        }

        assertEquals(List.of("5", "7", "7"), output.lines());
    }

    @Test
    void shouldKeepStateInDirectory() {
        ReplicaOptions durable = ReplicaOptions.defaults().withDirectory(directory.resolve("tally"));
        try (Replica replica = gatun.replicate("durable-tally", new Tally(), durable)) {
            replica.initialize();
            replica.submit("5");
        }
        try (Replica restarted = gatun.replicate("durable-tally", new Tally(), durable)) {
            System.out.println(restarted.submit("2")); // 7
        }

        assertEquals(List.of("7"), output.lines());
    }

    @Test
    void shouldRecoverFromBackup() throws IOException {
        Path backup = directory.resolve("tally.backup");
        try (Replica replica = gatun.replicate("saved-tally", new Tally())) {
            replica.initialize();
            replica.submit("5");
            replica.backup(backup, Duration.ofMinutes(1));
        } // the only replica had its state in memory, so that is now lost
        try (Replica restarted = gatun.replicate("saved-tally", new Tally())) {
            restarted.recoverFromBackup(backup, Duration.ofMinutes(1));
            System.out.println(restarted.submit("2")); // 7
        }

        assertEquals(List.of("7"), output.lines());
    }
}
