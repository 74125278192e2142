package org.gatun.tools.demo;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.gatun.client.Cpg;
import org.gatun.client.CpgListener;
import org.gatun.client.CpgMember;
import org.gatun.client.CsException;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.api.IpcEndpoint;

/**
 * A member of the demo's process group, connected to one node. It prints configuration changes and records deliveries
 * on its own dispatch thread. Queries are thread-safe, but only one thread may send at a time.
 *
 * <p>A message consists of two 4-byte ints: the round and the sender's sequence number.
 */
final class DemoGroupMember implements CpgListener, AutoCloseable {
    private static final String GROUP = "gatun-demo";
    private static final int MESSAGE_BYTES = 8;
    private static final int DISPATCH_MS = 100;

    private final int nodeId;
    private final DemoConsole console;
    private final Cpg cpg;
    private final Thread dispatcher;
    private final Arena arena = Arena.ofShared();
    private final MemorySegment outgoing = arena.allocate(MESSAGE_BYTES, 8);
    private final List<Delivery> deliveries = new ArrayList<>();
    private List<Integer> groupNodes = List.of();
    private List<Integer> ringNodes = List.of();
    private volatile boolean closing;

    /** A delivered message. */
    record Delivery(int round, int fromNode, int number) {
        @Override
        public String toString() {
            return fromNode + "/" + number;
        }
    }

    private DemoGroupMember(final int nodeId, final IpcEndpoint endpoint, final DemoConsole console)
            throws CsException {
        this.nodeId = nodeId;
        this.console = console;
        cpg = Cpg.open(endpoint, this, true);
        dispatcher = new Thread(this::dispatch, "member-" + nodeId);
        dispatcher.setDaemon(true);
    }

    /** Connects to a node, retrying until it accepts clients, and joins the group. */
    static DemoGroupMember join(final DemoNode node, final DemoConsole console, final Duration timeout)
            throws DemoConsole.FailedException, InterruptedException {
        final IpcEndpoint endpoint = IpcEndpoint.standard().withNames("", node.serviceSuffix());
        final DemoGroupMember[] member = new DemoGroupMember[1];
        final String[] last = {"not tried"};
        DemoConsole.await(
                "node " + node.id() + " accepts clients",
                timeout,
                () -> {
                    try {
                        member[0] = new DemoGroupMember(node.id(), endpoint, console);
                        return true;
                    } catch (final CsException e) {
                        last[0] = e.getMessage();
                        return !node.isRunning();
                    }
                },
                () -> last[0]);
        if (member[0] == null) {
            throw new DemoConsole.FailedException("node " + node.id() + " has exited");
        }
        member[0].joinGroup(timeout);
        return member[0];
    }

    private void joinGroup(final Duration timeout) throws DemoConsole.FailedException, InterruptedException {
        final CsError[] error = new CsError[1];
        DemoConsole.await(
                "node " + nodeId + " accepts the group join",
                timeout,
                () -> {
                    error[0] = cpg.join(GROUP);
                    return error[0] != CsError.TRY_AGAIN;
                },
                () -> "last result: " + error[0]);
        if (error[0] != CsError.OK) {
            throw new DemoConsole.FailedException("node " + nodeId + " rejected the group join: " + error[0]);
        }
        dispatcher.start();
    }

    private void dispatch() {
        while (!closing && cpg.dispatch(Integer.MAX_VALUE, DISPATCH_MS) >= 0) {
            // Dispatch events until the connection closes; the listener methods handle them.
        }
    }

    int nodeId() {
        return nodeId;
    }

    @Override
    public void deliver(
            final int fromNode, final int pid, final MemorySegment message, final long offset, final int length) {
        if (length != MESSAGE_BYTES) {
            return;
        }
        final int round = message.get(ValueLayout.JAVA_INT_UNALIGNED, offset);
        final int number = message.get(ValueLayout.JAVA_INT_UNALIGNED, offset + 4);
        synchronized (deliveries) {
            deliveries.add(new Delivery(round, fromNode, number));
        }
    }

    @Override
    public void configurationChange(
            final List<CpgMember> members, final List<CpgMember> left, final List<CpgMember> joined) {
        final List<Integer> nodes = members.stream().map(CpgMember::nodeId).toList();
        synchronized (deliveries) {
            groupNodes = nodes;
        }
        console.print(
                "  node %d: group is %s%s%s",
                nodeId, nodes, described(", joined ", joined), described(", left ", left));
    }

    private static String described(final String prefix, final List<CpgMember> members) {
        return members.isEmpty()
                ? ""
                : prefix
                        + members.stream()
                                .map(m -> m.nodeId() + " ("
                                        + m.reason()
                                                .name()
                                                .toLowerCase(Locale.ROOT)
                                                .replace('_', ' ') + ")")
                                .collect(Collectors.joining(", "));
    }

    @Override
    public void totemConfigurationChange(final int ringNodeId, final long ringSequence, final int[] nodeIds) {
        final List<Integer> nodes = Arrays.stream(nodeIds).boxed().toList();
        synchronized (deliveries) {
            if (nodes.equals(ringNodes)) {
                return;
            }
            ringNodes = nodes;
        }
        console.print("  node %d: ring %d.%x has nodes %s", nodeId, ringNodeId, ringSequence, nodes);
    }

    /** Returns true if exactly the given nodes have members in the group. */
    boolean sees(final List<Integer> nodes) {
        synchronized (deliveries) {
            return groupNodes.equals(nodes);
        }
    }

    /** Returns the number of delivered messages of a round. */
    long delivered(final int round) {
        return deliveries(round).size();
    }

    /** Returns the delivered messages of a round, in delivery order. */
    List<Delivery> deliveries(final int round) {
        synchronized (deliveries) {
            return deliveries.stream().filter(d -> d.round() == round).toList();
        }
    }

    /**
     * Sends messages numbered 1 to {@code count}.
     *
     * @return OK, or the error that stopped the sending
     */
    CsError send(final int round, final int count) {
        for (int number = 1; number <= count; ) {
            outgoing.set(ValueLayout.JAVA_INT, 0, round);
            outgoing.set(ValueLayout.JAVA_INT, 4, number);
            final CsError error = cpg.multicast(outgoing, 0, MESSAGE_BYTES);
            if (error == CsError.OK) {
                number++;
            } else if (error != CsError.TRY_AGAIN) {
                return error;
            }
            Thread.yield();
        }
        return CsError.OK;
    }

    @Override
    public void close() {
        closing = true;
        try {
            dispatcher.join();
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        cpg.close();
        arena.close();
    }
}
