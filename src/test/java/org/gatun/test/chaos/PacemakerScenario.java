package org.gatun.test.chaos;

import static org.gatun.test.chaos.ScheduledFault.Direction.BOTH;
import static org.gatun.test.chaos.ScheduledFault.Direction.IN;
import static org.gatun.test.chaos.ScheduledFault.Direction.OUT;
import static org.gatun.test.engines.ClusterTransport.KNET_IPV4;
import static org.gatun.test.engines.ClusterTransport.UDPU_IPV4;
import static org.gatun.test.engines.ClusterTransport.UDP_MULTICAST_IPV4;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.gatun.test.chaos.PacemakerPlan.Quorum;
import org.gatun.test.chaos.ScheduledFault.Direction;
import org.gatun.test.chaos.ScheduledFault.Links;
import org.gatun.test.engines.ClusterTransport;
import org.gatun.test.engines.Compilers;
import org.gatun.test.engines.EngineMix;

/**
 * The situations in which Gatun could be worse than C corosync; see docs/LIMITS.md. Times are multiples of the token
 * timeout T, so a member is excluded after 2.2. A node counts as healthy unless it restarts, or has a fault for longer
 * than that.
 */
enum PacemakerScenario {
    /** A host of a bare quorum is reset, and is back before it is excluded. */
    RESET_IN_BARE_QUORUM(new Script("GGGG", KNET_IPV4).down(4).healthy(1, 2).add(HostFault.CRASH, 3, 0, 0.5)),
    /** A host of a bare quorum dies, and the absent one starts. */
    REPLACEMENT_IN_BARE_QUORUM(new Script("GGGG", KNET_IPV4)
            .down(4)
            .healthy(1, 2)
            .add(HostFault.CRASH, 3, 0, 5)
            .add(HostFault.CRASH, 4, 0, 0.3)),
    /** Three hosts of five are reset in turn. The last is back while the other two wait beyond their fencing deadline. */
    RESETS_BEYOND_DEADLINE(new Script("GGGGG", KNET_IPV4)
            .healthy(1, 3)
            .add(HostFault.CRASH, 2, 0, 2.3)
            .add(HostFault.CRASH, 5, 1.9, 2.4)
            .add(HostFault.CRASH, 4, 1.95, 3.05)),
    /** A node is cut off, paused and evicted. Its clients resume more than token + consensus after its engine. */
    VERY_LATE_CLIENTS(new Script("GGG", KNET_IPV4)
            .healthy(1, 2)
            .add(HostFault.CUT, 3, 0, 3)
            .add(HostFault.PAUSE, 3, 0.2, 3)
            .add(HostFault.CLIENT_PAUSE, 3, 0.2, 6)),
    /** A paused host is excluded, and resumes although it should have been fenced. */
    RETURN_AFTER_PAUSE(new Script("GGGGG", KNET_IPV4)
            .down(1)
            .healthy(3, 4, 5)
            .add(HostFault.PAUSE, 2, 0.12, 4)
            .add(HostFault.CLIENT_PAUSE, 2, 0.12, 4.4)),
    /** A member of a bare quorum gets the token, but no messages. */
    LOSS_IN_BARE_QUORUM(
            new Script("GGGG", UDPU_IPV4).down(4).healthy(1, 2).add(HostFault.MTU_BLACK_HOLE, 3, 0, 3, IN, 600)),
    /** One of four nodes with a quorum device gets the token, but no long messages. The others need not wait for it. */
    LOSS_WITH_DEVICE(
            new Script("GGGG", UDPU_IPV4).device().healthy(1, 2, 3).add(HostFault.MTU_BLACK_HOLE, 4, 0, 6, IN, 600)),
    /** A node loses its peer and the arbiter, and returns while the peer waits for the device. */
    RETURN_BEFORE_VOTE(
            new Script("GG", UDPU_IPV4).device().healthy(2).peers(2, 3).add(HostFault.CUT, 1, 0, 2.4)),
    /** One node of six is 20 ms away. It is the only one that counts, so the latency is its own. */
    FAR_WRITER(new Script("GGGGGG", KNET_IPV4).healthy(6).add(HostFault.DELAY, 6, 0, 6, BOTH, 20)),
    /** An outage begins while the nodes wait for a silent member. */
    OUTAGE_IN_GATHER(new Script("GGG", UDPU_IPV4)
            .healthy(1, 3)
            .add(HostFault.CUT, 2, 0, 5)
            .add(HostFault.CUT, 3, 1.4, 2.9)),
    /** An outage begins while a ring with a slow node forms. */
    OUTAGE_IN_SLOW_FORMATION(new Script("GGG", UDPU_IPV4)
            .add(HostFault.DELAY, 3, 0, 4, BOTH, 200)
            .add(HostFault.PAUSE, 2, 0, 1.3)
            .add(HostFault.CUT, 3, 1.5, 3.1)),
    /** A node stops while the others wait for a paused one. */
    PAUSE_DURING_STOP(new Script("GGGGG", UDPU_IPV4)
            .healthy(1, 2, 3)
            .add(HostFault.PAUSE, 4, 0, 2.7)
            .add(HostFault.SHUTDOWN, 5, 1.8, 4)),
    /** An engine gets 0.9 % of a CPU. */
    STARVED_ENGINE(new Script("GGG", KNET_IPV4).healthy(1, 2).add(HostFault.STARVATION, 3, 0, 6, BOTH, 900)),
    /** A node stops sending, and then its multicasts are lost. */
    MUTE_RECENT_SENDER(new Script("GGG", UDP_MULTICAST_IPV4)
            .add(HostFault.CLIENT_PAUSE, 3, 0, 2)
            .add(HostFault.MULTICAST_CUT, 3, 0.02, 1.8, OUT, 0)),
    /** A node gets the token, but no multicasts. The low limit of rotations stands for a busy ring. */
    TOKEN_WITHOUT_MULTICASTS(new Script("GGG", UDP_MULTICAST_IPV4)
            .totem("fail_recv_const: 100")
            .add(HostFault.MULTICAST_CUT, 3, 0, 1.8, IN, 0)),
    /** The host of a C node rejects the packets of one Gatun node. */
    MIXED_REJECT(new Script("GCG", KNET_IPV4).healthy(3).peers(1).add(HostFault.REJECT, 2, 0, 4.6, IN, 0)),
    /** An engine restarts at once, and no peer gets an ICMP error. */
    MIXED_QUICK_RESTART(new Script("GCC", KNET_IPV4)
            .healthy(1, 2)
            .add(HostFault.ICMP_CUT, 3, 0, 2, OUT, 0)
            .add(HostFault.KILL, 3, 0.2, 0.2)),
    /** A Gatun node's firewall blocks it for more than T / 2. */
    MIXED_OWN_FIREWALL(new Script("CGC", KNET_IPV4).add(HostFault.REJECT, 2, 0, 0.6)),
    /** Two members of five fail, and a third while the others wait for them. */
    MIXED_SUCCESSIVE_FAILURES(new Script("GGCGC", KNET_IPV4)
            .healthy(1, 2)
            .add(HostFault.CRASH, 5, 0, 5)
            .add(HostFault.CRASH, 4, 0, 5)
            .add(HostFault.CRASH, 3, 1.1, 5)),
    /** Both peers of a Gatun node fail in turn, and a C node returns at about the fencing deadline. */
    MIXED_LATE_RETURN(new Script("GCC", KNET_IPV4)
            .healthy(1)
            .add(HostFault.CRASH, 3, 0, 6)
            .add(HostFault.CRASH, 2, 1.3, 2.5)),
    /** A C node receives no long packets. */
    MIXED_LONG_PACKETS(new Script("CGC", KNET_IPV4)
            .messageBytes(3000)
            .healthy(1, 2)
            .add(HostFault.MTU_BLACK_HOLE, 3, 0, 3.2, IN, 300)),
    /** Bursts of 20 packets are lost in each direction. Neither node is more at fault, so both count. */
    MIXED_TWO_NODE_BURSTS(new Script("CG", UDPU_IPV4).tokenMs(1000).add(HostFault.BURSTS, 1, 0, 4.9, BOTH, 20));

    private final Script script;

    PacemakerScenario(final Script script) {
        this.script = script;
    }

    PacemakerPlan plan() {
        return script.plan("--scenarios=" + this, Compilers.ofSeed(ordinal()));
    }

    /** Returns the name on the command line. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Builds a plan of one episode. Two nodes use {@code two_node}. */
    static final class Script {
        private final EngineMix mix;
        private final ClusterTransport transport;
        private final List<ScheduledFault> faults = new ArrayList<>();
        private List<Integer> down = List.of();
        private List<Integer> healthy;
        private List<Integer> peers;
        private List<String> totemLines = List.of();
        private boolean hasDevice;
        private int tokenMs = 3000;
        private int messageBytes = 1000;

        Script(final String letters, final ClusterTransport transport) {
            this.transport = transport;
            mix = new EngineMix(letters);
            healthy = mix.nodeIds();
            peers = mix.nodeIds();
        }

        Script down(final int node) {
            down = List.of(node);
            healthy = healthy.stream().filter(id -> id != node).toList();
            return this;
        }

        Script healthy(final Integer... nodes) {
            healthy = List.of(nodes);
            return this;
        }

        /** Limits the following network faults to the paths to these nodes. */
        Script peers(final Integer... nodes) {
            peers = List.of(nodes);
            return this;
        }

        Script device() {
            hasDevice = true;
            return this;
        }

        Script tokenMs(final int milliseconds) {
            tokenMs = milliseconds;
            return this;
        }

        Script totem(final String... lines) {
            totemLines = List.of(lines);
            return this;
        }

        Script messageBytes(final int bytes) {
            messageBytes = bytes;
            return this;
        }

        Script add(final HostFault kind, final int node, final double from, final double to) {
            return add(kind, node, from, to, BOTH, 0);
        }

        Script add(
                final HostFault kind,
                final int node,
                final double from,
                final double to,
                final Direction direction,
                final int amount) {
            faults.add(new ScheduledFault(
                    kind,
                    List.of(node),
                    peers.stream().filter(id -> id != node).toList(),
                    direction,
                    Links.ALL,
                    (int) Math.round(from * tokenMs),
                    (int) Math.round((to - from) * tokenMs),
                    amount));
            return this;
        }

        PacemakerPlan plan(final String name, final Compilers compilers) {
            final Quorum quorum = hasDevice ? Quorum.DEVICE : mix.size() == 2 ? Quorum.TWO_NODE : Quorum.MAJORITY;
            return new PacemakerPlan(
                    name,
                    mix,
                    transport,
                    quorum,
                    tokenMs,
                    totemLines,
                    messageBytes,
                    down,
                    healthy,
                    List.of(List.copyOf(faults)),
                    compilers);
        }
    }
}
