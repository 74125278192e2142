package org.gatun.test.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.gatun.client.CsException;
import org.gatun.client.Tracking;
import org.gatun.client.VoteQuorum;
import org.gatun.client.VoteQuorumInfo;
import org.gatun.client.VoteQuorumListener;
import org.gatun.ipc.api.IpcEndpoint;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.ClusterSettings;
import org.gatun.test.engines.EngineMix;
import org.gatun.test.engines.JavaPrograms;
import org.gatun.test.hosts.CommandRunner;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the calls that corosync 3.2 has added. No script can have them, because the C corosync of the tests is older. */
@Tag("interop")
class ExtraInfoTest {
    /** A quorum device on node 1 that prints what it gets. */
    static final class Device implements VoteQuorumListener {
        private boolean isNotified;

        @Override
        public void qdeviceExtraInfo(final long context, final int nodeId, final byte[] info) {
            isNotified = true;
            System.out.println("event " + context + " " + nodeId + " " + new String(info, StandardCharsets.UTF_8));
        }

        public static void main(final String[] arguments) throws CsException {
            final Device device = new Device();
            final byte[] site = "north".getBytes(StandardCharsets.UTF_8);
            try (VoteQuorum votes = VoteQuorum.open(IpcEndpoint.abstractNames(), device)) {
                System.out.println(votes.qdeviceSetExtraInfo(site));
                votes.trackStart(Tracking.CHANGES, 7);
                votes.qdeviceRegister("device");
                System.out.println(votes.qdeviceSetExtraInfo(site));
                while (!device.isNotified && votes.dispatch(1, -1) >= 0) {
                    // Other events may come first.
                }
                System.out.println(new String(votes.qdeviceExtraInfo(1), StandardCharsets.UTF_8));
                System.out.println(votes.info(1).has(VoteQuorumInfo.Flag.QDEVICE_HAS_EXTRA_INFO));
            }
        }
    }

    @Test
    void shouldPublishExtraInfoBesideAnOlderCorosync() {
        try (Cluster cluster = new Cluster(new EngineMix("GC"), ClusterSettings.DEFAULT, 98).start()) {
            final String output = CommandRunner.run(
                            cluster.engine(1).onHost(JavaPrograms.command(Device.class)), "", Duration.ofMinutes(1))
                    .orThrow()
                    .output();
            assertEquals(
                    List.of("NOT_EXIST", "OK", "event 7 1 north", "north", "true"),
                    output.lines().toList());
            cluster.awaitRing(List.of(1, 2));
        }
    }
}
