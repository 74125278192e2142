package org.gatun.test.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.ClusterTransport;
import org.gatun.test.engines.CpgRecorderGroup;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.hosts.CheckoutPaths;
import org.gatun.test.hosts.CommandRunner;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Executes the address change of OPERATE.md on rings with one link, whose nodes send all the time. */
@Tag("full")
@Tag("busy")
@Tag("packages")
class AddressChangePageTest {
    private static final ClusterSettings SETTINGS = ClusterSettings.DEFAULT
            .withTransport(ClusterTransport.KNET_IPV4)
            .withTokenMs(3000)
            .with(ClusterSettings.crypto("openssl", "aes256", "sha256"));
    private static final List<DocStep> STEPS =
            DocStep.of("OPERATE.md").stream().filter(step -> step.has("move")).toList();

    @Test
    void shouldMoveFiveNodesUnderLoadToAnotherSubnet() {
        final EngineMix mix = new EngineMix("GGGGG");
        final List<Integer> ids = mix.nodeIds();
        try (Cluster cluster = Cluster.bridged(mix, SETTINGS).start();
                CpgRecorderGroup group = new CpgRecorderGroup(cluster, "move").join(ids)) {
            final String ring = cluster.awaitRing(ids);
            group.mark("moving");
            ids.forEach(id -> group.recorder(id).command("flow 5000"));
            STEPS.forEach(step -> cluster.engines().forEach(engine -> follow(cluster, engine, step)));
            for (final EngineUnderTest engine : cluster.engines()) {
                assertFalse(run(engine, "ip address").output().contains("10.77.0."));
                assertPrints(engine, "corosync-cfgtool -s", "198.51.100." + engine.nodeId());
                assertPrints(engine, "corosync-cmapctl runtime.members.3.ip", "ip(198.51.100.3)");
                assertFalse(run(engine, "corosync-cfgtool -n").output().contains("10.77.0."));
                await(cluster, engine, "! ss -uan | grep -F 10.77.0.");
            }
            // This ends the flow.
            group.send(ids, 1, "20:1:100000");
            group.awaitSent(ids, 2);
            group.mark("moved");
            group.assertSameSection("moving", ids);
            final int sent = ids.stream()
                    .map(id -> group.recorder(id).reports("sent ").getLast())
                    .mapToInt(report -> Integer.parseInt(report.substring("sent ".length())))
                    .sum();
            assertTrue(group.end(1, "moving").contains(" n=" + sent + " "), sent + ": " + group.end(1, "moving"));
            assertEquals(List.of(), group.changes(1, "moving"));
            assertEquals(ring, cluster.awaitRing(ids));
            for (final EngineUnderTest engine : cluster.engines()) {
                assertEquals(0, engine.logged("unknown-sender") + engine.logged("duplicate-node"));
            }
        }
    }

    @Test
    void shouldKeepTheOldAddressUntilTheHostHasTheNewOne() {
        final EngineMix mix = new EngineMix("GG");
        try (Cluster cluster = Cluster.bridged(mix, SETTINGS).start()) {
            final String ring = cluster.awaitRing(mix.nodeIds());
            final EngineUnderTest first = cluster.engine(1);
            cluster.engines().forEach(node -> node.editConfiguration(text -> text.replace("10.77.0.1", "10.77.0.11")));
            run(first, "corosync-cfgtool -R").orThrow();
            for (final EngineUnderTest engine : cluster.engines()) {
                await(cluster, engine, "gatun status | grep 'WARNING.*incomplete: link 0 to node .*10.77.0.11'");
                Await.untilTrue(
                        engine + " warns", () -> engine.logged("address-change-pending") == 1, cluster::diagnosis);
            }
            run(first, "ip address add 10.77.0.11/24 dev eth0").orThrow();
            cluster.engines().forEach(engine -> await(cluster, engine, "gatun status"));
            assertPrints(first, "corosync-cfgtool -n", "10.77.0.11->10.77.0.2");
            assertEquals(ring, cluster.awaitRing(mix.nodeIds()));
        }
    }

    private static void follow(final Cluster cluster, final EngineUnderTest engine, final DocStep step) {
        final String commands = step.text()
                .replace("192.0.2.", "10.77.0.")
                .replace("/etc/corosync/corosync.conf", engine.configuration().toString());
        if (step.has("soon")) {
            await(cluster, engine, commands);
        } else {
            final CommandRunner.Result result = run(engine, commands);
            assertTrue(
                    result.isSuccess(),
                    () -> step + ": status " + result.status() + ": " + result.output() + cluster.diagnosis());
        }
    }

    private static void await(final Cluster cluster, final EngineUnderTest engine, final String commands) {
        Await.until(
                engine + ": " + commands,
                () -> Optional.of(run(engine, commands))
                        .filter(result -> !result.isSuccess())
                        .map(CommandRunner.Result::output),
                cluster::diagnosis);
    }

    private static void assertPrints(final EngineUnderTest engine, final String command, final String text) {
        final String output = run(engine, command).output();
        assertTrue(output.contains(text), output);
    }

    private static CommandRunner.Result run(final EngineUnderTest engine, final String commands) {
        final String gatun = "gatun() { " + CheckoutPaths.gatun() + " \"$@\"; }\n";
        // A step has several commands, which together may exceed the time limit of a single tool.
        return engine.host().run("setsid", "env", "N=" + engine.nodeId(), "bash", "-ec", gatun + commands);
    }
}
