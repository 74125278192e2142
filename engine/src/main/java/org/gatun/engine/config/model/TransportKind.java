package org.gatun.engine.config.model;

import java.util.Locale;

/** The network transport ({@code totem.transport}). */
public enum TransportKind {
    /** The knet protocol, the default. */
    KNET(65536),
    /** UDP unicast to each member. */
    UDPU(1500),
    /** UDP multicast or broadcast. */
    UDP(1500);

    private final int defaultMtu;

    TransportKind(final int defaultMtu) {
        this.defaultMtu = defaultMtu;
    }

    /** Returns the value as written in the configuration file. */
    public String configValue() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns the default {@code netmtu} in bytes. */
    public int defaultMtu() {
        return defaultMtu;
    }
}
