package org.gatun.engine.transport.libknet;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.gatun.engine.config.model.CryptoSettings;
import org.gatun.engine.config.model.IpAddressFormatter;
import org.gatun.engine.config.model.KnetSettings;
import org.gatun.engine.config.model.LinkSettings;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.log.LogMarkers;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.totem.TransportListener;
import org.gatun.engine.transport.KeyRotation;
import org.gatun.engine.transport.KnetLinkStatusSource;
import org.gatun.engine.transport.LocalInterface;
import org.gatun.engine.transport.RingTransport;
import org.gatun.engine.transport.TransportFailedException;
import org.gatun.engine.transport.datagram.UdpSockets;
import org.gatun.engine.transport.knet.frame.KnetFrame;
import org.gatun.engine.transport.nozzle.NozzleCarrier;
import org.gatun.engine.transport.nozzle.NozzleDeviceManager;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.knet.KnetHandle;
import org.gatun.natives.knet.KnetLog;
import org.gatun.natives.linux.Epoll;
import org.gatun.natives.linux.Errno;
import org.gatun.natives.linux.LinuxException;
import org.slf4j.Logger;

/**
 * {@code transport: knet} through libknet, configured as C corosync does for wire compatibility. Frames are sent and
 * received through one file descriptor.
 *
 * <p>Link state does not affect membership; only token loss does. Confined to the ring thread, except for the link
 * view.
 */
public final class LibknetTransport implements RingTransport {
    private static final Logger LOG = Loggers.get("TOTEM");
    private static final Logger KNET_LOG = Loggers.get("KNET");
    private static final long FIRST_REPORT_NS = 100_000_000L;

    private final Arena arena = Arena.ofShared();
    private final LibknetCallbacks routing = new LibknetCallbacks(this::onDescriptorFailure);
    private final LibknetLinkStatus links = new LibknetLinkStatus();
    private final boolean fallbackAllowed;
    private final KnetChannel channel;
    /** The index of the last interface that had the address of each link, by link number. */
    private final Map<Integer, Integer> interfaces = new HashMap<>();

    private TotemSettings settings;
    private KnetPacketFilter filter;
    private TransportListener input;
    private KnetHandle knet;
    private KnetTopology topology;
    /** The crypto and compression models that libknet has loaded. After the constructor, only {@link #prepare} uses it. */
    private final Set<String> plugins = new HashSet<>(Set.of("none"));

    private NozzleDeviceManager nozzle;
    private volatile LibknetKeyRotation keyRotation;
    private KnetLogReader log;
    private int dataFd = -1;
    private int epollFd = -1;
    private long epollData;
    private boolean reported;
    private boolean needsOwnAddress;
    private long reportNs;

    /**
     * Creates the transport. Nothing is opened before {@link #start}.
     *
     * @param fallbackAllowed whether to continue if large socket buffers are not available
     */
    public LibknetTransport(final TotemSettings settings, final boolean fallbackAllowed) {
        this.settings = Objects.requireNonNull(settings);
        this.fallbackAllowed = fallbackAllowed;
        plugins.addAll(pluginsOf(settings));
        this.channel = new KnetChannel(arena, settings.localNode().nodeId());
    }

    @Override
    public void register(final int epollDescriptor, final long data, final Runnable wake) {
        epollFd = epollDescriptor;
        epollData = data;
        routing.wake(wake);
        if (dataFd >= 0) {
            registerDataFd();
        }
    }

    @Override
    public void requireOwnAddress() {
        needsOwnAddress = true;
    }

    /** libknet's sockets share their port and need no local address, so their bind proves nothing. */
    private void checkOwnAddress() {
        final List<Integer> errors = settings.links().stream()
                .map(link ->
                        UdpSockets.tryBind(link.bindAddress(), link.port(), interfaces.getOrDefault(link.link(), 0)))
                .toList();
        final int taken = errors.indexOf(LinuxAbi.EADDRINUSE);
        if (taken >= 0 || !errors.contains(0)) {
            final int failed = Math.max(0, taken);
            final LinkSettings link = settings.links().get(failed);
            throw new TransportFailedException(
                    "cannot open the ring sockets: address=" + IpAddressFormatter.of(link.bindAddress()) + ", port="
                            + link.port() + ", " + Errno.describe("bind", errors.get(failed)));
        }
    }

    @Override
    public void start(final TransportListener ring, final long nowNs) {
        input = Objects.requireNonNull(ring);
        LOG.info(LogMarkers.NOTICE, "Initializing transport (Kronosnet).");
        log = new KnetLogReader();
        knet = openHandle();
        final int dscp = settings.links().getFirst().dscp();
        if (dscp != 0 && !knet.setDscp(dscp)) {
            LOG.warn("Ignoring totem.ip_dscp, which requires libknet 1.32 or later");
        }
        final KnetSettings knetSettings = settings.knet();
        filter = new KnetPacketFilter();
        filter.setAcceptsZstd(knetSettings.compressionModel().equals(KnetPacketFilter.ZSTD_MODEL));
        topology = new KnetTopology(knet, filter, settings.localNode().nodeId(), interfaces);
        links.attach(knet, topology);
        nozzle = new NozzleDeviceManager(
                new DeviceChannel(knet), settings.localNode().nodeId());
        keyRotation = new LibknetKeyRotation(knet, filter);
        tuneHandle();
        setLogLevel();
        dataFd = require("knet_handle_add_datafd", knet.addDataFd(KnetFrame.RING));
        require("setsockopt", channel.attach(knet, dataFd));
        require("knet_handle_crypto_set_config", keyRotation.start(knetSettings.crypto()));
        if (!knetSettings.compressionModel().equals("none")) {
            compress(knetSettings);
        }
        require("knet_handle_setfwd", knet.setForwarding(true));
        if (epollFd >= 0) {
            registerDataFd();
        }
        LOG.info("totemknet initialized");
        reportNs = nowNs + FIRST_REPORT_NS;
    }

    @Override
    public void setInterface(final int link, final LocalInterface local) {
        if (local != null && !Objects.equals(interfaces.put(link, local.index()), local.index()) && reported) {
            topology.rebind(link);
        }
    }

    @Override
    public int receive(final long data, final long nowNs) {
        return channel.receive(input, nowNs);
    }

    @Override
    public int doWork(final long nowNs) {
        int work = routing.doWork();
        final Throwable failure = work > 0 && knet != null ? knet.failure() : null;
        if (failure != null) {
            LOG.error("A libknet callback failed", failure);
        }
        if (!reported && knet != null && reportNs - nowNs <= 0) {
            if (needsOwnAddress) {
                checkOwnAddress();
            }
            reported = true;
            topology.apply(settings);
            nozzle.apply(settings.knet().nozzle());
            input.onInterfaceChange(/* up= */ true, nowNs);
            work++;
        }
        return topology == null ? work : work + topology.doWork(nowNs);
    }

    @Override
    public long nextDeadlineNs() {
        return knet == null ? Long.MAX_VALUE : reported ? topology.nextDeadlineNs() : reportNs;
    }

    @Override
    public void tune(final TotemSettings newSettings) {
        settings = newSettings;
        tuneHandle();
    }

    @Override
    public int linkRecoveryMs() {
        return settings.knetLinkRecoveryMs();
    }

    @Override
    public boolean isConfigured(final int nodeId) {
        return settings.node(nodeId) != null;
    }

    /** libknet loads a plugin for the whole process when a handle first needs it, so a temporary handle does that. */
    @Override
    public void prepare(final TotemSettings requested) {
        if (plugins.containsAll(pluginsOf(requested))) {
            return;
        }
        final CryptoSettings crypto = requested.knet().crypto();
        final int nodeId = requested.localNode().nodeId();
        // The ring's own handle will log any error.
        try (KnetHandle loader = KnetHandle.open(nodeId, 0, KnetLog.ERR, /* privileged= */ false, routing)) {
            if (crypto.isEnabled()) {
                loader.setCrypto(
                        1,
                        crypto.model(),
                        crypto.cipher(),
                        crypto.hash(),
                        crypto.key().bytes());
            }
            loader.setCompression(
                    requested.knet().compressionModel(), 0, requested.knet().compressionLevel());
            plugins.addAll(pluginsOf(requested));
        } catch (final LinuxException e) {
            LOG.debug("Cannot load libknet's plugins in advance: {}", e.getMessage());
        }
    }

    private static List<String> pluginsOf(final TotemSettings settings) {
        final CryptoSettings crypto = settings.knet().crypto();
        return List.of(
                crypto.isEnabled() ? crypto.model() : "none", settings.knet().compressionModel());
    }

    @Override
    public void reconfigure(final TotemSettings newSettings) {
        final KnetSettings before = settings.knet();
        final KnetSettings knetSettings = newSettings.knet();
        tune(newSettings);
        setLogLevel();
        if (!knetSettings.compressionModel().equals(before.compressionModel())
                || knetSettings.compressionLevel() != before.compressionLevel()
                || knetSettings.compressionThreshold() != before.compressionThreshold()) {
            final boolean acceptsZstd = knetSettings.compressionModel().equals(KnetPacketFilter.ZSTD_MODEL);
            if (!acceptsZstd) {
                filter.setAcceptsZstd(false);
            }
            compress(knetSettings);
            if (acceptsZstd) {
                filter.setAcceptsZstd(true);
            }
        }
        if (reported) {
            topology.apply(newSettings);
            nozzle.apply(newSettings.knet().nozzle());
        }
    }

    @Override
    public KeyRotation keyRotation() {
        return keyRotation;
    }

    @Override
    public KnetLinkStatusSource knetLinks() {
        return links;
    }

    @Override
    public long rxDropped() {
        // libknet drops invalid datagrams without reporting them.
        return 0;
    }

    @Override
    public long txDropped() {
        return channel.sendFailures();
    }

    @Override
    public void multicast(final MemorySegment segment, final long offset, final int length) {
        channel.addFrame(segment, offset, length);
    }

    @Override
    public void sendToken(final int nodeId, final MemorySegment segment, final long offset, final int length) {
        channel.addToken(nodeId, segment, offset, length);
    }

    @Override
    public void onTokenOverdue() {
        keyRotation.useOther();
    }

    @Override
    public boolean awaitsKeyActivation() {
        return !keyRotation.isActivated();
    }

    @Override
    public void flush() {
        channel.flush();
    }

    @Override
    public boolean discardPending() {
        return channel.discard();
    }

    @Override
    public void close() {
        if (knet != null) {
            channel.flush();
            warn("knet_handle_setfwd", knet.setForwarding(false));
            nozzle.close();
            topology.clear();
            warn("knet_handle_remove_datafd", knet.removeDataFd(dataFd));
            channel.end();
            final KnetHandle closing = knet;
            knet = null;
            links.detach();
            try {
                closing.close();
            } catch (final LinuxException e) {
                // libknet's threads and their resources live on until the process exits.
                warn("knet_handle_free", -e.errno());
                return;
            }
        }
        if (log != null) {
            log.close();
            log = null;
        }
        arena.close();
    }

    private KnetHandle openHandle() {
        try {
            return openHandle(settings.localNode().nodeId());
        } catch (final LinuxException e) {
            throw new TransportFailedException(
                    "knet_handle_new failed: " + Errno.strerror(e.errno()) + " (" + e.errno() + ")");
        } catch (final UnsatisfiedLinkError e) {
            throw new TransportFailedException("transport: knet cannot load a required library: " + e.getMessage());
        }
    }

    private KnetHandle openHandle(final int nodeId) {
        try {
            return KnetHandle.open(nodeId, log.descriptor(), KnetLog.DEBUG, /* privileged= */ true, routing);
        } catch (final LinuxException e) {
            if (e.errno() != LinuxAbi.ENAMETOOLONG) {
                throw e;
            }
            if (!fallbackAllowed) {
                LOG.error(
                        "Cannot get the socket buffer size that knet requires: raise net.core.rmem_max and net.core.wmem_max, or set system.allow_knet_handle_fallback to yes");
                throw e;
            }
            LOG.warn("knet_handle_new failed with large socket buffers, retrying without them");
            return KnetHandle.open(nodeId, log.descriptor(), KnetLog.DEBUG, /* privileged= */ false, routing);
        }
    }

    private void tuneHandle() {
        final KnetSettings knetSettings = settings.knet();
        warn("knet_handle_enable_access_lists", knet.setAccessLists(settings.blockUnlistedIps()));
        warn("knet_handle_pmtud_setfreq", knet.setMtuInterval((int) knetSettings.pmtudInterval()));
        warn("knet_handle_pmtud_set", knet.setInterfaceMtu((int) knetSettings.mtu()));
    }

    private void compress(final KnetSettings knetSettings) {
        warn(
                "knet_handle_compress",
                knet.setCompression(
                        knetSettings.compressionModel(),
                        (int) knetSettings.compressionThreshold(),
                        knetSettings.compressionLevel()));
    }

    private void setLogLevel() {
        final int level = KNET_LOG.isDebugEnabled() ? KnetLog.DEBUG : KnetLog.INFO;
        for (int subsystem = 0; subsystem < KnetHandle.SUBSYSTEMS_MAX; subsystem++) {
            if (KNET_LOG.isTraceEnabled() && knet.setLogLevel(subsystem, KnetLog.TRACE) == 0) {
                continue;
            }
            final int rc = knet.setLogLevel(subsystem, level);
            if (rc < 0 && rc != -LinuxAbi.EINVAL) {
                warn("knet_log_set_loglevel", rc);
            }
        }
    }

    private void onDescriptorFailure(final int fd, final int failedChannel) {
        if (failedChannel == NozzleCarrier.CHANNEL) {
            nozzle.descriptorFailed(fd);
        } else {
            warn("knet_handle_remove_datafd", knet.removeDataFd(fd));
        }
    }

    private void registerDataFd() {
        require("epoll_ctl", Epoll.epollCtl(epollFd, LinuxAbi.EPOLL_CTL_ADD, dataFd, LinuxAbi.EPOLLIN, epollData));
    }

    private static int require(final String call, final int result) {
        if (result < 0) {
            throw new TransportFailedException(call + " failed: " + Errno.strerror(-result) + " (" + -result + ")");
        }
        return result;
    }

    static void warn(final String call, final int result) {
        if (result < 0) {
            LOG.warn("{} failed: {} ({})", call, Errno.strerror(-result), -result);
        }
    }

    /** Attaches the nozzle device to libknet, which then forwards its frames itself. */
    private record DeviceChannel(KnetHandle knet) implements NozzleCarrier {
        @Override
        public int attach(final int fd) {
            return knet.addDataFd(fd, CHANNEL);
        }

        @Override
        public int detach(final int fd) {
            return knet.removeDataFd(fd);
        }
    }
}
