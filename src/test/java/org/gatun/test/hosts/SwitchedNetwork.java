package org.gatun.test.hosts;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;

/**
 * A test network whose user-space switch injects seeded random faults on each directed link. Host indices start at 1.
 * The switch runs on its own thread. Not thread-safe.
 */
public final class SwitchedNetwork extends Network {
    private static final AtomicInteger NEXT_DEVICE = new AtomicInteger();
    private static final int QUEUE_FRAMES = 8192;

    private final FaultSwitch fabric;

    public SwitchedNetwork(final int hostCount, final long seed) {
        super(hostCount);
        final List<TapDevice> devices = new ArrayList<>();
        final List<String> lines = new ArrayList<>();
        for (final Host host : hosts()) {
            final String device =
                    "gt" + ProcessHandle.current().pid() % 1_000_000 + "x" + NEXT_DEVICE.incrementAndGet();
            devices.add(TapDevice.open(device));
            lines.add("link set " + device + " txqueuelen " + QUEUE_FRAMES);
            lines.add("link set " + device + " netns " + host.namespace() + " name eth0");
        }
        CommandRunner.ip(lines);
        fabric = new FaultSwitch(devices, seed);
        fabric.start();
        configureHosts();
    }

    /** Changes the faults of all links. */
    public void setFaults(final UnaryOperator<LinkFaults> change) {
        for (final Host from : hosts()) {
            for (final Host to : hosts()) {
                setFaults(from.index(), to.index(), change);
            }
        }
    }

    /** Changes the faults of the link from one host to another. The reverse direction is not affected. */
    public void setFaults(final int from, final int to, final UnaryOperator<LinkFaults> change) {
        final FaultLink link = fabric.link(from - 1, to - 1);
        link.setFaults(change.apply(link.faults()));
    }

    /** Removes all faults, cuts and partitions. Frames that are already delayed still arrive. */
    public void heal() {
        setFaults(faults -> LinkFaults.NONE);
    }

    /**
     * Cuts the links between groups and restores the links within each group. A host that is in no group is isolated.
     */
    public void partition(final List<List<Integer>> groups) {
        for (final Host from : hosts()) {
            for (final Host to : hosts()) {
                final boolean together =
                        groups.stream().anyMatch(g -> g.contains(from.index()) && g.contains(to.index()));
                setFaults(from.index(), to.index(), faults -> faults.withCut(!together && from.index() != to.index()));
            }
        }
    }

    /** Sets the MTU of the interfaces and makes the links drop larger packets. */
    @Override
    public void setMtu(final int mtu) {
        super.setMtu(mtu);
        setFaults(faults -> faults.withMtu(mtu));
    }

    /** Starts to capture datagrams in memory, and ends the previous capture. */
    public DatagramCapture startCapture() {
        final DatagramCapture capture = new DatagramCapture();
        fabric.setCapture(capture);
        return capture;
    }

    public void stopCapture() {
        fabric.setCapture(null);
    }

    /**
     * Delivers a datagram with a spoofed source address, bypassing faults and the capture. The kernel drops it if the
     * socket's receive buffer is full. Thread-safe.
     *
     * @throws IllegalStateException if the destination's interface is down
     */
    public void inject(final Datagram datagram) {
        if (!fabric.inject(datagram.to() - 1, datagram.toFrame(host(datagram.from()), host(datagram.to())))) {
            throw new IllegalStateException("the interface is down: host=" + datagram.to());
        }
    }

    public FaultLinkCounters counters(final int from, final int to) {
        return fabric.link(from - 1, to - 1).counters();
    }

    /** Throws an exception if the switch thread has died, which invalidates the test's results. */
    @Override
    public void check() {
        if (fabric.failure() != null) {
            throw new IllegalStateException("the switch stopped", fabric.failure());
        }
    }

    @Override
    public void close() {
        fabric.close();
        super.close();
    }
}
