package org.gatun.replica;

import java.util.function.BooleanSupplier;
import org.gatun.Gatun;
import org.gatun.Replica;
import org.gatun.ReplicaOptions;
import org.gatun.StateMachine;
import org.gatun.spi.ReplicaProvider;

/** Provides replicas that run on a process group. */
public final class GroupReplicaProvider implements ReplicaProvider {
    /** Creates the provider. Only {@link java.util.ServiceLoader} should call this. */
    public GroupReplicaProvider() {}

    @Override
    public Replica start(
            final Gatun gatun,
            final BooleanSupplier isInListener,
            final String name,
            final StateMachine machine,
            final ReplicaOptions options,
            final Runnable onClose) {
        return new GroupReplica(name, machine, options, isInListener, onClose).start(gatun);
    }
}
