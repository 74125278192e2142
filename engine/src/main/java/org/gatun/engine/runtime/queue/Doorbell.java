package org.gatun.engine.runtime.queue;

import java.lang.invoke.VarHandle;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Wakes an agent that sleeps in the kernel. The agent arms the doorbell, checks its queues again, and sleeps only if
 * they are empty. A producer rings after publishing, which costs a system call only while the doorbell is armed.
 *
 * <p>Each side writes one variable and then reads the other's, and at least one must see the other's write. Release and
 * acquire ordering does not guarantee that, because a CPU may reorder a load before an earlier store. Both sides
 * therefore use a full fence, regardless of how the queues publish.
 */
public final class Doorbell {
    private final AtomicBoolean armed = new AtomicBoolean();
    private final Runnable wake;

    /**
     * Creates a doorbell.
     *
     * @param wake makes the agent's poll return; called from any thread and must not block
     */
    public Doorbell(final Runnable wake) {
        this.wake = wake;
    }

    /** Arms the doorbell. Called by the agent before it sleeps. */
    public void arm() {
        armed.set(true);
        VarHandle.fullFence();
    }

    /** Disarms the doorbell. Called by the agent after it wakes. */
    public void disarm() {
        armed.set(false);
    }

    /** Wakes the agent if the doorbell is armed. Called by any thread after publishing. */
    public void ring() {
        VarHandle.fullFence();
        if (armed.get() && armed.compareAndSet(true, false)) {
            wake.run();
        }
    }
}
