package org.gatun.coordination;

/**
 * A {@link org.gatun.StateMachine} on the application's own types, with the same rules; see {@link TypedReplica}.
 *
 * @param <C> the type of the commands
 * @param <R> the type of the results
 * @param <S> the type of the snapshots
 */
public interface TypedStateMachine<C, R, S> {
    /** Applies a command deterministically, and returns its result, which must not be {@code null}. */
    R apply(long index, C command);

    /** See {@link org.gatun.StateMachine#onRecovery}. */
    default void onRecovery(final long index) {}

    /** Returns the complete state. It is encoded before the next command, and so needs no copy. */
    S snapshot();

    /** Replaces the state with a snapshot, which the state machine may keep. */
    void restore(S snapshot);
}
