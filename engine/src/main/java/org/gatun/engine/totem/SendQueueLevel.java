package org.gatun.engine.totem;

/** The fill level of the send queue, with hysteresis between the bands. */
public enum SendQueueLevel {
    /** The send queue is less than 30 per cent full. */
    LOW,
    /** The send queue is more than 40 and less than 50 per cent full. */
    GOOD,
    /** The send queue is more than 60 and less than 70 per cent full. */
    HIGH,
    /** The send queue is at least 75 per cent full, and clients are blocked. */
    CRITICAL;

    /**
     * Returns the next level when {@code used} per cent of the queue is in use. Between two bands, the level does not
     * change.
     */
    public SendQueueLevel at(final int used) {
        if (used >= 75) {
            return CRITICAL;
        }
        if (used > 60 && used < 70) {
            return HIGH;
        }
        if (used > 40 && used < 50) {
            return GOOD;
        }
        return used < 30 ? LOW : this;
    }
}
