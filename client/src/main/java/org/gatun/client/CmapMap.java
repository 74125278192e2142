package org.gatun.client;

import org.gatun.ipc.message.CmapMessages;

/** Selects one of an engine's key-value maps. */
public enum CmapMap {
    /** The cmap that holds the configuration and run-time state. */
    ICMAP(CmapMessages.MAP_ICMAP),
    /** The cmap that holds statistics, which are computed when they are read. */
    STATS(CmapMessages.MAP_STATS);

    private final int number;

    CmapMap(final int number) {
        this.number = number;
    }

    int number() {
        return number;
    }
}
