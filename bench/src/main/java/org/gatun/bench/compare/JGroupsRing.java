package org.gatun.bench.compare;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.gatun.bench.jgroups.JGroupsMember;
import org.gatun.test.hosts.Host;
import org.gatun.test.hosts.Network;

/** A ring of Java processes that embed JGroups, on the same kind of hosts as the engines. */
final class JGroupsRing implements MeasuredRing {
    private final Network network;
    private final int sender;
    private final List<String> jvmOptions;
    private final List<LoadProcess> members = new ArrayList<>();

    JGroupsRing(final Network network, final int sender, final List<String> jvmOptions) {
        this.network = network;
        this.sender = sender;
        this.jvmOptions = jvmOptions;
    }

    @Override
    public void start() {
        network.hosts().forEach(host -> members.add(new LoadProcess(host, command(host))));
        members.forEach(LoadProcess::awaitReady);
    }

    private List<String> command(final Host host) {
        final int nodes = network.hosts().size();
        // Like an engine, each node has its own session, and so its own share of CPU time.
        final List<String> command = new ArrayList<>(List.of(
                "setsid",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "-Djava.net.preferIPv4Stack=true",
                "-Djgroups.bind_addr=" + host.ipv4(),
                "-cp",
                System.getProperty("java.class.path")));
        command.addAll(jvmOptions);
        command.addAll(List.of(JGroupsMember.class.getName(), Integer.toString(nodes), Integer.toString(host.index())));
        if (host.index() == MeasuredRing.echo(sender, nodes)) {
            command.add("echo");
        }
        return command;
    }

    @Override
    public void join() {
        // The processes join on startup.
    }

    @Override
    public LoadProcess run(final int nodeId, final String group, final Load load) {
        return members.get(nodeId - 1)
                .request(load.mode() + " " + load.bytes() + " " + load.warmS() + " " + load.seconds() + " "
                        + load.pauseUs());
    }

    @Override
    public List<Long> memberships() {
        return members.stream()
                .map(member -> Long.valueOf(member.request("views").result()))
                .toList();
    }

    @Override
    public LongStream pids() {
        return members.stream().mapToLong(LoadProcess::pid);
    }

    @Override
    public void close() {
        members.forEach(LoadProcess::close);
        try (network) {
            network.check();
        }
    }
}
