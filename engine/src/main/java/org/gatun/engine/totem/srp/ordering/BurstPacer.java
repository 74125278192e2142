package org.gatun.engine.totem.srp.ordering;

/**
 * Schedules the bursts of a token visit that is longer than a switch queue (RFC 9002, 7.7). With one burst per visit, the
 * bottleneck link is idle from the end of the burst until the token returns.
 *
 * <p>The token follows the data through the bottleneck, so the time by which a visit lengthens the rotation is a sample
 * of the delivery rate. The next burst is due when the queue has drained to a quarter of its size at that rate, and it
 * has half that size. A rate that is too low corrects itself, because the last burst drains faster than expected. A
 * loss discards the estimate, and the next visit has one burst.
 *
 * <p>Does not allocate. Not thread-safe.
 */
final class BurstPacer {
    /** Returned by {@link #delayNs} if the visit must end. */
    static final long END_OF_VISIT = -1;

    /** The last two samples of the time per byte, or 0. The lower one counts, because one may include a pause. */
    private double nsPerByte;

    private double previousNsPerByte;
    private long beganNs;
    private long visitBytes;

    /**
     * Begins a visit, and takes a sample from the previous one.
     *
     * @param addedNs the time by which the previous visit lengthened the rotation, or at most 0 if that is unknown
     */
    void begin(final long addedNs, final long nowNs) {
        if (addedNs > 0 && visitBytes > 0) {
            previousNsPerByte = nsPerByte;
            nsPerByte = (double) addedNs / visitBytes;
        }
        beganNs = nowNs;
        visitBytes = 0;
    }

    void onSent(final int bytes) {
        visitBytes += bytes;
    }

    /** Discards the estimate and the pending sample. */
    void reset() {
        nsPerByte = 0;
        previousNsPerByte = 0;
        visitBytes = 0;
    }

    /** Returns the size in bytes of each burst after the first. */
    static int burstBytes(final int queueBytes) {
        return queueBytes / 2;
    }

    /**
     * Returns the nanoseconds until the next burst is due, or {@link #END_OF_VISIT}.
     *
     * @param queueBytes the largest burst that the queue is believed to pass
     * @param maxVisitNs the time from the start of the visit within which all its bursts must have drained
     */
    long delayNs(final int queueBytes, final long maxVisitNs, final long nowNs) {
        final double estimate = Math.min(nsPerByte, previousNsPerByte);
        final long elapsedNs = nowNs - beganNs;
        final long dueNs = Math.max(elapsedNs, (long) (estimate * (visitBytes - queueBytes / 4.0)));
        return estimate > 0 && dueNs + estimate * burstBytes(queueBytes) <= maxVisitNs
                ? dueNs - elapsedNs
                : END_OF_VISIT;
    }
}
