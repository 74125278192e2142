package org.gatun.engine.transport;

import org.gatun.engine.config.CryptoSettings;

/**
 * With what a transport seals frames, and the change to other settings: {@link #load} on all nodes, then {@link
 * #activate} on all, then {@link #cleanUp}, so that each can open what any other sends. The ring's thread only, but for
 * {@link #prepare}.
 */
public interface Sealing {
    /** What came of {@link #load}. */
    enum Load {
        /** They are those in use. */
        SAME,
        /** They are new: all nodes must {@link #activate}. */
        LOADED,
        /** They cannot be used here; the log says why. Nothing has changed. */
        REFUSED
    }

    /**
     * Makes what {@link #load} will want for these settings: a library may have to be read from a disk. Any thread, but
     * not while that method runs.
     */
    default void prepare(final CryptoSettings wanted) {
    }

    /** Opens frames with these settings, too, from now on, and seals as before. */
    Load load(CryptoSettings wanted);

    /**
     * Goes on to seal as before {@link #load}, if {@link #activate} is still to come: not all nodes have the new
     * settings. Only a transport that guesses which settings the next node has needs this.
     */
    default void hold() {
    }

    /** Seals with the settings that were loaded last: all nodes have them. */
    void activate();

    /** Forgets the settings before: all nodes use the new ones. */
    void cleanUp();
}
