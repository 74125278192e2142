package org.gatun.engine.config.model;

import org.gatun.engine.log.LogMarkers;
import org.gatun.engine.log.Loggers;
import org.slf4j.Logger;

/**
 * A quorum setting that is invalid, dangerous or has no effect. Immutable.
 *
 * @param key the configuration key to change
 * @param text the cause and its consequence, as a phrase that follows the key
 */
public record QuorumProblem(Level level, String key, String text) {
    private static final Logger LOGGER = Loggers.get("VOTEQ");

    /** The severity of a problem. */
    public enum Level {
        /** No engine starts with this configuration. A running engine accepts it in a reload, as C corosync does. */
        ERROR,
        /** The engine runs, but the cluster risks a split brain or an unexpected loss of quorum. */
        WARNING,
        /** The setting has no effect, or trades safety for availability on purpose. */
        NOTE
    }

    /** Returns the key followed by the text. */
    public String describe() {
        return key + ' ' + text;
    }

    /** Logs the problem at the priority of its level. */
    public void log() {
        switch (level) {
            case ERROR -> LOGGER.error("configuration error: {}. The engine will not restart with it", describe());
            case WARNING -> LOGGER.warn("Unsafe quorum configuration: {}", describe());
            case NOTE -> LOGGER.info(LogMarkers.NOTICE, "Quorum configuration: {}", describe());
        }
    }
}
