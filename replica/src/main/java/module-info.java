/** Replicated state machines: the implementation of {@code Gatun.replicate}, on top of the public client API. */
module org.gatun.replica {
    requires org.gatun.client;

    provides org.gatun.spi.ReplicaProvider with
            org.gatun.replica.GroupReplicaProvider;
}
