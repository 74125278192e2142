package org.gatun.ipc;

import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Per-user quotas for the file descriptors and shared memory that connections consume, following the rule in
 * {@link UserShares}. Not thread-safe.
 */
final class ClientShares {
    /**
     * The shared memory reserved for root is capped at this many connections. Other programs use the file system too,
     * so a fixed fraction of a large one might never be free.
     */
    private static final int ROOT_CONNECTIONS = 32;

    private final int descriptors;
    private final LongSupplier sharedMemory;
    private final LongSupplier freeSharedMemory;
    private final Map<Integer, Share> users = new HashMap<>();
    private int taken;

    private static final class Share {
        private int descriptors;
        private long bytes;
    }

    /**
     * @param descriptors the number of file descriptors available to all clients
     * @param sharedMemory supplies the size of the queues' file system in bytes, or 0 if it is unlimited
     * @param freeSharedMemory supplies the bytes currently free in that file system
     */
    ClientShares(final int descriptors, final LongSupplier sharedMemory, final LongSupplier freeSharedMemory) {
        this.descriptors = descriptors;
        this.sharedMemory = sharedMemory;
        this.freeSharedMemory = freeSharedMemory;
    }

    /** Returns the number of file descriptors available to all clients. */
    int descriptors() {
        return descriptors;
    }

    /**
     * Returns whether at least one more file descriptor is available.
     *
     * @param others the number of descriptors in use in addition to those of connections
     */
    boolean hasRoom(final int others) {
        return taken + others < descriptors;
    }

    /** Returns the reason why a new connection would exceed the user's quota, or {@code null} if it is allowed. */
    String refusal(final int uid, final Transport transport, final int maxMessageSize) {
        if (uid == 0) {
            return null;
        }
        final Share share = users.get(uid);
        if (!UserShares.isFair(share == null ? 0 : share.descriptors, transport.descriptors(), descriptors - taken,
            UserShares.reserve(descriptors))) {
            return "it has " + share(share) + " and the remaining file descriptors are reserved for other users";
        }
        final long wanted = transport.sharedMemory(maxMessageSize);
        final long held = share == null ? 0 : share.bytes;
        final long free = freeSharedMemory.getAsLong();
        final long all = sharedMemory.getAsLong();
        final long reserve =
            Math.min(UserShares.reserve(all), ROOT_CONNECTIONS * transport.sharedMemory(Handshake.MAX_MESSAGE_SIZE));
        // Containers have 64 MiB by default, and the daemons of one user may need half of that.
        final boolean isLittle = held + wanted <= all / 2 && wanted <= free - reserve;
        if (all != 0 && !isLittle && !UserShares.isFair(held, wanted, free, reserve)) {
            return "it has " + share(share) + " and the remaining space in " + IpcEndpoint.SHARED_MEMORY + " is reserved for other users";
        }
        return null;
    }

    private static String share(final Share share) {
        return share == null ? "no connections" : "connections that use " + share.descriptors + " file descriptors";
    }

    void take(final int uid, final Transport transport, final int maxMessageSize) {
        final Share share = users.computeIfAbsent(uid, id -> new Share());
        share.descriptors += transport.descriptors();
        share.bytes += transport.sharedMemory(maxMessageSize);
        taken += transport.descriptors();
    }

    void giveBack(final int uid, final Transport transport, final int maxMessageSize) {
        final Share share = users.get(uid);
        share.descriptors -= transport.descriptors();
        share.bytes -= transport.sharedMemory(maxMessageSize);
        taken -= transport.descriptors();
        if (share.descriptors == 0) {
            users.remove(uid);
        }
    }
}
