package org.gatun.engine.transport;

import org.gatun.engine.config.model.CryptoSettings;

/**
 * Changes a transport's crypto settings at runtime in three phases: {@link #load} on all nodes, then {@link #activate}
 * on all nodes, then {@link #cleanUp}. Every node can therefore decrypt every other node's frames throughout. Confined
 * to the ring thread, except for {@link #prepare}.
 */
public interface KeyRotation {
    /** The result of {@link #load}. */
    enum LoadResult {
        /** The crypto settings are already in use. */
        SAME,
        /** The crypto settings are new; all nodes must now call {@link #activate}. */
        LOADED,
        /** The crypto settings cannot be used on this node. The reason has been logged, and nothing has changed. */
        REFUSED
    }

    /**
     * Does the blocking work for {@link #load} in advance, such as reading a crypto library from disk. May be called
     * from any thread, but not concurrently with {@link #load}.
     */
    default void prepare(final CryptoSettings requested) {}

    /** Returns whether the transport switches to the loaded settings by itself when a token arrives under them. */
    boolean followsPredecessor();

    /** Starts accepting frames under the given settings as well. Outgoing frames still use the current settings. */
    LoadResult load(CryptoSettings requested);

    /**
     * Keeps sending under the previous settings while {@link #activate} is pending, because not all nodes have loaded
     * the new ones. Only needed by a transport that guesses which settings the next node has.
     */
    default void hold() {}

    /** Starts sending with the most recently loaded crypto settings. All nodes must have loaded them. */
    void activate();

    /** Returns whether outgoing frames use the most recently loaded crypto settings. */
    boolean isActivated();

    /** Discards the previous crypto settings. All nodes must have activated the new ones. */
    void cleanUp();
}
