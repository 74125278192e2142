package org.gatun.natives.knet;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.knet.generated.LibKnet;
import org.gatun.natives.knet.generated.knet_handle_compress_cfg;
import org.gatun.natives.knet.generated.knet_handle_crypto_cfg;
import org.gatun.natives.knet.generated.knet_host_status;
import org.gatun.natives.link.ErrnoCapture;
import org.gatun.natives.link.NativeLibrary;
import org.gatun.natives.link.TypedFunction;
import org.gatun.natives.linux.Errno;
import org.gatun.natives.linux.LinuxException;
import org.gatun.natives.linux.SocketAddresses;

/**
 * A libknet handle: the local node with its hosts, links and data descriptors. Methods return 0 or -errno, and
 * {@code -EINVAL} after {@link #close}. Most calls briefly wait for libknet's internal lock.
 *
 * <p>Thread-safe, but must not be called from a {@link KnetListener}. Owns the upcall stubs until {@link #close}, which
 * stops libknet's threads first.
 */
public final class KnetHandle implements AutoCloseable {
    /**
     * The libknet library. It must be loaded first, because the generated bindings give no useful error if it is
     * missing.
     */
    static final NativeLibrary LIBRARY = NativeLibrary.load("libknet.so.1", "libknet", "1.25");

    public static final int TRANSPORT_LOOPBACK = LibKnet.KNET_TRANSPORT_LOOPBACK();
    public static final int TRANSPORT_UDP = LibKnet.KNET_TRANSPORT_UDP();
    public static final int TRANSPORT_SCTP = LibKnet.KNET_TRANSPORT_SCTP();
    public static final int POLICY_PASSIVE = LibKnet.KNET_LINK_POLICY_PASSIVE();
    public static final int POLICY_ACTIVE = LibKnet.KNET_LINK_POLICY_ACTIVE();
    public static final int POLICY_RR = LibKnet.KNET_LINK_POLICY_RR();

    /** Exclusive upper bound of the log subsystem numbers. */
    public static final int SUBSYSTEMS_MAX = LibKnet.KNET_MAX_SUBSYSTEMS();

    private static final TypedFunction NEW = LIBRARY.withErrno("knet_handle_new_ex", LibKnet.class);
    private static final TypedFunction FREE = LIBRARY.withErrno("knet_handle_free", LibKnet.class);
    private static final TypedFunction FILTER = LIBRARY.withErrno("knet_handle_enable_filter", LibKnet.class);
    private static final TypedFunction SOCK = LIBRARY.withErrno("knet_handle_enable_sock_notify", LibKnet.class);
    private static final TypedFunction HOST_NOTIFY =
            LIBRARY.withErrno("knet_host_enable_status_change_notify", LibKnet.class);
    private static final TypedFunction PMTUD_NOTIFY =
            LIBRARY.withErrno("knet_handle_enable_pmtud_notify", LibKnet.class);
    private static final TypedFunction ADD_DATAFD = LIBRARY.withErrno("knet_handle_add_datafd", LibKnet.class);
    private static final TypedFunction REMOVE_DATAFD = LIBRARY.withErrno("knet_handle_remove_datafd", LibKnet.class);
    private static final MethodHandle SEND_SYNC =
            LIBRARY.withErrno("knet_send_sync", LibKnet.class).handle();
    private static final TypedFunction SETFWD = LIBRARY.withErrno("knet_handle_setfwd", LibKnet.class);
    private static final TypedFunction ACCESS_LISTS =
            LIBRARY.withErrno("knet_handle_enable_access_lists", LibKnet.class);
    private static final TypedFunction PMTUD_SETFREQ = LIBRARY.withErrno("knet_handle_pmtud_setfreq", LibKnet.class);
    private static final TypedFunction PMTUD_SET = LIBRARY.withErrno("knet_handle_pmtud_set", LibKnet.class);
    private static final TypedFunction CRYPTO_SET = LIBRARY.withErrno("knet_handle_crypto_set_config", LibKnet.class);
    private static final TypedFunction CRYPTO_USE = LIBRARY.withErrno("knet_handle_crypto_use_config", LibKnet.class);
    private static final TypedFunction CRYPTO_CLEAR =
            LIBRARY.withErrno("knet_handle_crypto_rx_clear_traffic", LibKnet.class);
    private static final TypedFunction COMPRESS = LIBRARY.withErrno("knet_handle_compress", LibKnet.class);
    private static final TypedFunction GET_STATS = LIBRARY.withErrno("knet_handle_get_stats", LibKnet.class);
    private static final TypedFunction CLEAR_STATS = LIBRARY.withErrno("knet_handle_clear_stats", LibKnet.class);
    private static final TypedFunction HOST_ADD = LIBRARY.withErrno("knet_host_add", LibKnet.class);
    private static final TypedFunction HOST_REMOVE = LIBRARY.withErrno("knet_host_remove", LibKnet.class);
    private static final TypedFunction HOST_POLICY = LIBRARY.withErrno("knet_host_set_policy", LibKnet.class);
    private static final TypedFunction HOST_STATUS = LIBRARY.withErrno("knet_host_get_status", LibKnet.class);
    private static final TypedFunction LINK_SET = LIBRARY.withErrno("knet_link_set_config", LibKnet.class);
    private static final TypedFunction LINK_CLEAR = LIBRARY.withErrno("knet_link_clear_config", LibKnet.class);
    private static final TypedFunction LINK_ENABLE = LIBRARY.withErrno("knet_link_set_enable", LibKnet.class);
    private static final TypedFunction LINK_TIMERS = LIBRARY.withErrno("knet_link_set_ping_timers", LibKnet.class);
    private static final TypedFunction LINK_PONGS = LIBRARY.withErrno("knet_link_set_pong_count", LibKnet.class);
    private static final TypedFunction LINK_PRIORITY = LIBRARY.withErrno("knet_link_set_priority", LibKnet.class);
    private static final TypedFunction LINK_STATUS = LIBRARY.withErrno("knet_link_get_status", LibKnet.class);
    private static final TypedFunction LOG_LEVEL = LIBRARY.withErrno("knet_log_set_loglevel", LibKnet.class);
    private static final TypedFunction SUBSYSTEM_NAME = LIBRARY.withErrno("knet_log_get_subsystem_name", LibKnet.class);
    private static final long LINK_HIGH_PRIORITY = LibKnet.KNET_LINK_FLAG_TRAFFICHIPRIO();
    private static final int NAME_MAX = 15;
    private static final int SOCKADDR_STORAGE = LinuxAbi.SIZEOF_SOCKADDR_STORAGE;

    private final Arena arena = Arena.ofShared();
    private final KnetUpcalls upcalls;
    private MemorySegment handle = MemorySegment.NULL;

    private KnetHandle(final KnetListener listener) {
        this.upcalls = new KnetUpcalls(listener);
    }

    /**
     * Creates a handle ({@code knet_handle_new_ex}) and installs its callbacks. Takes about 200 ms. The threads that
     * libknet starts inherit the caller's scheduling policy.
     *
     * @param hostId 0 to 65535
     * @param logFd the descriptor for {@link KnetLog} messages, or 0 for none; the caller keeps ownership
     * @param privileged whether to require large socket buffers, failing with ENAMETOOLONG if system limits prevent
     *     them
     * @throws LinuxException if the handle cannot be created
     */
    public static KnetHandle open(
            final int hostId,
            final int logFd,
            final int logLevel,
            final boolean privileged,
            final KnetListener listener) {
        final KnetHandle knet = new KnetHandle(listener);
        try {
            final long flags = privileged ? LibKnet.KNET_HANDLE_FLAG_PRIVILEGED() : 0;
            knet.handle = (MemorySegment) NEW.call((short) hostId, logFd, (byte) logLevel, flags);
            if (knet.handle.equals(MemorySegment.NULL)) {
                throw new LinuxException(NEW.name(), ErrnoCapture.errno());
            }
            knet.install(FILTER, knet.upcalls.filter(knet.arena));
            knet.install(SOCK, knet.upcalls.socket(knet.arena));
            knet.install(HOST_NOTIFY, knet.upcalls.host(knet.arena));
            knet.install(PMTUD_NOTIFY, knet.upcalls.mtu(knet.arena));
            return knet;
        } catch (final RuntimeException e) {
            knet.close();
            throw e;
        }
    }

    /**
     * Returns and clears the first exception that the listener threw since the last call, or {@code null} if there was
     * none.
     */
    public Throwable failure() {
        return upcalls.failure();
    }

    /**
     * Adds a channel on a socket pair created by libknet ({@code knet_handle_add_datafd}). {@link #removeDataFd} or
     * {@link #close} closes the descriptor.
     *
     * @return the descriptor for sending and receiving messages, or -errno
     */
    public int addDataFd(final int channel) {
        return addDataFd(0, channel);
    }

    /**
     * Adds a channel on the caller's descriptor ({@code knet_handle_add_datafd}). The caller must remove and close it.
     *
     * @return 0, or -errno
     */
    public int addDataFd(final int fd, final int channel) {
        try (Arena scratch = Arena.ofConfined()) {
            final MemorySegment fds = scratch.allocateFrom(ValueLayout.JAVA_INT, fd);
            final MemorySegment channels = scratch.allocateFrom(ValueLayout.JAVA_BYTE, (byte) channel);
            final int rc = ADD_DATAFD.result(handle, fds, channels);
            return rc < 0 || fd > 0 ? rc : fds.get(ValueLayout.JAVA_INT, 0);
        }
    }

    /** Removes a data descriptor ({@code knet_handle_remove_datafd}). */
    public int removeDataFd(final int fd) {
        return REMOVE_DATAFD.result(handle, fd);
    }

    /**
     * Sends a message on the calling thread to the single node that the listener selects, bypassing data queued in the
     * descriptors ({@code knet_send_sync}). The listener is called on this thread. Allocation-free.
     *
     * @return 0; -EHOSTDOWN if the node is not connected, and also for the local node although that message is
     *     delivered; -EAGAIN under back pressure; -ECANCELED if forwarding is off; or -E2BIG if there are several
     *     destinations
     */
    public int sendSync(final MemorySegment message, final int length, final int channel) {
        Objects.checkFromIndexSize(0, length, message.byteSize());
        final MemorySegment state = ErrnoCapture.state();
        try {
            final int rc = (int) SEND_SYNC.invokeExact(state, handle, message, (long) length, (byte) channel);
            return rc == 0 ? 0 : -ErrnoCapture.errno();
        } catch (final Throwable t) {
            throw ErrnoCapture.misuse("knet_send_sync", t);
        }
    }

    /**
     * Enables or disables message forwarding, which is initially off ({@code knet_handle_setfwd}). Disabling waits
     * about 0.4 seconds for pending data to be sent.
     */
    public int setForwarding(final boolean on) {
        return SETFWD.result(handle, on ? 1 : 0);
    }

    /**
     * Sets whether packets from addresses that are not link peers are dropped
     * ({@code knet_handle_enable_access_lists}).
     */
    public int setAccessLists(final boolean on) {
        return ACCESS_LISTS.result(handle, on ? 1 : 0);
    }

    /** Sets the path MTU discovery interval, 1 to 86400 seconds ({@code knet_handle_pmtud_setfreq}). */
    public int setMtuInterval(final int seconds) {
        return PMTUD_SETFREQ.result(handle, seconds);
    }

    /** Sets the interface MTU in bytes, or 0 to discover it ({@code knet_handle_pmtud_set}). */
    public int setInterfaceMtu(final int bytes) {
        return PMTUD_SET.result(handle, bytes);
    }

    /**
     * Sets the DSCP, 0 to 63, of high-priority links that are configured later ({@code knet_handle_setprio_dscp}).
     *
     * @return false if the call failed, or libknet is older than 1.32
     */
    public boolean setDscp(final int dscp) {
        return LIBRARY.has("knet_handle_setprio_dscp")
                && (int) LIBRARY.function("knet_handle_setprio_dscp").call(handle.address(), dscp) == 0;
    }

    /**
     * Configures crypto slot 1 or 2 ({@code knet_handle_crypto_set_config}), then wipes the native copy of the key.
     * Fails with EBUSY if the slot is in use, or ENXIO for an unknown algorithm.
     *
     * @param model {@code nss} or {@code openssl}; {@code none} for all three names clears the slot
     * @param key 128 to 4096 bytes; the caller keeps ownership and must wipe it
     */
    public int setCrypto(
            final int slot, final String model, final String cipher, final String hash, final MemorySegment key) {
        try (Arena scratch = Arena.ofConfined()) {
            final MemorySegment config = scratch.allocate(knet_handle_crypto_cfg.layout());
            setName(knet_handle_crypto_cfg.crypto_model(config), model);
            setName(knet_handle_crypto_cfg.crypto_cipher_type(config), cipher);
            setName(knet_handle_crypto_cfg.crypto_hash_type(config), hash);
            final MemorySegment copy =
                    knet_handle_crypto_cfg.private_key(config).copyFrom(key);
            knet_handle_crypto_cfg.private_key_len(config, (int) key.byteSize());
            final int rc = CRYPTO_SET.result(handle, config, (byte) slot);
            copy.fill((byte) 0);
            return rc;
        }
    }

    /** Selects the crypto slot for sending, or 0 for plaintext ({@code knet_handle_crypto_use_config}). */
    public int useCrypto(final int slot) {
        return CRYPTO_USE.result(handle, (byte) slot);
    }

    /**
     * Sets whether plaintext packets are accepted while a crypto slot is configured
     * ({@code knet_handle_crypto_rx_clear_traffic}). Initially true.
     */
    public int setClearTraffic(final boolean allowed) {
        final int value = allowed
                ? LibKnet.KNET_CRYPTO_RX_ALLOW_CLEAR_TRAFFIC()
                : LibKnet.KNET_CRYPTO_RX_DISALLOW_CLEAR_TRAFFIC();
        return CRYPTO_CLEAR.result(handle, (byte) value);
    }

    /**
     * Configures compression ({@code knet_handle_compress}). Fails with EINVAL for an unknown model or unsupported
     * level.
     *
     * @param threshold the size in bytes above which messages are compressed, or 0 for libknet's default
     */
    public int setCompression(final String model, final int threshold, final int level) {
        try (Arena scratch = Arena.ofConfined()) {
            final MemorySegment config = scratch.allocate(knet_handle_compress_cfg.layout());
            setName(knet_handle_compress_cfg.compress_model(config), model);
            knet_handle_compress_cfg.compress_threshold(config, threshold);
            knet_handle_compress_cfg.compress_level(config, level);
            return COMPRESS.result(handle, config);
        }
    }

    /** Reads the handle statistics into a buffer from {@link KnetStats#ofHandle} ({@code knet_handle_get_stats}). */
    public int statistics(final KnetStats stats) {
        return GET_STATS.result(handle, stats.segment(), stats.segment().byteSize());
    }

    /** Resets the handle and link statistics ({@code knet_handle_clear_stats}). */
    public int clearStatistics() {
        return CLEAR_STATS.result(handle, LibKnet.KNET_CLEARSTATS_HANDLE_AND_LINK());
    }

    /**
     * Adds a node, which may be the local one ({@code knet_host_add}). Allocates about 2 MB. Fails with EEXIST for a
     * duplicate.
     */
    public int addHost(final int hostId) {
        return HOST_ADD.result(handle, (short) hostId);
    }

    /** Removes a node ({@code knet_host_remove}). Fails with EBUSY if it still has links. */
    public int removeHost(final int hostId) {
        return HOST_REMOVE.result(handle, (short) hostId);
    }

    /** Sets a node's link selection policy to one of the {@code POLICY_…} constants ({@code knet_host_set_policy}). */
    public int setPolicy(final int hostId, final int policy) {
        return HOST_POLICY.result(handle, (short) hostId, (byte) policy);
    }

    /** Returns 1 if a node is reachable, 0 if it is not, or -errno ({@code knet_host_get_status}). */
    public int reachable(final int hostId) {
        try (Arena scratch = Arena.ofConfined()) {
            final MemorySegment status = scratch.allocate(knet_host_status.layout());
            final int rc = HOST_STATUS.result(handle, (short) hostId, status);
            return rc < 0 ? rc : knet_host_status.reachable(status);
        }
    }

    /**
     * Configures a high-priority link and opens its socket ({@code knet_link_set_config}). May fail with EBUSY,
     * EADDRNOTAVAIL, EADDRINUSE or EPROTONOSUPPORT.
     *
     * @param transport one of the {@code TRANSPORT_…} constants
     * @param source the local address, used with the same port and scope as {@code destination}
     * @param destination the peer's address, of the same family
     * @param scopeId the interface index for link-local addresses, otherwise 0
     */
    public int setLink(
            final int hostId,
            final int link,
            final int transport,
            final InetAddress source,
            final InetAddress destination,
            final int port,
            final int scopeId) {
        try (Arena scratch = Arena.ofConfined()) {
            final MemorySegment from = scratch.allocate(SOCKADDR_STORAGE, 8);
            final MemorySegment to = scratch.allocate(SOCKADDR_STORAGE, 8);
            SocketAddresses.setInet(from, 0, source, port, scopeId);
            SocketAddresses.setInet(to, 0, destination, port, scopeId);
            return LINK_SET.result(handle, (short) hostId, (byte) link, (byte) transport, from, to, LINK_HIGH_PRIORITY);
        }
    }

    /** Removes a link's configuration ({@code knet_link_clear_config}). Fails with EBUSY if the link is enabled. */
    public int clearLink(final int hostId, final int link) {
        return LINK_CLEAR.result(handle, (short) hostId, (byte) link);
    }

    /** Enables a link ({@code knet_link_set_enable}). */
    public int enableLink(final int hostId, final int link) {
        return LINK_ENABLE.result(handle, (short) hostId, (byte) link, 1);
    }

    public int disableLink(final int hostId, final int link) {
        return LINK_ENABLE.result(handle, (short) hostId, (byte) link, 0);
    }

    /**
     * Sets a link's ping timers ({@code knet_link_set_ping_timers}). Fails with EINVAL if the interval or precision is
     * 0, or ENOSYS if the timeout is 0.
     *
     * @param precision the number of samples in the average latency
     */
    public int setPingTimers(
            final int hostId, final int link, final long intervalMs, final long timeoutMs, final int precision) {
        return LINK_TIMERS.result(handle, (short) hostId, (byte) link, intervalMs, timeoutMs, precision);
    }

    /** Sets the number of pongs after which a link is up, 1 to 255 ({@code knet_link_set_pong_count}). */
    public int setPongCount(final int hostId, final int link, final int count) {
        return LINK_PONGS.result(handle, (short) hostId, (byte) link, (byte) count);
    }

    /** Sets a link's priority, 0 to 255; higher is preferred ({@code knet_link_set_priority}). */
    public int setPriority(final int hostId, final int link, final int priority) {
        return LINK_PRIORITY.result(handle, (short) hostId, (byte) link, (byte) priority);
    }

    /**
     * Reads a link's status into a buffer from {@link KnetStats#ofLink} ({@code knet_link_get_status}). Fails with
     * EINVAL for an unknown link.
     */
    public int linkStatus(final int hostId, final int link, final KnetStats stats) {
        return LINK_STATUS.result(
                handle,
                (short) hostId,
                (byte) link,
                stats.segment(),
                stats.segment().byteSize());
    }

    /**
     * Sets a libknet subsystem's log level to a {@link KnetLog} level ({@code knet_log_set_loglevel}). Fails with
     * EINVAL for an unknown subsystem.
     */
    public int setLogLevel(final int subsystem, final int level) {
        return LOG_LEVEL.result(handle, (byte) subsystem, (byte) level);
    }

    /**
     * Returns the name of a libknet log subsystem, or {@code common} if it is unknown
     * ({@code knet_log_get_subsystem_name}).
     */
    public static String subsystemName(final int subsystem) {
        return ((MemorySegment) SUBSYSTEM_NAME.call((byte) subsystem)).getString(0);
    }

    /**
     * Frees the handle ({@code knet_handle_free}) and the upcall stubs. All hosts must have been removed. Takes about
     * 200 ms. Idempotent.
     *
     * @throws LinuxException if libknet rejects the call, in which case its threads keep running
     */
    @Override
    public void close() {
        if (!handle.equals(MemorySegment.NULL)) {
            Errno.check("knet_handle_free", FREE.result(handle));
            handle = MemorySegment.NULL;
        }
        if (arena.scope().isAlive()) {
            arena.close();
        }
    }

    private void install(final TypedFunction function, final MemorySegment stub) {
        Errno.check(function.name(), function.result(handle, MemorySegment.NULL, stub));
    }

    private static void setName(final MemorySegment field, final String name) {
        final byte[] bytes = name.getBytes(StandardCharsets.US_ASCII);
        if (bytes.length > NAME_MAX) {
            throw new IllegalArgumentException("the name is longer than " + NAME_MAX + " characters: name=" + name);
        }
        field.fill((byte) 0);
        MemorySegment.copy(bytes, 0, field, ValueLayout.JAVA_BYTE, 0, bytes.length);
    }
}
