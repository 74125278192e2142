package org.gatun.bench.compare;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.gatun.bench.jgroups.JGroupsMember;
import org.gatun.test.hosts.Host;
import org.gatun.test.hosts.Network;

/** A ring of Java processes that embed JGroups, on the same kind of hosts as the engines. */
final class JGroupsRing implements MeasuredRing {
    private final Network network;
    private final List<String> jvmOptions;
    private final List<DrivenProcess> members = new ArrayList<>();

    JGroupsRing(final Network network, final List<String> jvmOptions) {
        this.network = network;
        this.jvmOptions = jvmOptions;
    }

    @Override
    public void start() {
        network.hosts()
                .forEach(host ->
                        members.add(DrivenProcess.java(host, jvmOptions, JGroupsMember.class, arguments(host))));
        members.forEach(DrivenProcess::awaitReady);
    }

    private List<String> arguments(final Host host) {
        return List.of(Integer.toString(network.hosts().size()), Integer.toString(host.index()));
    }

    @Override
    public DrivenProcess run(final int nodeId, final String group, final Load load) {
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
        return members.stream().mapToLong(DrivenProcess::pid);
    }

    @Override
    public void close() {
        members.forEach(DrivenProcess::close);
        try (network) {
            network.check();
        }
    }
}
