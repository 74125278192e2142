package org.gatun.test.guests;

import static org.gatun.test.guests.QemuGuest.runOnAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.gatun.test.engines.Await;
import org.gatun.test.guests.QemuGuest.Line;
import org.gatun.test.hosts.CommandRunner;
import org.gatun.test.hosts.TestPrerequisite;
import org.gatun.test.hosts.TimeoutFactor;
import org.gatun.test.packaging.DebianPackageBuilder;

/**
 * Up to three guests with Gatun under systemd, dlm_controld and a lock load. There is no pacemaker and no watchdog,
 * and the fence agent does nothing.
 *
 * <p>Each node increments a counter on GFS2 under a POSIX lock. That lock travels through the engine, and the locks of
 * the file's data through the kernel's DLM. If either had two holders, a value would appear twice.
 *
 * <p>Not thread-safe.
 */
final class DlmCluster implements AutoCloseable {
    private static final String CREATE_DISKS = """
        cd "$0" && dpkg-deb -x "$1" package && mke2fs -q -t ext4 -d package/usr/lib/gatun package.img 512M &&
          for node in 1 2 3; do cp "$2" root$node.img || exit; done && truncate -s 128M gfs2.img
        """;
    /** Has the effect of dpkg and {@code gatun switch}, which take a minute of emulated CPU time. */
    private static final String INSTALL = "(home=/usr/lib/gatun; mount -r --mkdir /dev/vdb $home"
            + " && . $home/lib/service.sh && select_engine $home)";

    private static final String MOUNT = "mount -t gfs2 -o noatime /dev/vdc /mnt";
    private static final String GRANTED = "counter is now ";
    /** What dlm_controld logs when it gives up a node. */
    private static final Pattern HARM = Pattern.compile(
            "fence request|needs fencing|stateful merge|tell\\w* corosync to|cluster is down|abandoned lockspace");

    private static final Duration GRANT_TIMEOUT = TimeoutFactor.scale(Duration.ofMinutes(3));
    /** A node may already hold the lock when DLM hangs, so one grant proves nothing. */
    private static final int GRANTS = 3;

    private final long startNs = System.nanoTime();
    private final Path disks;
    private final GuestNetwork network;
    private final List<QemuGuest> boots = new ArrayList<>();
    private final Set<QemuGuest> loaded = new HashSet<>();
    /** The lines that rightly ask to fence a host that was reset. */
    private final Set<Line> justified = new HashSet<>();

    /** Creates the network. {@code disks} is an empty directory for {@link #createDisks()}. */
    DlmCluster(final Path disks) {
        TestPrerequisite.require(TestPrerequisite.DPKG, TestPrerequisite.ASCIIDOCTOR);
        this.disks = disks;
        network = new GuestNetwork("dlm");
    }

    void createDisks() {
        final String gatunPackage = DebianPackageBuilder.buildGatun(disks.resolve("build"));
        CommandRunner.run("sh", "-c", CREATE_DISKS, disks.toString(), gatunPackage, GuestNetwork.DISKS + "/root.img")
                .orThrow();
    }

    /** Boots a node with the disk of its previous boot, if any. No cluster service starts. */
    QemuGuest boot(final int node) throws IOException {
        boots.add(network.boot(
                node,
                "boot" + boots.size() + "-node" + node,
                "stack=storage quorum=two-node",
                List.of(
                        disks + "/root" + node + ".img",
                        disks + "/package.img,readonly=on",
                        disks + "/gfs2.img,file.locking=off")));
        return boots.getLast();
    }

    /** Installs Gatun for this boot. dlm_controld gets its default settings, which include startup fencing. */
    static void install(final QemuGuest... guests) {
        runOnAll("systemctl --no-reload disable sbd && echo fence_all /bin/true >/etc/dlm/dlm.conf", guests);
        runOnAll(INSTALL, guests);
    }

    static void createFileSystem(final QemuGuest guest) {
        guest.run("mkfs.gfs2 -O -K -p lock_dlm -t guests:data -j 3 -J 8 /dev/vdc");
        guest.run(MOUNT + " && echo 0 >/mnt/counter && touch /mnt/lock && umount /mnt");
    }

    /** Joins the lockspace, starts the load, and waits for grants. */
    void startLoad(final QemuGuest... guests) {
        for (final QemuGuest guest : guests) {
            guest.run(MOUNT);
            guest.run(": >/run/counting; python3 /files/count.py &>/dev/ttyS0 & counting=$!");
            loaded.add(guest);
        }
        awaitGrants();
    }

    /** Stops the load and leaves the lockspace. dlm_controld keeps running. */
    void stopLoad(final QemuGuest... guests) {
        runOnAll("rm /run/counting && wait $counting && umount /mnt && [ -z \"$(dlm_tool ls)\" ]", guests);
        List.of(guests).forEach(loaded::remove);
    }

    /** Stops a guest as a power failure does, so that it sends no exit notice. */
    void powerOff(final QemuGuest guest) {
        guest.close();
        loaded.remove(guest);
    }

    /** Accepts the requests to fence {@code node} that were logged between {@code sinceNs} and now. */
    void acceptFencingOf(final int node, final long sinceNs) {
        justified.addAll(find("fence request " + node + " ", sinceNs));
        justified.addAll(find("daemon joined " + node + " needs fencing", sinceNs));
    }

    /** Waits until every node with a load has been granted the lock again. */
    void awaitGrants() {
        final long sinceNs = System.nanoTime();
        Await.until(
                "every node is granted locks",
                GRANT_TIMEOUT,
                () -> loaded.stream()
                        .filter(guest -> guest.find(GRANTED, sinceNs).size() < GRANTS)
                        .findFirst()
                        .map(guest -> "boot " + boots.indexOf(guest) + " is waiting"),
                () -> harm() + "; see " + network.logs());
    }

    /** Checks that DLM has never given up a healthy node, and that no lock has had two holders. */
    void assertUnharmed() {
        assertEquals(List.of(), harm());
        final Set<String> values = new HashSet<>();
        for (final Line grant : find(GRANTED, startNs)) {
            assertTrue(values.add(grant.after(GRANTED)), () -> "two nodes held the lock: " + grant);
        }
    }

    private List<Line> harm() {
        return find("dlm_controld", startNs).stream()
                .filter(line -> HARM.matcher(line.text()).find() && !justified.contains(line))
                .toList();
    }

    /** Returns the longest time after {@code sinceNs} that passed before some node was granted the lock. */
    Duration longestStall(final long sinceNs) {
        long previousNs = sinceNs;
        long longestNs = 0;
        for (final Line grant : find(GRANTED, sinceNs)) {
            longestNs = Math.max(longestNs, grant.timeNs() - previousNs);
            previousNs = grant.timeNs();
        }
        return Duration.ofNanos(longestNs);
    }

    private List<Line> find(final String text, final long sinceNs) {
        return boots.stream()
                .flatMap(boot -> boot.find(text, sinceNs).stream())
                .sorted(Comparator.comparingLong(line -> line.timeNs() - sinceNs))
                .toList();
    }

    @Override
    public void close() {
        network.close();
    }
}
