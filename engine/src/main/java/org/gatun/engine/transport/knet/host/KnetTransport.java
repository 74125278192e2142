package org.gatun.engine.transport.knet.host;

import java.lang.foreign.Arena;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import org.gatun.engine.config.model.GatunSettings;
import org.gatun.engine.config.model.LinkSettings;
import org.gatun.engine.config.model.SessionSettings;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.totem.TransportListener;
import org.gatun.engine.transport.LocalInterface;
import org.gatun.engine.transport.RingTransport;
import org.gatun.engine.transport.TransportFailedException;
import org.gatun.engine.transport.knet.KnetDependencies;
import org.gatun.engine.transport.knet.KnetProtocol;
import org.gatun.engine.transport.nozzle.NozzleDeviceManager;
import org.gatun.engine.worker.WorkerThread;
import org.gatun.natives.crypto.CryptoProvider;
import org.slf4j.Logger;

/** {@code transport: knet} without libknet: {@link KnetProtocol} on UDP sockets. Confined to the ring thread. */
public final class KnetTransport extends KnetProtocol implements RingTransport {
    private static final Logger LOG = Loggers.get("TOTEM");

    private final Arena arena;
    private final UdpNetwork network;
    private final WorkerThread handshakes;
    private final TotemSettings initialSettings;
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
            throw cryptoUnavailable(e);
        }
        final Arena arena = Arena.ofShared();
        final UdpNetwork network = new UdpNetwork(arena);
        final WorkerThread handshakes = new WorkerThread("handshake");
        super(
                settings,
                sessions,
                new KnetDependencies(
                        network,
                        arena,
                        provider,
                        bytes -> new SecureRandom().nextBytes(bytes),
                        System::nanoTime,
                        work -> handshakes.execute(work, () -> {})));
        this.arena = arena;
        this.network = network;
        this.handshakes = handshakes;
        initialSettings = settings;
        final int nodeId = settings.localNode().nodeId();
        device = new NozzleForwarder(arena, nodeId, this);
        setChannelListener(device);
        nozzle = new NozzleDeviceManager(device, nodeId);
    }

    @Override
    public void register(final int epollDescriptor, final long data, final Runnable wake) {
        handshakes.setWake(wake);
        network.register(epollDescriptor, data);
        device.register(epollDescriptor, data);
    }

    @Override
    public void requireOwnAddress() {
        network.requireOwnAddress();
    }

    @Override
    public void start(final TransportListener ring, final long nowNs) {
        handshakes.start();
        super.start(ring, nowNs);
        nozzle.apply(initialSettings.knet().nozzle());
    }

    @Override
    public void reconfigure(final TotemSettings settings) {
        if (settings.links().stream().anyMatch(LinkSettings::knetSctp)) {
            LOG.warn("SCTP links require libknet, which this engine will use after a restart");
        }
        super.reconfigure(settings);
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
        return network.receive((int) data, this, nowNs);
    }

    @Override
    public int doWork(final long nowNs) {
        network.doWork(nowNs);
        int work = 0;
        // Each peer has at most two tasks.
        while (handshakes.doWork(nowNs) > 0) {
            work++;
        }
        return work + super.doWork(nowNs);
    }

    @Override
    public String sendFailures() {
        return network.sendFailures.describe();
    }

    @Override
    public long nextDeadlineNs() {
        return Math.min(super.nextDeadlineNs(), network.nextDeadlineNs());
    }

    @Override
    public void close() {
        handshakes.shutdownNow();
        super.close();
        nozzle.close();
        arena.close();
    }
}
