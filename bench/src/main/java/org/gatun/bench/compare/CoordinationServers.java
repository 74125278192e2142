package org.gatun.bench.compare;

import static org.gatun.bench.coordination.CoordinationMember.CLIENT_HOST;
import static org.gatun.bench.coordination.CoordinationMember.CLIENT_PORT;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;
import org.gatun.test.hosts.Host;

/** Starts the servers of ZooKeeper and etcd. Both sync their logs by default, and neither encrypts. */
final class CoordinationServers {
    private CoordinationServers() {}

    /** Starts a server with the timers of the distribution's {@code zoo_sample.cfg}, which limit a session to 40 s. */
    static DrivenProcess zooKeeper(
            final Host host, final List<Host> all, final Path directory, final List<String> jvmOptions) {
        final List<String> lines = new ArrayList<>(List.of(
                "tickTime=2000",
                "initLimit=10",
                "syncLimit=5",
                "dataDir=" + directory,
                "clientPort=" + CLIENT_PORT,
                "admin.enableServer=false"));
        all.forEach(peer -> lines.add("server." + peer.index() + "=" + peer.ipv4() + ":2888:3888"));
        final Path configuration = directory.resolve("zoo.cfg");
        try {
            Files.createDirectories(directory);
            Files.writeString(directory.resolve("myid"), Integer.toString(host.index()));
            Files.write(configuration, lines);
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
        return DrivenProcess.java(host, jvmOptions, QuorumPeerMain.class, List.of(configuration.toString()));
    }

    /** Starts a server with the default timers. */
    static DrivenProcess etcd(final Host host, final List<Host> all, final Path directory, final String program) {
        final String clientUrl = "http://" + CLIENT_HOST + ":" + CLIENT_PORT;
        final String peers =
                all.stream().map(peer -> peer.index() + "=" + peerUrl(peer)).collect(Collectors.joining(","));
        return new DrivenProcess(
                host,
                List.of(
                        "setsid",
                        program,
                        "--name=" + host.index(),
                        "--data-dir=" + directory,
                        "--listen-client-urls=" + clientUrl,
                        "--advertise-client-urls=" + clientUrl,
                        "--listen-peer-urls=" + peerUrl(host),
                        "--initial-advertise-peer-urls=" + peerUrl(host),
                        "--initial-cluster=" + peers));
    }

    private static String peerUrl(final Host host) {
        return "http://" + host.ipv4() + ":2380";
    }
}
