package org.gatun.test.packaging;

import java.util.concurrent.TimeUnit;
import org.gatun.test.hosts.Debian13;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks the package and the switch with Debian 13's systemd, corosync, pacemaker, pcs and crmsh. */
@Tag("interop")
@Tag("full")
@Timeout(value = 30, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("busy")
@Tag("packages")
class Debian13MigrationTest {
    @Test
    void shouldMigrateClusterAndRollBack() {
        AdministratorPagesTest.require();
        try (DocExampleHosts hosts = new DocExampleHosts("debian13-move", Debian13.root(), "")) {
            AdministratorPagesTest.assertMigratesAndRollsBack(hosts);
        }
    }

    @Test
    void shouldCreateClusterWithCrmshAndManageItWithPcs() {
        AdministratorPagesTest.require();
        try (DocExampleHosts hosts = new DocExampleHosts("debian13-new", Debian13.root(), """
            [ $0 != alpha ] || { apt-get update && apt-get -y --no-install-recommends install openssh-server csync2 sudo; }
            # crmsh creates an SSH key for hacluster, which cannot write to its home directory on Debian.
            install -d -m 700 -o hacluster /var/lib/pacemaker/.ssh
            """)) {
            hosts.run("alpha", "apt install /mnt/gatun/*.deb; gatun switch");
            hosts.run("alpha", "crm cluster init --yes --name example --interface 192.0.2.1");
            hosts.run("alpha", AdministratorPagesTest.RUNS_GATUN);
            hosts.run(
                    "alpha",
                    "pcs resource create marker ocf:pacemaker:Dummy; pcs cluster stop --force; pcs cluster start");
            hosts.await("alpha", "crm_resource --locate -r marker | grep 'running on: alpha'");
            hosts.run("alpha", "pcs status; pcs quorum status; " + AdministratorPagesTest.RUNS_GATUN);
        }
    }
}
