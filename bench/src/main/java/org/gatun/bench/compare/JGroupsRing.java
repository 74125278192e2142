package org.gatun.bench.compare;

import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.gatun.bench.jgroups.JGroupsMember;
import org.gatun.test.hosts.Host;
import org.gatun.test.hosts.Network;

/** A ring of Java processes that embed JGroups, on the same kind of hosts as the engines. */
final class JGroupsRing implements MeasuredRing {
    private final Network network;
    private final BenchmarkRingOptions options;
    private final int sender;
    private final List<Member> members = new ArrayList<>();

    /** A member process with its standard input and output. */
    private record Member(Process process, BufferedWriter input, BufferedReader output) {
        void writeLine(final String line) throws IOException {
            input.write(line);
            input.newLine();
            input.flush();
        }

        String readLine() throws IOException {
            final String line = output.readLine();
            if (line == null || line.startsWith("error=")) {
                throw new IllegalStateException("unexpected output from a JGroups node: " + line);
            }
            return line;
        }
    }

    JGroupsRing(final BenchmarkRingOptions options, final int sender) {
        this.options = options;
        this.sender = sender;
        network = options.network().apply(options.nodes());
    }

    @Override
    public void start() {
        try {
            for (final Host host : network.hosts()) {
                final Process process = new ProcessBuilder(host.onHost(command(host)))
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start();
                members.add(new Member(process, process.outputWriter(), process.inputReader()));
            }
            for (final Member member : members) {
                member.readLine();
            }
        } catch (final IOException e) {
            throw new UncheckedIOException("JGroups failed to start", e);
        }
    }

    private List<String> command(final Host host) {
        // Like an engine, each node has its own session, and so its own share of CPU time.
        final List<String> command = new ArrayList<>(List.of("setsid"));
        command.addAll(List.of(options.wrapper(host.index())));
        command.addAll(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "-Djava.net.preferIPv4Stack=true",
                "-Djgroups.bind_addr=" + host.ipv4(),
                "-cp",
                System.getProperty("java.class.path"),
                JGroupsMember.class.getName(),
                Integer.toString(options.nodes()),
                Integer.toString(host.index())));
        if (host.index() == MeasuredRing.echo(sender, options.nodes())) {
            command.add("echo");
        }
        return command;
    }

    @Override
    public void join() {
        // The processes join on startup.
    }

    private Member sender() {
        return members.get(sender - 1);
    }

    @Override
    public Map<String, Double> measure(final BenchmarkWorkload load, final double warmS, final double seconds) {
        try {
            sender().writeLine(load.mode().argument() + " " + load.bytes() + " " + warmS + " " + seconds + " "
                    + load.pause());
            return CpgLoadProcess.numbers(sender().readLine());
        } catch (final IOException e) {
            throw new UncheckedIOException("JGroups has exited", e);
        }
    }

    @Override
    public List<String> runOnAllNodes(
            final String mode, final int bytes, final double warmS, final double seconds, final long intervalUs) {
        return requestAll(mode + " " + bytes + " " + warmS + " " + seconds + " " + intervalUs);
    }

    @Override
    public List<Long> memberships() {
        return requestAll("views").stream().map(Long::valueOf).toList();
    }

    private List<String> requestAll(final String request) {
        try {
            for (final Member member : members) {
                member.writeLine(request);
            }
            final List<String> responses = new ArrayList<>();
            for (final Member member : members) {
                responses.add(member.readLine());
            }
            return responses;
        } catch (final IOException e) {
            throw new UncheckedIOException("JGroups has exited", e);
        }
    }

    @Override
    public void saturate() {
        try {
            for (final Member member : members) {
                if (member != sender()) {
                    member.writeLine("rate 65536 0 3600 0");
                }
            }
        } catch (final IOException e) {
            throw new UncheckedIOException("JGroups has exited", e);
        }
    }

    @Override
    public LongStream pids() {
        return members.stream().mapToLong(member -> member.process().pid());
    }

    @Override
    public void close() {
        members.forEach(member -> member.process().destroyForcibly());
        try (network) {
            network.check();
        }
    }
}
