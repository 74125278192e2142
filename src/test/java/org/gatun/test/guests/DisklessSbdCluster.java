package org.gatun.test.guests;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.gatun.test.guests.QemuGuest.Line;
import org.gatun.test.hosts.CommandRunner;

/**
 * Two guests with pacemaker and diskless sbd. Node 1, the survivor, runs Gatun and is shared by all failovers. The
 * resource prints heartbeats to its guest's console. Not thread-safe.
 */
final class DisklessSbdCluster {
    static final String GATUN = "/opt/gatun/sbin/gatund";
    static final String C_COROSYNC = "/usr/sbin/corosync";
    static final String HEARTBEAT = "heartbeat of process";
    private static final String IDLE = "-> S_IDLE";
    static final String REJECT = "nft 'add table inet f;"
            + " add chain inet f i { type filter hook input priority 0; };"
            + " add chain inet f o { type filter hook output priority 0; };"
            + " add rule inet f i iif eth0 udp dport 5405 reject; add rule inet f o oif eth0 udp dport 5405 reject'";
    /** The console lines that a timeline shows. */
    private static final Pattern MILESTONE = Pattern.compile("Token has not|A processor failed|A new membership"
            + "|primary component|Quorum lost|self-fence|was terminated|Servant \\w+ is outdated|" + QemuGuest.EXITED);

    private final GuestNetwork network;
    private final String quorum;
    private final QemuGuest survivor;

    /** Boots the survivor with {@code files/QUORUM.conf}. It runs until {@code network} is closed. */
    DisklessSbdCluster(final GuestNetwork network, final String quorum) throws IOException {
        this.network = network;
        this.quorum = quorum;
        final long bootNs = System.nanoTime();
        survivor = boot(1, "survivor", GATUN);
        // Node 1 becomes the designated controller, so no election delays its recovery after a fault.
        survivor.await(IDLE, bootNs);
    }

    QemuGuest survivor() {
        return survivor;
    }

    private QemuGuest boot(final int node, final String name, final String engine) throws IOException {
        CommandRunner.run("mke2fs", "-q", "-F", "-t", "ext4", stateDisk(name), "64M")
                .orThrow();
        return boot(node, name, "engine=" + engine, stateDisk(name));
    }

    private QemuGuest boot(final int node, final String name, final String parameters, final String stateDisk)
            throws IOException {
        return network.boot(
                node,
                name,
                "stack=diskless quorum=" + quorum + " " + parameters,
                List.of("root.img,snapshot=on", "gatun.img,readonly=on", stateDisk));
    }

    private String stateDisk(final String name) {
        return network.logs().resolve(name + ".img").toString();
    }

    /** Boots only Gatun on the victim of the named failover, with its state directory and without a network. */
    QemuGuest rebootIsolated(final String name) throws IOException {
        return boot(2, name + "-rebooted", "isolated=yes engine=" + GATUN, stateDisk(name));
    }

    /** Boots node 2 with {@code engine}, waits until the resource has moved there, and injects the fault. */
    void assertSafeFailover(final String name, final String engine, final Consumer<QemuGuest> fault)
            throws IOException {
        assertSafeFailover(name, engine, _ -> {}, fault);
    }

    /** Also passes node 2 to {@code beforeFault}, during which the resource must stay there. */
    void assertSafeFailover(
            final String name,
            final String engine,
            final Consumer<QemuGuest> beforeFault,
            final Consumer<QemuGuest> fault)
            throws IOException {
        final long bootNs = System.nanoTime();
        try (QemuGuest victim = boot(2, name, engine)) {
            final long movedNs = victim.await(HEARTBEAT, bootNs, survivor).timeNs();
            // A fault during the transition would let pacemaker wait for the timeout of the start operation.
            survivor.await(
                    IDLE, survivor.await("heartbeat_start_0 on node2", bootNs).timeNs());
            beforeFault.accept(victim);

            final long faultNs = System.nanoTime();
            fault.accept(victim);
            victim.await(QemuGuest.EXITED, faultNs, survivor);
            // The victim has reset, so its last heartbeat is final.
            final Line last = victim.find(HEARTBEAT, bootNs).getLast();
            final Line first = survivor.await(HEARTBEAT, movedNs);
            final String timeline = timeline(name, faultNs, victim, last, first);
            System.out.print(timeline);
            assertTrue(last.timeNs() - faultNs > 0, () -> "the resource stopped before the fault\n" + timeline);
            assertTrue(first.timeNs() - last.timeNs() > 0, () -> "the resource ran on both nodes\n" + timeline);
        }
    }

    private String timeline(
            final String name, final long faultNs, final QemuGuest victim, final Line last, final Line first) {
        final Stream<Line> milestones = Stream.of(survivor, victim)
                .flatMap(guest -> guest.find("", faultNs).stream())
                .filter(line -> MILESTONE.matcher(line.text()).find());
        final Stream<Line> resource = Stream.of(
                new Line(last.timeNs(), last.node(), "LAST HEARTBEAT"),
                new Line(first.timeNs(), first.node(), "FIRST HEARTBEAT"));
        final StringBuilder text = new StringBuilder(name + ", in seconds after the fault:\n");
        Stream.concat(milestones, resource)
                .sorted(Comparator.comparingLong(line -> line.timeNs() - faultNs))
                .forEach(line -> text.append(
                        "%7.1f node %d: %s%n".formatted((line.timeNs() - faultNs) / 1e9, line.node(), line.text())));
        return text.toString();
    }
}
