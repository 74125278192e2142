package org.gatun.client;

/** Selects one of an engine's key-value maps. */
public enum CmapMap {
    /** The cmap that holds the configuration and run-time state. */
    ICMAP,
    /** The cmap that holds statistics, which are computed when they are read. */
    STATS
}
