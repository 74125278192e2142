/**
 * The Java client library, for both Gatun and C corosync. Most applications use {@code org.gatun};
 * {@code org.gatun.client} is the low-level API for latency-critical code.
 */
@SuppressWarnings("module") // The targets of the qualified export are built later.
module org.gatun.client {
    requires org.gatun.natives;
    requires transitive org.gatun.ipc;
    requires static transitive org.jspecify;

    exports org.gatun;
    exports org.gatun.client;
    exports org.gatun.spi to
            org.gatun.coordination,
            org.gatun.embedded,
            org.gatun.replica;

    uses org.gatun.GatunBuilder;
    uses org.gatun.spi.ReplicaProvider;

    provides org.gatun.GatunBuilder with
            org.gatun.impl.DefaultGatunBuilder;
}
