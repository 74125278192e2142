package org.gatun.engine.transport;

import java.util.List;
import org.gatun.engine.config.model.KnetLink;

/**
 * The state and statistics of the knet links, for monitoring, independent of the knet implementation. Statistics use
 * libknet's names. Thread-safe; values may be slightly stale.
 */
public interface KnetLinkStatusSource {
    /**
     * Returns all links, sorted by node id and link number. The list is empty before the transport starts, and is a new
     * instance after each change.
     */
    List<KnetLink> all();

    /** Returns whether the node is reachable over at least one link. */
    boolean isReachable(int nodeId);

    /** Returns whether session keys protect the traffic with the node, instead of only the shared key. */
    default boolean hasSession(final int nodeId) {
        return false;
    }

    /** Returns the state of a link, or {@code null} if it is not available. */
    LinkState state(KnetLink link);

    /** Returns a statistic of a link, or 0 if the link is unknown. Flags are returned as 0 or 1. */
    long statistic(KnetLink link, String name);

    /** Returns whether the link has quality statistics such as {@code degraded}, which libknet lacks. */
    default boolean isRated(final KnetLink link) {
        return false;
    }

    /** Returns a statistic that covers the traffic of all links. */
    long statistic(String name);

    /** Resets all statistics to 0. */
    void clear();
}
