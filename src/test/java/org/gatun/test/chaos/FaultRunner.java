package org.gatun.test.chaos;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.gatun.test.chaos.ScheduledFault.Direction;
import org.gatun.test.chaos.ScheduledFault.Links;
import org.gatun.test.hosts.Host;
import org.gatun.test.hosts.LinkFaults;
import org.gatun.test.hosts.SwitchPort;
import org.gatun.test.hosts.SwitchedNetwork;

/**
 * Begins and ends each fault of a schedule on time, on a thread of its own. The runner injects the network faults, and
 * leaves the others to the ring, which owns the processes. Thread-safe.
 */
final class FaultRunner {
    /** Runs each task on a new thread. */
    static final Executor NEW_THREAD = task -> Thread.ofPlatform().daemon().start(task);

    /** The queue of a rate-limited line: about ten full frames. */
    private static final int QUEUE_BYTES = 16_000;

    private static final int BURST_BYTES = 3200;
    private static final int ETHERNET_HEADER = 14;

    private final SwitchedNetwork network;
    private final SwitchPort healthyPort;
    private final Ring ring;
    private final AtomicInteger tables = new AtomicInteger();

    /** The processes of a ring. The methods for one fault are called on one thread, and those of others concurrently. */
    interface Ring {
        /** Prepares the calling thread, before the time of its fault. */
        default void prepareThread() {}

        /** Begins a fault that is not a network fault, and returns the action that ends it. */
        Runnable begin(ScheduledFault fault);
    }

    /** Creates a runner, and gives all ports of the switch the properties that they have without a fault. */
    FaultRunner(final SwitchedNetwork network, final SwitchPort healthyPort, final Ring ring) {
        this.network = network;
        this.healthyPort = healthyPort;
        this.ring = ring;
        network.hosts().forEach(host -> network.setPort(host.index(), healthyPort));
    }

    /**
     * Runs a schedule, and returns when all its faults have ended.
     *
     * @param startMs the time on {@link RingProbe#nowMs} from which the times of the faults count
     * @return the longest delay of a step behind the schedule, in milliseconds. The time that an engine takes to exit
     *     and restart does not count
     */
    long run(final List<ScheduledFault> faults, final long startMs) {
        final List<CompletableFuture<Long>> running = faults.stream()
                .map(fault -> CompletableFuture.supplyAsync(() -> run(fault, startMs), NEW_THREAD))
                .toList();
        CompletableFuture.allOf(running.toArray(CompletableFuture<?>[]::new)).join();
        return running.stream().mapToLong(CompletableFuture::join).max().orElse(0);
    }

    private long run(final ScheduledFault fault, final long startMs) {
        ring.prepareThread();
        final long wokenMs = sleepUntil(startMs + fault.startMs());
        final Runnable end = fault.kind().isNetworkFault() ? begin(fault) : ring.begin(fault);
        final long begunMs = RingProbe.nowMs();
        sleepUntil(startMs + fault.endMs());
        end.run();
        return fault.kind().stopsEngine()
                ? wokenMs - startMs - fault.startMs()
                : Math.max(begunMs - fault.startMs(), RingProbe.nowMs() - fault.endMs()) - startMs;
    }

    /** Sleeps until a time on {@link RingProbe#nowMs}, and returns the time afterwards. */
    static long sleepUntil(final long timeMs) {
        while (RingProbe.nowMs() < timeMs) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(timeMs - RingProbe.nowMs()));
        }
        return RingProbe.nowMs();
    }

    /** Begins a network fault, and returns the action that ends it. */
    private Runnable begin(final ScheduledFault fault) {
        final Host host = network.host(fault.nodes().getFirst());
        switch (fault.kind()) {
            case REJECT -> {
                final String chains = (fault.direction() == Direction.OUT ? "" : rejectChain(fault, "input", "saddr"))
                        + (fault.direction() == Direction.IN ? "" : rejectChain(fault, "output", "daddr"));
                return addTable(host, chains);
            }
            case MULTICAST_CUT -> {
                return drop(fault, "ip daddr 224.0.0.0/4");
            }
            case ICMP_CUT -> {
                return drop(fault, "ip protocol icmp");
            }
            case PORT_BYTE_RATE -> {
                setLine(
                        fault,
                        new SwitchPort(fault.amount() / 1000.0, QUEUE_BYTES, BURST_BYTES, 0, 0),
                        "tbf rate " + fault.amount() + "kbit burst " + BURST_BYTES + " limit " + QUEUE_BYTES);
                return () -> setLine(fault, healthyPort, "pfifo limit 1000");
            }
            default -> {
                setLinks(fault, link -> impair(link, fault.kind(), /* on= */ true, fault.amount()));
                return () -> setLinks(fault, link -> impair(link, fault.kind(), /* on= */ false, 0));
            }
        }
    }

    /** Makes the receivers on the paths of a fault drop the IPv4 packets that match, and returns the action that ends it. */
    private Runnable drop(final ScheduledFault fault, final String match) {
        final List<Runnable> ends = new ArrayList<>();
        if (fault.direction() != Direction.IN) {
            fault.peers().forEach(peer -> ends.add(drop(peer, fault.nodes(), match)));
        }
        if (fault.direction() != Direction.OUT) {
            fault.nodes().forEach(node -> ends.add(drop(node, fault.peers(), match)));
        }
        return () -> ends.forEach(Runnable::run);
    }

    private Runnable drop(final int receiver, final List<Integer> senders, final String match) {
        final String sources =
                senders.stream().map(network::host).map(Host::ipv4).collect(Collectors.joining(", "));
        return addTable(network.host(receiver), chain("input", "ip saddr { " + sources + " } " + match + " drop; "));
    }

    /** Lets no packet leave a host, whatever other faults begin or end, and returns the action that ends this. */
    Runnable silence(final Host host) {
        return addTable(host, chain("output", "drop; "));
    }

    private Runnable addTable(final Host host, final String chains) {
        final String table = "table inet fault" + tables.incrementAndGet();
        host.run("nft", table + " {\n" + chains + "}").orThrow();
        return () -> host.run("nft", "delete " + table).orThrow();
    }

    private static LinkFaults impair(final LinkFaults link, final HostFault kind, final boolean on, final int amount) {
        final long ns = TimeUnit.MILLISECONDS.toNanos(amount);
        return switch (kind) {
            case CUT -> link.withCut(on);
            case LOSS -> link.withLoss(amount / 100.0);
            case BURSTS -> link.withBursts(amount);
            case DELAY -> link.withDelay(ns);
            case JITTER -> link.withJitter(ns);
            case REORDERING -> link.withReordering(on ? 1 : 0, ns);
            case DUPLICATION -> link.withDuplication(amount / 100.0);
            case CORRUPTION -> link.withCorruption(amount / 100.0);
            case MTU_BLACK_HOLE -> link.withMtuBlackHole(on ? amount - ETHERNET_HEADER : 0);
            default -> throw new IllegalArgumentException("not a fault of a link: " + kind);
        };
    }

    private void setLinks(final ScheduledFault fault, final UnaryOperator<LinkFaults> change) {
        for (final int etherType : fault.links().etherTypes()) {
            for (final int node : fault.nodes()) {
                for (final int peer : fault.peers()) {
                    if (fault.direction() != Direction.OUT) {
                        network.setFaults(peer, node, etherType, change);
                    }
                    if (fault.direction() != Direction.IN) {
                        network.setFaults(node, peer, etherType, change);
                    }
                }
            }
        }
    }

    /** The outbound queue is the host's own, so that the sender notices when it is full. */
    private void setLine(final ScheduledFault fault, final SwitchPort inbound, final String outboundQdisc) {
        final int node = fault.nodes().getFirst();
        if (fault.direction() != Direction.OUT) {
            network.setPort(node, inbound);
        }
        if (fault.direction() != Direction.IN) {
            network.host(node)
                    .run(("tc qdisc replace dev eth0 root " + outboundQdisc).split(" "))
                    .orThrow();
        }
    }

    private String rejectChain(final ScheduledFault fault, final String hook, final String field) {
        final Function<Function<Host, String>, String> peers = address ->
                fault.peers().stream().map(network::host).map(address).collect(Collectors.joining(", ", " { ", " }"));
        final StringBuilder rules = new StringBuilder();
        if (fault.links() != Links.LINK_1) {
            rules.append("ip " + field + peers.apply(Host::ipv4) + " reject; ");
            if (hook.equals("output") && fault.peers().size() == network.hosts().size() - 1) {
                rules.append("ip daddr 224.0.0.0/4 reject; ");
            }
        }
        if (fault.links() != Links.LINK_0) {
            rules.append("ip6 " + field + peers.apply(Host::ipv6) + " reject; ");
        }
        return chain(hook, rules.toString());
    }

    private static String chain(final String hook, final String rules) {
        return "chain " + hook + " { type filter hook " + hook + " priority 0; " + rules + "}\n";
    }
}
