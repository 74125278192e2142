package org.gatun.test.engines;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Known bugs that crash C corosync 3.1.7, recognized from its log. docs/FINDINGS.md explains them. */
public enum KnownCorosyncCrash {
    /**
     * With the multicast transport, a join message for the ring under recovery arrives while a token is being
     * processed.
     */
    JOIN_DURING_FLUSH(
            "Discarding JOIN message during flush",
            "orf_token_rtr: Assertion `range < QUEUE_RTR_ITEMS_SIZE_MAX' failed");

    /** The value of {@link EngineUnderTest#exitStatus} after SIGABRT. */
    private static final int ABORTED = 128 + 6;

    private final List<String> signature;

    /**
     * Defines a bug by its log signature.
     *
     * @param signature substrings that the log of the last run contains, in this order
     */
    KnownCorosyncCrash(final String... signature) {
        this.signature = List.of(signature);
    }

    /**
     * Returns the bug that crashed an engine's last run, or empty if the engine is running, is Gatun, or exited for
     * another reason.
     */
    public static Optional<KnownCorosyncCrash> thatCrashed(final EngineUnderTest engine) {
        return engine.kind() != EngineKind.COROSYNC || engine.isRunning()
                ? Optional.empty()
                : in(engine.exitStatus(), engine.logOfLastRun());
    }

    static Optional<KnownCorosyncCrash> in(final int exitStatus, final List<String> log) {
        return exitStatus != ABORTED
                ? Optional.empty()
                : Arrays.stream(values()).filter(bug -> bug.isIn(log)).findFirst();
    }

    private boolean isIn(final List<String> log) {
        int found = 0;
        for (final String line : log) {
            if (found < signature.size() && line.contains(signature.get(found))) {
                found++;
            }
        }
        return found == signature.size();
    }
}
