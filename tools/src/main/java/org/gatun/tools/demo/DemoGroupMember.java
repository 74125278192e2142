package org.gatun.tools.demo;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.gatun.Gatun;
import org.gatun.Group;
import org.gatun.GroupListener;
import org.gatun.Member;
import org.gatun.View;
import org.gatun.client.CpgReason;

/**
 * A member of the demo's process group, connected to one node. It prints views and records deliveries. Thread-safe.
 *
 * <p>A message consists of two 4-byte ints: the round and the sender's sequence number.
 */
final class DemoGroupMember implements GroupListener, AutoCloseable {
    private final int nodeId;
    private final DemoConsole console;
    private final List<Delivery> deliveries = new ArrayList<>();
    private final Gatun gatun;
    private final Group group;

    record Delivery(int round, int fromNode, int number) {
        @Override
        public String toString() {
            return fromNode + "/" + number;
        }
    }

    /** Connects to a node as soon as it accepts clients, and joins the group. */
    DemoGroupMember(final DemoNode node, final DemoConsole console) {
        nodeId = node.id();
        this.console = console;
        gatun = node.client().connect();
        group = gatun.join("gatun-demo", this);
    }

    int nodeId() {
        return nodeId;
    }

    @Override
    public synchronized void onMessage(final Member from, final ByteBuffer message) {
        deliveries.add(new Delivery(message.getInt(), from.nodeId(), message.getInt()));
    }

    @Override
    public void onView(final View view) {
        console.print(
                "  node %d: group is %s%s%s",
                nodeId,
                nodeIds(view),
                changes(", joined ", view.joined(), view),
                changes(", left ", view.left(), view));
    }

    private static List<Integer> nodeIds(final View view) {
        return view.members().stream().map(Member::nodeId).toList();
    }

    private static String changes(final String prefix, final List<Member> members, final View view) {
        final String changes = members.stream()
                .map(member -> member.nodeId() + " (" + view.reasons().getOrDefault(member, CpgReason.UNDEFINED) + ")")
                .collect(Collectors.joining(", "));
        return members.isEmpty()
                ? ""
                : prefix + changes.toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    /** Returns true if exactly the given nodes have members in the group. */
    boolean sees(final List<Integer> nodes) {
        return nodeIds(group.view()).equals(nodes);
    }

    /** Returns the delivered messages of a round, in delivery order. */
    synchronized List<Delivery> deliveries(final int round) {
        return deliveries.stream().filter(d -> d.round() == round).toList();
    }

    /** Sends messages numbered 1 to {@code count}, and yields after each so that those of the nodes interleave. */
    void send(final int round, final int count) {
        for (int number = 1; number <= count; number++) {
            group.send(ByteBuffer.allocate(2 * Integer.BYTES)
                    .putInt(round)
                    .putInt(number)
                    .flip());
            Thread.yield();
        }
    }

    @Override
    public void close() {
        gatun.close();
    }
}
