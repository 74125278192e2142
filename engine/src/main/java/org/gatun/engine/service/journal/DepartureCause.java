package org.gatun.engine.service.journal;

/** How a node learned that another node has left its ring. */
public enum DepartureCause {
    /** The node announced that it was leaving. */
    ANNOUNCED,
    /** The node's process exited, as reported by its exit notice. */
    EXITED,
    /** The node is absent from the new ring for an unknown reason. */
    MISSING
}
