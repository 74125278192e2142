package org.gatun.ipc;

import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Who may have how much of what connections use up: descriptors, and room in shared memory, shared as {@link
 * UserShares} has it. One thread.
 */
final class ClientShares {
    /**
     * Connections for which root has room in shared memory. Others fill it, too: a share of a large one would never be
     * left.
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
     * @param descriptors for all clients
     * @param sharedMemory bytes of the file system of the queues, 0 if it has no limit
     * @param freeSharedMemory those that are free now
     */
    ClientShares(final int descriptors, final LongSupplier sharedMemory, final LongSupplier freeSharedMemory) {
        this.descriptors = descriptors;
        this.sharedMemory = sharedMemory;
        this.freeSharedMemory = freeSharedMemory;
    }

    /** Descriptors for all clients. */
    int descriptors() {
        return descriptors;
    }

    /**
     * Whether there are descriptors for one more of anybody's.
     *
     * @param others in use besides those of connections
     */
    boolean hasRoom(final int others) {
        return taken + others < descriptors;
    }

    /** Why a user can't have a connection, {@code null} if he can. */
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
        // Containers have 64 MiB by default, of which the daemons of one user may need half.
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
