package org.gatun.coordination;

import java.nio.file.Path;
import java.time.Duration;
import org.gatun.Gatun;
import org.gatun.GatunException;
import org.gatun.Keys;
import org.gatun.Replica;
import org.gatun.ReplicaOptions;
import org.gatun.client.CmapValue;
import org.gatun.coordination.server.ServerAgent;
import org.gatun.coordination.wire.LeaseTiming;
import org.gatun.coordination.wire.Reply;
import org.gatun.ipc.api.CsError;
import org.gatun.spi.Mailbox;
import org.jspecify.annotations.Nullable;

/**
 * One node's server of a {@link Store}, for a program that embeds it instead of running {@code gatun store serve}. It keeps a
 * copy of the store on disk and in its heap, and serves any client of the cluster.
 * {@snippet :
 * try (StoreServer server = StoreServer.start(gatun, "shop", Path.of("/var/lib/shop/store"))) {
 *     server.awaitClosed();
 * }
 * }
 *
 * <p>Run one on each node. The store works while a majority of them are reachable. It must be {@linkplain #create created}
 * once. A server needs the artifact {@code org.rocksdb:rocksdbjni} at run time. Thread-safe.
 */
public final class StoreServer implements AutoCloseable {
    /** The settings of a server. Immutable: each {@code with} method returns a changed copy. */
    public static final class Options {
        /** The default of {@code quorum.device.sync_timeout}. */
        private static final long DEVICE_TIMEOUT_MS = 30_000;

        private static final Duration MIN_LEASE = Duration.ofMillis(100);
        private static final Duration MAX_LEASE = Duration.ofDays(1);

        final ReplicaOptions replica;
        final long quotaBytes;

        private final @Nullable Duration lease;

        private Options(final ReplicaOptions replica, final long quotaBytes, final @Nullable Duration lease) {
            this.replica = replica;
            this.quotaBytes = quotaBytes;
            this.lease = lease;
        }

        /** Returns the default settings with a {@linkplain ReplicaOptions#withDirectory directory}. */
        public static Options of(final Path directory) {
            return of(ReplicaOptions.defaults().withDirectory(directory));
        }

        /**
         * Returns the default settings with those of the server's replica.
         *
         * @throws IllegalArgumentException if they have no directory
         */
        public static Options of(final ReplicaOptions replica) {
            if (replica.directory().isEmpty()) {
                throw new IllegalArgumentException("the server of a store needs a directory");
            }
            return new Options(replica, Math.min(ServerAgent.DEFAULT_QUOTA_BYTES, maxQuotaBytes()), null);
        }

        private static long maxQuotaBytes() {
            return Runtime.getRuntime().maxMemory() / ServerAgent.HEAP_PER_QUOTA;
        }

        /**
         * Sets the size beyond which the store refuses to grow. A key counts as its value, two bytes for each character, and
         * about 200 bytes. The smallest quota among the voters applies. The default is 256 MiB, or a quarter of the maximum heap
         * size if that is less.
         *
         * @throws IllegalArgumentException unless the quota is positive, and at most a quarter of the maximum heap size
         */
        public Options withQuota(final long bytes) {
            if (bytes <= 0 || bytes > maxQuotaBytes()) {
                throw new IllegalArgumentException("the quota must be between 1 and " + maxQuotaBytes()
                        + " bytes, a quarter of the heap: quota=" + bytes);
            }
            return new Options(replica, bytes, lease);
        }

        /**
         * Sets for how long the store keeps the {@linkplain StoreSession sessions} and locks of a process that has fallen
         * silent. It should be the same on all servers. A session survives an outage of 5/8 of it.
         *
         * <p>The default follows the ring's timeouts, so that no session ends because another host dies. That outage is the
         * token timeout, two consensus timeouts, two {@linkplain ReplicaOptions#withStallBound stall bounds}, and the {@code sync_timeout}
         * of a quorum device. The lease is then 23 s for three nodes with the default settings.
         *
         * @throws IllegalArgumentException unless the lease is between 100 ms and one day
         */
        public Options withLease(final Duration duration) {
            if (duration.compareTo(MIN_LEASE) < 0 || duration.compareTo(MAX_LEASE) > 0) {
                throw new IllegalArgumentException("the lease must be between 100 ms and one day: " + duration);
            }
            return new Options(replica, quotaBytes, duration);
        }

        long leaseMs(final Keys keys) {
            if (lease != null) {
                return lease.toMillis();
            }
            final long deviceMs = keys.get("quorum.device.model").isEmpty()
                    ? 0
                    : keys.get("quorum.device.sync_timeout")
                            .map(CmapValue::asLong)
                            .orElse(DEVICE_TIMEOUT_MS);
            // The second consensus timeout allows for a further failure, or for overloaded hosts.
            // One stall bound is for the election, and one for a change of the server.
            return LeaseTiming.surviving(timeoutMs(keys, "token")
                    + 2 * timeoutMs(keys, "consensus")
                    + deviceMs
                    + 2 * replica.stallBound().toMillis());
        }

        private static long timeoutMs(final Keys keys, final String timeout) {
            final String key = "runtime.config.totem." + timeout;
            return keys.get(key)
                    .orElseThrow(() -> new GatunException("the engine has no " + key, CsError.NOT_EXIST))
                    .asLong();
        }
    }

    private final ServerAgent agent;

    private StoreServer(final ServerAgent agent) {
        this.agent = agent;
    }

    /** Starts a server with the default settings; see {@link #start(Gatun, String, Options)}. */
    public static StoreServer start(final Gatun gatun, final String name, final Path directory) {
        return start(gatun, name, Options.of(directory));
    }

    /**
     * Starts a server. Blocks until it has caught up with the reachable ones, but does not wait for a majority. It stops when
     * the connection is closed.
     *
     * @param name see {@link Store#open}
     * @throws GatunException see {@link Gatun#replicate(String, StateMachine, ReplicaOptions)}
     */
    public static StoreServer start(final Gatun gatun, final String name, final Options options) {
        final ServerAgent agent = new ServerAgent(
                gatun,
                name,
                Store.groupOf(name),
                new ServerAgent.Settings(options.replica, options.quotaBytes, () -> options.leaseMs(gatun.keys())));
        try {
            Store.join(gatun, name, Mailbox.Role.SERVER, agent);
            return new StoreServer(agent);
        } catch (final RuntimeException | Error e) {
            agent.close();
            throw e;
        }
    }

    /**
     * Creates the store like {@link StoreAdmin#create}, and returns this server. A program that calls this at each start gets
     * an empty store, without an error, if all nodes have lost their directories.
     */
    public StoreServer create() {
        replica().initialize();
        return this;
    }

    /** Returns the server's replica, for its status, its metrics and {@link Replica#awaitReady}. Do not submit commands to it. */
    public Replica replica() {
        return agent.replica();
    }

    /**
     * Blocks until this server has stopped.
     *
     * @throws GatunException FAILED_OPERATION if it has failed, for example on a full disk; INTERRUPT if interrupted
     */
    public void awaitClosed() {
        replica().awaitClosed();
        final Throwable failure = agent.failure;
        if (failure != null) {
            throw Reply.unwrap(failure);
        }
    }

    /** Stops this server. Its clients continue with another one, and keep their locks. Idempotent. */
    @Override
    public void close() {
        agent.close();
    }
}
