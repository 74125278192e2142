package org.gatun.engine.service.history;

/** The cmap keys through which a client reads the membership history of all members. */
public final class HistoryKeys {
    /** Setting this key makes the engine request the history of the other members. */
    public static final String REQUEST_KEY = "runtime.history.request";
    /** Followed by a node id: the key of that node's history in the statistics map. */
    public static final String KEYS = "stats.engine.history.node";

    private HistoryKeys() {}
}
