package org.gatun.bench.compare;

import java.math.BigDecimal;
import java.util.HashMap;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import org.gatun.test.engines.CPrograms;
import org.gatun.test.hosts.BridgedNetwork;
import org.gatun.test.hosts.Network;
import org.gatun.test.hosts.SwitchPort;
import org.gatun.test.hosts.SwitchedNetwork;

/**
 * A row of the network benchmark: a ring size and the properties of its network. Its text form is {@code clean}, or the
 * differences from it, as in {@code delay=0.5:nodes=8}. A kernel bridge without the switch is {@code bridge}, or
 * {@code bridge:nodes=2}. Immutable.
 */
public record NetworkScenario(Map<String, Double> parameters) {
    static final String NODES = "nodes";
    static final String LOSS = "loss";
    /** The description of an option that takes scenarios. */
    static final String HELP =
            "The networks. 'clean' is nodes=3:delay=0.1:loss=0:rate=1000:queue=512, and any other row "
                    + "lists its differences from that. The units are ms one way, percent, Mbit/s and KiB. "
                    + "'bridge' or 'bridge:nodes=N' is a kernel bridge, without the switch in user space.";

    private static final String BRIDGE = "bridge";

    private static final Map<String, Double> CLEAN =
            Map.of(NODES, 3.0, "delay", 0.1, LOSS, 0.0, "rate", 1000.0, "queue", 512.0);
    /** The UDP payload of a full Ethernet frame, as a fraction of its size on the wire. */
    private static final double UDP_EFFICIENCY = 1472.0 / 1538;

    /** Parses the text form, or throws {@link IllegalArgumentException}. */
    public static NetworkScenario parse(final String text) {
        final Map<String, Double> parameters = new HashMap<>(CLEAN);
        String differences = text;
        if (text.matches(BRIDGE + "(:nodes=[^:]*)?")) {
            parameters.put(BRIDGE, 1.0);
            differences = "delay=0" + text.substring(BRIDGE.length());
        }
        for (final String part : text.equals("clean") ? new String[0] : differences.split(":", -1)) {
            final String[] pair = part.split("=", -1);
            if (pair.length != 2 || parameters.replace(pair[0], Double.valueOf(pair[1])) == null) {
                throw new IllegalArgumentException("expected nodes=, delay=, loss=, rate= or queue=: " + part);
            }
        }
        final NetworkScenario scenario = new NetworkScenario(Map.copyOf(parameters));
        if (scenario.nodes() < 2 || scenario.nodes() != parameters.get(NODES)) {
            throw new IllegalArgumentException("nodes must be an integer of at least 2: " + text);
        }
        if (!(parameters.values().stream().allMatch(value -> value >= 0)
                && parameters.get(LOSS) < 100
                && parameters.get("rate") > 0)) {
            throw new IllegalArgumentException("out of range: " + text);
        }
        return scenario;
    }

    int nodes() {
        return parameters.get(NODES).intValue();
    }

    private boolean isBridge() {
        return parameters.containsKey(BRIDGE);
    }

    /** Creates hosts whose network has the properties of this scenario, with another loss pattern each time. */
    Network createNetwork(final int hosts) {
        if (isBridge()) {
            return new BridgedNetwork(hosts);
        }
        final SwitchedNetwork network = new SwitchedNetwork(hosts, System.nanoTime(), CPrograms.netSwitch());
        network.setFaults(link ->
                link.withDelay(Math.round(parameters.get("delay") * 1e6)).withLoss(parameters.get(LOSS) / 100));
        final SwitchPort port = SwitchPort.ethernet(parameters.get("rate"), (int) (parameters.get("queue") * 1024));
        network.hosts().forEach(host -> network.setPort(host.index(), port));
        return network;
    }

    /** Returns the physical limit of a round trip. */
    double minRoundTripMs() {
        return 2 * parameters.get("delay");
    }

    /** Describes this scenario with its physical limits. */
    String heading() {
        if (isBridge()) {
            return this + ": " + description("");
        }
        final double megabytesPerS = parameters.get("rate") / 8 * UDP_EFFICIENCY * (1 - parameters.get(LOSS) / 100);
        return this + ": " + description("") + "; physical limits: round trip " + Results.number(minRoundTripMs())
                + " ms, " + Results.number(megabytesPerS) + " MB/s";
    }

    /** Returns this scenario with one parameter reset to its value in the clean scenario. */
    NetworkScenario without(final String name) {
        final Map<String, Double> changed = new HashMap<>(parameters);
        changed.put(name, CLEAN.get(name));
        return new NetworkScenario(Map.copyOf(changed));
    }

    /** Returns a parameter as a decimal number without trailing zeros. */
    String text(final String name) {
        return BigDecimal.valueOf(parameters.get(name)).stripTrailingZeros().toPlainString();
    }

    /** Describes the parameters with their units, except for {@link #NODES} or {@link #LOSS} if it is named. */
    String description(final String omitted) {
        final String nodes = omitted.equals(NODES) ? "" : nodes() + " nodes, ";
        if (isBridge()) {
            return nodes + "kernel bridge";
        }
        return nodes
                + (omitted.equals(LOSS) ? "" : text(LOSS) + " % loss, ") + text("delay") + " ms one-way delay, "
                + text("rate") + " Mbit/s, " + text("queue") + " KiB queue";
    }

    @Override
    public String toString() {
        if (isBridge()) {
            return BRIDGE + ":nodes=" + nodes();
        }
        final StringJoiner text = new StringJoiner(":").setEmptyValue("clean");
        new TreeMap<>(parameters).forEach((name, value) -> {
            if (!value.equals(CLEAN.get(name))) {
                text.add(name + "=" + text(name));
            }
        });
        return text.toString();
    }
}
