package org.gatun.ipc.server;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * The accepted sockets that have not yet sent a connection request, oldest first. A well-behaved client sends it
 * immediately, so the oldest handshake is closed when there are too many: the same user's if that user is at its limit,
 * otherwise any user's. Root's handshakes are never evicted. Not thread-safe.
 */
final class PendingHandshakes {
    private static final int USER_MAX = 512;
    private static final int MAX = 4 * USER_MAX;
    private static final int USER_SHARE = 16;
    private static final int SHARE = 4;

    private final List<Handshake> open = new ArrayList<>();
    private final int userMax;
    private final int max;

    /** Derives the limits from the number of file descriptors available to all clients. */
    PendingHandshakes(final int descriptors) {
        userMax = Math.clamp(descriptors / USER_SHARE, 1, USER_MAX);
        max = Math.clamp(descriptors / SHARE, 1, MAX);
    }

    int size() {
        return open.size();
    }

    void add(final Handshake handshake) {
        if (handshake.uid != 0) {
            evictFor(handshake.uid);
        }
        open.add(handshake);
    }

    private void evictFor(final int uid) {
        final List<Handshake> ofUser = where(other -> other.uid == uid);
        final List<Handshake> ofAllUsers = where(other -> other.uid != 0);
        if (ofUser.size() >= userMax) {
            ofUser.getFirst().close();
        } else if (ofAllUsers.size() >= max) {
            ofAllUsers.getFirst().close();
        }
    }

    private List<Handshake> where(final Predicate<Handshake> condition) {
        return open.stream().filter(condition).toList();
    }

    void remove(final Handshake handshake) {
        open.remove(handshake);
    }

    /** Returns whether the oldest handshake has timed out. */
    boolean isOverdue(final long nowNs) {
        return !open.isEmpty() && open.getFirst().deadlineNs - nowNs < 0;
    }

    void closeOldest() {
        open.getFirst().close();
    }

    /** Closes the handshakes of a service. */
    void close(final IpcService service) {
        where(handshake -> handshake.service == service).forEach(Handshake::close);
    }
}
