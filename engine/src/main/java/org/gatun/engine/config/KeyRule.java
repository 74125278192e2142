package org.gatun.engine.config;

import java.util.regex.Pattern;

/**
 * What the keys of the configuration file mean to a cluster as a whole: what comes of it when nodes have different
 * values, and what a ring feels when they change while it runs. Of the rules that fit a key the first holds.
 */
public enum KeyRule {
    /** What is sent and understood. */
    WIRE(Agreement.NEEDED,
        "totem\\.(transport|secauth|crypto_cipher|crypto_hash|key)|totem\\.interface\\.\\d\\.(mcastport|mcastaddr|broadcast|knet_transport)", "nodes with different values cannot communicate and do not form a ring",
        "until all nodes have the new value, some may be unable to communicate, and the ring may re-form"),
    /** Who is in the cluster. */
    NODES(Agreement.NEEDED, "nodelist\\..*", "nodes ignore a peer that is missing from their nodelist or is listed differently",
        null),
    /** Which file is the newest. */
    VERSION(Agreement.NEEDED, "totem\\.config_version",
        "an engine that starts with a lower version than the ring's exits", null),
    /** Who may go on alone. */
    VOTES(Agreement.NEEDED, "quorum\\..*",
        "nodes that count votes differently may have quorum in both partitions (split brain), or in neither", null),
    /** Names by which others know the cluster. */
    NAME(Agreement.WANTED, "totem\\.cluster_name",
        "programs such as DLM and corosync-qnetd treat the nodes as members of different clusters", null),
    /** Where a key lies, and who seals with it; what it holds is {@link #WIRE}. */
    PLACE(Agreement.FREE, "totem\\.(keyfile|crypto_model)", null, null),
    /** Timers and limits of the ring. */
    TIMERS(Agreement.WANTED, "totem\\..*",
        "the node with the shortest timeouts determines when another node is declared failed", null),
    /** Matters of one node. */
    OWN(Agreement.FREE, ".*", null, null);

    /** Whether the nodes of a cluster have to have the same value. */
    public enum Agreement {
        /** Without it there is no cluster, or none that can be relied upon. */
        NEEDED,
        /** The cluster works, but not as its file says. */
        WANTED,
        /** Each node as it likes. */
        FREE
    }

    private final Agreement agreement;
    private final Pattern keys;
    private final String whenNodesDiffer;
    private final String whenChanged;

    KeyRule(final Agreement agreement, final String keys, final String whenNodesDiffer, final String whenChanged) {
        this.agreement = agreement;
        this.keys = Pattern.compile(keys);
        this.whenNodesDiffer = whenNodesDiffer;
        this.whenChanged = whenChanged;
    }

    /** The rule for a key with its full name. */
    public static KeyRule of(final String key) {
        for (final KeyRule rule : values()) {
            if (rule.keys.matcher(key).matches()) {
                return rule;
            }
        }
        throw new IllegalStateException("the last rule must match every key: key=" + key);
    }

    public Agreement agreement() {
        return agreement;
    }

    /** What comes of different values, {@code null} where they may differ. */
    public String whenNodesDiffer() {
        return whenNodesDiffer;
    }

    /** What a ring feels of a change at run time, {@code null} for nothing. */
    public String whenChanged() {
        return whenChanged;
    }
}
