package org.gatun.engine.runtime;

import java.util.EnumSet;
import java.util.Set;
import org.gatun.engine.config.model.GatunSettings;
import org.gatun.engine.totem.ProtocolExtension;
import org.gatun.engine.totem.TransportControl;
import org.gatun.engine.transport.libknet.LibknetTransport;

/** Decides which protocol extensions a node offers. Stateless. */
public final class OfferedExtensions {
    private OfferedExtensions() {}

    /** Returns the capabilities of a node with these settings and this transport, in a new set. */
    public static Set<ProtocolExtension> offered(final GatunSettings gatun, final TransportControl transport) {
        final Set<ProtocolExtension> capabilities = EnumSet.allOf(ProtocolExtension.class);
        // The transport negotiates this one.
        capabilities.remove(ProtocolExtension.SESSION_KEYS);
        // libknet drops every datagram that is not a knet packet.
        if (gatun.failureDetection() == GatunSettings.FailureDetection.TIMEOUT
                || transport instanceof LibknetTransport) {
            capabilities.remove(ProtocolExtension.EXIT_NOTICE);
        }
        return capabilities;
    }
}
