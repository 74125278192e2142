/** Replicated state machines: the implementation of {@code Gatun.replicate}, on top of the public client API. */
module org.gatun.replica {
    requires transitive org.gatun.client;
    requires static micrometer.core;
    requires static rocksdbjni;

    exports org.gatun.replica;

    provides org.gatun.spi.ReplicaProvider with
            org.gatun.replica.host.GroupReplicaProvider;
}
