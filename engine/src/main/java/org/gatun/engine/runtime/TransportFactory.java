package org.gatun.engine.runtime;

import org.gatun.engine.config.model.GatunSettings;
import org.gatun.engine.config.model.LinkSettings;
import org.gatun.engine.config.model.SystemSettings;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.config.model.TransportKind;
import org.gatun.engine.runtime.loop.Agent;
import org.gatun.engine.runtime.stats.KnetStatistics;
import org.gatun.engine.service.stats.StatisticsMap;
import org.gatun.engine.transport.KnetLinkStatusSource;
import org.gatun.engine.transport.RingTransport;
import org.gatun.engine.transport.knet.host.KnetTransport;
import org.gatun.engine.transport.libknet.LibknetTransport;
import org.gatun.engine.transport.udp.SocketTransport;
import org.gatun.engine.transport.udp.UdpMember;
import org.gatun.engine.transport.udp.UdpTransportParameters;
import org.gatun.engine.transport.udp.UdpTransportParameters.Mode;

/** Creates the configured transport and the view of its statistics. */
final class TransportFactory {
    private TransportFactory() {}

    static RingTransport create(final TotemSettings settings, final SystemSettings system, final GatunSettings gatun) {
        if (settings.transport() == TransportKind.KNET) {
            return gatun.usesJavaKnet(settings.links())
                    ? new KnetTransport(settings, gatun.crypto(), gatun.sessions())
                    : new LibknetTransport(settings, system.allowKnetHandleFallback());
        }
        final LinkSettings link = settings.links().getFirst();
        final Mode mode = settings.transport() == TransportKind.UDPU
                ? Mode.UNICAST
                : link.broadcast() ? Mode.BROADCAST : Mode.MULTICAST;
        return SocketTransport.create(new UdpTransportParameters(
                mode,
                settings.localNode().nodeId(),
                link.bindAddress(),
                link.port(),
                UdpMember.of(settings),
                settings.blockUnlistedIps(),
                link.multicastAddress(),
                link.ttl(),
                link.dscp()));
    }

    /** Returns the agent that publishes the transport's statistics, or a no-op agent if it has none. */
    static Agent statistics(final StatisticsMap map, final RingTransport transport) {
        final KnetLinkStatusSource links = transport.knetLinks();
        return links == null ? nowNs -> 0 : new KnetStatistics(map, links);
    }
}
