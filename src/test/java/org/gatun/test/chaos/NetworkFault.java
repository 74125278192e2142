package org.gatun.test.chaos;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.gatun.test.chaos.ScheduledFault.Direction;
import org.gatun.test.chaos.ScheduledFault.Kind;
import org.gatun.test.engines.CPrograms;
import org.gatun.test.hosts.BridgedNetwork;
import org.gatun.test.hosts.CommandRunner;
import org.gatun.test.hosts.Host;

/**
 * Injects a {@link ScheduledFault} into a bridged network with nftables and tc, so that only delayed packets pass
 * through user space. Packets are dropped or diverted where they leave the bridge: the sender gets no error, and a
 * multicast is affected for each receiver separately. Not thread-safe.
 */
final class NetworkFault implements AutoCloseable {
    /** The queue of a rate-limited interface: about ten full frames. */
    private static final int QUEUE_BYTES = 16_000;
    /**
     * Limits a bridge port to 500 packets per second, in bursts of 50. While a node misses a message, the token rotates
     * without a pause; on a network without latency a single ring would then use all CPUs.
     */
    private static final String PORT_QDISC = "tbf rate 6mbit mpu 1500 burst 75000 limit 300000";

    private final BridgedNetwork network;
    private final ScheduledFault fault;
    private final String name;
    private Process delayLine;

    /**
     * Prepares the fault without affecting traffic.
     *
     * @param name names its nftables table and its device; unique in the network
     */
    NetworkFault(final BridgedNetwork network, final ScheduledFault fault, final String name) {
        this.network = network;
        this.fault = fault;
        this.name = name;
        if (fault.kind() == Kind.DELAY || fault.kind() == Kind.JITTER) {
            startDelayLine();
        }
    }

    /** Sets up a network for faults; call it once, before traffic starts. */
    static void prepare(final BridgedNetwork network) {
        // Faults apply to single packets, as on a cable, not to the batches of segmentation offload.
        network.hosts()
                .forEach(host -> CommandRunner.run(
                                "ip", "-n", host.namespace(), "link", "set", "eth0", "gso_max_segs", "1")
                        .orThrow());
        batch(
                network::onBridge,
                "tc",
                network.hosts().stream()
                        .map(host -> qdisc(BridgedNetwork.port(host), PORT_QDISC))
                        .collect(Collectors.joining("\n")));
    }

    /** Makes the host's firewall drop all incoming TCP. */
    static void blockTcp(final Host host) {
        nft(
                host::onHost,
                "table inet notcp { chain input { type filter hook input priority 0; meta l4proto tcp drop;" + " }; }");
    }

    void inject() {
        switch (fault.kind()) {
            case REJECT ->
                nft(
                        host()::onHost,
                        "table inet " + name + " {\n"
                                + (fault.direction() == Direction.OUT ? "" : rejectChain("input", "saddr"))
                                + (fault.direction() == Direction.IN ? "" : rejectChain("output", "daddr")) + "}");
            case RATE -> {
                final String limit = "tbf rate " + fault.amount() + "kbit burst 3200 limit " + QUEUE_BYTES;
                setQdiscs(limit, limit);
            }
            default -> {
                final StringBuilder chains = new StringBuilder();
                if (fault.direction() != Direction.OUT) {
                    fault.nodes().forEach(node -> chains.append(egressChain(fault.peers(), network.host(node))));
                }
                if (fault.direction() != Direction.IN) {
                    fault.peers().forEach(peer -> chains.append(egressChain(fault.nodes(), network.host(peer))));
                }
                nft(network::onBridge, "table netdev " + name + " {\n" + chains + "}");
            }
        }
    }

    /** Ends the fault. Frames in the delay line still arrive until {@link #close}. */
    void remove() {
        switch (fault.kind()) {
            case REJECT -> nft(host()::onHost, "delete table inet " + name);
            case RATE -> setQdiscs(PORT_QDISC, "pfifo limit 1000");
            default -> nft(network::onBridge, "delete table netdev " + name);
        }
    }

    @Override
    public void close() {
        if (delayLine != null) {
            delayLine.destroyForcibly();
        }
    }

    private Host host() {
        return network.host(fault.nodes().getFirst());
    }

    private String linkMatch() {
        return switch (fault.links()) {
            case ALL -> "";
            case LINK_0 -> "meta protocol ip ";
            case LINK_1 -> "meta protocol ip6 ";
        };
    }

    private String peers(final Function<Host, String> address) {
        return set(fault.peers(), address);
    }

    private String set(final List<Integer> nodes, final Function<Host, String> address) {
        return nodes.stream().map(network::host).map(address).collect(Collectors.joining(", ", "{ ", " }"));
    }

    private String rejectChain(final String hook, final String field) {
        final List<String> rules = new ArrayList<>();
        if (fault.links() != ScheduledFault.Links.LINK_1) {
            rules.add("ip " + field + " " + peers(Host::ipv4) + " reject;");
            if (hook.equals("output") && fault.peers().size() == network.hosts().size() - 1) {
                rules.add("ip daddr 224.0.0.0/4 reject;");
            }
        }
        if (fault.links() != ScheduledFault.Links.LINK_0) {
            rules.add("ip6 " + field + " " + peers(Host::ipv6) + " reject;");
        }
        return "chain " + hook + " { type filter hook " + hook + " priority 0; " + String.join(" ", rules) + " }\n";
    }

    private String egressChain(final List<Integer> senders, final Host receiver) {
        final String port = BridgedNetwork.port(receiver);
        final String action = switch (fault.kind()) {
            case CUT -> "drop";
            case LOSS -> "numgen random mod 100 < " + fault.amount() + " drop";
            case BURSTS -> "numgen inc mod " + 4 * fault.amount() + " < " + fault.amount() + " drop";
            case LONG_PACKETS -> "meta length > " + fault.amount() + " drop";
            // The destination address routes the frame back from the delay line, also for a multicast.
            case DELAY, JITTER -> "meta mark 0 ether daddr set " + receiver.hardwareAddress() + " fwd to " + name;
            default -> throw new IllegalArgumentException("not a fault of the bridge: " + fault);
        };
        return "chain " + port + " { type filter hook egress device " + port + " priority 0; ether saddr "
                + set(senders, Host::hardwareAddress) + " " + linkMatch() + action + "; }\n";
    }

    private void setQdiscs(final String inbound, final String outbound) {
        if (fault.direction() != Direction.OUT) {
            batch(network::onBridge, "tc", qdisc(BridgedNetwork.port(host()), inbound));
        }
        if (fault.direction() != Direction.IN) {
            batch(host()::onHost, "tc", qdisc("eth0", outbound));
        }
    }

    private static String qdisc(final String device, final String options) {
        return "qdisc replace dev " + device + " root " + options;
    }

    private void startDelayLine() {
        batch(network::onBridge, "ip", "tuntap add " + name + " mode tap\nlink set " + name + " up");
        nft(
                network::onBridge,
                "table netdev " + name + "back { chain back { type filter hook ingress device " + name
                        + " priority 0; "
                        + network.hosts().stream()
                                .map(host -> "ether daddr " + host.hardwareAddress() + " meta mark set 1 fwd to "
                                        + BridgedNetwork.port(host) + "; ")
                                .collect(Collectors.joining())
                        + "}; }");
        final String amount = Integer.toString(fault.amount());
        final boolean constant = fault.kind() == Kind.DELAY;
        try {
            delayLine = new ProcessBuilder(network.onBridge(RealtimePriority.command(
                            CPrograms.delayLine().toString(), name, constant ? amount : "0", constant ? "0" : amount)))
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
            if (delayLine.getInputStream().read() < 0) {
                throw new IllegalStateException("the delay line did not start: " + fault);
            }
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void nft(final Function<List<String>, List<String>> place, final String script) {
        CommandRunner.run(place.apply(List.of("nft", script)), "").orThrow();
    }

    private static void batch(
            final Function<List<String>, List<String>> place, final String program, final String lines) {
        CommandRunner.run(place.apply(List.of(program, "-batch", "-")), lines + "\n")
                .orThrow();
    }
}
