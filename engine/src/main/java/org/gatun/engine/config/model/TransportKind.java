package org.gatun.engine.config.model;

import java.util.Locale;

/** The network transport ({@code totem.transport}). */
public enum TransportKind {
    /** The knet protocol, the default. */
    KNET,
    /** UDP unicast to each member. */
    UDPU,
    /** UDP multicast or broadcast. */
    UDP;

    /** Returns the value as written in the configuration file. */
    public String configValue() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns the default {@code netmtu} in bytes. */
    public int defaultMtu() {
        return this == KNET ? 65536 : 1500;
    }
}
