package org.gatun.client;

import org.jspecify.annotations.Nullable;

/**
 * The SAM recovery policy: what the supervisor does when a started application fails. Immutable.
 *
 * @param isRestart whether the supervisor restarts the application instead of exiting
 * @param isQuorum whether starting waits for quorum, and losing quorum counts as a failure
 * @param isReported whether the application's state is published in cmap under {@code resources.process.PID.}, with the
 *     supervisor's pid
 */
public record SamPolicy(boolean isRestart, boolean isQuorum, boolean isReported) {
    /** The supervisor exits with the application. */
    public static final SamPolicy QUIT =
            new SamPolicy(/* isRestart= */ false, /* isQuorum= */ false, /* isReported= */ false);
    /** The supervisor restarts the application. */
    public static final SamPolicy RESTART =
            new SamPolicy(/* isRestart= */ true, /* isQuorum= */ false, /* isReported= */ false);

    private static final int QUIT_NUMBER = 1;
    private static final int RESTART_NUMBER = 2;
    private static final int QUORUM_FLAG = 8;
    private static final int CMAP_FLAG = 16;

    /** Returns a copy of this policy with {@link #isQuorum} set. */
    public SamPolicy withQuorum() {
        return new SamPolicy(isRestart, /* isQuorum= */ true, isReported);
    }

    /** Returns a copy of this policy with {@link #isReported} set. */
    public SamPolicy withCmap() {
        return new SamPolicy(isRestart, isQuorum, /* isReported= */ true);
    }

    /** Returns the {@code sam_recovery_policy_t} value. */
    public int number() {
        return (isRestart ? RESTART_NUMBER : QUIT_NUMBER) | (isQuorum ? QUORUM_FLAG : 0) | (isReported ? CMAP_FLAG : 0);
    }

    /** Returns the policy for a {@code sam_recovery_policy_t} value, or {@code null} if the value is invalid. */
    public static @Nullable SamPolicy of(final int number) {
        final SamPolicy policy =
                new SamPolicy((number & RESTART_NUMBER) != 0, (number & QUORUM_FLAG) != 0, (number & CMAP_FLAG) != 0);
        return policy.number() == number ? policy : null;
    }
}
