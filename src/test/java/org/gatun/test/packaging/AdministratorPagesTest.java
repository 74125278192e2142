package org.gatun.test.packaging;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.gatun.test.hosts.TestPrerequisite;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the commands in the administrator documentation and checks that they have the documented effect. */
@Tag("full")
@Timeout(value = 8, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("busy")
@Tag("packages")
class AdministratorPagesTest {
    static final String RUNS_GATUN = "readlink /proc/$(systemctl show -P MainPID corosync)/exe | grep /lib/runtime/";

    static final String BOTH_ONLINE = "crm_mon -1 | grep -F 'Online: [ alpha beta ]'";

    @BeforeAll
    static void require() {
        TestPrerequisite.require(
                TestPrerequisite.ROOT,
                TestPrerequisite.DPKG,
                TestPrerequisite.ASCIIDOCTOR,
                TestPrerequisite.OVERLAY,
                TestPrerequisite.UNSHARE,
                TestPrerequisite.SYSTEMD,
                TestPrerequisite.C_COROSYNC,
                TestPrerequisite.PACEMAKER,
                TestPrerequisite.GATUN_IMAGE);
    }

    /** Starts from hosts that have no cluster engine installed. */
    @Test
    void shouldSetUpAndRunACluster() {
        try (DocExampleHosts hosts = new DocExampleHosts(
                "pages-new",
                "[ $0 = gamma ] || dpkg --force-depends --purge "
                        + "corosync-notifyd corosync-qdevice corosync pacemaker pacemaker-cli-utils crmsh")) {
            hosts.follow("INSTALL.md");
            final String version = hosts.run("alpha", "corosync -v");
            assertTrue(version.contains("Gatun"), version);
            hosts.await("beta", BOTH_ONLINE);
            hosts.run("gamma", RUNS_GATUN);
            hosts.follow("OPERATE.md");
            List.of("TUNE.md", "TROUBLESHOOTING.md", "METRICS.md", "MESSAGES.md")
                    .forEach(hosts::follow);
            final String votes = hosts.run("beta", "corosync-quorumtool");
            assertTrue(votes.contains("Expected votes:   2"), votes);
            hosts.run("beta", "corosync-cfgtool -n | grep 'LINK: 1 .*203.0.113.1) enabled connected'");
        }
    }

    @Test
    void shouldAddAQuorumDevice() {
        TestPrerequisite.require(TestPrerequisite.C_QDEVICE);
        try (DocExampleHosts hosts = new DocExampleHosts("pages-device", "")) {
            hosts.configureCluster();
            DocExampleHosts.WITH_PACKAGE.forEach(
                    host -> hosts.run(host, "dpkg --install /mnt/gatun/*.deb; gatun switch; systemctl start corosync"));
            hosts.await("alpha", "gatun status");
            DocStep.of("OPERATE.md").stream().filter(step -> step.has("device")).forEach(hosts::follow);
            hosts.run("alpha", "systemctl stop corosync");
            hosts.await("beta", "corosync-quorumtool | tr -d ' \\n' | grep 'Nodes:1.*Quorate:Yes.*Totalvotes:2'");
        }
    }

    /** Starts from a running C corosync cluster with the configuration from INSTALL.md. */
    @Test
    void shouldMigrateClusterAndRollBack() {
        try (DocExampleHosts hosts = new DocExampleHosts("pages-move", "")) {
            assertMigratesAndRollsBack(hosts);
        }
    }

    /** Starts a C corosync cluster with a resource, and follows MIGRATE.md. */
    static void assertMigratesAndRollsBack(final DocExampleHosts hosts) {
        final String resourceRuns = "crm_resource --locate -r marker | grep 'running on'";
        hosts.configureCluster();
        DocExampleHosts.WITH_PACKAGE.forEach(
                host -> hosts.run(host, "ln -s /mnt/gatun/*.deb .; systemctl restart corosync pacemaker"));
        hosts.await("alpha", BOTH_ONLINE);
        hosts.run("alpha", """
            crm_attribute -n stonith-enabled -v false
            cibadmin -C -o resources -X '<primitive id="marker" class="ocf" provider="pacemaker" type="Dummy"/>'
            """);
        hosts.await("alpha", resourceRuns);
        for (final DocStep step : DocStep.of("MIGRATE.md")) {
            if (!step.text().startsWith("gatun switch")) {
                hosts.follow(step);
                continue;
            }
            for (final String host : DocExampleHosts.WITH_PACKAGE) {
                hosts.run(host, step.text());
                hosts.run(host, (step.text().contains("--back") ? "! " : "") + RUNS_GATUN);
                hosts.await(host, BOTH_ONLINE);
                hosts.await(host, resourceRuns);
            }
        }
        hosts.await("alpha", BOTH_ONLINE);
        hosts.run("alpha", "readlink /proc/$(systemctl show -P MainPID corosync)/exe | grep /sbin/corosync");
    }
}
