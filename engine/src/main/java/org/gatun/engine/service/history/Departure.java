package org.gatun.engine.service.history;

/** How a node sees that another is no longer in its ring. */
public enum Departure {
    /** It said that it leaves. */
    ANNOUNCED,
    /** Its exit notice arrived. */
    ENDED,
    /** It did not come along; nothing else is known. */
    MISSING
}
