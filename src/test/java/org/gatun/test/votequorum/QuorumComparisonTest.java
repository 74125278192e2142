package org.gatun.test.votequorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.CPrograms;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.hosts.CheckoutPaths;
import org.gatun.test.hosts.CommandRunner;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Gives a ring of C corosync and a ring of Gatun the same random quorum configurations, at startup and in reloads that
 * grow and shrink the cluster. Both must accept the same files, and report the same flags, votes and quorum.
 */
@Tag("interop")
@Timeout(value = 5, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("busy")
class QuorumComparisonTest {
    /** The number of consecutive polls in which the rings must agree, because a reload returns before it has settled. */
    private static final int AGREEMENTS = 2;

    @Test
    void shouldCountVotesOfOneNodeLikeCorosync() {
        compare(2, 1, 8);
    }

    static LongStream seeds() {
        return LongStream.range(100, 118);
    }

    @Tag("full")
    @ParameterizedTest
    @MethodSource("seeds")
    void shouldCountVotesOfRingsLikeCorosync(final long seed) {
        compare(seed, 1 + (int) (seed % 3), 12);
    }

    private static void compare(final long seed, final int hosts, final int reloads) {
        // Random's first values are similar for consecutive seeds.
        final Random random = new Random(new Random(seed).nextLong());
        // No node is killed or cut off, so a long token timeout costs nothing.
        final ClusterSettings settings = ClusterSettings.QUICK.withTokenMs(5000);
        try (Cluster corosync = Cluster.bridged(new EngineMix("C".repeat(hosts)), settings);
                Cluster gatun = Cluster.bridged(new EngineMix("G".repeat(hosts)), settings)) {
            final Rings rings = new Rings(corosync, gatun);
            QuorumPlan plan;
            do {
                // With tracking, a join depends on the order of messages, and corosync 3.1.7 forgets the value on exit.
                plan = hosts == 1
                        ? QuorumPlan.of(random)
                        : QuorumPlan.of(random).withoutTracking();
                rings.configure(plan);
            } while (!rings.startFirst());
            rings.grow(Math.min(hosts, plan.size()));
            for (int i = 0; i < reloads; i++) {
                // If several members change their own votes at once, or disagree on options, the result depends on the
                // order of their messages.
                plan = hosts == 1 && random.nextBoolean() ? QuorumPlan.of(random) : plan.resize(random);
                final int size = Math.min(hosts, plan.size());
                rings.shrink(size);
                rings.configure(plan);
                rings.reload();
                rings.grow(size);
                if (plan.hasDevice() && random.nextBoolean()) {
                    rings.runDevice();
                }
            }
        }
    }

    /** Two rings that take the same steps. In each, the nodes from 1 to {@link #running} are running. */
    private static final class Rings {
        private final Cluster corosync;
        private final Cluster gatun;
        private final List<Cluster> both;
        private final List<String> steps = new ArrayList<>();
        private int running;

        Rings(final Cluster corosync, final Cluster gatun) {
            this.corosync = corosync;
            this.gatun = gatun;
            both = List.of(corosync, gatun);
        }

        void configure(final QuorumPlan plan) {
            steps.add(plan.toString().replace('\n', ' '));
            for (final Cluster cluster : both) {
                final String network = cluster.engine(1).host().ipv4().replaceFirst("\\d+$", "");
                cluster.engines().forEach(engine -> engine.editConfiguration(text -> plan.applyTo(text, network)));
            }
        }

        /** Starts node 1, and checks that {@code gatund -t} and {@code gatun check} predict whether it runs. */
        boolean startFirst() {
            final EngineUnderTest engine = gatun.engine(1);
            final String file = engine.configuration().toString();
            final CommandRunner.Result test = engine.run(CheckoutPaths.gatund().toString(), "-t", "-c", file);
            final CommandRunner.Result check = engine.run(CheckoutPaths.gatun().toString(), "check", "--json", file);
            final boolean runs = startNext();
            assertEquals(runs ? 0 : corosync.engine(1).exitStatus(), test.status(), () -> test + diagnosis());
            assertEquals(!runs, check.output().matches("(?si).*\"error\".*"), () -> check + diagnosis());
            return runs;
        }

        void grow(final int size) {
            boolean runs = true;
            while (runs && running < size) {
                runs = startNext();
            }
        }

        /** Starts another node in both rings. Returns false if both engines refuse the configuration. */
        private boolean startNext() {
            final int id = running + 1;
            steps.add("start " + id);
            both.forEach(cluster -> cluster.engine(id).start());
            final int status = awaitStart(corosync.engine(id));
            assertEquals(status, awaitStart(gatun.engine(id)), this::diagnosis);
            if (status == 0) {
                running++;
                awaitAgreement();
            }
            return status == 0;
        }

        /** Returns 0 when the engine has joined, or its exit status. */
        private int awaitStart(final EngineUnderTest engine) {
            Await.until(
                    engine + " joins or exits",
                    () -> !engine.isRunning() || hasMembers(engine, running + 1)
                            ? Optional.empty()
                            : Optional.of("it is starting"),
                    this::diagnosis);
            return engine.isRunning() ? 0 : engine.exitStatus();
        }

        private static boolean hasMembers(final EngineUnderTest engine, final int count) {
            return QuorumToolStatus.of(engine)
                    .filter(status -> status.members().size() == count)
                    .isPresent();
        }

        void shrink(final int size) {
            while (running > size) {
                final int id = running--;
                steps.add("stop " + id);
                both.forEach(cluster -> cluster.engine(id).stop());
                awaitAgreement();
            }
        }

        void reload() {
            steps.add("reload");
            for (final Cluster cluster : both) {
                assertTrue(cluster.engine(1).run("corosync-cfgtool", "-R").isSuccess(), this::diagnosis);
            }
            awaitAgreement();
        }

        /** Registers a quorum device on node 1 and casts its vote, unless the configuration forbids that. */
        void runDevice() {
            steps.add("device");
            final List<String> outputs = both.stream()
                    .map(cluster -> cluster.engine(1)
                            .onHost(List.of(CPrograms.voteDevice().toString())))
                    .map(command -> CommandRunner.run(command, "register disk\npoll disk 1\n")
                            .output())
                    .toList();
            assertEquals(outputs.getFirst(), outputs.getLast(), this::diagnosis);
            awaitAgreement();
            // The last node shows the device too, although it has not registered one itself.
            final String tool =
                    CheckoutPaths.gatun().resolveSibling("corosync-quorumtool").toString();
            assertEquals(
                    corosync.engine(running).run("corosync-quorumtool", "-l").output(),
                    gatun.engine(running).run(tool, "-l").output(),
                    this::diagnosis);
        }

        private void awaitAgreement() {
            final int[] agreements = {0};
            Await.until(
                    "both rings report the same",
                    () -> {
                        final Optional<String> difference = difference();
                        agreements[0] = difference.isEmpty() ? agreements[0] + 1 : 0;
                        return agreements[0] == AGREEMENTS ? Optional.empty() : difference.or(() -> Optional.of("new"));
                    },
                    this::diagnosis);
        }

        private Optional<String> difference() {
            for (int id = 1; id <= running; id++) {
                final String expected = report(corosync.engine(id));
                final String actual = report(gatun.engine(id));
                if (!expected.equals(actual) || !expected.matches("(?s).*\nNodes: +" + running + "\n.*")) {
                    return Optional.of("C corosync:\n" + expected + "\nGatun:\n" + actual);
                }
            }
            return Optional.empty();
        }

        /** Omits the lowest and highest node id, which also record moments in which only some votes had arrived. */
        private static String report(final EngineUnderTest engine) {
            return engine.run("sh", "-c", "corosync-quorumtool -s; corosync-cmapctl runtime.votequorum.")
                    .output()
                    .replaceAll("(?m)^(Date|Ring ID|.*est_node_id).*\n", "");
        }

        private String diagnosis() {
            return '\n' + String.join("\n", steps) + '\n' + corosync.diagnosis() + gatun.diagnosis();
        }
    }
}
