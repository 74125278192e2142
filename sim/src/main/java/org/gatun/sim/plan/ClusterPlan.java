package org.gatun.sim.plan;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.TreeMap;
import org.gatun.engine.config.model.SessionSettings;
import org.gatun.engine.totem.srp.state.RingOptions;

/**
 * The hosts, configuration and workload of a simulated cluster. What is not named here has the default of {@code
 * corosync.conf}. Do not modify a plan while a cluster uses it.
 */
public final class ClusterPlan implements Cloneable {
    /** The default of {@code fail_recv_const}. */
    public static final int FAIL_RECV = 2500;

    private static final List<String> CIPHERS = List.of("aes256", "aes256", "aes192", "aes128", "none");
    private static final List<String> HASHES = List.of("sha256", "sha256", "md5", "sha1", "sha384", "sha512");
    /** The codecs of lzma, bzip2 and zstd are set up again for each frame, which would take most of a run's time. */
    private static final List<String> COMPRESSIONS = List.of("zlib", "lz4", "lz4hc", "lzo2");

    private static final List<Integer> SHORT_REKEY_INTERVALS_S = List.of(1, 3, 10, 10, 30, 30);
    private static final int KEY_CHARACTERS = 128;
    private static final int FIRST_SUBNET = 77;

    /** The kind of engine that runs on a node. */
    public enum Engine {
        /** Gatun with its defaults. */
        GATUN,
        /** Gatun with {@code failure_detection: timeout}. */
        GATUN_TIMEOUT,
        /** Gatun with safe delivery as its only extension, which forms rings by C corosync's rules. */
        C_RULES,
        /** Gatun without capabilities, which behaves on the wire as C corosync does. */
        C_STAND_IN
    }

    /**
     * How often the configuration has changed.
     *
     * @param file selects link priorities, compression and the spare link
     * @param key selects key, cipher and hash
     * @param nodelist the votes by node id, or an empty map for all nodes with the plan's votes
     * @param subnet selects the addresses of all nodes
     */
    public record Revision(int file, int key, Map<Integer, Integer> nodelist, int subnet) {
        /** The configuration before any reload. */
        public static final Revision FIRST = new Revision(0, 0);

        public Revision(final int file, final int key) {
            this(file, key, Map.of(), 0);
        }
    }

    /** The source of all randomness in a run. */
    public final long seed;
    /** The first engine of each node, from node 1. */
    public List<Engine> engines;
    /** The votes of each node, from node 1. */
    public List<Integer> votes;

    public boolean twoNode;
    public boolean autoTieBreaker;
    public boolean waitForAll;
    /** Whether there is a quorum device with one vote, whose arbiter follows the rules of {@code ffsplit}. */
    public boolean device;
    /** The number of knet links; 0 means {@code udpu}. */
    public int links;

    public String linkMode = "passive";
    public boolean encrypted;
    /** {@code totem.token}; 0 means the default. */
    public int tokenMs;
    /** Whether the token timeout grows with the cluster, as it does by default. */
    public boolean tokenGrows = true;
    /** The number of token visits after which a node that receives no messages gives up. */
    public int failRecv = FAIL_RECV;
    /** {@code totem.max_messages}; 0 means the default. */
    public int maxMessages;
    /** {@code totem.window_size}; 0 means the default. */
    public int windowSize;
    /** Where the message and token sequence numbers of each ring begin. */
    public int firstSeq;
    /** The largest ring that does not relay its skips. */
    public int smallRingMax = RingOptions.SMALL_RING_MAX;
    /** Whether half of the rings begin at 0 instead, as does the successor of a real ring that has lived for long. */
    public boolean restartsSeq;
    /** The first reading of every host's monotonic clock, in nanoseconds. If empty, each has a random one. */
    public OptionalLong uptimeNs = OptionalLong.empty();
    /**
     * What the clients of two groups send on request. If {@code null}, one client sends single messages at random
     * intervals, and measures how long their delivery takes.
     */
    public SimWorkload load;
    /** Whether single messages are so frequent that the token is seldom held. */
    public boolean busy;
    /** Whether all nodes write without a pause when the faults of a safety run begin, in most episodes. */
    public boolean steadyWriters;
    /** Whether the clients of the second group request safe delivery. */
    public boolean safe;
    /** Whether datagrams on one path keep their order, unless a fault reorders them. */
    public boolean keepsOrder = true;
    /** The maximum lateness of a timer, in nanoseconds. */
    public int timerSlackNs = 1_000_000;
    /** The maximum drift of a host's clock, in parts per million. */
    public int driftPpm = 100;

    /** Creates a plan for Gatun nodes with one vote each, {@code udpu} and default settings. */
    public ClusterPlan(final long seed, final int nodes) {
        this.seed = seed;
        engines = Collections.nCopies(nodes, Engine.GATUN);
        votes = Collections.nCopies(nodes, 1);
    }

    /** Returns a copy with one kind of engine on all nodes. Its faults are the same. */
    public ClusterPlan with(final Engine engine) {
        final ClusterPlan copy = clone();
        copy.engines = Collections.nCopies(nodes(), engine);
        return copy;
    }

    @Override
    public ClusterPlan clone() {
        try {
            return (ClusterPlan) super.clone();
        } catch (final CloneNotSupportedException e) {
            throw new AssertionError(e);
        }
    }

    public int nodes() {
        return engines.size();
    }

    /** Returns where the sequence numbers begin in the ring with this ring sequence number. */
    public int firstSeqOf(final long ringSeq) {
        return restartsSeq && random(14, (int) ringSeq).nextBoolean() ? 0 : firstSeq;
    }

    /** Makes half of all seeds relay skips even in small rings, which most runs have. */
    public void varySmallRingMax() {
        smallRingMax = random(20, 0).nextBoolean() ? 2 : smallRingMax;
    }

    public boolean isKnet() {
        return links > 0;
    }

    /** Returns true if all nodes have {@code session_keys: required}. */
    public boolean requiresSessions() {
        return encrypted && !engines.contains(Engine.C_STAND_IN) && random(8, 0).nextInt(5) == 0;
    }

    /**
     * Returns a node's rekey interval in seconds. Handshakes are the main cost of a run, so in three of four plans
     * all nodes have the default.
     */
    public int rekeyIntervalS(final int node) {
        final Random random = random(9, node);
        return !encrypted || random(9, 0).nextInt(4) > 0 || random.nextInt(3) == 0
                ? SessionSettings.DEFAULT.rekeyIntervalS()
                : pick(random, SHORT_REKEY_INTERVALS_S);
    }

    public static InetAddress address(final int node, final int link) {
        return address(node, link, 0);
    }

    /** Returns one of the addresses that a host has on a link. */
    public static InetAddress address(final int node, final int link, final int subnet) {
        return InetAddress.ofLiteral("10." + (FIRST_SUBNET + subnet) + '.' + link + '.' + node);
    }

    /** Returns the subnet of an {@link #address}. */
    public static int subnet(final InetAddress address) {
        return address.getAddress()[1] - FIRST_SUBNET;
    }

    /** Returns the node id for an {@link #address}. */
    public static int node(final InetAddress address) {
        return Byte.toUnsignedInt(address.getAddress()[3]);
    }

    /** Returns the maximum number of links. Each odd revision adds a spare link, and the next removes it. */
    public int linksMax() {
        return links + 1;
    }

    /** Returns a new map of the configured votes, in the order of the node ids. */
    public Map<Integer, Integer> nodelist(final Revision revision) {
        final Map<Integer, Integer> nodelist = new TreeMap<>(revision.nodelist());
        for (int id = 1; revision.nodelist().isEmpty() && id <= nodes(); id++) {
            nodelist.put(id, votes.get(id - 1));
        }
        return nodelist;
    }

    /** Returns a node's {@code corosync.conf}. */
    public String configuration(final int node, final Revision revision) {
        final List<String> lines = new ArrayList<>(List.of("totem {", "version: 2", "cluster_name: simulated"));
        addIf(lines, tokenMs > 0, "token: " + tokenMs);
        addIf(lines, !tokenGrows, "token_coefficient: 0");
        addIf(lines, failRecv != FAIL_RECV, "fail_recv_const: " + failRecv);
        addIf(lines, maxMessages > 0, "max_messages: " + maxMessages);
        addIf(lines, windowSize > 0, "window_size: " + windowSize);
        if (isKnet()) {
            addKnet(lines, random(1, revision.file()));
        } else {
            lines.add("transport: udpu");
        }
        if (encrypted) {
            final Random random = random(2, revision.key());
            lines.add("crypto_cipher: " + pick(random, CIPHERS));
            lines.add("crypto_hash: " + pick(random, HASHES));
            lines.add("key: " + new String(random.ints(KEY_CHARACTERS, 'a', 'z').toArray(), 0, KEY_CHARACTERS));
        } else {
            lines.add("secauth: off");
        }
        lines.addAll(List.of("}", "nodelist {"));
        for (final Map.Entry<Integer, Integer> entry : nodelist(revision).entrySet()) {
            final int id = entry.getKey();
            lines.addAll(List.of("node {", "nodeid: " + id, "name: node" + id, "quorum_votes: " + entry.getValue()));
            for (int link = 0; link < Math.max(1, links + revision.file() % 2); link++) {
                lines.add("ring" + link + "_addr: "
                        + address(id, link, revision.subnet()).getHostAddress());
            }
            lines.add("}");
        }
        lines.addAll(List.of("}", "quorum {", "provider: corosync_votequorum"));
        addIf(lines, twoNode, "two_node: 1");
        addIf(lines, autoTieBreaker, "auto_tie_breaker: 1");
        addIf(lines, waitForAll, "wait_for_all: 1");
        addIf(lines, device, "device {\nmodel: net\nvotes: 1\n}");
        lines.addAll(List.of("}", "gatun {"));
        addIf(lines, encrypted && random(3, node).nextInt(12) == 0, "crypto_provider: java");
        addIf(lines, requiresSessions(), "session_keys: required");
        addIf(
                lines,
                rekeyIntervalS(node) != SessionSettings.DEFAULT.rekeyIntervalS(),
                "rekey_interval: " + rekeyIntervalS(node));
        addIf(lines, engines.get(node - 1) == Engine.GATUN_TIMEOUT, "failure_detection: timeout");
        lines.add("}\n");
        return String.join("\n", lines);
    }

    private static void addIf(final List<String> lines, final boolean applies, final String line) {
        if (applies) {
            lines.add(line);
        }
    }

    private void addKnet(final List<String> lines, final Random random) {
        lines.add("link_mode: " + linkMode);
        if (random.nextInt(4) == 0) {
            lines.add("knet_compression_model: " + pick(random, COMPRESSIONS));
            lines.add("knet_compression_level: 1");
        }
        for (int link = 0; link < links; link++) {
            lines.add("interface {\nlinknumber: " + link + "\nknet_link_priority: " + random.nextInt(3) + "\n}");
        }
    }

    /**
     * Returns an independent random generator for one purpose, so that the parts of a run do not affect each other's
     * random numbers.
     */
    public Random random(final int purpose, final int index) {
        return new Random((((seed * 31 + purpose) * 1009 + index) * 0x9E3779B97F4A7C15L) >>> 8);
    }

    public static <T> T pick(final Random random, final List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    @Override
    public String toString() {
        return (engines.stream().distinct().count() == 1 ? nodes() + " x " + engines.getFirst() : engines.toString())
                + (votes.stream().allMatch(vote -> vote == 1) ? "" : ", votes " + votes)
                + (twoNode ? ", two_node" : "")
                + (autoTieBreaker ? ", auto_tie_breaker" : "")
                + (waitForAll ? ", wait_for_all" : "")
                + (device ? ", quorum device" : "")
                + (isKnet() ? ", " + links + " " + linkMode + " knet links" : ", udpu")
                + (encrypted ? ", encrypted" : "")
                + (tokenMs == 0 ? "" : ", token " + tokenMs)
                + (tokenGrows || tokenMs != 0 ? "" : ", token_coefficient 0")
                + (failRecv == FAIL_RECV ? "" : ", fail_recv_const " + failRecv)
                + (smallRingMax == RingOptions.SMALL_RING_MAX ? "" : ", skips relayed above " + smallRingMax + " nodes")
                + (firstSeq == 0 ? "" : ", first seq " + firstSeq)
                + (load != null ? ", load " + load : busy ? ", busy" : "")
                + (safe ? ", safe delivery" : "");
    }
}
