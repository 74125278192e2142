package org.gatun.replica;

import org.gatun.Gatun;
import org.gatun.PartitionPolicy;
import org.gatun.Replica;
import org.gatun.StateMachine;
import org.gatun.spi.ListenerDispatcher;
import org.gatun.spi.ReplicaProvider;

/** Provides replicas that run on a process group. */
public final class GroupReplicaProvider implements ReplicaProvider {
    @Override
    public Replica start(
            final Gatun gatun,
            final ListenerDispatcher dispatcher,
            final String name,
            final StateMachine machine,
            final PartitionPolicy policy,
            final Runnable onClose) {
        return new GroupReplica(dispatcher, machine, policy, onClose).start(gatun, "replica." + name);
    }
}
