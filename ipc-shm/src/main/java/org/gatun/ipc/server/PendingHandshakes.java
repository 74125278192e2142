package org.gatun.ipc.server;

import java.util.ArrayList;
import java.util.List;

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

    /**
     * Creates an empty set of pending handshakes.
     *
     * @param descriptors the number of file descriptors available to all clients
     */
    PendingHandshakes(final int descriptors) {
        userMax = Math.clamp(descriptors / USER_SHARE, 1, USER_MAX);
        max = Math.clamp(descriptors / SHARE, 1, MAX);
    }

    int size() {
        return open.size();
    }

    boolean isEmpty() {
        return open.isEmpty();
    }

    void add(final Handshake handshake) {
        if (handshake.uid() != 0) {
            evictFor(handshake.uid());
        }
        open.add(handshake);
    }

    private void evictFor(final int uid) {
        int userCount = 0;
        int totalCount = 0;
        Handshake oldestOfUser = null;
        Handshake oldest = null;
        for (int i = open.size() - 1; i >= 0; i--) {
            final Handshake other = open.get(i);
            if (other.uid() != 0) {
                totalCount++;
                oldest = other;
            }
            if (other.uid() == uid) {
                userCount++;
                oldestOfUser = other;
            }
        }
        if (userCount >= userMax) {
            oldestOfUser.close();
        } else if (totalCount >= max) {
            oldest.close();
        }
    }

    void remove(final Handshake handshake) {
        open.remove(handshake);
    }

    /** Returns whether the oldest handshake has timed out. */
    boolean isOverdue(final long nowNs) {
        return !open.isEmpty() && open.getFirst().isOverdue(nowNs);
    }

    void closeOldest() {
        open.getFirst().close();
    }

    /** Closes the handshakes of a service. */
    void close(final IpcService service) {
        for (int i = open.size() - 1; i >= 0; i--) {
            if (open.get(i).belongsTo(service)) {
                open.get(i).close();
            }
        }
    }
}
