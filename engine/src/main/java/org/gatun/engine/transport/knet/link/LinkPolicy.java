package org.gatun.engine.transport.knet.link;

import org.gatun.engine.config.model.KnetSettings;

/** Selects which of a peer's working links carry a message ({@code totem.link_mode}). */
public enum LinkPolicy {
    /** Sends on the link with the highest priority; the lowest link number breaks ties. */
    PASSIVE,
    /** Sends every message on all links. */
    ACTIVE,
    /** Sends successive messages on the working links in turn. */
    ROUND_ROBIN;

    static LinkPolicy of(final KnetSettings settings) {
        return switch (settings.linkMode()) {
            case "active" -> ACTIVE;
            case "rr" -> ROUND_ROBIN;
            default -> PASSIVE;
        };
    }
}
