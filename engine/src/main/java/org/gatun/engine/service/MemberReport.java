package org.gatun.engine.service;

import java.util.Locale;

/** The reports that a client can collect from all Gatun members of a ring, and their cmap keys. */
public enum MemberReport {
    /** A node's journal of rings, quorum, reloads and exits. */
    JOURNAL,
    /** The state of a node's knet links. */
    LINKS,
    /** A node's {@link HealthReport}. */
    HEALTH;

    /** Returns the key that a client sets to make the engine request this report from the other members. */
    public String requestKey() {
        return "runtime." + name().toLowerCase(Locale.ROOT) + ".request";
    }

    /** Returns the common prefix of all nodes' {@linkplain #key keys}. */
    public String prefix() {
        return "stats.engine." + name().toLowerCase(Locale.ROOT) + ".node";
    }

    /** Returns the key of a node's report in the statistics map. */
    public String key(final int nodeId) {
        return prefix() + Integer.toUnsignedString(nodeId);
    }
}
