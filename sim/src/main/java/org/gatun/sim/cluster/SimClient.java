package org.gatun.sim.cluster;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.gatun.engine.service.cpg.CpgService;
import org.gatun.engine.totem.RingId;
import org.gatun.ipc.message.CpgMessages;
import org.gatun.ipc.message.Marshal;
import org.gatun.sim.evs.ProcessId;
import org.gatun.sim.evs.ProcessId.Change;
import org.gatun.sim.evs.ProcessTrace;
import org.gatun.sim.plan.FaultKind;

/**
 * A simulated CPG client that joins one group, sends numbered messages with a bounded number in flight, and records its
 * events in a trace.
 */
final class SimClient extends SimConnection {
    private static final int HEADER_LENGTH = 12;

    final ProcessTrace trace;

    private final int pid;
    private final String group;
    private final boolean safe;
    private final MemorySegment request;
    private boolean member;
    private boolean disconnected;
    private int sent;
    private int returned;

    /**
     * Creates a client that is not connected yet.
     *
     * @param length the maximum message length, in bytes
     */
    SimClient(final SimHost host, final int pid, final String group, final boolean safe, final int length) {
        super(host, CpgService.ID, APPLICATION_PID);
        this.pid = pid;
        this.safe = safe;
        this.group = group;
        trace = host.cluster.trace().process(new ProcessId(host.id, pid));
        request = Arena.ofAuto().allocate(CpgMessages.JOIN_LENGTH + CpgMessages.MULTICAST_DATA + length, 8);
    }

    /**
     * Connects and requests to join the group.
     *
     * @return false if the engine does not accept the connection or the join yet
     */
    boolean join() {
        if (!connect()) {
            return false;
        }
        CpgMessages.putJoin(
                request,
                0,
                group.getBytes(StandardCharsets.US_ASCII),
                pid,
                CpgMessages.FLAG_INITIAL_TOTEM_CONFIGURATION);
        if (!send(request.asSlice(0, CpgMessages.JOIN_LENGTH))) {
            return false;
        }
        trace.join(group);
        return true;
    }

    boolean isMember() {
        return member;
    }

    /** Returns the number of this client's messages that have not been delivered back to it yet. */
    int inFlight() {
        return sent - returned;
    }

    void multicast(final int length, final boolean synchronising) {
        final int size = Math.max(HEADER_LENGTH, length);
        CpgMessages.putMulticastHead(request, 0, size);
        CpgMessages.putGuarantee(request, 0, safe ? CpgMessages.GUARANTEE_SAFE : CpgMessages.GUARANTEE_AGREED);
        final MemorySegment message = request.asSlice(CpgMessages.MULTICAST_DATA, size);
        message.fill((byte) sent).copyFrom(MemorySegment.ofArray(new int[] {host.id, pid, sent}));
        trace.accepted(group, sent, hash(message), synchronising);
        sent++;
        send(request.asSlice(0, CpgMessages.MULTICAST_DATA + size));
    }

    void refused(final boolean synchronising) {
        trace.refused(group, synchronising);
    }

    /** Disconnects, either after leaving the group or abruptly as in a crash. */
    void exit(final boolean gracefully) {
        disconnected = true;
        if (gracefully) {
            trace.leave(group);
            CpgMessages.putLeave(request, 0, group.getBytes(StandardCharsets.US_ASCII), pid);
            send(request.asSlice(0, CpgMessages.LEAVE_LENGTH));
        } else {
            trace.end();
        }
        disconnect();
    }

    @Override
    void onEvent(final MemorySegment event, final MemorySegment body) {
        if (disconnected) {
            return;
        }
        switch (Marshal.getInt(event, 0)) {
            case CpgMessages.CONFIGURATION_EVENT -> onView(event);
            case CpgMessages.DELIVER_EVENT -> onDeliver(event, body);
            case CpgMessages.TOTEM_CONFIGURATION_EVENT -> onRingChange(event);
            default -> super.onEvent(event, body);
        }
    }

    private void onRingChange(final MemorySegment event) {
        final RingId ring = new RingId(
                Marshal.getInt(event, CpgMessages.TOTEM_RING_NODE_ID),
                Marshal.getLong(event, CpgMessages.TOTEM_RING_SEQUENCE));
        trace.assignViewsTo(ring);
        final int[] nodes =
                ints(event, CpgMessages.TOTEM_COUNT, CpgMessages.TOTEM_NODE_IDS).toArray();
        trace.ringChange(ring, nodes);
        host.clients.read(() -> host.cluster.uniform.onRing(
                trace.id, ring, Arrays.stream(nodes).boxed().toList()));
    }

    private void onView(final MemorySegment event) {
        final int members = Marshal.getInt(event, CpgMessages.CONFIGURATION_MEMBERS);
        final int joined = Marshal.getInt(event, CpgMessages.CONFIGURATION_JOINED);
        final int left = Marshal.getInt(event, CpgMessages.CONFIGURATION_LEFT);
        // In the event, the left list precedes the joined list.
        final List<Change> leftMembers = changes(event, members, left);
        final List<Change> joinedMembers = changes(event, members + left, joined);
        member |= joinedMembers.stream().anyMatch(change -> change.process().equals(trace.id));
        final List<ProcessId> all =
                changes(event, 0, members).stream().map(Change::process).toList();
        trace.view(group, host.engine.configuration().ring(), all, leftMembers, joinedMembers);
        host.clients.read(() -> host.cluster.uniform.onView(trace.id, all));
    }

    private static List<Change> changes(final MemorySegment event, final int first, final int count) {
        final List<Change> changes = new ArrayList<>();
        for (int i = first; i < first + count; i++) {
            final long at = CpgMessages.CONFIGURATION_RECORDS + (long) i * CpgMessages.RECORD_LENGTH;
            final ProcessId id = new ProcessId(CpgMessages.recordNodeId(event, at), CpgMessages.recordPid(event, at));
            changes.add(new Change(id, CpgMessages.recordReason(event, at)));
        }
        return changes;
    }

    private static int hash(final MemorySegment message) {
        return Arrays.hashCode(message.toArray(ValueLayout.JAVA_BYTE));
    }

    private void onDeliver(final MemorySegment event, final MemorySegment body) {
        final ProcessId named = new ProcessId(Marshal.getInt(body, 0), Marshal.getInt(body, 4));
        final long counter = Integer.toUnsignedLong(Marshal.getInt(body, 8));
        final ProcessId from = new ProcessId(
                Marshal.getInt(event, CpgMessages.DELIVER_NODE_ID), Marshal.getInt(event, CpgMessages.DELIVER_PID));
        if (!host.cluster.hasInjected(FaultKind.CORRUPTION) && !from.equals(named)) {
            throw new AssertionError("message of " + named + " is reported as coming from " + from);
        }
        if (from.equals(trace.id)) {
            returned++;
            host.cluster.observer.returned(host.nowNs(), host.id, host.clients.believeInQuorum());
        }
        trace.deliverToClient(group, from, counter, hash(body));
        host.clients.read(() -> host.cluster.uniform.onMessage(
                trace.id, from, counter, host.clients.believeInQuorum(), host.nowNs() / 1_000_000));
    }
}
