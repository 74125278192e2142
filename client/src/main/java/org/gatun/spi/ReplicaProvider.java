package org.gatun.spi;

import java.util.function.BooleanSupplier;
import org.gatun.Gatun;
import org.gatun.Replica;
import org.gatun.ReplicaOptions;
import org.gatun.StateMachine;

/** Implements {@link Gatun#replicate}. Located with {@link java.util.ServiceLoader}. Thread-safe. */
public interface ReplicaProvider {
    /**
     * Creates a replica, joins its group, and waits until it has the state or knows that none is available.
     *
     * @param gatun a connection for this replica alone, with its own event thread
     * @param gate called before each synced write
     * @param isInListener returns whether the calling thread is running one of the application's listeners
     * @param name the name of the state
     * @param options the settings, in which the policy is present
     * @param onClose called at least once when the replica has left its group
     */
    Replica start(
            Gatun gatun,
            DiskGate gate,
            BooleanSupplier isInListener,
            String name,
            StateMachine machine,
            ReplicaOptions options,
            Runnable onClose);
}
