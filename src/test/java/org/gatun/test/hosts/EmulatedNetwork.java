package org.gatun.test.hosts;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * An IPv4 test network with delay, loss, a line rate and finite queues, for measurements. Its switch is
 * {@code netswitch.c}, which runs at real-time priority. Not thread-safe.
 */
public final class EmulatedNetwork extends Network {
    private final String switchNamespace = Namespaces.newName("sw");
    private final Process process;

    /**
     * The properties of each egress port of the switch.
     *
     * @param delayMs the one-way delay
     * @param lossPercent the probability that a frame is dropped
     * @param mbit the line rate in Mbit/s
     */
    public record Link(double delayMs, double lossPercent, double mbit, double queueKib) {
        /** Validates the ranges. */
        public Link {
            if (!(delayMs >= 0 && lossPercent >= 0 && lossPercent < 100 && mbit > 0 && queueKib >= 0)) {
                throw new IllegalArgumentException("out of range: delay=" + delayMs + ", loss=" + lossPercent
                        + ", rate=" + mbit + ", queue=" + queueKib);
            }
        }
    }

    /**
     * Creates the hosts and starts the switch.
     *
     * @param program the compiled {@code netswitch.c}
     */
    public EmulatedNetwork(final int hostCount, final Link link, final Path program) {
        super(hostCount);
        Namespaces.add(switchNamespace);
        final List<String> lines = new ArrayList<>();
        for (final Host host : hosts()) {
            final String port = BridgedNetwork.port(host);
            // Without segmentation offload, each frame is queued or lost separately, as on a cable.
            lines.add("link add " + port + " up type veth peer name eth0 gso_max_segs 1 netns " + host.namespace());
        }
        CommandRunner.run(List.of("ip", "-n", switchNamespace, "-batch", "-"), String.join("\n", lines) + "\n")
                .orThrow();
        configureHosts();
        final List<String> command = Stream.<Object>of(
                        "chrt", "-f", 50, program, hostCount, link.delayMs, link.lossPercent, link.mbit, link.queueKib)
                .map(Object::toString)
                .toList();
        try {
            process = new ProcessBuilder(new Host(0, switchNamespace).onHost(command))
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
            if (process.inputReader().readLine() == null) {
                throw new IllegalStateException("the switch failed to start");
            }
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void check() {
        if (!process.isAlive()) {
            throw new IllegalStateException("the switch has exited: status=" + process.exitValue());
        }
    }

    @Override
    public void close() {
        Namespaces.remove(switchNamespace);
        super.close();
    }
}
