package org.gatun.test.guests;

import static org.gatun.test.guests.DisklessSbdCluster.C_COROSYNC;
import static org.gatun.test.guests.DisklessSbdCluster.GATUN;
import static org.gatun.test.guests.DisklessSbdCluster.REJECT;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Checks that a pacemaker resource fails over and never runs on two nodes when the only fencing is diskless sbd.
 *
 * <p>Nothing powers a lost node off in that setup. The survivor waits for {@code stonith-watchdog-timeout} and assumes
 * that the lost node's watchdog has reset it. This is safe only if the lost node notices the failure about as early as
 * the survivor does.
 */
@Tag("full")
@Tag("interop")
@Tag("guests")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class WatchdogFencingTest {
    @AutoClose
    private GuestNetwork network;

    private DisklessSbdCluster cluster;

    @BeforeAll
    void bootSurvivor() throws IOException {
        network = new GuestNetwork("watchdog");
        cluster = new DisklessSbdCluster(network, "tie-breaker");
    }

    @Test
    void shouldFailOverWithoutOverlapAfterFirewallReject() throws IOException {
        cluster.assertSafeFailover("reject", GATUN, victim -> victim.run(REJECT));
    }

    @Test
    void shouldFailOverWithoutOverlapAfterFirewallRejectInMixedRing() throws IOException {
        cluster.assertSafeFailover("reject-mixed", C_COROSYNC, victim -> victim.run(REJECT));
    }

    @Test
    void shouldFailOverWithoutOverlapAfterCableIsPulled() throws IOException {
        cluster.assertSafeFailover("pulled-cable", GATUN, QemuGuest::pullCable);
    }

    /** The watchdog fires while the node still gathers, and before the kernel would write the history back by itself. */
    @Test
    void shouldExplainTokenLossAfterWatchdogReset() throws IOException {
        cluster.assertSafeFailover("evidence", GATUN, victim -> {
            final long faultNs = System.nanoTime();
            victim.pullCable();
            victim.await("A processor failed", faultNs);
            victim.run("kill -STOP $(cat /run/sbd.pid)");
        });
        try (QemuGuest rebooted = cluster.rebootIsolated("evidence")) {
            final String why = rebooted.run("/opt/gatun/bin/gatun why");
            assertTrue(
                    why.matches("(?s).* the token stopped reaching .* stopped without a recorded exit.*"
                            + " found link 0 to node 1 down.* started.*: members 2;.*"),
                    why);
        }
    }

    /** A node that resumes keeps its quorum until it has merged. With sbd, no pause of that length ends without a reset. */
    @Test
    void shouldFailOverWithoutOverlapAfterEngineIsPausedUntilItsExclusion() throws IOException {
        cluster.assertSafeFailover(
                "paused-engine",
                GATUN,
                victim -> victim.run("kill -STOP $engine_pid; (sleep 68; kill -CONT $engine_pid) & true"));
    }

    @Test
    void shouldFailOverWithoutOverlapAfterEngineIsKilled() throws IOException {
        cluster.assertSafeFailover("killed-engine", GATUN, victim -> victim.run("kill -KILL $engine_pid"));
    }
}
