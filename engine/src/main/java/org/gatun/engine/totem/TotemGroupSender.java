package org.gatun.engine.totem;

/** The interface through which services use the Totem ring: its commands, and flow control. Not thread-safe. */
public interface TotemGroupSender extends RingCommands {
    /**
     * Reserves send queue capacity for a message of {@code bodyBytes} to the services group.
     *
     * @return the units to pass to {@link #release}, 0 if the queue is currently too full, or -1 if the message can
     *     never fit
     */
    int reserve(int bodyBytes);

    /** Releases capacity reserved by {@link #reserve}. */
    void release(int units);

    /** Re-evaluates and returns the level of the send queue. */
    SendQueueLevel queueLevel();
}
