package org.gatun.ipc.server;

import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.gatun.ipc.api.IpcEndpoint;
import org.gatun.ipc.transport.IpcTransportType;

/**
 * Per-user quotas for the file descriptors and shared memory that connections consume, following the rule in
 * {@link UserQuota}. Not thread-safe.
 */
final class ConnectionQuotas {
    /**
     * The shared memory reserved for root is capped at this many connections. Other programs use the file system too,
     * so a fixed fraction of a large one might never be free.
     */
    private static final int ROOT_CONNECTIONS = 32;

    private final int descriptors;
    private final LongSupplier sharedMemory;
    private final LongSupplier freeSharedMemory;
    private final Map<Integer, Usage> users = new HashMap<>();
    private int usedDescriptors;

    private static final class Usage {
        private int descriptors;
        private long bytes;
    }

    /**
     * Creates per-user connection quotas for the given resources.
     *
     * @param descriptors the number of file descriptors available to all clients
     * @param sharedMemory supplies the size of the queues' file system in bytes, or 0 if it is unlimited
     * @param freeSharedMemory supplies the bytes currently free in that file system
     */
    ConnectionQuotas(final int descriptors, final LongSupplier sharedMemory, final LongSupplier freeSharedMemory) {
        this.descriptors = descriptors;
        this.sharedMemory = sharedMemory;
        this.freeSharedMemory = freeSharedMemory;
    }

    /**
     * Returns whether at least one more file descriptor is available.
     *
     * @param others the number of descriptors in use in addition to those of connections
     */
    boolean hasFreeDescriptor(final int others) {
        return usedDescriptors + others < descriptors;
    }

    /** Returns the reason why a new connection would exceed the user's quota, or {@code null} if it is allowed. */
    String rejectionReason(final int uid, final IpcTransportType transport, final int maxMessageSize) {
        if (uid == 0) {
            return null;
        }
        final Usage usage = users.getOrDefault(uid, new Usage());
        if (!UserQuota.isFair(
                usage.descriptors,
                transport.descriptors(),
                descriptors - usedDescriptors,
                UserQuota.reserve(descriptors))) {
            return "it has " + usage(usage) + " and the remaining file descriptors are reserved for other users";
        }
        final long requested = transport.sharedMemory(maxMessageSize);
        final long held = usage.bytes;
        final long free = freeSharedMemory.getAsLong();
        final long all = sharedMemory.getAsLong();
        final long reserve =
                Math.min(UserQuota.reserve(all), ROOT_CONNECTIONS * transport.sharedMemory(Handshake.MAX_MESSAGE_SIZE));
        // Containers have 64 MiB by default, and the daemons of one user may need half of that.
        final boolean isWithinHalf = held + requested <= all / 2 && requested <= free - reserve;
        if (all != 0 && !isWithinHalf && !UserQuota.isFair(held, requested, free, reserve)) {
            return "it has " + usage(usage) + " and the remaining space in " + IpcEndpoint.SHARED_MEMORY
                    + " is reserved for other users";
        }
        return null;
    }

    private static String usage(final Usage usage) {
        return usage.descriptors == 0
                ? "no connections"
                : "connections that use " + usage.descriptors + " file descriptors";
    }

    void acquire(final int uid, final IpcTransportType transport, final int maxMessageSize) {
        final Usage usage = users.computeIfAbsent(uid, id -> new Usage());
        usage.descriptors += transport.descriptors();
        usage.bytes += transport.sharedMemory(maxMessageSize);
        usedDescriptors += transport.descriptors();
    }

    void release(final int uid, final IpcTransportType transport, final int maxMessageSize) {
        final Usage usage = users.get(uid);
        usage.descriptors -= transport.descriptors();
        usage.bytes -= transport.sharedMemory(maxMessageSize);
        usedDescriptors -= transport.descriptors();
        if (usage.descriptors == 0) {
            users.remove(uid);
        }
    }
}
