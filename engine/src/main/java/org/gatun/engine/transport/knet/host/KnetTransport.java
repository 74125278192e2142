package org.gatun.engine.transport.knet.host;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import org.gatun.engine.config.model.GatunSettings;
import org.gatun.engine.config.model.LinkSettings;
import org.gatun.engine.config.model.SessionSettings;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.totem.TransportListener;
import org.gatun.engine.transport.KeyRotation;
import org.gatun.engine.transport.KnetLinkStatusSource;
import org.gatun.engine.transport.LocalInterface;
import org.gatun.engine.transport.RingTransport;
import org.gatun.engine.transport.TransportFailedException;
import org.gatun.engine.transport.knet.KnetDependencies;
import org.gatun.engine.transport.knet.KnetProtocol;
import org.gatun.engine.transport.knet.crypto.CryptoProvider;
import org.gatun.engine.transport.nozzle.NozzleDeviceManager;
import org.gatun.engine.worker.WorkerThread;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@code transport: knet} without libknet: {@link KnetProtocol} on UDP sockets. Confined to the ring thread. */
public final class KnetTransport implements RingTransport {
    private static final Logger LOG = LoggerFactory.getLogger("TOTEM");

    private final Arena arena = Arena.ofShared();
    private final UdpNetwork network = new UdpNetwork(arena);
    private final WorkerThread handshakes = new WorkerThread("handshake");
    private final TotemSettings initialSettings;
    private final KnetProtocol protocol;
    private final NozzleForwarder device;
    private final NozzleDeviceManager nozzle;

    /**
     * Creates the transport. Nothing is opened before {@link #start}.
     *
     * @throws TransportFailedException if the crypto provider is missing, or lacks the configured cipher or hash
     */
    public KnetTransport(
            final TotemSettings settings, final GatunSettings.Crypto crypto, final SessionSettings sessions) {
        final CryptoProvider provider;
        try {
            provider = CryptoProviders.of(crypto);
        } catch (final GeneralSecurityException e) {
            throw KnetProtocol.cryptoUnavailable(e);
        }
        initialSettings = settings;
        protocol = new KnetProtocol(
                settings,
                sessions,
                new KnetDependencies(
                        network,
                        arena,
                        provider,
                        bytes -> new SecureRandom().nextBytes(bytes),
                        System::nanoTime, work -> handshakes.execute(work, () -> {})));
        final int nodeId = settings.localNode().nodeId();
        device = new NozzleForwarder(arena, nodeId, protocol);
        protocol.setChannelListener(device);
        nozzle = new NozzleDeviceManager(device, nodeId);
    }

    /** Returns whether the settings use SCTP links, which only libknet supports. */
    public static boolean requiresLibknet(final TotemSettings settings) {
        return settings.links().stream().anyMatch(LinkSettings::knetSctp);
    }

    @Override
    public void register(final int epollDescriptor, final long data, final Runnable wake) {
        handshakes.setWake(wake);
        network.register(epollDescriptor, data);
        device.register(epollDescriptor, data);
    }

    @Override
    public void start(final TransportListener ring, final long nowNs) {
        handshakes.start();
        protocol.start(ring, nowNs);
        nozzle.apply(initialSettings.knet().nozzle());
    }

    @Override
    public void reconfigure(final TotemSettings settings) {
        if (requiresLibknet(settings)) {
            LOG.warn("SCTP links require libknet, which this engine will use after a restart");
        }
        protocol.reconfigure(settings);
        nozzle.apply(settings.knet().nozzle());
    }

    @Override
    public void setInterface(final int link, final LocalInterface local) {
        network.setInterface(link, local);
    }

    @Override
    public int receive(final long data, final long nowNs) {
        if (((int) data & NozzleForwarder.EVENT) != 0) {
            device.onReadable();
            return 1;
        }
        return network.receive((int) data & KnetProtocol.LINKS - 1, protocol, nowNs);
    }

    @Override
    public int doWork(final long nowNs) {
        network.doWork(nowNs);
        int work = 0;
// Each peer has at most two tasks.
while (handshakes.runCallback()) {
work++;
}
return work + protocol.doWork(nowNs);
    }

    @Override
    public long nextDeadlineNs() {
        return Math.min(protocol.nextDeadlineNs(), network.nextDeadlineNs());
    }

    @Override
    public void tune(final TotemSettings settings) {
        protocol.tune(settings);
    }

    @Override
    public KeyRotation keyRotation() {
        return protocol.keyRing();
    }

    @Override
    public KnetLinkStatusSource knetLinks() {
        return protocol.knetLinks();
    }

    @Override
    public long rxDropped() {
        return protocol.datagramsRefused();
    }

    @Override
    public String rejectedSources(final long nowNs) {
        return protocol.rejectedSources().format(nowNs);
    }

    @Override
    public long txDropped() {
        return protocol.datagramsUnsent();
    }

    @Override
    public int receiveBufferBytes() {
        return protocol.receiveBufferBytes();
    }

    @Override
    public int maxUnfragmentedLength() {
        return protocol.maxUnfragmentedLength();
    }

    @Override
    public int linkRecoveryMs() {
        return protocol.linkRecoveryMs();
    }

    @Override
    public boolean isConfigured(final int nodeId) {
        return protocol.isConfigured(nodeId);
    }

    @Override
    public void multicast(final MemorySegment segment, final long offset, final int length) {
        protocol.multicast(segment, offset, length);
    }

    @Override
    public void sendToken(final int nodeId, final MemorySegment segment, final long offset, final int length) {
        protocol.sendToken(nodeId, segment, offset, length);
    }

    @Override
    public void useAllLinks(final boolean all) {
        protocol.useAllLinks(all);
    }

    @Override
    public void onJoinAwaited(final int nodeId) {
        protocol.onJoinAwaited(nodeId);
    }

    @Override
    public void onLossSuspected() {
        protocol.onLossSuspected();
    }

    @Override
    public void onRetransmit() {
        protocol.onRetransmit();
    }

    @Override
    public void flush() {
        protocol.flush();
    }

    @Override
    public boolean isBackPressured() {
        return protocol.isBackPressured();
    }

    @Override
    public void discardPendingSends() {
        protocol.discardPendingSends();
    }

    @Override
    public boolean discardPending() {
        return protocol.discardPending();
    }

    @Override
    public void close() {
        handshakes.shutdownNow();
        protocol.close();
        nozzle.close();
        arena.close();
    }
}
