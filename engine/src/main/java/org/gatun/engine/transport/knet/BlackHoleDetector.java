package org.gatun.engine.transport.knet;

/**
 * Checks whether a link has stopped passing datagrams of the size in use although it passes short ones (RFC 8899,
 * section 4.3). Each attempt is a probe of that size, followed by a ping. Not thread-safe.
 *
 * <pre>
 *  state     event                                  next state
 *  IDLE      data was lost                          CHECKING, first attempt
 *  CHECKING  the probe reply                        IDLE
 *  CHECKING  the pong without the probe reply       CHECKING, next attempt
 *  CHECKING  the same for the tenth time in a row   IDLE, and a black hole is reported
 *  CHECKING  data was lost, and no pong has come    CHECKING, the attempt is repeated
 * </pre>
 */
final class BlackHoleDetector {
    /**
     * More than the three of RFC 8899, because checks run just when packets are being lost. Random loss of a third of
     * the round trips passes for a black hole once in 59,000 checks.
     */
    private static final int MAX_PROBES = 10;

    private static final int IDLE = 0;

    /** The size being checked in bytes, or {@link #IDLE}. */
    private int length = IDLE;

    private int losses;
    private long pingNs;
    private int detections;

    /** Starts a check of the given datagram size, or continues it. The caller must then make an attempt. */
    void check(final int datagram) {
        losses = datagram == length ? losses : 0;
        length = datagram;
    }

    /** Returns the size being checked, in bytes. */
    int length() {
        return length;
    }

    /** Records an attempt whose ping has the given timestamp. */
    void onAttempt(final long sentNs) {
        pingNs = sentNs;
    }

    void onProbeReply(final int datagram) {
        if (datagram >= length) {
            cancel();
        }
    }

    void cancel() {
        length = IDLE;
    }

    /** Handles the pong of an attempt, and returns true if it shows that the probe was lost. */
    boolean onPong(final long sentNs) {
        if (length == IDLE || sentNs != pingNs) {
            return false;
        }
        losses++;
        return true;
    }

    /** Ends the check and returns true if enough probes were lost. Otherwise the caller must make another attempt. */
    boolean takeDetection() {
        if (losses < MAX_PROBES) {
            return false;
        }
        detections++;
        cancel();
        return true;
    }

    int detections() {
        return detections;
    }

    void clearStatistics() {
        detections = 0;
    }
}
