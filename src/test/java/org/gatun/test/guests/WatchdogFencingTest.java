package org.gatun.test.guests;

import static org.gatun.test.guests.DisklessSbdCluster.C_COROSYNC;
import static org.gatun.test.guests.DisklessSbdCluster.GATUN;
import static org.gatun.test.guests.DisklessSbdCluster.REJECT;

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

    @Test
    void shouldFailOverWithoutOverlapAfterEngineIsKilled() throws IOException {
        cluster.assertSafeFailover("killed-engine", GATUN, victim -> victim.run("kill -KILL $engine_pid"));
    }
}
