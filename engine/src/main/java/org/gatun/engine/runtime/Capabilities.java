package org.gatun.engine.runtime;

import java.util.EnumSet;
import java.util.Set;
import org.gatun.engine.config.model.GatunSettings;
import org.gatun.engine.totem.Capability;
import org.gatun.engine.totem.TotemNetwork;
import org.gatun.engine.transport.libknet.LibknetTransport;

/** Decides which protocol extensions a node offers. Stateless. */
public final class Capabilities {
    private Capabilities() {}

    /** Returns the capabilities of a node with these settings and this transport, in a new set. */
    public static Set<Capability> offered(final GatunSettings gatun, final TotemNetwork transport) {
        final Set<Capability> capabilities = EnumSet.allOf(Capability.class);
        // libknet drops every datagram that is not a knet packet.
        if (gatun.failureDetection() == GatunSettings.FailureDetection.TIMEOUT
                || transport instanceof LibknetTransport) {
            capabilities.remove(Capability.EXIT_NOTICE);
        }
        return capabilities;
    }
}
