package org.gatun.test.guests;

import static org.gatun.test.guests.DisklessSbdCluster.C_COROSYNC;
import static org.gatun.test.guests.DisklessSbdCluster.GATUN;
import static org.gatun.test.guests.DisklessSbdCluster.HEARTBEAT;
import static org.gatun.test.guests.DisklessSbdCluster.REJECT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.time.Duration;
import java.util.List;
import org.gatun.test.hosts.TestPrerequisite;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Checks failover with diskless sbd when corosync-qdevice provides the deciding vote. The survivor's watchdog resets it
 * unless the engine counts that vote in time. corosync-qnetd runs outside the guests.
 */
@Tag("full")
@Tag("interop")
@Tag("guests")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class QuorumDeviceFencingTest {
    /** Longer than the watchdog timeout in {@code diskless.sh}. */
    private static final Duration OUTAGE = Duration.ofSeconds(20);

    @AutoClose
    private GuestNetwork network;

    private Process qnetd;
    private DisklessSbdCluster cluster;

    @BeforeAll
    void bootSurvivor() throws IOException {
        TestPrerequisite.require(TestPrerequisite.C_QDEVICE);
        network = new GuestNetwork("qdevice");
        startQnetd();
        cluster = new DisklessSbdCluster(network, "qdevice");
    }

    private void startQnetd() {
        final String script = "mount -t tmpfs run /run && mkdir /run/corosync-qnetd && exec corosync-qnetd -df -s off";
        try {
            qnetd = new ProcessBuilder(network.host().onHost(List.of("unshare", "-m", "sh", "-c", script)))
                    .redirectErrorStream(true)
                    .redirectOutput(Redirect.appendTo(
                            network.logs().resolve("qnetd.log").toFile()))
                    .start();
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @AfterAll
    void killQnetd() {
        if (qnetd != null) {
            qnetd.destroyForcibly().onExit().join();
        }
    }

    /** Both nodes still reach qnetd during the partition. */
    @Test
    void shouldSurviveQnetdOutageAndThenFailOverWithoutOverlapAfterPartition() throws IOException {
        cluster.assertSafeFailover(
                "qdevice-reject", GATUN, this::assertQnetdOutageIsHarmless, victim -> victim.run(REJECT));
    }

    @Test
    void shouldFailOverWithoutOverlapAfterCableIsPulledInMixedRing() throws IOException {
        cluster.assertSafeFailover(
                "qdevice-cable-mixed", C_COROSYNC, victim -> awaitVotes(3, victim), QemuGuest::pullCable);
    }

    private void assertQnetdOutageIsHarmless(final QemuGuest victim) {
        awaitVotes(3, victim);
        final long outageNs = System.nanoTime();
        killQnetd();
        awaitVotes(2, victim);
        victim.await(HEARTBEAT, System.nanoTime() + OUTAGE.toNanos(), cluster.survivor());
        startQnetd();
        awaitVotes(3, victim);
        assertEquals(List.of(), victim.find("Quorum lost", outageNs));
        assertEquals(List.of(), cluster.survivor().find("Quorum lost", outageNs));
    }

    private void awaitVotes(final int votes, final QemuGuest victim) {
        QemuGuest.runOnAll(
                "until corosync-quorumtool | grep 'Total votes: *" + votes + "'; do sleep 1; done",
                cluster.survivor(),
                victim);
    }
}
