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

    private static final MethodHandle NEW =
            LIBRARY.withErrno("knet_handle_new_ex", LibKnet::knet_handle_new_ex$descriptor);
    private static final MethodHandle FREE =
            LIBRARY.withErrno("knet_handle_free", LibKnet::knet_handle_free$descriptor);
    private static final MethodHandle FILTER =
            LIBRARY.withErrno("knet_handle_enable_filter", LibKnet::knet_handle_enable_filter$descriptor);
    private static final MethodHandle SOCK =
            LIBRARY.withErrno("knet_handle_enable_sock_notify", LibKnet::knet_handle_enable_sock_notify$descriptor);
    private static final MethodHandle HOST_NOTIFY = LIBRARY.withErrno(
            "knet_host_enable_status_change_notify", LibKnet::knet_host_enable_status_change_notify$descriptor);
    private static final MethodHandle PMTUD_NOTIFY =
            LIBRARY.withErrno("knet_handle_enable_pmtud_notify", LibKnet::knet_handle_enable_pmtud_notify$descriptor);
    private static final MethodHandle ADD_DATAFD =
            LIBRARY.withErrno("knet_handle_add_datafd", LibKnet::knet_handle_add_datafd$descriptor);
    private static final MethodHandle REMOVE_DATAFD =
            LIBRARY.withErrno("knet_handle_remove_datafd", LibKnet::knet_handle_remove_datafd$descriptor);
    private static final MethodHandle SEND_SYNC =
            LIBRARY.withErrno("knet_send_sync", LibKnet::knet_send_sync$descriptor);
    private static final MethodHandle SETFWD =
            LIBRARY.withErrno("knet_handle_setfwd", LibKnet::knet_handle_setfwd$descriptor);
    private static final MethodHandle ACCESS_LISTS =
            LIBRARY.withErrno("knet_handle_enable_access_lists", LibKnet::knet_handle_enable_access_lists$descriptor);
    private static final MethodHandle PMTUD_SETFREQ =
            LIBRARY.withErrno("knet_handle_pmtud_setfreq", LibKnet::knet_handle_pmtud_setfreq$descriptor);
    private static final MethodHandle PMTUD_SET =
            LIBRARY.withErrno("knet_handle_pmtud_set", LibKnet::knet_handle_pmtud_set$descriptor);
    private static final MethodHandle CRYPTO_SET =
            LIBRARY.withErrno("knet_handle_crypto_set_config", LibKnet::knet_handle_crypto_set_config$descriptor);
    private static final MethodHandle CRYPTO_USE =
            LIBRARY.withErrno("knet_handle_crypto_use_config", LibKnet::knet_handle_crypto_use_config$descriptor);
    private static final MethodHandle CRYPTO_CLEAR = LIBRARY.withErrno(
            "knet_handle_crypto_rx_clear_traffic", LibKnet::knet_handle_crypto_rx_clear_traffic$descriptor);
    private static final MethodHandle COMPRESS =
            LIBRARY.withErrno("knet_handle_compress", LibKnet::knet_handle_compress$descriptor);
    private static final MethodHandle GET_STATS =
            LIBRARY.withErrno("knet_handle_get_stats", LibKnet::knet_handle_get_stats$descriptor);
    private static final MethodHandle CLEAR_STATS =
            LIBRARY.withErrno("knet_handle_clear_stats", LibKnet::knet_handle_clear_stats$descriptor);
    private static final MethodHandle HOST_ADD = LIBRARY.withErrno("knet_host_add", LibKnet::knet_host_add$descriptor);
    private static final MethodHandle HOST_REMOVE =
            LIBRARY.withErrno("knet_host_remove", LibKnet::knet_host_remove$descriptor);
    private static final MethodHandle HOST_POLICY =
            LIBRARY.withErrno("knet_host_set_policy", LibKnet::knet_host_set_policy$descriptor);
    private static final MethodHandle HOST_STATUS =
            LIBRARY.withErrno("knet_host_get_status", LibKnet::knet_host_get_status$descriptor);
    private static final MethodHandle LINK_SET =
            LIBRARY.withErrno("knet_link_set_config", LibKnet::knet_link_set_config$descriptor);
    private static final MethodHandle LINK_CLEAR =
            LIBRARY.withErrno("knet_link_clear_config", LibKnet::knet_link_clear_config$descriptor);
    private static final MethodHandle LINK_ENABLE =
            LIBRARY.withErrno("knet_link_set_enable", LibKnet::knet_link_set_enable$descriptor);
    private static final MethodHandle LINK_TIMERS =
            LIBRARY.withErrno("knet_link_set_ping_timers", LibKnet::knet_link_set_ping_timers$descriptor);
    private static final MethodHandle LINK_PONGS =
            LIBRARY.withErrno("knet_link_set_pong_count", LibKnet::knet_link_set_pong_count$descriptor);
    private static final MethodHandle LINK_PRIORITY =
            LIBRARY.withErrno("knet_link_set_priority", LibKnet::knet_link_set_priority$descriptor);
    private static final MethodHandle LINK_STATUS =
            LIBRARY.withErrno("knet_link_get_status", LibKnet::knet_link_get_status$descriptor);
    private static final MethodHandle LOG_LEVEL =
            LIBRARY.withErrno("knet_log_set_loglevel", LibKnet::knet_log_set_loglevel$descriptor);
    private static final MethodHandle SUBSYSTEM_NAME =
            LIBRARY.withErrno("knet_log_get_subsystem_name", LibKnet::knet_log_get_subsystem_name$descriptor);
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
            knet.create(hostId, logFd, logLevel, privileged ? LibKnet.KNET_HANDLE_FLAG_PRIVILEGED() : 0);
            Errno.check("knet_handle_enable_filter", knet.install(FILTER, knet.upcalls.filter(knet.arena)));
            Errno.check("knet_handle_enable_sock_notify", knet.install(SOCK, knet.upcalls.socket(knet.arena)));
            Errno.check(
                    "knet_host_enable_status_change_notify", knet.install(HOST_NOTIFY, knet.upcalls.host(knet.arena)));
            Errno.check("knet_handle_enable_pmtud_notify", knet.install(PMTUD_NOTIFY, knet.upcalls.mtu(knet.arena)));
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
            final int rc = call(state -> (int) ADD_DATAFD.invokeExact(state, handle, fds, channels));
            return rc < 0 || fd > 0 ? rc : fds.get(ValueLayout.JAVA_INT, 0);
        }
    }

    /** Removes a data descriptor ({@code knet_handle_remove_datafd}). */
    public int removeDataFd(final int fd) {
        return call(state -> (int) REMOVE_DATAFD.invokeExact(state, handle, fd));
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
            return rc == 0 ? 0 : -ErrnoCapture.errno(state);
        } catch (final Throwable t) {
            throw ErrnoCapture.misuse("knet_send_sync", t);
        }
    }

    /**
     * Enables or disables message forwarding, which is initially off ({@code knet_handle_setfwd}). Disabling waits
     * about 0.4 seconds for pending data to be sent.
     */
    public int setForwarding(final boolean on) {
        return call(state -> (int) SETFWD.invokeExact(state, handle, on ? 1 : 0));
    }

    /**
     * Sets whether packets from addresses that are not link peers are dropped
     * ({@code knet_handle_enable_access_lists}).
     */
    public int setAccessLists(final boolean on) {
        return call(state -> (int) ACCESS_LISTS.invokeExact(state, handle, on ? 1 : 0));
    }

    /** Sets the path MTU discovery interval, 1 to 86400 seconds ({@code knet_handle_pmtud_setfreq}). */
    public int setMtuInterval(final int seconds) {
        return call(state -> (int) PMTUD_SETFREQ.invokeExact(state, handle, seconds));
    }

    /** Sets the interface MTU in bytes, or 0 to discover it ({@code knet_handle_pmtud_set}). */
    public int setInterfaceMtu(final int bytes) {
        return call(state -> (int) PMTUD_SET.invokeExact(state, handle, bytes));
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
            final int rc = call(state -> (int) CRYPTO_SET.invokeExact(state, handle, config, (byte) slot));
            copy.fill((byte) 0);
            return rc;
        }
    }

    /** Selects the crypto slot for sending, or 0 for plaintext ({@code knet_handle_crypto_use_config}). */
    public int useCrypto(final int slot) {
        return call(state -> (int) CRYPTO_USE.invokeExact(state, handle, (byte) slot));
    }

    /**
     * Sets whether plaintext packets are accepted while a crypto slot is configured
     * ({@code knet_handle_crypto_rx_clear_traffic}). Initially true.
     */
    public int setClearTraffic(final boolean allowed) {
        final byte value = (byte)
                (allowed
                        ? LibKnet.KNET_CRYPTO_RX_ALLOW_CLEAR_TRAFFIC()
                        : LibKnet.KNET_CRYPTO_RX_DISALLOW_CLEAR_TRAFFIC());
        return call(state -> (int) CRYPTO_CLEAR.invokeExact(state, handle, value));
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
            return call(state -> (int) COMPRESS.invokeExact(state, handle, config));
        }
    }

    /** Reads the handle statistics into a buffer from {@link KnetStats#ofHandle} ({@code knet_handle_get_stats}). */
    public int statistics(final KnetStats stats) {
        return call(state -> (int) GET_STATS.invokeExact(
                state, handle, stats.segment(), stats.segment().byteSize()));
    }

    /** Resets the handle and link statistics ({@code knet_handle_clear_stats}). */
    public int clearStatistics() {
        return call(state -> (int) CLEAR_STATS.invokeExact(state, handle, LibKnet.KNET_CLEARSTATS_HANDLE_AND_LINK()));
    }

    /**
     * Adds a node, which may be the local one ({@code knet_host_add}). Allocates about 2 MB. Fails with EEXIST for a
     * duplicate.
     */
    public int addHost(final int hostId) {
        return call(state -> (int) HOST_ADD.invokeExact(state, handle, (short) hostId));
    }

    /** Removes a node ({@code knet_host_remove}). Fails with EBUSY if it still has links. */
    public int removeHost(final int hostId) {
        return call(state -> (int) HOST_REMOVE.invokeExact(state, handle, (short) hostId));
    }

    /** Sets a node's link selection policy to one of the {@code POLICY_…} constants ({@code knet_host_set_policy}). */
    public int setPolicy(final int hostId, final int policy) {
        return call(state -> (int) HOST_POLICY.invokeExact(state, handle, (short) hostId, (byte) policy));
    }

    /** Returns 1 if a node is reachable, 0 if it is not, or -errno ({@code knet_host_get_status}). */
    public int reachable(final int hostId) {
        try (Arena scratch = Arena.ofConfined()) {
            final MemorySegment status = scratch.allocate(knet_host_status.layout());
            final int rc = call(state -> (int) HOST_STATUS.invokeExact(state, handle, (short) hostId, status));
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
            return call(state -> (int) LINK_SET.invokeExact(
                    state, handle, (short) hostId, (byte) link, (byte) transport, from, to, LINK_HIGH_PRIORITY));
        }
    }

    /** Removes a link's configuration ({@code knet_link_clear_config}). Fails with EBUSY if the link is enabled. */
    public int clearLink(final int hostId, final int link) {
        return call(state -> (int) LINK_CLEAR.invokeExact(state, handle, (short) hostId, (byte) link));
    }

    /** Enables or disables a link ({@code knet_link_set_enable}). */
    public int enableLink(final int hostId, final int link, final boolean on) {
        return call(state -> (int) LINK_ENABLE.invokeExact(state, handle, (short) hostId, (byte) link, on ? 1 : 0));
    }

    /**
     * Sets a link's ping timers ({@code knet_link_set_ping_timers}). Fails with EINVAL if the interval or precision is
     * 0, or ENOSYS if the timeout is 0.
     *
     * @param precision the number of samples in the average latency
     */
    public int setPingTimers(
            final int hostId, final int link, final long intervalMs, final long timeoutMs, final int precision) {
        return call(state -> (int)
                LINK_TIMERS.invokeExact(state, handle, (short) hostId, (byte) link, intervalMs, timeoutMs, precision));
    }

    /** Sets the number of pongs after which a link is up, 1 to 255 ({@code knet_link_set_pong_count}). */
    public int setPongCount(final int hostId, final int link, final int count) {
        return call(state -> (int) LINK_PONGS.invokeExact(state, handle, (short) hostId, (byte) link, (byte) count));
    }

    /** Sets a link's priority, 0 to 255; higher is preferred ({@code knet_link_set_priority}). */
    public int setPriority(final int hostId, final int link, final int priority) {
        return call(
                state -> (int) LINK_PRIORITY.invokeExact(state, handle, (short) hostId, (byte) link, (byte) priority));
    }

    /**
     * Reads a link's status into a buffer from {@link KnetStats#ofLink} ({@code knet_link_get_status}). Fails with
     * EINVAL for an unknown link.
     */
    public int linkStatus(final int hostId, final int link, final KnetStats stats) {
        return call(state -> (int) LINK_STATUS.invokeExact(
                state,
                handle,
                (short) hostId,
                (byte) link,
                stats.segment(),
                stats.segment().byteSize()));
    }

    /**
     * Sets a libknet subsystem's log level to a {@link KnetLog} level ({@code knet_log_set_loglevel}). Fails with
     * EINVAL for an unknown subsystem.
     */
    public int setLogLevel(final int subsystem, final int level) {
        return call(state -> (int) LOG_LEVEL.invokeExact(state, handle, (byte) subsystem, (byte) level));
    }

    /**
     * Returns the name of a libknet log subsystem, or {@code common} if it is unknown
     * ({@code knet_log_get_subsystem_name}).
     */
    public static String subsystemName(final int subsystem) {
        try {
            final MemorySegment name =
                    (MemorySegment) SUBSYSTEM_NAME.invokeExact(ErrnoCapture.state(), (byte) subsystem);
            return name.getString(0);
        } catch (final Throwable t) {
            throw ErrnoCapture.misuse("knet_log_get_subsystem_name", t);
        }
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
            Errno.check("knet_handle_free", call(state -> (int) FREE.invokeExact(state, handle)));
            handle = MemorySegment.NULL;
        }
        if (arena.scope().isAlive()) {
            arena.close();
        }
    }

    private void create(final int hostId, final int logFd, final int logLevel, final long flags) {
        final MemorySegment state = ErrnoCapture.state();
        try {
            handle = (MemorySegment) NEW.invokeExact(state, (short) hostId, logFd, (byte) logLevel, flags);
        } catch (final Throwable t) {
            throw ErrnoCapture.misuse("knet_handle_new_ex", t);
        }
        if (handle.equals(MemorySegment.NULL)) {
            throw new LinuxException("knet_handle_new_ex", ErrnoCapture.errno(state));
        }
    }

    private int install(final MethodHandle function, final MemorySegment stub) {
        return call(state -> (int) function.invokeExact(state, handle, MemorySegment.NULL, stub));
    }

    private static void setName(final MemorySegment field, final String name) {
        final byte[] bytes = name.getBytes(StandardCharsets.US_ASCII);
        if (bytes.length > NAME_MAX) {
            throw new IllegalArgumentException("the name is longer than " + NAME_MAX + " characters: name=" + name);
        }
        field.fill((byte) 0);
        MemorySegment.copy(bytes, 0, field, ValueLayout.JAVA_BYTE, 0, bytes.length);
    }

    private static int call(final ErrnoCapture.Call call) {
        return ErrnoCapture.result("libknet", call);
    }
}
