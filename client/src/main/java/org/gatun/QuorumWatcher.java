package org.gatun;

/**
 * Receives quorum changes. Threading and exception handling are as for {@link GroupListener}. These events are not
 * ordered relative to group events, so do leader election in the group's listener, not here.
 */
@FunctionalInterface
public interface QuorumWatcher {
    /** Called with the new quorum state. While the engine is down, the state is not quorate and has no nodes. */
    void onQuorum(QuorumState state);
}
