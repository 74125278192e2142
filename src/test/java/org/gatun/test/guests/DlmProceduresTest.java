package org.gatun.test.guests;

import static org.gatun.test.guests.QemuGuest.runOnAll;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.gatun.test.hosts.CheckoutPaths;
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
 * Follows each procedure of OPERATE.md that changes a running cluster, under the lock load of {@link DlmCluster}. DLM
 * must keep granting locks, never to two nodes, and must neither ask to fence a healthy node nor see a stateful merge.
 *
 * <p>The tests are steps in the life of one cluster, so run the whole class.
 */
@Tag("full")
@Tag("interop")
@Tag("guests")
@Tag("storage")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class DlmProceduresTest {
    private static final String CONF = "/etc/corosync/corosync.conf";
    private static final String KEY = "/etc/corosync/authkey";
    private static final String RELOAD = "corosync-cfgtool -R";
    private static final String ENGINE_PID = "systemctl show -P MainPID corosync";
    /** The package manager calls this script before and after it replaces the files. */
    private static final String PACKAGE_HOOK = "/usr/lib/gatun/lib/package-hook";
    /** Gives the engine's jar another inode, as the package manager does. The package's disk is read-only. */
    private static final String REPLACE_JAR = "jar=$(echo /usr/lib/gatun/lib/gatun-engine-*.jar)"
            + " && cp -p $jar /run/engine.jar && mount --bind /run/engine.jar $jar";
    /** The addresses of the nodes, without the last digit, which is the node id. */
    private static final String OLD_PREFIX = "10.77.0.1";

    private static final String NEW_PREFIX = "198.51.100.1";
    private static final String ADD_NEW_ADDRESS =
            "busybox ip address add " + NEW_PREFIX + "${HOSTNAME#node}/24 dev eth0";

    /** The shortest token timeout in this test. No procedure may make DLM wait for it. */
    private static final Duration TOKEN = Duration.ofMinutes(1);
    /** A token timeout within which an emulated guest reboots. */
    private static final Duration REBOOT_TOKEN = Duration.ofMinutes(5);

    @AutoClose
    private DlmCluster cluster;

    private QemuGuest node1;
    private QemuGuest node2;
    private QemuGuest node3;
    private String addressPrefix = OLD_PREFIX;
    private Duration token = TOKEN;
    private int completedSteps;

    @BeforeAll
    void startTwoNodes(@TempDir final Path directory) throws IOException {
        cluster = new DlmCluster(directory);
        cluster.createDisks();
        node1 = cluster.boot(1);
        node2 = cluster.boot(2);
        configure(2, node1, node2);
        DlmCluster.install(node1, node2);
        runOnAll("systemctl start corosync", node1, node2);
        awaitVotes(2, 2, node1, node2);
        runOnAll("systemctl start dlm", node1, node2);
        DlmCluster.createFileSystem(node1);
        cluster.startLoad(node1, node2);
    }

    @Test
    @Order(1)
    void shouldRestartNodeWithHardenedUnit() throws Throwable {
        step(1, () -> {
            final Matcher unit = Pattern.compile("(?s)## Harden the systemd unit.*?```ini\n(.*?)```")
                    .matcher(Files.readString(CheckoutPaths.root().resolve("docs/OPERATE.md")));
            assertTrue(unit.find());
            write("/etc/systemd/system/corosync.service.d/override.conf", unit.group(1), node1);
            node1.run("systemctl daemon-reload");
            restart(node1, "systemctl restart corosync");
            node1.run("grep 'NoNewPrivs:.1' /proc/$(" + ENGINE_PID + ")/status");
        });
    }

    @Test
    @Order(2)
    void shouldUpgradeNodeOnlyAfterItHasLeftTheLockspace() throws Throwable {
        step(2, () -> {
            node2.assertFails(PACKAGE_HOOK + " before-upgrade", "lockspace");
            cluster.awaitGrants();
            restart(node2, REPLACE_JAR + " && " + PACKAGE_HOOK + " upgraded");
        });
    }

    @Test
    @Order(3)
    void shouldChangeSetting() throws Throwable {
        step(3, () -> {
            token = TOKEN.plusSeconds(10);
            configure(2, node1, node2);
            node1.run(RELOAD);
            runOnAll(
                    until("corosync-cmapctl -g runtime.config.totem.token | grep -w " + token.toMillis()),
                    node1,
                    node2);
        });
    }

    @Test
    @Order(4)
    void shouldRefuseAddressChangeWhileDlmRuns() throws Throwable {
        step(4, () -> {
            runOnAll(ADD_NEW_ADDRESS, node1, node2);
            addressPrefix = NEW_PREFIX;
            configure(2, node1, node2);
            final long reloadNs = System.nanoTime();
            node1.assertFails(RELOAD, "Could not reload");
            node1.await("DLM runs on", reloadNs);
            node2.await("DLM runs on", reloadNs);
            cluster.awaitGrants();
            runOnAll("corosync-cfgtool -s | grep -F " + OLD_PREFIX, node1, node2);
        });
    }

    @Test
    @Order(5)
    void shouldChangeAddressesWhileDlmIsStopped() throws Throwable {
        stepWithOutage(5, () -> {
            cluster.stopLoad(node1, node2);
            runOnAll("systemctl stop dlm", node1, node2);
            node2.run("busybox ip address del " + NEW_PREFIX + "2/24 dev eth0");
            node1.run(RELOAD);
            final long startNs = System.nanoTime();
            node1.run("systemctl start dlm; " + until("! pidof dlm_controld")
                    + "; systemctl stop dlm; systemctl reset-failed");
            node1.await("Refusing to let DLM start", startNs);
            node2.run(ADD_NEW_ADDRESS);
            // "gatun status" reports this key, but also warns of the delays of an emulated guest.
            final String hasMoved = "corosync-cfgtool -s | grep -F " + NEW_PREFIX
                    + " && corosync-cmapctl -m stats stats.engine.pending_address_changes | grep '= $'";
            runOnAll(until(hasMoved), node1, node2);
            runOnAll("busybox ip address del " + OLD_PREFIX + "${HOSTNAME#node}/24 dev eth0", node1, node2);
            runOnAll("systemctl start dlm", node1, node2);
            cluster.startLoad(node1, node2);
        });
    }

    @Test
    @Order(6)
    void shouldAddNode() throws Throwable {
        step(6, () -> {
            node3 = cluster.boot(3);
            DlmCluster.install(node3);
            node3.run(ADD_NEW_ADDRESS);
            configure(3, node1, node2, node3);
            copyKeyTo(node3);
            node1.run(RELOAD);
            cluster.awaitGrants();
            node3.run("systemctl enable corosync && systemctl restart corosync");
            awaitVotes(3, 3, node1, node2, node3);
            node3.run("systemctl enable --now dlm");
            cluster.startLoad(node3);
        });
    }

    @Test
    @Order(7)
    void shouldRotateKey() throws Throwable {
        step(7, () -> {
            node1.run("corosync-keygen");
            copyKeyTo(node2, node3);
            node1.run(RELOAD);
            final String usesKey = "corosync-cmapctl -m stats stats.engine.key_fingerprint | grep $(sha256sum " + KEY
                    + " | cut -c1-16)";
            runOnAll(until(usesKey), node1, node2, node3);
        });
    }

    /** Node 4 is down, so nodes 1 and 2 have no quorum without node 3. They must not lose each other. */
    @Test
    @Order(8)
    void shouldSurviveHostResetWhileAnotherNodeIsDown() throws Throwable {
        stepWithOutage(8, () -> {
            token = REBOOT_TOKEN;
            configure(4, node1, node2, node3);
            node1.run(RELOAD);
            awaitVotes(4, 3, node1, node2, node3);
            node3.run("sync -f /");
            cluster.awaitGrants();

            final long resetNs = System.nanoTime();
            cluster.powerOff(node3);
            // The load may be waiting for node 3. This request is a message that no quorum of the old ring receives.
            node1.run("python3 /files/lock.py & request=$!");
            node3 = cluster.boot(3);
            DlmCluster.install(node3);
            node3.run(ADD_NEW_ADDRESS + " && systemctl start corosync");
            awaitVotes(4, 3, node3);
            node3.run("systemctl start dlm");
            cluster.awaitGrants();
            cluster.acceptFencingOf(3, resetNs);
            node1.run("wait $request");
            cluster.startLoad(node3);
        });
    }

    @Test
    @Order(9)
    void shouldRemoveNodes() throws Throwable {
        step(9, () -> {
            configure(3, node1, node2, node3);
            node1.run(RELOAD);
            awaitVotes(3, 3, node1, node2, node3);

            cluster.stopLoad(node3);
            node3.run("systemctl disable --now corosync $(systemctl show --value -p RequiredBy corosync)");
            cluster.awaitGrants();
            configure(2, node1, node2);
            node1.run(RELOAD);
            awaitVotes(2, 2, node1, node2);
        });
    }

    /** Runs a step during which locks must be granted throughout. */
    private void step(final int number, final Executable action) throws Throwable {
        final Duration stall = stepWithOutage(number, action);
        assertTrue(stall.compareTo(TOKEN) < 0, () -> "no lock was granted for " + stall);
    }

    /** Runs a step after which locks must be granted again, and returns the longest time without a grant. */
    private Duration stepWithOutage(final int number, final Executable action) throws Throwable {
        assumeTrue(completedSteps == number - 1, "the previous step has not passed");
        final long startNs = System.nanoTime();
        action.execute();
        cluster.awaitGrants();
        cluster.assertUnharmed();
        completedSteps++;
        final Duration stall = cluster.longestStall(startNs);
        System.out.printf("DLM step %d: at most %d ms between two grants%n", number, stall.toMillis());
        return stall;
    }

    /** Runs a command that must restart both the engine and dlm_controld, while the other node keeps its load. */
    private void restart(final QemuGuest guest, final String command) {
        final String oldPid = guest.run(ENGINE_PID);
        cluster.stopLoad(guest);
        guest.run(command);
        assertNotEquals(oldPid, guest.run(ENGINE_PID));
        awaitVotes(2, 2, guest);
        guest.run(until("systemctl is-active dlm"));
        cluster.startLoad(guest);
    }

    /** Writes a {@code corosync.conf} with the nodes from 1 to {@code nodes}. */
    private void configure(final int nodes, final QemuGuest... guests) {
        final String nodelist = IntStream.rangeClosed(1, nodes)
                .mapToObj(id ->
                        "node {\nnodeid: %1$d\nname: node%1$d\nring0_addr: %2$s%1$d\n}".formatted(id, addressPrefix))
                .collect(Collectors.joining("\n"));
        final String text = """
            totem {
                version: 2
                cluster_name: guests
                token: %d
                # Hold the idle token early. Passing it takes most of an emulated CPU.
                seqno_unchanged_const: 3
                crypto_cipher: aes256
                crypto_hash: sha256
            }
            quorum {
                provider: corosync_votequorum
                %s
            }
            nodelist {
            %s
            }
            """.formatted(token.toMillis(), nodes == 2 ? "two_node: 1" : "", nodelist);
        write(CONF, text, guests);
    }

    private void copyKeyTo(final QemuGuest... guests) {
        runOnAll("base64 -d >" + KEY + " <<<" + node1.run("base64 -w0 " + KEY), guests);
    }

    private static void write(final String file, final String text, final QemuGuest... guests) {
        runOnAll("printf %b '" + text.replace("\n", "\\n") + "' >" + file, guests);
    }

    private static void awaitVotes(final int expected, final int total, final QemuGuest... guests) {
        final String votes = "Quorate: *Yes.*Expected votes: *%d.*Total votes: *%d".formatted(expected, total);
        runOnAll(until("corosync-quorumtool | grep -qz '" + votes + "'"), guests);
    }

    private static String until(final String command) {
        return "until " + command + "; do sleep 2; done";
    }
}
