package org.gatun.tools.check;

import java.util.Locale;
import org.gatun.engine.config.ConfigMap;
import org.gatun.engine.config.TotemTunables;

/**
 * The timers of a ring by which it notices that a node is gone. In milliseconds.
 *
 * @param token     after which a token that does not come is lost
 * @param consensus for which the others then wait for the node to join them
 */
public record Timers(long token, long consensus) {
    /** Those that an engine publishes. */
    static Timers of(final ConfigMap keys) {
        return new Timers(keys.getU32(TotemTunables.IN_FORCE + "token", 0),
            keys.getU32(TotemTunables.IN_FORCE + "consensus", 0));
    }

    /**
     * How long it takes at most from the end of a node until the others are a ring without it, but for some rotations.
     */
    public long failoverMs() {
        return token + consensus;
    }

    /** What they are and come to. */
    @Override
    public String toString() {
        return String.format(Locale.ROOT,
            "token %d ms, consensus %d ms: a failed node is excluded after %.1f s", token,
            consensus, failoverMs() / 1000.0);
    }
}
