package org.gatun;

import java.nio.ByteBuffer;

/**
 * Receives a group's messages and membership changes. Called by one thread at a time, in the same order on all members.
 * A listener may call any method that does not wait for further events. While it runs, the engine queues other events.
 *
 * <p>An exception from a listener closes its group, because the application may have processed a message only partly.
 * The exception is reported by {@link Group#awaitClosed} and passed to the thread's uncaught exception handler. With
 * caller polling, {@link Gatun#poll} throws it instead and the group stays open.
 */
@FunctionalInterface
public interface GroupListener {
    /**
     * Called when a message is delivered.
     *
     * @param from the sender, which may be this process
     * @param message an array-backed buffer with the message from position 0 to the limit; the listener may keep or
     *     modify it
     */
    void onMessage(Member from, ByteBuffer message);

    /**
     * Called once, before any other method, so that the listener can send to the group. That is before {@link Gatun#join} returns,
     * unless another thread {@linkplain GatunBuilder#pollByCaller polls}.
     */
    default void onJoin(final Group group) {}

    /**
     * Called when the membership changes. The first view precedes the first message. A member in both {@link View#left}
     * and {@link View#joined} left and then rejoined.
     */
    default void onView(final View view) {}

    /**
     * Called when the local partition gains or loses quorum without a membership change; see {@link View#isQuorate}.
     * Members may receive this at different points in the message order.
     *
     * <p>After a node failure, quorum is usually lost together with members, and only {@link #onView} reports it.
     * Handle both. If messages of the old view remain, which other nodes may lack, this method is called before them.
     */
    default void onQuorum(final View view) {}

    /**
     * Called when the connection to the engine is lost. This process is no longer in the group, although other members
     * may not know yet. The next event is {@link #onView}, whose view reports the gap.
     */
    default void onDisconnect() {}
}
