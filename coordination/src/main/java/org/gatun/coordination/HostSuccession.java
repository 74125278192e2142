package org.gatun.coordination;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.gatun.Member;
import org.gatun.View;

/** Decides when a process becomes the host of its node: once all that came before it have left. Not thread-safe. */
final class HostSuccession {
    /** How long the host may take to rejoin a restarted engine, before another process takes its place. */
    private static final Duration REJOIN_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration MIN_RETRY_DELAY = Duration.ofMillis(100);
    /** A failed takeover is repeated after delays that double up to this, which takes about a minute in all. */
    private static final Duration MAX_RETRY_DELAY = Duration.ofSeconds(30);

    /** The other processes of this node that are the host, or come before this one. */
    private final Set<Member> predecessors = new HashSet<>();

    private Duration retryDelay = MIN_RETRY_DELAY;
    private long earliestNs;

    /** Queues this process behind the members of its first view, or the first after a disconnection. */
    void onJoin(final View view) {
        earliestNs = System.nanoTime() + (view.gap().isPresent() ? REJOIN_TIMEOUT.toNanos() : 0);
        predecessors.addAll(view.members());
    }

    void onView(final View view, final Member self) {
        predecessors.retainAll(view.members());
        predecessors.removeIf(member -> member.nodeId() != self.nodeId() || member.equals(self));
    }

    /** Records that another process of this node is the host. */
    void onHost(final Member host) {
        predecessors.add(host);
        retryDelay = MIN_RETRY_DELAY;
    }

    boolean isDue() {
        return predecessors.isEmpty() && System.nanoTime() - earliestNs >= 0;
    }

    /** Delays the next attempt after a failure. Returns {@code false} if there have been too many. */
    boolean postpone() {
        if (retryDelay.compareTo(MAX_RETRY_DELAY) > 0) {
            return false;
        }
        earliestNs = System.nanoTime() + retryDelay.toNanos();
        retryDelay = retryDelay.multipliedBy(2);
        return true;
    }
}
