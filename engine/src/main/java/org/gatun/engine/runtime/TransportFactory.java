package org.gatun.engine.runtime;

import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.gatun.engine.config.model.GatunSettings;
import org.gatun.engine.config.model.LinkSettings;
import org.gatun.engine.config.model.SystemSettings;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.config.model.TransportKind;
import org.gatun.engine.runtime.loop.Agent;
import org.gatun.engine.runtime.loop.AgentLoop;
import org.gatun.engine.runtime.stats.KnetStatistics;
import org.gatun.engine.service.stats.StatisticsMap;
import org.gatun.engine.transport.KnetLinkStatusSource;
import org.gatun.engine.transport.RingTransport;
import org.gatun.engine.transport.knet.host.KnetTransport;
import org.gatun.engine.transport.libknet.LibknetTransport;
import org.gatun.engine.transport.udp.SocketTransport;
import org.gatun.engine.transport.udp.UdpMember;
import org.gatun.engine.transport.udp.UdpTransportParameters;

/** Creates the configured transport and its status and statistics views. */
final class TransportFactory {
    private TransportFactory() {}

    static RingTransport create(final TotemSettings settings, final SystemSettings system, final GatunSettings gatun) {
        if (settings.transport() == TransportKind.KNET) {
            return gatun.knet() == GatunSettings.Knet.JAVA
                            || gatun.knet() == GatunSettings.Knet.AUTO && !KnetTransport.requiresLibknet(settings)
                    ? new KnetTransport(settings, gatun.crypto())
                    : new LibknetTransport(settings, system.allowKnetHandleFallback());
        }
        final LinkSettings link = settings.links().getFirst();
        final int nodeId = settings.localNode().nodeId();
        final int downcheck = settings.parameters().downcheck();
        final List<UdpMember> members = UdpMember.of(settings);
        if (settings.transport() == TransportKind.UDPU) {
            return SocketTransport.create(UdpTransportParameters.unicast(
                    nodeId, link.bindAddress(), link.port(), members, settings.blockUnlistedIps(), downcheck));
        }
        return SocketTransport.create(
                link.broadcast()
                        ? UdpTransportParameters.broadcast(
                                nodeId,
                                link.bindAddress(),
                                link.port(),
                                members,
                                settings.blockUnlistedIps(),
                                downcheck)
                        : UdpTransportParameters.multicast(
                                nodeId,
                                link.bindAddress(),
                                link.port(),
                                members,
                                settings.blockUnlistedIps(),
                                downcheck,
                                link.multicastAddress(),
                                link.ttl()));
    }

    /** Returns the node directory for a transport created by {@link #create}. */
    static NodelistDirectory nodes(final Supplier<TotemSettings> effective, final RingTransport transport) {
        final KnetLinkStatusSource links = transport.knetLinks();
        return links == null ? new UdpNodeDirectory(effective) : new KnetNodeDirectory(effective, links);
    }

    /** Returns the service thread agent that publishes the transport's statistics, or a no-op agent if it has none. */
    static Agent statistics(final StatisticsMap map, final RingTransport transport, final Executor ringThread) {
        final KnetLinkStatusSource links = transport.knetLinks();
        return links == null ? new NoOpAgent() : new KnetStatistics(map, links, ringThread);
    }

    /** An agent that does nothing. */
    private static final class NoOpAgent implements Agent {
        @Override
        public int doWork(final long nowNs) {
            return 0;
        }

        @Override
        public long nextDeadlineNs(final long nowNs) {
            return nowNs + AgentLoop.MAX_SLEEP_NS;
        }
    }
}
