package org.gatun.test.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Switches engines and changes packages on one node of a running two-node cluster under systemd, with faults. */
@Tag("interop")
@Tag("full")
@Timeout(value = 15, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("busy")
@Tag("packages")
class SwitchTest {
    private static final String C = "/usr/sbin/corosync";
    private static final String GATUN = "/usr/lib/gatun/lib/runtime/bin/corosync";
    private static final String INSTALL = "dpkg --install /mnt/gatun/*.deb";
    private static final String BOTH_JOINED = "corosync-quorumtool | grep '^Nodes: *2'";
    /**
     * Starts units with the dependencies of sbd and corosync-qdevice, and one that depends on the engine indirectly.
     * The client records the size of the ring at each start.
     */
    private static final String START_DEPENDENTS = """
        cd /etc/systemd/system
        unit() { printf '%s\\n' '[Service]' 'ExecStart=sleep infinity' "$2" '[Unit]' "${@:3}" >$1.service; }
        unit watcher '' PartOf=corosync.service RefuseManualStart=yes RefuseManualStop=yes
        unit client 'ExecStartPre=sh -c "corosync-cmapctl | grep -c joined >>/run/sizes"' {Requires,After}=corosync.service
        unit indirect '' {BindsTo,After}=client.service
        systemctl add-requires corosync.service watcher.service
        systemctl start indirect
        """;

    private DocExampleHosts hosts;

    @BeforeEach
    void startCluster() {
        AdministratorPagesTest.require();
        hosts = new DocExampleHosts("switch", "");
        hosts.configureCluster();
        DocExampleHosts.WITH_PACKAGE.forEach(host -> hosts.run(host, "systemctl start corosync"));
        hosts.await("alpha", BOTH_JOINED);
        run(START_DEPENDENTS);
        final String pid = pid();
        run(INSTALL);
        assertEquals(pid, pid(), "the installation restarted the engine");
    }

    @AfterEach
    void stopCluster() {
        if (hosts != null) {
            hosts.close();
        }
    }

    private String run(final String commands) {
        return hosts.run("alpha", commands).strip();
    }

    private String pid() {
        return run("systemctl show -P MainPID corosync");
    }

    private void assertRuns(final String executable) {
        run("test /proc/" + pid() + "/exe -ef " + executable);
        run(BOTH_JOINED + "; for unit in watcher client indirect; do systemctl is-active $unit; done");
        assertEquals("2", run("sort -u /run/sizes"), "a client started before the node had rejoined");
    }

    private void assertFails(final String command, final String message) {
        final String output = run("! " + command + " 2>&1");
        assertTrue(output.contains(message), output);
    }

    private void assertRefused(final String command, final String message) {
        final String state = "systemctl show -P MainPID corosync client; systemctl cat corosync";
        final String before = run(state);
        assertFails(command, message);
        assertEquals(before, run(state));
    }

    @Test
    void shouldKeepTheNodeInTheClusterThroughUpgradesAndRemoval() {
        run("gatun switch");
        assertRuns(GATUN);

        run("mkdir /run/watchdog-mux.active");
        assertRefused("gatun switch --back --force", "Proxmox VE HA is armed");
        assertRefused(INSTALL, "the upgrade must restart the engine");
        assertRefused("dpkg --remove gatun", "the removal must switch back");
        run("rmdir /run/watchdog-mux.active");

        run("echo } >>/etc/corosync/corosync.conf");
        assertRefused(INSTALL, "parser error: /etc/corosync/corosync.conf");
        run("sed -i '$d' /etc/corosync/corosync.conf");
        run("printf 'quorum {\\ntwo_node: 1\\ndevice {\\nmodel: net\\nvotes: 1\\n}\\n}\\n' >/tmp/conflict");
        run("cp /etc/corosync/corosync.conf /tmp/valid && cat /tmp/conflict >>/etc/corosync/corosync.conf");
        assertRefused(INSTALL, "the upgrade must restart the engine");
        run("cat /tmp/valid >/etc/corosync/corosync.conf");

        final String pid = pid();
        run(INSTALL);
        assertNotEquals(pid, pid());
        assertRuns(GATUN);

        // This package restarts the unit without waiting for the ring.
        run("dpkg --install /mnt/packages/corosync.deb; systemctl start indirect; echo 2 >/run/sizes");
        hosts.await("alpha", BOTH_JOINED);
        assertRuns(GATUN);

        run("rm /usr/lib/gatun/lib/runtime/lib/server/libjvm.so; dpkg --purge gatun");
        assertRuns(C);
    }

    @Test
    void shouldCompleteATerminatedSwitchAndSurviveAPurgeOnAFullDisk() {
        run("""
            gatun switch >/run/switch.log 2>&1 &
            until grep -qs 'stopping corosync' /run/switch.log; do kill -0 $!; sleep 0.05; done
            kill $!; wait $!
            """);
        assertRuns(GATUN);

        final String checksum = "cat /etc/corosync/corosync.conf /var/lib/corosync/ringid_1 | sha256sum";
        run("""
            systemctl stop corosync
            rm -f /var/lib/corosync/fdata*
            mkdir /full; mount -t tmpfs -o size=64k tmpfs /full; cp -a /var/lib/corosync /full
            mkdir /full/dpkg; mount --bind /var/lib/dpkg /full/dpkg
            cat /dev/zero >/full/filler || mount --rbind /full /var/lib
            """);
        final String before = run(checksum);
        // Another writer takes the space that the purge frees, so only the next run of dpkg can restore the state.
        run("echo 'post-invoke=cat /dev/zero >>/full/filler || true' >/etc/dpkg/dpkg.cfg.d/00-fill");
        final String output = run("dpkg --force-depends --purge corosync 2>&1");
        assertTrue(output.contains("cannot restore /var/lib/corosync"), output);
        run("rm /etc/dpkg/dpkg.cfg.d/00-fill /full/filler; dpkg --configure -a");
        assertEquals(before, run(checksum));
    }

    @Test
    void shouldNotStartDependentsWithoutQuorumIfTheMembersAreUnknown() {
        run("gatun switch; mount --bind /bin/false /usr/sbin/corosync-cmapctl");
        hosts.run("beta", "systemctl stop corosync");
        assertFails("gatun switch --back --force", "this node has no quorum; not started:");
        assertEquals("inactive", run("systemctl show -P ActiveState client"));
    }

    @Test
    void shouldReturnToCorosyncIfGatunFails() {
        run("echo GATUN_JAVA_OPTIONS=-XX:+NoSuchOption >/etc/default/gatun");
        assertRefused("gatun switch", "/etc/default/gatun:1: the JVM does not start");
        final String breakStart = "echo 'COROSYNC_OPTIONS=-l /nonexistent/pid' >/etc/default/gatun";
        run(breakStart);
        assertFails("gatun switch", "failed to start");
        assertRuns(C);

        run("sed 's/aes256/aes128/' /etc/corosync/corosync.conf >/etc/corosync/other.conf");
        run("echo 'COROSYNC_OPTIONS=-c /etc/corosync/other.conf' >/etc/default/gatun");
        assertFails("gatun switch", "formed no ring with node 2");
        assertRuns(C);

        run("rm /etc/default/gatun; gatun switch; " + breakStart);
        assertFails(INSTALL, "rolling back");
        assertRuns(C);

        run("rm /etc/default/gatun; dpkg --configure gatun; gatun switch; rm -r /usr/lib/gatun/lib/runtime");
        run("! systemctl restart corosync");
        run("gatun switch --back");
        run("test /proc/" + pid() + "/exe -ef " + C);
        hosts.await("alpha", BOTH_JOINED);
    }

    /** Only the pid file of sbd exists. The real program, which can reset its host, runs in the guest tests. */
    @Test
    void shouldRefuseToLeaveResourcesRunningUnderSbd() {
        DocExampleHosts.WITH_PACKAGE.forEach(host -> hosts.run(host, "systemctl start pacemaker"));
        hosts.await("alpha", "crm_mon -1 | grep -F 'Online: [ alpha beta ]'");
        run("""
            touch /run/sbd.pid
            crm_attribute -n stonith-enabled -v false
            cibadmin -C -o resources -X '<primitive id="marker" class="ocf" provider="pacemaker" type="Dummy"/>'
            """);
        hosts.await("alpha", "crm_resource --locate -r marker | grep 'running on: alpha'");
        run("crm_attribute -n maintenance-mode -v true");
        assertRefused("gatun switch --force", "sbd resets a node");
        run("mount --bind /bin/false /usr/sbin/crm_mon");
        assertRefused("gatun switch --force", "pacemaker does not report its resources");
        run("umount /usr/sbin/crm_mon");

        run("crm_attribute -n maintenance-mode -D; gatun switch; crm_mon -1 | grep -F 'Online: [ alpha beta ]'");
        assertRuns(GATUN);
    }

    @Test
    void shouldRefuseToSwitchBackWhileSessionKeysAreRequired() {
        run("gatun switch; printf 'gatun {\\nsession_keys: required\\n}\\n' >>/etc/corosync/corosync.conf");
        assertRefused("gatun switch --back", "the other nodes would refuse C corosync");
        run("systemctl restart corosync client; sed -i /session_keys/d /etc/corosync/corosync.conf");
        assertRefused("gatun switch --back", "the other nodes would refuse C corosync");
    }

    @Test
    void shouldRefuseAnUnsafeSwitch() {
        run("mount -t tmpfs tmpfs /sys/kernel; mkdir -p /sys/kernel/dlm/data");
        assertRefused("gatun switch --force", "DLM lockspaces are in use (data)");
        run("umount /sys/kernel");

        assertRefused("flock /run/gatun-switch.lock gatun switch", "another switch is in progress");
        assertRefused("flock /run/gatun-switch.lock " + INSTALL, "another switch is in progress");
        assertEquals("600", run("stat -c %a /run/gatun-switch.lock"));

        for (final String path : List.of("/usr/lib/gatun/lib/classpath", "/usr/lib")) {
            run("chown nobody " + path);
            assertRefused("gatun switch --force", "a user other than root can modify " + path + ",");
            run("chown root " + path);
        }

        final String override = "/run/systemd/system/corosync.service.d/override.conf";
        run("printf '[Service]\\nExecStart=\\nExecStart=/usr/sbin/corosync -f\\n' | install -Dm644 /dev/stdin "
                + override + "; systemctl daemon-reload");
        assertRefused("gatun switch", "would override");
        run("sed -i 's/-f/-f -c other/' " + override + "; systemctl daemon-reload");
        assertRefused("gatun switch", "has a custom command");
        run("rm " + override + "; systemctl daemon-reload");

        run("echo totem >/root/broken.conf; echo 'COROSYNC_OPTIONS=\"-fc /root/broken.conf\"' >/etc/default/corosync");
        assertRefused("gatun switch", "the migration check failed");
        run("rm /etc/default/corosync");

        hosts.run("beta", "systemctl stop corosync");
        hosts.await("alpha", "corosync-quorumtool | grep '^Nodes: *1'");
        assertRefused("gatun switch", "this is the last running node");

        DocExampleHosts.WITH_PACKAGE.forEach(
                host -> hosts.run(host, "sed -i /two_node/d /etc/corosync/corosync.conf; systemctl restart corosync"));
        hosts.await("alpha", BOTH_JOINED);
        run("systemctl start indirect; rm /run/sizes");
        assertRefused("gatun switch", "the others need 2 votes and have 1");
        run("gatun switch --force");
        assertRuns(GATUN);
        assertRefused("gatun switch --back", "they need 2 votes and have 1");
    }

    @Test
    void shouldLeaveTheEngineAloneIfThePolicyForbidsARestart() {
        run("gatun switch; printf '#!/bin/sh\\nexit 101\\n' | install /dev/stdin /usr/sbin/policy-rc.d");
        final String pid = pid();
        assertTrue(run(INSTALL + " 2>&1").contains("policy-rc.d forbids a restart"));
        assertRefused("dpkg --remove gatun", "which policy-rc.d forbids");
        assertEquals(pid, pid());
        run("gatun switch");
        assertNotEquals(pid, pid());
        assertRuns(GATUN);
    }

    @Test
    void shouldNeverChangeTheEncryptionOfARunningNode() {
        final String file = " /etc/corosync/corosync.conf";
        // A line in another section has no effect.
        run("gatun switch; sed -i -e /crypto_/d -e '/provider/a secauth: on'" + file);
        assertRefused("gatun switch --back --force", "put \"secauth: on\" in the totem section");
        run("sed -i '/version: 2/a secauth: on'" + file + "; gatun switch --back");
        assertRuns(C);

        DocExampleHosts.WITH_PACKAGE.forEach(
                host -> hosts.run(host, "sed -i '/crypto_\\|secauth/d'" + file + "; systemctl restart corosync"));
        hosts.await("alpha", BOTH_JOINED);
        run("systemctl start indirect; rm /run/sizes");
        assertRefused("gatun switch --force", "put \"secauth: off\" in the totem section");
        run("sed -i '/version: 2/a secauth: off'" + file + "; gatun switch");
        assertRuns(GATUN);

        run("sed -i -e /secauth/d -e '/provider/a secauth: off'" + file);
        assertRefused(INSTALL, "put \"secauth: off\" in the totem section");
    }
}
