package org.gatun.sim.cluster;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.gatun.engine.service.cpg.CpgService;
import org.gatun.ipc.message.CpgMessages;
import org.gatun.ipc.message.Marshal;
import org.gatun.sim.evs.ConfigurationId;
import org.gatun.sim.evs.MemberIds;
import org.gatun.sim.evs.ProcessTrace;
import org.gatun.sim.plan.FaultKind;

/**
 * A simulated CPG client that joins one group, sends numbered messages with a bounded number in flight, and records its
 * events in a trace.
 */
final class SimClient extends SimSession {
    private static final int HEADER_LENGTH = 12;

    private final ProcessTrace trace;
    private final SimHost host;
    private final int groupNumber;
    private final byte[] group;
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
        super(host.clients, CpgService.ID, pid);
        this.host = host;
        this.safe = safe;
        this.group = group.getBytes(StandardCharsets.US_ASCII);
        trace = host.cluster.trace().client(host.id, pid);
        groupNumber = host.cluster.trace().group(group);
        request = Arena.ofAuto().allocate(CpgMessages.JOIN_LENGTH + CpgMessages.MULTICAST_DATA + length, 8);
    }

    ProcessTrace trace() {
        return trace;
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
        CpgMessages.putJoin(request, 0, group, pid(), CpgMessages.FLAG_INITIAL_TOTEM_CONFIGURATION);
        if (!send(request, CpgMessages.JOIN_LENGTH)) {
            return false;
        }
        trace.join(groupNumber);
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
        final long at = CpgMessages.MULTICAST_DATA;
        request.asSlice(at, size).fill((byte) sent);
        request.set(ValueLayout.JAVA_INT_UNALIGNED, at, host.id);
        request.set(ValueLayout.JAVA_INT_UNALIGNED, at + 4, pid());
        request.set(ValueLayout.JAVA_INT_UNALIGNED, at + 8, sent);
        trace.accepted(groupNumber, sent, hash(request, at, size), synchronising);
        sent++;
        send(request, CpgMessages.MULTICAST_DATA + size);
    }

    void refused(final boolean synchronising) {
        trace.refused(groupNumber, synchronising);
    }

    /** Disconnects, either after leaving the group or abruptly as in a crash. */
    void exit(final boolean gracefully) {
        disconnected = true;
        if (gracefully) {
            trace.leave(groupNumber);
            CpgMessages.putLeave(request, 0, group, pid());
            send(request, CpgMessages.LEAVE_LENGTH);
        } else {
            trace.end();
        }
        disconnect();
    }

    @Override
    void onEvent(
            final MemorySegment head,
            final long headOffset,
            final MemorySegment body,
            final long bodyOffset,
            final int bodyLength) {
        if (disconnected) {
            return;
        }
        switch (Marshal.getInt(head, headOffset)) {
            case CpgMessages.CONFIGURATION_EVENT -> view(head, headOffset);
            case CpgMessages.DELIVER_EVENT -> onDeliver(head, headOffset, body, bodyOffset, bodyLength);
            case CpgMessages.TOTEM_CONFIGURATION_EVENT -> ringChanged(head, headOffset);
            default -> throw new AssertionError("unexpected event: id=" + Marshal.getInt(head, headOffset));
        }
    }

    private void view(final MemorySegment s, final long o) {
        final int members = Marshal.getInt(s, o + CpgMessages.CONFIGURATION_MEMBERS);
        final int joined = Marshal.getInt(s, o + CpgMessages.CONFIGURATION_JOINED);
        final int left = Marshal.getInt(s, o + CpgMessages.CONFIGURATION_LEFT);
        final long records = o + CpgMessages.CONFIGURATION_RECORDS;
        // In the event, the left list precedes the joined list.
        final long[] leftMembers = changes(s, records + (long) members * CpgMessages.RECORD_LENGTH, left);
        final long[] joinedMembers = changes(s, records + (long) (members + left) * CpgMessages.RECORD_LENGTH, joined);
        member |= Arrays.stream(joinedMembers).anyMatch(change -> MemberIds.withoutReason(change) == trace.id());
        final long[] all = Arrays.stream(changes(s, records, members))
                .map(MemberIds::withoutReason)
                .toArray();
        final ConfigurationId in = host.engine.configuration();
        trace.view(groupNumber, in.rep(), in.seq(), all, leftMembers, joinedMembers);
    }

    private static long[] changes(final MemorySegment s, final long offset, final int count) {
        final long[] changes = new long[count];
        for (int i = 0; i < count; i++) {
            final long at = offset + (long) i * CpgMessages.RECORD_LENGTH;
            final long id = MemberIds.id(CpgMessages.recordNodeId(s, at), CpgMessages.recordPid(s, at));
            changes[i] = MemberIds.withReason(id, CpgMessages.recordReason(s, at));
        }
        return changes;
    }

    private static int hash(final MemorySegment s, final long offset, final int length) {
        return Arrays.hashCode(s.asSlice(offset, length).toArray(ValueLayout.JAVA_BYTE));
    }

    private void onDeliver(
            final MemorySegment head,
            final long headOffset,
            final MemorySegment body,
            final long bodyOffset,
            final int length) {
        final int namedNode = body.get(ValueLayout.JAVA_INT_UNALIGNED, bodyOffset);
        final int namedPid = body.get(ValueLayout.JAVA_INT_UNALIGNED, bodyOffset + 4);
        final int fromNode = Marshal.getInt(head, headOffset + CpgMessages.DELIVER_NODE_ID);
        final int fromPid = Marshal.getInt(head, headOffset + CpgMessages.DELIVER_PID);
        if (!host.cluster.hasInjected(FaultKind.CORRUPTION) && (fromNode != namedNode || fromPid != namedPid)) {
            throw new AssertionError("message of " + namedNode + ":" + namedPid + " is reported as coming from "
                    + fromNode + ":" + fromPid);
        }
        if (fromNode == host.id && fromPid == pid()) {
            returned++;
        }
        trace.deliverToClient(
                groupNumber,
                fromNode,
                fromPid,
                Integer.toUnsignedLong(body.get(ValueLayout.JAVA_INT_UNALIGNED, bodyOffset + 8)),
                hash(body, bodyOffset, length));
    }

    private void ringChanged(final MemorySegment s, final long o) {
        final int[] nodes = new int[Marshal.getInt(s, o + CpgMessages.TOTEM_COUNT)];
        for (int i = 0; i < nodes.length; i++) {
            nodes[i] = Marshal.getInt(s, o + CpgMessages.TOTEM_NODE_IDS + 4L * i);
        }
        trace.ringChange(
                Marshal.getInt(s, o + CpgMessages.TOTEM_RING_NODE_ID),
                s.get(ValueLayout.JAVA_LONG_UNALIGNED, o + CpgMessages.TOTEM_RING_SEQUENCE),
                nodes);
    }
}
