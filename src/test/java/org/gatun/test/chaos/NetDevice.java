package org.gatun.test.chaos;

import java.util.Locale;
import org.gatun.test.engines.AuxiliaryDaemon;
import org.gatun.test.engines.Cluster;
import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.hosts.TestPrerequisite;

/** A real quorum device, by its algorithm. Closing the cluster kills its daemons. */
enum NetDevice {
    FFSPLIT,
    LMS;

    private static final String SECTION = """
        quorum {
        device {
            model: net
            votes: %d
            timeout: %d
            sync_timeout: %d
            net {
                host: %s
                algorithm: %s
                tls: off
            }
        }
        """;

    /**
     * Takes the last host out of the nodelist, and starts corosync-qnetd on it. Call before the engines start.
     *
     * @param timeoutMs {@code quorum.device.timeout}; {@code sync_timeout} is three times that, as by default
     */
    void startArbiter(final Cluster cluster, final int timeoutMs) {
        TestPrerequisite.require(TestPrerequisite.C_QDEVICE);
        final EngineUnderTest arbiter = cluster.engines().getLast();
        final int nodes = cluster.engines().size() - 1;
        final String section = SECTION.formatted(
                this == LMS ? nodes - 1 : 1,
                timeoutMs,
                3 * timeoutMs,
                arbiter.host().ipv4(),
                this);
        final String entry = "(?s)    node \\{\\s*nodeid: " + arbiter.nodeId() + "\n.*?}\n";
        for (final EngineUnderTest engine : cluster.engines()) {
            engine.editConfiguration(text -> text.replace("quorum {\n", section).replaceFirst(entry, ""));
        }
        new AuxiliaryDaemon(arbiter, "mkdir /run/corosync-qnetd", "corosync-qnetd", "-f", "-s", "off");
    }

    /** Starts corosync-qdevice beside an engine that accepts clients. */
    static AuxiliaryDaemon startClient(final EngineUnderTest engine) {
        return new AuxiliaryDaemon(engine, "mkdir /run/corosync-qdevice", "corosync-qdevice", "-f");
    }

    /** Returns whether a daemon of {@link #startClient} is connected to the arbiter. */
    static boolean isConnected(final AuxiliaryDaemon client) {
        return client.run("corosync-qdevice-tool", "-s")
                .output()
                .lines()
                .anyMatch(line -> line.matches("State:\\s+Connected"));
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
