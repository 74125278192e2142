package org.gatun.sim.evs;

/**
 * The identity of a configuration. A regular configuration is identified by its ring id. A transitional one is
 * identified by the new and the old ring, which distinguishes those that lead into the same merge. The text forms are
 * {@code R:1.2c} and {@code T:1.2c/2.28}, with the representative in decimal and the sequence in hexadecimal, as in the
 * logs.
 *
 * @param rep the ring's representative; that of the new ring for a transitional configuration
 * @param seq the ring's sequence number
 * @param oldRep the old ring's representative, or 0 for a regular configuration
 * @param oldSeq the old ring's sequence number, or 0 for a regular configuration
 */
public record ConfigurationId(boolean transitional, int rep, long seq, int oldRep, long oldSeq) {
    public static ConfigurationId regular(final int rep, final long seq) {
        return new ConfigurationId(false, rep, seq, 0, 0);
    }

    /** Returns the id of the transitional configuration from one ring to another. */
    public static ConfigurationId transitional(final int rep, final long seq, final int oldRep, final long oldSeq) {
        return new ConfigurationId(true, rep, seq, oldRep, oldSeq);
    }

    /** Returns this id if it is regular, otherwise that of the preceding regular configuration. */
    public ConfigurationId regularOf() {
        return transitional ? regular(oldRep, oldSeq) : this;
    }

    /**
     * Parses a ring id such as {@code 1.2c} as a regular configuration.
     *
     * @throws IllegalArgumentException if the text is not a ring id
     */
    static ConfigurationId parseRing(final String text) {
        final String[] parts = text.split("\\.", -1);
        if (parts.length != 2) {
            throw new IllegalArgumentException("no ring id: " + text);
        }
        return regular(Integer.parseUnsignedInt(parts[0]), Long.parseUnsignedLong(parts[1], 16));
    }

    private static String ring(final int rep, final long seq) {
        return Integer.toUnsignedString(rep) + '.' + Long.toHexString(seq);
    }

    @Override
    public String toString() {
        return transitional ? "T:" + ring(rep, seq) + '/' + ring(oldRep, oldSeq) : "R:" + ring(rep, seq);
    }
}
