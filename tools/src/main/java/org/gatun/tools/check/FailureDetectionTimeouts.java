package org.gatun.tools.check;

import java.util.Locale;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.model.TotemTunables;

/**
 * The failure detection timeouts of a ring, in milliseconds.
 *
 * @param token the time after which a missing token is declared lost
 * @param consensus the time that the other nodes then wait for a node's join
 */
public record FailureDetectionTimeouts(long token, long consensus) {
    /** Returns the effective timeouts from an engine's keys. */
    static FailureDetectionTimeouts of(final ConfigMap keys) {
        return new FailureDetectionTimeouts(
                keys.getU32(TotemTunables.EFFECTIVE_PREFIX + "token", 0),
                keys.getU32(TotemTunables.EFFECTIVE_PREFIX + "consensus", 0));
    }

    /**
     * Returns the maximum time from a node's crash until the others form a ring without it, not counting a few
     * rotations.
     */
    public long failoverMs() {
        return token + consensus;
    }

    /** Returns the timeouts and the resulting failover time as text. */
    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "token %d ms, consensus %d ms: a failed node is excluded after %.1f s",
                token,
                consensus,
                failoverMs() / 1000.0);
    }
}
