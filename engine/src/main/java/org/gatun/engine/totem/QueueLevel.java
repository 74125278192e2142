package org.gatun.engine.totem;

/** The fill level of the send queue, with hysteresis between the bands. */
public enum QueueLevel {
    /** Less than 30 per cent used. */
    LOW,
    /** More than 40 and less than 50 per cent used. */
    GOOD,
    /** More than 60 and less than 70 per cent used. */
    HIGH,
    /** At least 75 per cent used. Clients are blocked. */
    CRITICAL;

    /**
     * Returns the next level when {@code used} per cent of the queue is in use. Between two bands, the level does not
     * change.
     */
    public QueueLevel at(final int used) {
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
