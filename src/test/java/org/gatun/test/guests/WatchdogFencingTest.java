package org.gatun.test.guests;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.gatun.test.guests.QemuGuest.Line;
import org.gatun.test.hosts.BridgedNetwork;
import org.gatun.test.hosts.CheckoutPaths;
import org.gatun.test.hosts.TestPrerequisite;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Checks that a pacemaker resource fails over and never runs on two nodes when the only fencing is diskless sbd.
 *
 * <p>Nothing powers a lost node off in that setup. The survivor waits for {@code stonith-watchdog-timeout} and assumes
 * that the lost node's watchdog has reset it. This is safe only if the lost node notices the failure about as early as
 * the survivor does.
 *
 * <p>Node 1, the survivor, runs Gatun and is shared by all tests. Each test boots node 2, waits until the resource has
 * moved there, and injects a fault. The resource prints heartbeats to its guest's console.
 */
@Tag("full")
@Tag("interop")
@Isolated
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class WatchdogFencingTest {
    private static final String HEARTBEAT = "heartbeat of process";
    private static final String IDLE = "-> S_IDLE";
    private static final String REJECT = "nft 'add table inet f;"
            + " add chain inet f i { type filter hook input priority 0; };"
            + " add chain inet f o { type filter hook output priority 0; };"
            + " add rule inet f i iif eth0 udp dport 5405 reject; add rule inet f o oif eth0 udp dport 5405 reject'";
    /** The console lines that a timeline shows. */
    private static final Pattern MILESTONE = Pattern.compile("Token has not|A processor failed|A new membership"
            + "|primary component|Quorum lost|self-fence|was terminated|Servant \\w+ is outdated|" + QemuGuest.EXITED);

    private Path logs;
    private BridgedNetwork network;
    private QemuGuest survivor;

    @BeforeAll
    void bootSurvivor() throws IOException, InterruptedException {
        TestPrerequisite.require(
                TestPrerequisite.ROOT,
                TestPrerequisite.NAMESPACES,
                TestPrerequisite.QEMU,
                TestPrerequisite.GATUN_IMAGE);
        logs = CheckoutPaths.work("guests");
        QemuGuest.buildDisks(logs.resolve("build.log"));
        network = new BridgedNetwork(2);
        final long bootNs = System.nanoTime();
        survivor = new QemuGuest(network.host(1), network.host(2), QemuGuest.GATUN, logs.resolve("survivor.log"));
        // Node 1 becomes the designated controller, so no election delays its recovery after a fault.
        survivor.await(IDLE, bootNs);
    }

    @AfterAll
    void stopSurvivor() {
        if (survivor != null) {
            survivor.close();
        }
        if (network != null) {
            network.close();
        }
    }

    @Test
    void shouldFailOverWithoutOverlapAfterFirewallReject() throws IOException {
        assertSafeFailover("reject", QemuGuest.GATUN, victim -> victim.run(REJECT));
    }

    @Test
    void shouldFailOverWithoutOverlapAfterFirewallRejectInMixedRing() throws IOException {
        assertSafeFailover("reject-mixed", QemuGuest.C_COROSYNC, victim -> victim.run(REJECT));
    }

    @Test
    void shouldFailOverWithoutOverlapAfterCableIsPulled() throws IOException {
        assertSafeFailover("pulled-cable", QemuGuest.GATUN, QemuGuest::pullCable);
    }

    @Test
    void shouldFailOverWithoutOverlapAfterEngineIsKilled() throws IOException {
        assertSafeFailover("killed-engine", QemuGuest.GATUN, victim -> victim.run("kill -KILL $engine_pid"));
    }

    private void assertSafeFailover(final String name, final String engine, final Consumer<QemuGuest> fault)
            throws IOException {
        final long bootNs = System.nanoTime();
        try (QemuGuest victim = new QemuGuest(network.host(2), network.host(1), engine, logs.resolve(name + ".log"))) {
            final long movedNs = victim.await(HEARTBEAT, bootNs, survivor).timeNs();
            // A fault during the transition would let pacemaker wait for the timeout of the start operation.
            survivor.await(
                    IDLE, survivor.await("heartbeat_start_0 on node2", bootNs).timeNs());

            final long faultNs = System.nanoTime();
            fault.accept(victim);
            victim.await(QemuGuest.EXITED, faultNs, survivor);
            // The victim has reset, so its last heartbeat is final.
            final Line last = victim.find(HEARTBEAT, bootNs).getLast();
            final Line first = survivor.await(HEARTBEAT, movedNs);
            final String timeline = timeline(name, faultNs, victim, last, first);
            System.out.print(timeline);
            assertTrue(last.timeNs() - faultNs > 0, () -> "the resource stopped before the fault\n" + timeline);
            assertTrue(first.timeNs() - last.timeNs() > 0, () -> "the resource ran on both nodes\n" + timeline);
        }
    }

    private String timeline(
            final String name, final long faultNs, final QemuGuest victim, final Line last, final Line first) {
        final Stream<Line> milestones = Stream.of(survivor, victim)
                .flatMap(guest -> guest.find("", faultNs).stream())
                .filter(line -> MILESTONE.matcher(line.text()).find());
        final Stream<Line> resource = Stream.of(
                new Line(last.timeNs(), last.node(), "LAST HEARTBEAT"),
                new Line(first.timeNs(), first.node(), "FIRST HEARTBEAT"));
        final StringBuilder text = new StringBuilder(name + ", in seconds after the fault:\n");
        Stream.concat(milestones, resource)
                .sorted(Comparator.comparingLong(line -> line.timeNs() - faultNs))
                .forEach(line -> text.append(
                        "%7.1f node %d: %s%n".formatted((line.timeNs() - faultNs) / 1e9, line.node(), line.text())));
        return text.toString();
    }
}
