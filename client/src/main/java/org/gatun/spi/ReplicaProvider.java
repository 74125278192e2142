package org.gatun.spi;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ServiceLoader;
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

    /**
     * Gives a new state machine the state in the directory of a stopped replica, on the calling thread. That includes the last
     * commands, of which the replica did not know whether they are committed. The directory is not modified.
     *
     * @throws IOException if the directory is unreadable, damaged, in use or that of another replica
     */
    void load(Path directory, String name, StateMachine machine) throws IOException;

    /** Returns the provider, or throws {@link IllegalStateException} if its artifact is missing. */
    static ReplicaProvider find() {
        return ServiceLoader.load(ReplicaProvider.class, ReplicaProvider.class.getClassLoader())
                .findFirst()
                .orElseThrow(() ->
                        new IllegalStateException("replicated state needs org.gatun:gatun-replica, which is missing"));
    }
}
