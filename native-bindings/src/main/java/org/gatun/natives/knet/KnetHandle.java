package org.gatun.natives.knet;

import static org.gatun.natives.link.CFunction.status;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.ref.Reference;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.knet.generated.LibKnet;
import org.gatun.natives.knet.generated.knet_handle_compress_cfg;
import org.gatun.natives.knet.generated.knet_handle_crypto_cfg;
import org.gatun.natives.knet.generated.knet_host_status;
import org.gatun.natives.link.CFunction;
import org.gatun.natives.link.NativeLibrary;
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
    /** Must be loaded first, because the generated bindings give no useful error if the library is missing. */
    static final NativeLibrary LIBRARY = NativeLibrary.load("libknet", "1.25", "libknet.so.1");

    public static final int TRANSPORT_LOOPBACK = LibKnet.KNET_TRANSPORT_LOOPBACK();
    public static final int TRANSPORT_UDP = LibKnet.KNET_TRANSPORT_UDP();
    public static final int TRANSPORT_SCTP = LibKnet.KNET_TRANSPORT_SCTP();
    public static final int POLICY_PASSIVE = LibKnet.KNET_LINK_POLICY_PASSIVE();
    public static final int POLICY_ACTIVE = LibKnet.KNET_LINK_POLICY_ACTIVE();
    public static final int POLICY_RR = LibKnet.KNET_LINK_POLICY_RR();

    /** Exclusive upper bound of the log subsystem numbers. */
    public static final int SUBSYSTEMS_MAX = LibKnet.KNET_MAX_SUBSYSTEMS();

    private static final CFunction NEW = LIBRARY.function("knet_handle_new_ex");
    private static final CFunction FREE = LIBRARY.function("knet_handle_free");
    private static final CFunction FILTER = LIBRARY.function("knet_handle_enable_filter");
    private static final CFunction SOCK = LIBRARY.function("knet_handle_enable_sock_notify");
    private static final CFunction HOST_NOTIFY = LIBRARY.function("knet_host_enable_status_change_notify");
    private static final CFunction PMTUD_NOTIFY = LIBRARY.function("knet_handle_enable_pmtud_notify");
    private static final CFunction ADD_DATAFD = LIBRARY.function("knet_handle_add_datafd");
    private static final CFunction REMOVE_DATAFD = LIBRARY.function("knet_handle_remove_datafd");
    private static final CFunction SEND_SYNC = LIBRARY.function("knet_send_sync");
    private static final CFunction SETFWD = LIBRARY.function("knet_handle_setfwd");
    private static final CFunction ACCESS_LISTS = LIBRARY.function("knet_handle_enable_access_lists");
    private static final CFunction PMTUD_SETFREQ = LIBRARY.function("knet_handle_pmtud_setfreq");
    private static final CFunction PMTUD_SET = LIBRARY.function("knet_handle_pmtud_set");
    private static final CFunction CRYPTO_SET = LIBRARY.function("knet_handle_crypto_set_config");
    private static final CFunction CRYPTO_USE = LIBRARY.function("knet_handle_crypto_use_config");
    private static final CFunction CRYPTO_CLEAR = LIBRARY.function("knet_handle_crypto_rx_clear_traffic");
    private static final CFunction COMPRESS = LIBRARY.function("knet_handle_compress");
    private static final CFunction GET_STATS = LIBRARY.function("knet_handle_get_stats");
    private static final CFunction CLEAR_STATS = LIBRARY.function("knet_handle_clear_stats");
    private static final CFunction HOST_ADD = LIBRARY.function("knet_host_add");
    private static final CFunction HOST_REMOVE = LIBRARY.function("knet_host_remove");
    private static final CFunction HOST_POLICY = LIBRARY.function("knet_host_set_policy");
    private static final CFunction HOST_STATUS = LIBRARY.function("knet_host_get_status");
    private static final CFunction LINK_SET = LIBRARY.function("knet_link_set_config");
    private static final CFunction LINK_CLEAR = LIBRARY.function("knet_link_clear_config");
    private static final CFunction LINK_ENABLE = LIBRARY.function("knet_link_set_enable");
    private static final CFunction LINK_TIMERS = LIBRARY.function("knet_link_set_ping_timers");
    private static final CFunction LINK_PONGS = LIBRARY.function("knet_link_set_pong_count");
    private static final CFunction LINK_PRIORITY = LIBRARY.function("knet_link_set_priority");
    private static final CFunction LINK_STATUS = LIBRARY.function("knet_link_get_status");
    private static final CFunction LOG_LEVEL = LIBRARY.function("knet_log_set_loglevel");
    private static final CFunction SUBSYSTEM_NAME = LIBRARY.function("knet_log_get_subsystem_name");
    private static final long LINK_HIGH_PRIORITY = LibKnet.KNET_LINK_FLAG_TRAFFICHIPRIO();
    private static final int NAME_MAX = 15;
    private static final int SOCKADDR_STORAGE = LinuxAbi.SIZEOF_SOCKADDR_STORAGE;

    private final Arena arena = Arena.ofShared();
    private final KnetUpcalls upcalls;
    private long handle;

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
            knet.handle = NEW.call(hostId, logFd, logLevel, flags);
            if (knet.handle == 0) {
                throw new LinuxException(NEW.name(), CFunction.errno());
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
            final int rc = status(ADD_DATAFD.call(handle, fds.address(), channels.address()));
            return rc < 0 || fd > 0 ? rc : fds.get(ValueLayout.JAVA_INT, 0);
        }
    }

    /** Removes a data descriptor ({@code knet_handle_remove_datafd}). */
    public int removeDataFd(final int fd) {
        return status(REMOVE_DATAFD.call(handle, fd));
    }

    /**
     * Sends a message on the calling thread to the single node that the listener selects, bypassing data queued in the
     * descriptors ({@code knet_send_sync}). The listener is called on this thread. Allocation-free.
     *
     * @param message a native segment that stays open during the call
     * @return 0; -EHOSTDOWN if the node is not connected, and also for the local node although that message is
     *     delivered; -EAGAIN under back pressure; -ECANCELED if forwarding is off; or -E2BIG if there are several
     *     destinations
     */
    public int sendSync(final MemorySegment message, final int length, final int channel) {
        Objects.checkFromIndexSize(0, length, message.byteSize());
        final long result = SEND_SYNC.call(handle, message.address(), length, channel);
        Reference.reachabilityFence(message);
        return (int) result == 0 ? 0 : -CFunction.errno();
    }

    /**
     * Enables or disables message forwarding, which is initially off ({@code knet_handle_setfwd}). Disabling waits
     * about 0.4 seconds for pending data to be sent.
     */
    public int setForwarding(final boolean on) {
        return status(SETFWD.call(handle, on ? 1 : 0));
    }

    /**
     * Sets whether packets from addresses that are not link peers are dropped
     * ({@code knet_handle_enable_access_lists}).
     */
    public int setAccessLists(final boolean on) {
        return status(ACCESS_LISTS.call(handle, on ? 1 : 0));
    }

    /** Sets the path MTU discovery interval, 1 to 86400 seconds ({@code knet_handle_pmtud_setfreq}). */
    public int setMtuInterval(final int seconds) {
        return status(PMTUD_SETFREQ.call(handle, seconds));
    }

    /** Sets the interface MTU in bytes, or 0 to discover it ({@code knet_handle_pmtud_set}). */
    public int setInterfaceMtu(final int bytes) {
        return status(PMTUD_SET.call(handle, bytes));
    }

    /**
     * Sets the DSCP, 0 to 63, of high-priority links that are configured later ({@code knet_handle_setprio_dscp}).
     *
     * @return false if the call failed, or libknet is older than 1.32
     */
    public boolean setDscp(final int dscp) {
        return LIBRARY.has("knet_handle_setprio_dscp")
                && (int) LIBRARY.function("knet_handle_setprio_dscp").call(handle, dscp) == 0;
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
            final int rc = status(CRYPTO_SET.call(handle, config.address(), slot));
            copy.fill((byte) 0);
            return rc;
        }
    }

    /** Selects the crypto slot for sending, or 0 for plaintext ({@code knet_handle_crypto_use_config}). */
    public int useCrypto(final int slot) {
        return status(CRYPTO_USE.call(handle, slot));
    }

    /**
     * Sets whether plaintext packets are accepted while a crypto slot is configured
     * ({@code knet_handle_crypto_rx_clear_traffic}). Initially true.
     */
    public int setClearTraffic(final boolean allowed) {
        final int value = allowed
                ? LibKnet.KNET_CRYPTO_RX_ALLOW_CLEAR_TRAFFIC()
                : LibKnet.KNET_CRYPTO_RX_DISALLOW_CLEAR_TRAFFIC();
        return status(CRYPTO_CLEAR.call(handle, value));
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
            return status(COMPRESS.call(handle, config.address()));
        }
    }

    /** Reads the handle statistics into a buffer from {@link KnetStats#ofHandle} ({@code knet_handle_get_stats}). */
    public int statistics(final KnetStats stats) {
        final MemorySegment buffer = stats.segment();
        final long result = GET_STATS.call(handle, buffer.address(), buffer.byteSize());
        Reference.reachabilityFence(buffer);
        return status(result);
    }

    /** Resets the handle and link statistics ({@code knet_handle_clear_stats}). */
    public int clearStatistics() {
        return status(CLEAR_STATS.call(handle, LibKnet.KNET_CLEARSTATS_HANDLE_AND_LINK()));
    }

    /**
     * Adds a node, which may be the local one ({@code knet_host_add}). Allocates about 2 MB. Fails with EEXIST for a
     * duplicate.
     */
    public int addHost(final int hostId) {
        return status(HOST_ADD.call(handle, hostId));
    }

    /** Removes a node ({@code knet_host_remove}). Fails with EBUSY if it still has links. */
    public int removeHost(final int hostId) {
        return status(HOST_REMOVE.call(handle, hostId));
    }

    /** Sets a node's link selection policy to one of the {@code POLICY_…} constants ({@code knet_host_set_policy}). */
    public int setPolicy(final int hostId, final int policy) {
        return status(HOST_POLICY.call(handle, hostId, policy));
    }

    /** Returns 1 if a node is reachable, 0 if it is not, or -errno ({@code knet_host_get_status}). */
    public int reachable(final int hostId) {
        try (Arena scratch = Arena.ofConfined()) {
            final MemorySegment hostStatus = scratch.allocate(knet_host_status.layout());
            final int rc = status(HOST_STATUS.call(handle, hostId, hostStatus.address()));
            return rc < 0 ? rc : knet_host_status.reachable(hostStatus);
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
            return status(
                    LINK_SET.call(handle, hostId, link, transport, from.address(), to.address(), LINK_HIGH_PRIORITY));
        }
    }

    /** Removes a link's configuration ({@code knet_link_clear_config}). Fails with EBUSY if the link is enabled. */
    public int clearLink(final int hostId, final int link) {
        return status(LINK_CLEAR.call(handle, hostId, link));
    }

    /** Enables or disables a link ({@code knet_link_set_enable}). */
    public int enableLink(final int hostId, final int link, final boolean on) {
        return status(LINK_ENABLE.call(handle, hostId, link, on ? 1 : 0));
    }

    /**
     * Sets a link's ping timers ({@code knet_link_set_ping_timers}). Fails with EINVAL if the interval or precision is
     * 0, or ENOSYS if the timeout is 0.
     *
     * @param precision the number of samples in the average latency
     */
    public int setPingTimers(
            final int hostId, final int link, final long intervalMs, final long timeoutMs, final int precision) {
        return status(LINK_TIMERS.call(handle, hostId, link, intervalMs, timeoutMs, precision));
    }

    /** Sets the number of pongs after which a link is up, 1 to 255 ({@code knet_link_set_pong_count}). */
    public int setPongCount(final int hostId, final int link, final int count) {
        return status(LINK_PONGS.call(handle, hostId, link, count & 0xff));
    }

    /** Sets a link's priority, 0 to 255; higher is preferred ({@code knet_link_set_priority}). */
    public int setPriority(final int hostId, final int link, final int priority) {
        return status(LINK_PRIORITY.call(handle, hostId, link, priority));
    }

    /**
     * Reads a link's status into a buffer from {@link KnetStats#ofLink} ({@code knet_link_get_status}). Fails with
     * EINVAL for an unknown link.
     */
    public int linkStatus(final int hostId, final int link, final KnetStats stats) {
        final MemorySegment buffer = stats.segment();
        final long result = LINK_STATUS.call(handle, hostId, link, buffer.address(), buffer.byteSize());
        Reference.reachabilityFence(buffer);
        return status(result);
    }

    /**
     * Sets a libknet subsystem's log level to a {@link KnetLog} level ({@code knet_log_set_loglevel}). Fails with
     * EINVAL for an unknown subsystem.
     */
    public int setLogLevel(final int subsystem, final int level) {
        return status(LOG_LEVEL.call(handle, subsystem, level));
    }

    /**
     * Returns the name of a libknet log subsystem, or {@code common} if it is unknown
     * ({@code knet_log_get_subsystem_name}).
     */
    public static String subsystemName(final int subsystem) {
        return CFunction.string(SUBSYSTEM_NAME.call(subsystem));
    }

    /**
     * Frees the handle ({@code knet_handle_free}) and the upcall stubs. All hosts must have been removed. Takes about
     * 200 ms. Idempotent.
     *
     * @throws LinuxException if libknet rejects the call, in which case its threads keep running
     */
    @Override
    public void close() {
        if (handle != 0) {
            Errno.check("knet_handle_free", status(FREE.call(handle)));
            handle = 0;
        }
        if (arena.scope().isAlive()) {
            arena.close();
        }
    }

    private void install(final CFunction function, final MemorySegment stub) {
        Errno.check(function.name(), status(function.call(handle, 0, stub.address())));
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
