package org.gatun.bench.compare;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.gatun.test.engines.CPrograms;
import org.gatun.test.hosts.CheckoutPaths;
import org.gatun.test.hosts.Host;
import org.gatun.test.hosts.Network;

/** A ring of {@code udporder.c} processes, driven by {@code udpload.c}. */
final class MinimalRing implements MeasuredRing {
    private final Path daemon = build("udporder.c");
    private final Path client = build("udpload.c");
    private final Network network;
    private final List<DrivenProcess> daemons = new ArrayList<>();
    private final List<DrivenProcess> programs = new ArrayList<>();

    MinimalRing(final Network network) {
        this.network = network;
    }

    private static Path build(final String source) {
        return CPrograms.buildLibcpgProgram(
                CheckoutPaths.root().resolve("bench/src/main/c").resolve(source));
    }

    @Override
    public void start() {
        for (final Host host : network.hosts()) {
            // Like an engine, each has its own session, and so its own share of CPU time.
            final List<String> command = new ArrayList<>(List.of("setsid", daemon.toString(), "" + host.index()));
            network.hosts().forEach(peer -> command.add(peer.ipv4()));
            daemons.add(new DrivenProcess(host, command).awaitReady());
        }
    }

    @Override
    public DrivenProcess run(final int nodeId, final String group, final Load load) {
        final List<String> command = Stream.of(
                        client,
                        load.mode(),
                        group,
                        load.bytes(),
                        load.warmS(),
                        load.seconds(),
                        load.pauseUs(),
                        daemons.size())
                .map(Object::toString)
                .toList();
        programs.add(new DrivenProcess(network.host(nodeId), command));
        return programs.getLast();
    }

    @Override
    public void stopLoads() {
        programs.forEach(DrivenProcess::close);
        programs.clear();
    }

    @Override
    public List<Long> memberships() {
        return Collections.nCopies(daemons.size(), 1L);
    }

    @Override
    public LongStream pids() {
        return daemons.stream().mapToLong(DrivenProcess::pid);
    }

    @Override
    public void close() {
        stopLoads();
        daemons.forEach(DrivenProcess::close);
        try (network) {
            network.check();
        }
    }
}
