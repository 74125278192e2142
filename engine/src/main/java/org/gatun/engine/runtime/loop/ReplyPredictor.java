package org.gatun.engine.runtime.loop;

/**
 * Predicts whether a local client would send while the token lingers. It is a saturating counter with hysteresis.
 *
 * <p>A miss delays every node by several rotations, and a hit saves one node one rotation. Lingering therefore starts
 * only after a long series of hits. Until then the predictor learns without delaying the token: it counts a hit if a
 * message follows within as many rotations as the token would have lingered. Not thread-safe.
 */
final class ReplyPredictor {
    /** The number of consecutive misses that end lingering. */
    private static final int MAX_MISSES = 4;

    private final int waitRotations;
    private int confidence;
    private boolean likely;
    /** The token visits that remain of the current observation, or 0 if there is none. */
    private int visitsLeft;

    /**
     * Creates a predictor without confidence.
     *
     * @param waitRotations the longest linger in rotations, which is also the weight of a miss
     */
    ReplyPredictor(final int waitRotations) {
        this.waitRotations = waitRotations;
    }

    /** Returns whether the token should linger. */
    boolean isLikely() {
        return likely;
    }

    /** Starts an observation instead of a linger of the given number of rotations, unless one is running. */
    void observe(final int rotations) {
        visitsLeft = visitsLeft == 0 ? rotations : visitsLeft;
    }

    /** Advances the observation. Call it at each token visit, with whether a client has sent since the last. */
    void onVisit(final boolean sent) {
        if (visitsLeft > 0 && (sent || --visitsLeft == 0)) {
            visitsLeft = 0;
            recordOutcome(sent);
        }
    }

    /** Ends a running observation as a miss. */
    void failObservation() {
        if (visitsLeft > 0) {
            visitsLeft = 0;
            recordOutcome(false);
        }
    }

    /** Records whether a client sent in time. */
    void recordOutcome(final boolean hit) {
        final int max = MAX_MISSES * waitRotations;
        confidence = Math.clamp(confidence + (hit ? 1 : -waitRotations), 0, max);
        likely = confidence == max || likely && confidence > 0;
    }
}
