package org.gatun.test.votequorum;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.gatun.test.engines.AuxiliaryDaemon;
import org.gatun.test.engines.Await;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.hosts.CheckoutPaths;
import org.gatun.test.hosts.CommandRunner;
import org.gatun.test.hosts.TestPrerequisite;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests two Gatun or C nodes that run corosync-qdevice, with corosync-qnetd on a third host that has no engine. */
@Tag("interop")
@Timeout(value = 3, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class NetDeviceTest {
    private static final int ARBITER = 3;
    private static final String DEVICE =
            "device {\n        model: net\n        votes: 1\n        timeout: 3000\n        sync_timeout: 4000\n"
                    + "        net {\n            host: 10.77.0.3\n            algorithm: %s\n"
                    + "            tls: off\n        }\n    }";

    private final List<AuxiliaryDaemon> daemons = new ArrayList<>();

    /** Returns each mix with a qnetd algorithm. Both algorithms behave the same for an even split. */
    static Stream<Arguments> mixes() {
        return EngineMix.selected("GCC", "CGG", "GGG")
                .map(mix -> Arguments.of(mix, mix.letters().startsWith("G") ? "lms" : "ffsplit"));
    }

    @AfterEach
    void stopDaemons() {
        daemons.forEach(AuxiliaryDaemon::close);
    }

    private AuxiliaryDaemon arbiter(final VoteCluster ring) {
        daemons.add(new AuxiliaryDaemon(
                ring.engine(ARBITER), "mkdir /run/corosync-qnetd", "corosync-qnetd", "-f", "-s", "off"));
        return daemons.getLast();
    }

    /** Starts a node's quorum device once its engine accepts clients. */
    private void device(final VoteCluster ring, final int node) {
        Await.until(
                "node " + node + " responds",
                () -> {
                    final CommandRunner.Result result =
                            ring.engine(node).run("corosync-cmapctl", "-g", "totem.version");
                    return result.isSuccess() ? Optional.empty() : Optional.of(result.output());
                },
                ring::diagnosis);
        daemons.add(new AuxiliaryDaemon(ring.engine(node), "mkdir /run/corosync-qdevice", "corosync-qdevice", "-f"));
    }

    @Execution(ExecutionMode.CONCURRENT)
    @ParameterizedTest(name = "{0} {1}")
    @MethodSource("mixes")
    void shouldGiveArbiterVoteToOnePartition(final EngineMix mix, final String algorithm) {
        TestPrerequisite.require(TestPrerequisite.C_QDEVICE);
        try (VoteCluster ring = new VoteCluster(mix, "Qdevice", DEVICE.formatted(algorithm))) {
            removeArbiterFromNodelist(ring);
            final AuxiliaryDaemon arbiter = arbiter(ring);
            ring.start("1 2");
            device(ring, 1);
            device(ring, 2);
            ring.expect("1 2", "yes 3 3 3 2");
            ring.partition("1 3", "2").expect(Map.of("1", "yes 3 3 2 2", "2", "no 3 3 1 2"));
            ring.heal().expect("1 2", "yes 3 3 3 2");
            ring.partition("1", "2 3").expect(Map.of("1", "no 3 3 1 2", "2", "yes 3 3 2 2"));
            ring.heal().expect("1 2", "yes 3 3 3 2");
            ring.kill("2").expect("1", "yes 3 3 2 2");
            ring.start("2");
            device(ring, 2);
            ring.expect("1 2", "yes 3 3 3 2");
            arbiter.close();
            ring.expect("1 2", "yes 3 3 2 2");
            arbiter(ring);
            ring.expect("1 2", "yes 3 3 3 2");
        }
    }

    /** With these settings, the device keeps both its vote and its connection. */
    @Test
    @Tag("full")
    void shouldReportASilentArbiterWhoseDeviceStillVotes() {
        TestPrerequisite.require(TestPrerequisite.C_QDEVICE);
        try (VoteCluster ring = new VoteCluster(
                new EngineMix("GCC"), "Qdevice WaitForAll", "wait_for_all: 1\n" + DEVICE.formatted("lms"))) {
            removeArbiterFromNodelist(ring);
            arbiter(ring);
            ring.start("1 2");
            device(ring, 2);
            device(ring, 1);
            final AuxiliaryDaemon device = daemons.getLast();
            awaitStatus(ring, device, "1 vote, voting; arbiter 10.77.0.3:5403, connected");
            ring.partition("1 2", "3");
            awaitStatus(ring, device, "WARNING: the arbiter 10.77.0.3:5403 is not connected to node1 (1). ");
            ring.expect("1 2", "yes 3 3 3 2");
        }
    }

    private static void awaitStatus(final VoteCluster ring, final AuxiliaryDaemon device, final String phrase) {
        Await.until(
                phrase,
                () -> Optional.of(device.run(CheckoutPaths.gatun().toString(), "status")
                                .output())
                        .filter(text -> !text.contains(phrase)),
                ring::diagnosis);
    }

    private static void removeArbiterFromNodelist(final VoteCluster ring) {
        for (int id = 1; id < ARBITER; id++) {
            ring.engine(id).editConfiguration(text -> text.replaceFirst("(?s)    node \\{\\s*nodeid: 3.*?}\n", ""));
        }
    }
}
