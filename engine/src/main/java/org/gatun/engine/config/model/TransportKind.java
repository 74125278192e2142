package org.gatun.engine.config.model;

/** The network transport ({@code totem.transport}). */
public enum TransportKind {
    /** The knet protocol, the default. */
    KNET("knet", 65536),
    /** UDP unicast to each member. */
    UDPU("udpu", 1500),
    /** UDP multicast or broadcast. */
    UDP("udp", 1500);

    private final String configValue;
    private final int defaultMtu;

    TransportKind(final String configValue, final int defaultMtu) {
        this.configValue = configValue;
        this.defaultMtu = defaultMtu;
    }

    /** Returns the value as written in the configuration file. */
    public String configValue() {
        return configValue;
    }

    /** Returns the default {@code netmtu} in bytes. */
    public int defaultMtu() {
        return defaultMtu;
    }

    /** Returns the transport for a configuration value, or {@code null} if it is unknown. */
    public static TransportKind of(final String configValue) {
        for (final TransportKind kind : values()) {
            if (kind.configValue.equals(configValue)) {
                return kind;
            }
        }
        return null;
    }
}
