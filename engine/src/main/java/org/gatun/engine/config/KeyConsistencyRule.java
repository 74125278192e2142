package org.gatun.engine.config;

import java.util.Arrays;
import java.util.regex.Pattern;

/**
 * Classifies configuration keys by their cluster-wide effect: what happens if nodes have different values, and how a
 * change at run time affects the ring. The first matching rule applies.
 */
public enum KeyConsistencyRule {
    /** Keys that affect wire compatibility. */
    WIRE(
            Agreement.NEEDED,
            "totem\\.(transport|secauth|crypto_cipher|crypto_hash|key)|totem\\.interface\\.\\d\\.(mcastport|mcastaddr|broadcast|knet_transport)",
            "nodes with different values cannot communicate and do not form a ring"),
    /** The rule for the keys of the nodelist. */
    NODES(
            Agreement.NEEDED,
            "nodelist\\..*",
            "nodes ignore a peer that is missing from their nodelist or is listed differently"),
    /** The rule for the configuration version number. */
    VERSION(
            Agreement.NEEDED,
            "totem\\.config_version",
            "an engine that starts with a lower version than the ring's exits"),
    /** The rule for the quorum settings. */
    VOTES(
            Agreement.NEEDED,
            "quorum\\..*",
            "nodes that count votes differently may have quorum in both partitions (split brain), or in neither"),
    /** The cluster name, by which other software identifies the cluster. */
    NAME(
            Agreement.WANTED,
            "totem\\.cluster_name",
            "programs such as DLM and corosync-qnetd treat the nodes as members of different clusters"),
    /** The key file path and the crypto model. The key's content falls under {@link #WIRE}. */
    PLACE(Agreement.FREE, "totem\\.(keyfile|crypto_model)", null),
    /** The rule for the timeouts and limits of the Totem ring. */
    TIMERS(
            Agreement.WANTED,
            "totem\\..*",
            "the node with the shortest timeouts determines when another node is declared failed"),
    /** The rule for all other keys, which affect only the local node. */
    OWN(Agreement.FREE, ".*", null);

    /** Whether all nodes must have the same value. */
    public enum Agreement {
        /** All nodes must have the same value, or the cluster does not form or is unsafe. */
        NEEDED,
        /** All nodes should have the same value. Otherwise the cluster works, but not as configured. */
        WANTED,
        /** Each node may have its own value. */
        FREE
    }

    private final Agreement agreement;
    private final Pattern keys;
    private final String whenNodesDiffer;

    KeyConsistencyRule(final Agreement agreement, final String keys, final String whenNodesDiffer) {
        this.agreement = agreement;
        this.keys = Pattern.compile(keys);
        this.whenNodesDiffer = whenNodesDiffer;
    }

    /** Returns the rule for a fully qualified key. */
    public static KeyConsistencyRule of(final String key) {
        return Arrays.stream(values())
                .filter(rule -> rule.keys.matcher(key).matches())
                .findFirst()
                .orElse(OWN);
    }

    public Agreement agreement() {
        return agreement;
    }

    /** Returns the consequence of differing values, or {@code null} if nodes may differ. */
    public String whenNodesDiffer() {
        return whenNodesDiffer;
    }

    /** Returns the effect on the ring of a change at run time, or {@code null} if there is none. */
    public String whenChanged() {
        return this == WIRE
                ? "until all nodes have the new value, some may be unable to communicate, and the ring may re-form"
                : null;
    }
}
