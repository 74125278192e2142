package org.gatun.test.guests;

import static org.gatun.test.guests.DisklessSbdCluster.HEARTBEAT;
import static org.gatun.test.guests.QemuGuest.runOnAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.gatun.test.guests.QemuGuest.Line;
import org.gatun.test.hosts.CommandRunner;
import org.gatun.test.hosts.TestPrerequisite;
import org.gatun.test.packaging.DebianPackageBuilder;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/**
 * Takes a cluster with DLM, GFS2, lvmlockd, pacemaker and an sbd disk from C corosync to Gatun and back, one node at a
 * time, with the Debian package and {@code gatun switch} under systemd. On the way, node 2 fails once in a mixed ring
 * and once in a Gatun ring.
 *
 * <p>The tests are steps in the life of one cluster, so run the whole class. Node 1 boots only once. During each step,
 * the nodes increment a counter on GFS2 under a POSIX lock.
 */
@Tag("full")
@Tag("interop")
@Tag("guests")
@Tag("storage")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SharedStorageTest {
    private static final String CREATE_DISKS = """
        cd "$0" && mkdir package && mv "$1" package/gatun.deb && mke2fs -q -t ext4 -d package package.img 512M &&
          cp "$2" root1.img && cp "$2" root2.img && truncate -s 128M sbd.img gfs2.img lvm.img
        """;
    /** Waits for quorum first, so that pacemaker and DLM do not start in separate partitions. */
    private static final String START_SERVICES =
            "systemctl start corosync" + " && until corosync-quorumtool >/dev/null; do sleep 1; done"
                    + " && systemctl start pacemaker dlm lvmlockd";

    private static final String START_STORAGE = "vgchange --lockstart && mount -t gfs2 -o noatime /dev/vdd /mnt";
    private static final String STOP_STORAGE = "umount /mnt && vgchange -an shared && vgchange --lockstop";
    private static final String START_COUNTING = ": >/run/counting; python3 /files/count.py &>/dev/ttyS0 & counting=$!";
    private static final String STOP_COUNTING = "rm /run/counting && wait $counting";
    private static final String ACTIVATE_VOLUME = "lvchange -aey shared/volume";
    private static final String VERIFY_VOLUME =
            ACTIVATE_VOLUME + " && cmp -n 1M /bin/bash /dev/shared/volume && lvchange -an shared/volume";
    private static final String ENGINE_PID = "$(systemctl show -P MainPID corosync)";

    private static final String COUNTED = "counter is now ";
    private static final String FENCING = "fence agent called";
    private static final String FENCED = "fence agent succeeded for node2";
    private static final String REPLAY = "Replaying journal";
    /** The minimum number of increments by each node at the end of a step. */
    private static final int INCREMENTS = 3;

    private static final boolean RESETS_NODE_2 = true;
    private static final boolean NO_RESET = false;
    private static final boolean TO_GATUN = true;
    private static final boolean TO_COROSYNC = false;

    private final List<QemuGuest> boots = new ArrayList<>();

    @AutoClose
    private GuestNetwork network;

    private Path disks;
    private QemuGuest node1;
    private QemuGuest node2;
    private int completedSteps;
    private int counter;

    @BeforeAll
    void startClusterOnCCorosync(@TempDir final Path directory) throws IOException {
        TestPrerequisite.require(TestPrerequisite.DPKG, TestPrerequisite.ASCIIDOCTOR);
        network = new GuestNetwork("storage");
        disks = directory;
        final String gatunPackage = DebianPackageBuilder.buildGatun(disks.resolve("build"));
        CommandRunner.run("sh", "-c", CREATE_DISKS, disks.toString(), gatunPackage, GuestNetwork.DISKS + "/root.img")
                .orThrow();
        node1 = boot(1);
        node2 = boot(2);
        // The watchdog timeout and the time that fencing waits for it, in seconds.
        node1.run(
                "sbd -d /dev/vdc -1 15 -4 30 create && sbd -d /dev/vdc allocate node1 && sbd -d /dev/vdc allocate node2");
        node2.run("mkfs.gfs2 -O -K -p lock_dlm -t guests:data -j 2 -J 8 /dev/vdd");
        runOnAll(START_SERVICES, node1, node2);
        awaitResourceOnNode2();
        node1.run("vgcreate --shared shared /dev/vde && lvcreate -L 4M -n volume shared"
                + " && dd if=/bin/bash of=/dev/shared/volume bs=1M conv=fsync && lvchange -an shared/volume");
        runOnAll(START_STORAGE, node1, node2);
        node1.run("echo 0 >/mnt/counter && touch /mnt/lock && cp /bin/bash /mnt/data");
        runOnAll("mount -r /dev/vdb /media && dpkg -i /media/gatun.deb", node1, node2);
    }

    @Test
    @Order(1)
    void shouldRefuseToSwitchUnderActiveLockspacesAndThenSwitchFirstNode() throws Throwable {
        step(1, NO_RESET, () -> {
            assertSwitchIsRefused(node1, "gatun switch --force", "lockspace");
            switchEngine(node1, node2, TO_GATUN);
        });
    }

    /** Node 2 stays quorate and keeps its disks. Only the message on the sbd disk resets it. */
    @Test
    @Order(2)
    void shouldRecoverOnlyAfterFencingWhenCableIsPulledInMixedRing() throws Throwable {
        step(2, RESETS_NODE_2, () -> assertRecoveryWaitsForFencing(QemuGuest::pullCable));
    }

    @Test
    @Order(3)
    void shouldSwitchSecondNode() throws Throwable {
        step(3, NO_RESET, () -> switchEngine(node2, node1, TO_GATUN));
    }

    /** Node 1 excludes node 2 at once, while node 2's kernel still has the file system mounted. */
    @Test
    @Order(4)
    void shouldRecoverOnlyAfterFencingWhenEngineIsKilled() throws Throwable {
        step(4, RESETS_NODE_2, () -> {
            assertRecoveryWaitsForFencing(victim -> victim.run("kill -KILL " + ENGINE_PID));
            assertEngine(node2, /* gatun= */ true);
        });
    }

    @Test
    @Order(5)
    void shouldSwitchBothNodesBack() throws Throwable {
        step(5, NO_RESET, () -> {
            assertSwitchIsRefused(node1, "gatun switch --back", "lockspace");
            switchEngine(node1, node2, TO_COROSYNC);
            node1.run("crm_attribute -n maintenance-mode -v true");
            assertSwitchIsRefused(node2, "gatun switch --back", "maintenance mode");
            node1.run("crm_attribute -n maintenance-mode -D");
            switchEngine(node2, node1, TO_COROSYNC);
        });
        runOnAll(STOP_STORAGE, node1, node2);
        node1.run("fsck.gfs2 -n /dev/vdd");
    }

    /** With {@code two_node}, diskless sbd resets a node whose peer leaves, although it keeps quorum. */
    @Test
    @Order(6)
    void shouldRefuseToSwitchWithTwoNodeAndDisklessSbd() {
        assumeStepHasPassed(5);
        node2.run("systemctl stop corosync && while pidof sbd; do sleep 1; done"
                + " && printf '%s\\n' SBD_DEVICE= SBD_WATCHDOG_TIMEOUT=15 >>/etc/default/sbd");
        node2.run(START_SERVICES);
        assertSwitchIsRefused(node2, "gatun switch", "two_node");
    }

    private void assumeStepHasPassed(final int number) {
        assumeTrue(completedSteps == number, "the previous step has not passed");
    }

    /** Runs {@code action} while both nodes write, and checks the invariants afterwards. */
    private void step(final int number, final boolean resetsNode2, final Executable action) throws Throwable {
        assumeStepHasPassed(number - 1);
        final long startNs = System.nanoTime();
        runOnAll(START_COUNTING, node1, node2);
        action.execute();
        for (int i = 0; i < INCREMENTS; i++) {
            final long nowNs = System.nanoTime();
            node1.await(COUNTED, nowNs, node2);
            node2.await(COUNTED, nowNs, node1);
        }
        runOnAll(STOP_COUNTING + " && cmp /bin/bash /mnt/data", node1, node2);
        node1.run(VERIFY_VOLUME);

        final List<Integer> values = findOnAll(COUNTED, startNs).stream()
                .map(line -> Integer.valueOf(line.after(COUNTED)))
                .toList();
        assertEquals(values.size(), Set.copyOf(values).size(), () -> "an increment was lost: " + values);
        final int expected = counter + values.size();
        counter = Integer.parseInt(node2.run("cat /mnt/counter"));
        // A reset can hit between an increment and its console line.
        if (!resetsNode2 || counter != expected + 1) {
            assertEquals(expected, counter, "the counter");
        }
        if (!resetsNode2) {
            assertEquals(List.of(), findOnAll(FENCING, startNs));
            assertEquals(List.of(), findOnAll(REPLAY, startNs));
        }
        assertResourceNeverOverlapped();
        completedSteps++;
    }

    private static void assertSwitchIsRefused(final QemuGuest guest, final String command, final String reason) {
        final String state = "systemctl show -p MainPID corosync sbd pacemaker dlm && systemctl cat corosync | cksum";
        final String before = guest.run(state);
        guest.assertFails(command, reason);
        assertEquals(before, guest.run(state));
    }

    /** Follows the procedure of MIGRATE.md. sbd, pacemaker and dlm_controld are running when the command starts. */
    private void switchEngine(final QemuGuest guest, final QemuGuest peer, final boolean toGatun) {
        assertEngine(guest, !toGatun);
        guest.run(STOP_COUNTING + " && " + STOP_STORAGE);
        guest.run(toGatun ? "gatun switch" : "gatun switch --back");
        awaitResourceOnNode2();
        assertEngine(guest, toGatun);
        assertEquals("active\nactive\nactive", guest.run("systemctl is-active sbd pacemaker dlm"));
        peer.await(COUNTED, System.nanoTime(), guest);
        guest.run(START_STORAGE);
        guest.run(START_COUNTING);
    }

    private static void assertEngine(final QemuGuest guest, final boolean gatun) {
        final String program = guest.run("readlink /proc/" + ENGINE_PID + "/exe");
        assertTrue(program.startsWith(gatun ? "/usr/lib/gatun/" : "/usr/sbin/corosync"), program);
    }

    /** Injects the fault while node 2 holds locks, and reboots node 2 after node 1 has recovered. */
    private void assertRecoveryWaitsForFencing(final Consumer<QemuGuest> fault) throws IOException {
        final long startNs = System.nanoTime();
        acquireLocks(node2);
        assertLocksAreBusy(node1);
        node1.run("flock /mnt/lock echo granted $HOSTNAME >/dev/ttyS0 &");
        // Node 1 has never seen this file, so its metadata is in node 2's journal.
        node2.run("sync -f / && dd if=/bin/dash of=/mnt/recent conv=fsync");

        final long faultNs = System.nanoTime();
        fault.accept(node2);
        node1.await(FENCING, faultNs);
        node1.run("until dlm_tool ls data | grep 'wait fencing'; do sleep 1; done; : >/run/allow-fencing");
        final Line reset = node2.await(QemuGuest.EXITED, faultNs, node1);
        final Line fenced = node1.await(FENCED, faultNs);
        assertOrder(reset, fenced);
        for (final String recovery : List.of(REPLAY, "granted node1", HEARTBEAT)) {
            assertOrder(fenced, node1.await(recovery, startNs));
        }

        // The rebooted node must learn about locks that were granted in its absence.
        node2 = boot(2);
        node1.run("cmp /bin/dash /mnt/recent && rm /mnt/recent /run/allow-fencing");
        acquireLocks(node1);
        node2.run(START_SERVICES);
        awaitResourceOnNode2();
        node2.run(START_STORAGE);
        assertLocksAreBusy(node2);
        node1.run("kill $holder && exec 9<&- && lvchange -an shared/volume");
        node2.run(START_COUNTING);
    }

    private static void acquireLocks(final QemuGuest guest) {
        final long startNs = System.nanoTime();
        guest.run("python3 /files/lock.py hold &>/dev/ttyS0 & holder=$!");
        guest.run(ACTIVATE_VOLUME + " && exec 9</mnt/lock && flock 9");
        guest.await("holding the POSIX lock", startNs);
    }

    /** POSIX locks travel through the engine's process groups. The other two are locks of the kernel's DLM. */
    private static void assertLocksAreBusy(final QemuGuest guest) {
        guest.assertFails("python3 /files/lock.py", "BlockingIOError");
        guest.assertFails("flock --verbose -n /mnt/lock true", "failed to get lock");
        guest.assertFails(ACTIVATE_VOLUME, "locked by other host");
    }

    private static void assertOrder(final Line first, final Line second) {
        assertTrue(second.timeNs() - first.timeNs() > 0, () -> second + " came before " + first);
    }

    /** Checks that no instance of the resource has printed a heartbeat after the first one of the next instance. */
    private void assertResourceNeverOverlapped() {
        final Set<String> instances = new HashSet<>();
        String current = "";
        record Heartbeat(long timeNs, String instance) {}
        final List<Heartbeat> heartbeats = boots.stream()
                .flatMap(boot -> boot.find(HEARTBEAT).stream()
                        .map(line -> new Heartbeat(
                                line.timeNs(), "boot " + boots.indexOf(boot) + ", PID" + line.after(HEARTBEAT))))
                .sorted(Comparator.comparingLong(Heartbeat::timeNs))
                .toList();
        for (final Heartbeat heartbeat : heartbeats) {
            assertTrue(
                    heartbeat.instance().equals(current) || instances.add(heartbeat.instance()),
                    "the resource ran twice: " + current + " and " + heartbeat.instance());
            current = heartbeat.instance();
        }
    }

    /** Waits until both nodes are online, the resource runs on its preferred node, and pacemaker is idle. */
    private void awaitResourceOnNode2() {
        node2.await(HEARTBEAT, System.nanoTime(), node1);
        node2.run("until crm_mon -1 | grep 'Online:.*node1 node2' && crmadmin -S $(crmadmin -qD) | grep S_IDLE;"
                + " do sleep 2; done");
    }

    private List<Line> findOnAll(final String text, final long sinceNs) {
        return boots.stream().flatMap(boot -> boot.find(text, sinceNs).stream()).toList();
    }

    private QemuGuest boot(final int node) throws IOException {
        boots.add(network.boot(
                node,
                "boot" + boots.size() + "-node" + node,
                "stack=storage quorum=two-node",
                List.of(
                        disks + "/root" + node + ".img",
                        disks + "/package.img,readonly=on",
                        disks + "/sbd.img,file.locking=off",
                        disks + "/gfs2.img,file.locking=off",
                        disks + "/lvm.img,file.locking=off")));
        return boots.getLast();
    }
}
