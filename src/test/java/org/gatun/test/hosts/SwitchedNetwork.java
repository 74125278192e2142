package org.gatun.test.hosts;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * A test network whose switch, {@code netswitch.c}, injects seeded random faults on each directed link and limits the
 * line rate of each port. Faults apply to single frames where they leave the switch, so the sender gets no error, and a
 * multicast is affected for each receiver separately. Host indices start at 1.
 *
 * <p>Thread-safe, except for {@link #close}. All methods throw {@link IllegalStateException} if the switch has exited.
 */
public final class SwitchedNetwork extends Network {
    private static final List<Integer> FAMILIES = List.of(LinkFaults.IPV4, LinkFaults.IPV6);

    private final String switchNamespace = Namespaces.newName("sw");
    private final Process process;
    private final BufferedReader replies;
    private final Map<Link, LinkFaults> faults = new HashMap<>();
    private final List<DatagramCapture> captures = new ArrayList<>();
    private int mtu = 1500;
    private int packetId;

    private record Link(int from, int to, int etherType) {}

    /**
     * Creates the hosts and starts the switch.
     *
     * @param program the compiled {@code netswitch.c}
     */
    public SwitchedNetwork(final int hostCount, final long seed, final Path program) {
        super(hostCount);
        Namespaces.add(switchNamespace);
        final Host onSwitch = new Host(0, switchNamespace);
        // The ports must send nothing of their own.
        onSwitch.run("sysctl", "-qw", "net.ipv6.conf.default.disable_ipv6=1").orThrow();
        final StringBuilder lines = new StringBuilder();
        for (final Host host : hosts()) {
            // Without segmentation offload, each frame is queued or lost separately, as on a cable.
            lines.append("link add %s up mtu 65535 type veth peer name eth0 mtu %s gso_max_segs 1 netns %s\n"
                    .formatted(BridgedNetwork.port(host), mtu, host.namespace()));
        }
        CommandRunner.run(List.of("ip", "-n", switchNamespace, "-batch", "-"), lines.toString())
                .orThrow();
        configureHosts();
        try {
            process = new ProcessBuilder(onSwitch.onHost(
                            List.of(program.toString(), Integer.toString(hostCount), Long.toUnsignedString(seed))))
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
            replies = process.inputReader();
            if (replies.readLine() == null) {
                throw new IllegalStateException("the switch failed to start");
            }
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Changes the faults of all links. */
    public synchronized void setFaults(final UnaryOperator<LinkFaults> change) {
        for (final Host from : hosts()) {
            for (final Host to : hosts()) {
                setFaults(from.index(), to.index(), change);
            }
        }
    }

    /** Changes the faults of the link from one host to another. The reverse direction is not affected. */
    public synchronized void setFaults(final int from, final int to, final UnaryOperator<LinkFaults> change) {
        final Link link = new Link(from, to, LinkFaults.ANY);
        final LinkFaults next = change.apply(faults.getOrDefault(link, LinkFaults.NONE));
        faults.put(link, next);
        FAMILIES.forEach(family -> setFaults(from, to, family, _ -> next.appliesTo(family) ? next : LinkFaults.NONE));
    }

    /**
     * Changes the faults of a link for one IP version, until {@link #setFaults(int, int, UnaryOperator)} replaces them.
     *
     * @param etherType {@link LinkFaults#IPV4} or {@link LinkFaults#IPV6}
     */
    public synchronized void setFaults(
            final int from, final int to, final int etherType, final UnaryOperator<LinkFaults> change) {
        final Link link = new Link(from, to, etherType);
        final LinkFaults next = change.apply(faults.getOrDefault(link, LinkFaults.NONE));
        faults.put(link, next);
        command("link " + from + " " + to + (etherType == LinkFaults.IPV6 ? " 1 " : " 0 ") + next.arguments());
    }

    /** Limits the line from the switch to a host. Frames that are already queued leave at the new rate. */
    public void setPort(final int host, final SwitchPort port) {
        command("port %s %s %s %s %s %s"
                .formatted(
                        host,
                        port.mbit(),
                        port.queueBytes(),
                        port.burstBytes(),
                        port.overheadBytes(),
                        port.minFrameBytes()));
    }

    /** Removes all faults of the links, including partitions. Frames that are already delayed still arrive. */
    public void heal() {
        setFaults(_ -> LinkFaults.NONE);
    }

    /**
     * Cuts the links between groups and restores the links within each group. A host that is in no group is isolated.
     */
    public synchronized void partition(final List<List<Integer>> groups) {
        for (final Host from : hosts()) {
            for (final Host to : hosts()) {
                final boolean together =
                        groups.stream().anyMatch(g -> g.contains(from.index()) && g.contains(to.index()));
                setFaults(from.index(), to.index(), link -> link.withCut(!together));
            }
        }
    }

    /** Sets the MTU of the interfaces and makes the links drop larger packets. */
    @Override
    public synchronized void setMtu(final int bytes) {
        super.setMtu(bytes);
        mtu = bytes;
        setFaults(link -> link.withMtuBlackHole(bytes));
    }

    /** Starts to capture datagrams, and ends the previous capture. A capture can be read until the network closes. */
    public synchronized DatagramCapture startCapture() {
        try {
            final Path file = Files.createTempFile("gatun-capture", null);
            try {
                captures.add(new DatagramCapture(FileChannel.open(file)));
                command("capture " + file);
            } finally {
                Files.delete(file);
            }
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
        return captures.getLast();
    }

    public void stopCapture() {
        command("capture");
    }

    /**
     * Delivers a datagram with a spoofed source address, bypassing faults and the capture. The kernel drops it if the
     * socket's receive buffer is full.
     *
     * @throws IllegalStateException if the destination's interface rejects it
     */
    public synchronized void inject(final Datagram datagram) {
        for (final byte[] frame : datagram.toFrames(host(datagram.from()), host(datagram.to()), mtu, ++packetId)) {
            command("inject " + datagram.to() + " " + frame.length, frame);
        }
    }

    private synchronized void command(final String line, final byte... data) {
        try {
            final OutputStream commands = process.getOutputStream();
            commands.write((line + "\n").getBytes(StandardCharsets.UTF_8));
            commands.write(data);
            commands.flush();
            if (!"ok".equals(replies.readLine())) {
                throw new IllegalStateException("the switch failed: " + line);
            }
        } catch (final IOException e) {
            throw new IllegalStateException("the switch failed: " + line, e);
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
        super.close();
        Namespaces.remove(switchNamespace);
        captures.forEach(DatagramCapture::close);
    }
}
