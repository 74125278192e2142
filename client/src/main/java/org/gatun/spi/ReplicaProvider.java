package org.gatun.spi;

import org.gatun.Gatun;
import org.gatun.PartitionPolicy;
import org.gatun.Replica;
import org.gatun.StateMachine;

/** Implements {@link Gatun#replicate}. Located with {@link java.util.ServiceLoader}. Thread-safe. */
public interface ReplicaProvider {
    /**
     * Creates a replica, joins its group, and waits until it has the state or knows that none is available.
     *
     * @param dispatcher the event loop of {@code gatun}
     * @param name the name of the state
     * @param onClose called at least once when the replica has left its group
     */
    Replica start(
            Gatun gatun,
            ListenerDispatcher dispatcher,
            String name,
            StateMachine machine,
            PartitionPolicy policy,
            Runnable onClose);
}
