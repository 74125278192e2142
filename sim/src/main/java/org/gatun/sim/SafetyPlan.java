package org.gatun.sim;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.gatun.engine.config.model.SessionSettings;

/**
 * The cluster of a {@link SafetyRun}, drawn from a seed. What is not named here has the default of {@code
 * corosync.conf}.
 *
 * @param engines by node id, from node 1
 * @param votes by node id, from node 1
 * @param device whether there is a quorum device with one vote; see {@link SimQnetd}
 * @param links knet links; 0 means {@code udpu}
 * @param tokenMs {@code totem.token}; 0 means the default
 * @param busy whether clients send so often that the token is seldom held
 */
record SafetyPlan(
        long seed,
        List<Engine> engines,
        List<Integer> votes,
        boolean twoNode,
        boolean autoTieBreaker,
        boolean device,
        int links,
        String linkMode,
        boolean encrypted,
        int tokenMs,
        boolean busy) {

    private static final List<Integer> LINK_COUNTS = List.of(0, 0, 0, 1, 1, 1, 2, 2, 3);
    private static final List<String> LINK_MODES = List.of("passive", "passive", "active", "rr");
    private static final List<String> CIPHERS = List.of("aes256", "aes256", "aes192", "aes128", "none");
    private static final List<String> HASHES = List.of("sha256", "sha256", "md5", "sha1", "sha384", "sha512");
    private static final List<String> COMPRESSIONS = List.of("zlib", "lz4", "lz4hc", "lzo2", "lzma", "bzip2", "zstd");
    private static final List<Integer> SHORT_REKEY_INTERVALS_S = List.of(1, 3, 10, 30);
    private static final int KEY_CHARACTERS = 128;

    /** The kind of engine that runs on a node. */
    enum Engine {
        /** Gatun with its defaults. */
        GATUN,
        /** Gatun with {@code failure_detection: timeout}. */
        GATUN_TIMEOUT,
        /** Gatun without capabilities, which behaves on the wire as C corosync does. */
        C_STAND_IN
    }

    static SafetyPlan of(final long seed) {
        final Random random = new Random(seed * 0x9E3779B97F4A7C15L);
        final int nodes = 2 + Math.min(random.nextInt(6), random.nextInt(9));
        final List<Engine> engines = new ArrayList<>(Collections.nCopies(nodes, Engine.GATUN));
        final int mix = random.nextInt(8);
        for (int i = mix < 3 ? random.nextInt(nodes) : -1; i >= 0; i--) {
            engines.set(random.nextInt(nodes), mix == 0 ? Engine.GATUN_TIMEOUT : Engine.C_STAND_IN);
        }
        final boolean twoNode = nodes == 2 && random.nextInt(4) > 0;
        final boolean weighted = !twoNode && random.nextInt(3) == 0;
        final List<Integer> votes =
                random.ints(nodes, 1, weighted ? 4 : 2).boxed().toList();
        final boolean tieBreaker = !twoNode && !weighted && nodes % 2 == 0 && random.nextBoolean();
        final int links = pick(random, LINK_COUNTS);
        final String linkMode = links > 1 ? pick(random, LINK_MODES) : "passive";
        final boolean encrypted = random.nextInt(4) > 0 && links > 0;
        final int tokenMs = random.nextInt(5) == 0 ? 1000 : 0;
        final boolean busy = random.nextInt(3) == 0;
        final boolean device = !weighted && nodes % 2 == 0 && random.nextInt(3) == 0;
        return new SafetyPlan(
                seed,
                List.copyOf(engines),
                votes,
                twoNode && !device,
                tieBreaker && !device,
                device,
                links,
                linkMode,
                encrypted,
                tokenMs,
                busy);
    }

    /** Returns the same plan with one kind of engine on all nodes. The faults are the same. */
    SafetyPlan with(final Engine engine) {
        return new SafetyPlan(
                seed,
                Collections.nCopies(nodes(), engine),
                votes,
                twoNode,
                autoTieBreaker,
                device,
                links,
                linkMode,
                encrypted,
                tokenMs,
                busy);
    }

    int nodes() {
        return engines.size();
    }

    boolean isKnet() {
        return links > 0;
    }

    /** Returns true if all nodes have {@code session_keys: required}. */
    boolean requiresSessions() {
        return encrypted && !engines.contains(Engine.C_STAND_IN) && random(8, 0).nextInt(5) == 0;
    }

    /** Returns a node's rekey interval in seconds. In a third of the plans, all nodes have the default. */
    int rekeyIntervalS(final int node) {
        final Random random = random(9, node);
        return !encrypted || random(9, 0).nextInt(3) == 0 || random.nextInt(3) == 0
                ? SessionSettings.DEFAULT.rekeyIntervalS()
                : pick(random, SHORT_REKEY_INTERVALS_S);
    }

    static InetAddress address(final int node, final int link) {
        return InetAddress.ofLiteral("10.77." + link + '.' + node);
    }

    /** Returns the node id for an {@link #address}. */
    static int node(final InetAddress address) {
        return address.getAddress()[3];
    }

    /** Returns the maximum number of links. Each odd revision adds a spare link, and the next removes it. */
    int linksMax() {
        return links + 1;
    }

    /**
     * Returns a node's {@code corosync.conf}.
     *
     * @param revision selects link priorities, compression and the spare link
     * @param keyRevision selects key, cipher and hash
     */
    String configuration(final int node, final int revision, final int keyRevision) {
        final List<String> lines = new ArrayList<>(List.of("totem {", "version: 2", "cluster_name: simulated"));
        if (tokenMs > 0) {
            lines.add("token: " + tokenMs);
        }
        if (isKnet()) {
            addKnet(lines, random(1, revision));
        } else {
            lines.add("transport: udpu");
        }
        if (encrypted) {
            final Random random = random(2, keyRevision);
            lines.add("crypto_cipher: " + pick(random, CIPHERS));
            lines.add("crypto_hash: " + pick(random, HASHES));
            lines.add("key: " + new String(random.ints(KEY_CHARACTERS, 'a', 'z').toArray(), 0, KEY_CHARACTERS));
        }
        lines.addAll(List.of("}", "nodelist {"));
        for (int id = 1; id <= nodes(); id++) {
            lines.addAll(List.of("node {", "nodeid: " + id, "name: node" + id, "quorum_votes: " + votes.get(id - 1)));
            for (int link = 0; link < Math.max(1, links + revision % 2); link++) {
                lines.add("ring" + link + "_addr: " + address(id, link).getHostAddress());
            }
            lines.add("}");
        }
        lines.addAll(List.of("}", "quorum {", "provider: corosync_votequorum"));
        if (twoNode) {
            lines.add("two_node: 1");
        }
        if (autoTieBreaker) {
            lines.add("auto_tie_breaker: 1");
        }
        if (device) {
            lines.add("device {\nmodel: net\nvotes: 1\n}");
        }
        lines.addAll(List.of("}", "gatun {"));
        if (encrypted && random(3, node).nextInt(12) == 0) {
            lines.add("crypto_provider: java");
        }
        if (requiresSessions()) {
            lines.add("session_keys: required");
        }
        if (rekeyIntervalS(node) != SessionSettings.DEFAULT.rekeyIntervalS()) {
            lines.add("rekey_interval: " + rekeyIntervalS(node));
        }
        if (engines.get(node - 1) == Engine.GATUN_TIMEOUT) {
            lines.add("failure_detection: timeout");
        }
        lines.add("}\n");
        return String.join("\n", lines);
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
    Random random(final int purpose, final int index) {
        return new Random(((seed * 31 + purpose) * 1009 + index) * 0x9E3779B97F4A7C15L >>> 8);
    }

    static <T> T pick(final Random random, final List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
