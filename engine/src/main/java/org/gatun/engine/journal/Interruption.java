package org.gatun.engine.journal;

import java.util.List;
import org.gatun.engine.config.model.KnetLink;

/**
 * How long service had been stopped, and what the node noticed meanwhile. What it did not notice is 0 or empty. Immutable.
 *
 * @param stoppedMs the time since the last progress, or since the start of an announced change
 * @param tokenMs the token timeout, if it expired
 * @param pauseMs how long this node's process was paused
 * @param failedToReceive whether this node failed to receive messages that the others received
 * @param lagging the member that lacked a message while the token kept rotating
 * @param missingLinks the pairs of running nodes that could not reach each other, such as {@code 1-3 2-4}
 * @param downLinks this node's links to members that were down
 */
public record Interruption(
        long stoppedMs,
        long tokenMs,
        long pauseMs,
        boolean failedToReceive,
        int lagging,
        String missingLinks,
        List<KnetLink> downLinks) {
    /** Service has not stopped. */
    public static final Interruption NONE = new Interruption(0, 0, 0, 0, List.of());

    /** Creates an interruption without the symptoms that only the entry of a new ring records. */
    public Interruption(
            final long stoppedMs,
            final long tokenMs,
            final long pauseMs,
            final int lagging,
            final List<KnetLink> downLinks) {
        this(stoppedMs, tokenMs, pauseMs, /* failedToReceive= */ false, lagging, "", downLinks);
    }

    /** Returns this interruption at a later time. Service that was stopped still is. */
    public Interruption after(final long ms) {
        return hasStopped()
                ? new Interruption(stoppedMs + ms, tokenMs, pauseMs, failedToReceive, lagging, missingLinks, downLinks)
                : this;
    }

    public boolean hasStopped() {
        return stoppedMs != 0;
    }

    public boolean hasLostToken() {
        return tokenMs != 0;
    }

    public boolean hasPaused() {
        return pauseMs != 0;
    }
}
