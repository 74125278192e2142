package org.gatun.sim.evs;

import org.gatun.engine.totem.RingId;

/**
 * The identity of a configuration. A regular configuration is identified by its ring id. A transitional one is
 * identified by the new and the old ring, which distinguishes those that lead into the same merge. The text forms are
 * {@code R:1.2c} and {@code T:1.2c/2.28}, with the representative in decimal and the sequence in hexadecimal, as in the
 * logs.
 *
 * @param ring the ring, which is the new one for a transitional configuration
 * @param oldRing the old ring, or {@code null} for a regular configuration
 */
public record ConfigurationId(RingId ring, RingId oldRing) {
    public static ConfigurationId regular(final RingId ring) {
        return new ConfigurationId(ring, null);
    }

    public boolean transitional() {
        return oldRing != null;
    }

    /**
     * Parses a ring id such as {@code 1.2c}.
     *
     * @throws IllegalArgumentException if the text is not a ring id
     */
    static RingId parseRing(final String text) {
        final String[] parts = text.split("\\.", -1);
        if (parts.length != 2) {
            throw new IllegalArgumentException("no ring id: " + text);
        }
        return new RingId(Integer.parseUnsignedInt(parts[0]), Long.parseUnsignedLong(parts[1], 16));
    }

    /** Formats a ring id such as {@code 1.2c}. */
    public static String text(final RingId ring) {
        return Integer.toUnsignedString(ring.representative()) + '.' + Long.toHexString(ring.sequence());
    }

    @Override
    public String toString() {
        return transitional() ? "T:" + text(ring) + '/' + text(oldRing) : "R:" + text(ring);
    }
}
