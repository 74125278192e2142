package org.gatun.test.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs {@code gatun-store@.service} on three hosts with systemd, through the procedures of OPERATE.md and the package's life. */
@Tag("full")
@Tag("busy")
@Tag("packages")
@Timeout(value = 15, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class StoreServiceTest {
    private static final String HEALTHY = "gatun store status shop";
    private static final String PID = "systemctl show -P MainPID gatun-store@shop";
    private static final String GET = "gatun store get shop greeting";
    private static final String INSTALL = """
        dpkg --install /mnt/gatun/*.deb
        {
          printf '%s\\n' 'totem {' 'version: 2' 'cluster_name: example' 'secauth: off' } 'quorum {' 'provider: corosync_votequorum' } 'nodelist {'
          printf 'node {\\nnodeid: %s\\nname: %s\\nring0_addr: 192.0.2.%s\\n}\\n' 1 alpha 1 2 beta 2 3 gamma 3
          echo }
        } >/etc/corosync/corosync.conf
        gatun switch --force
        systemctl start corosync
        """;

    @Test
    void shouldKeepTheStoreThroughAllProcedures() {
        AdministratorPagesTest.require();
        try (DocExampleHosts hosts = new DocExampleHosts("pages-store", "")) {
            DocExampleHosts.NAMES.forEach(host -> hosts.run(host, INSTALL));
            DocStep.of("OPERATE.md").stream().filter(step -> step.has("store")).forEach(hosts::follow);
            assertEquals("hello", hosts.run("gamma", GET));
            hosts.await("beta", HEALTHY + " | grep '^healthy.* of 512.00 MiB'");
            assertEquals("gatun-store:gatun-store\n", hosts.run("alpha", "stat -c %U:%G /proc/$(" + PID + ")"));

            assertOutlivesEngine(hosts);
            assertRecoversFromOneCopy(hosts);
            assertSurvivesUpgradeAndPurge(hosts);
        }
    }

    private static void assertOutlivesEngine(final DocExampleHosts hosts) {
        final String pid = hosts.run("alpha", PID);
        hosts.run("alpha", "systemctl restart corosync");
        hosts.await("beta", HEALTHY);
        assertEquals(pid, hosts.run("alpha", PID));

        hosts.run("alpha", "systemctl stop corosync; rm -r /run/gatun; systemctl restart gatun-store@shop");
        hosts.await("beta", HEALTHY + " && false || [ $? = 1 ]");
        hosts.run("alpha", "systemctl start corosync");
        hosts.await("beta", HEALTHY);
        assertEquals("0\n", hosts.run("alpha", "systemctl show -P NRestarts gatun-store@shop"));
    }

    private static void assertRecoversFromOneCopy(final DocExampleHosts hosts) {
        final String erase = "systemctl stop gatun-store@shop; rm -r /var/lib/gatun-store/shop";
        hosts.run("gamma", erase + "; ! systemctl start gatun-store@shop");
        hosts.await("gamma", "journalctl -u gatun-store@shop | grep -e --replaced-directory");
        List.of("gamma", "beta").forEach(host -> hosts.run(host, erase));
        List.of("gamma", "beta").forEach(host -> hosts.run(host, """
            echo OPTIONS=--replaced-directory >/etc/default/gatun-store@shop
            systemctl start gatun-store@shop
            rm /etc/default/gatun-store@shop
            """));
        hosts.await("beta", HEALTHY + " | grep 'gatun store recover shop'");
        hosts.run("beta", "gatun store recover shop");
        assertEquals("hello", hosts.run("gamma", GET));
        hosts.await("beta", HEALTHY);
    }

    private static void assertSurvivesUpgradeAndPurge(final DocExampleHosts hosts) {
        hosts.run("alpha", "before=$(" + PID + "); dpkg --install /mnt/gatun/*.deb; [ $before != $(" + PID + ") ]");
        hosts.await("beta", HEALTHY);
        hosts.run("alpha", """
            dpkg --purge gatun
            test -s /var/lib/gatun-store/shop/CURRENT
            test -z "$(find /etc/systemd /run/gatun -name 'gatun-store*')"
            userdel gatun-store
            systemctl restart corosync
            """);
        assertEquals("hello", hosts.run("beta", GET));
    }
}
