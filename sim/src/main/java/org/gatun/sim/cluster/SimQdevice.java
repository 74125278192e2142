package org.gatun.sim.cluster;

import java.lang.foreign.MemorySegment;
import java.util.List;
import org.gatun.engine.service.RingIdCodec;
import org.gatun.engine.service.votequorum.VoteQuorumService;
import org.gatun.engine.totem.RingId;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.message.Marshal;
import org.gatun.ipc.message.VoteQuorumMessages;

/**
 * A simulated {@code corosync-qdevice}. This votequorum client reports each ring to the {@link SimQnetd} and then
 * polls the engine with the arbiter's decision. It lasts for one incarnation of the engine. Not thread-safe.
 */
final class SimQdevice extends SimConnection {
    private static final String NAME = "Qdevice";
    /** Half of the default {@code quorum.device.timeout}. */
    private static final long POLL_NS = 5_000_000_000L;

    private static final long NEVER = Long.MAX_VALUE;

    RingId ring;
    List<Integer> members;
    /** When {@link #doWork} is next due, on the cluster's clock. */
    long nextPollNs = NEVER;

    private boolean isRegistered;
    private boolean granted;
    /** The ring of the last poll if that cast the vote, else {@code null}. */
    private RingId votedFor;

    SimQdevice(final SimHost host) {
        super(host, VoteQuorumService.ID, TOOLS_PID);
    }

    /** Connects to votequorum, which must accept connections, and registers as the quorum device. */
    void register() {
        connect();
        send(namedRequest(VoteQuorumMessages.QDEVICE_REGISTER, VoteQuorumMessages.NAME_REQUEST_LENGTH));
    }

    private void trackRings() {
        final MemorySegment track = request(VoteQuorumMessages.TRACK_START, VoteQuorumMessages.TRACK_START_LENGTH);
        Marshal.putInt(track, VoteQuorumMessages.TRACK_FLAGS, VoteQuorumMessages.TRACK_CHANGES);
        send(track);
    }

    /** Returns true if the arbiter considers this client connected, in which case it has a ring and members. */
    boolean isConnected() {
        return ring != null && !host.missesHeartbeat();
    }

    /** Returns true if the last poll cast the vote, for any ring. */
    boolean castsVote() {
        return votedFor != null;
    }

    boolean castsVoteFor(final RingId ringId) {
        return ringId.equals(votedFor);
    }

    /** Called with the arbiter's decision about the current ring. */
    void onDecision(final boolean vote) {
        if (vote != granted || nextPollNs == NEVER) {
            granted = vote;
            nextPollNs = 0;
        }
    }

    void doWork(final long nowNs) {
        if (nextPollNs <= nowNs && ring == null) {
            nextPollNs = NEVER;
            trackRings();
        } else if (nextPollNs <= nowNs) {
            nextPollNs = nowNs + POLL_NS;
            if (castsVote() && !granted) {
                host.cluster.arbiter.onChange();
            }
            votedFor = granted ? ring : null;
            final MemorySegment poll = namedRequest(VoteQuorumMessages.QDEVICE_POLL, VoteQuorumMessages.POLL_LENGTH);
            Marshal.putInt(poll, VoteQuorumMessages.POLL_CAST_VOTE, granted ? 1 : 0);
            RingIdCodec.write(ring, poll, VoteQuorumMessages.POLL_RING);
            send(poll);
        }
    }

    private static MemorySegment namedRequest(final int id, final int length) {
        final MemorySegment request = request(id, length);
        Marshal.putText(request, VoteQuorumMessages.ARGUMENT, VoteQuorumMessages.NAME_CAPACITY, NAME);
        return request;
    }

    @Override
    void onResponse(final int error, final MemorySegment response) {
        // A poll may name a ring that the engine has just replaced. The event with the new ring follows.
        if (error != CsError.OK.code() && error != CsError.MESSAGE_ERROR.code()) {
            throw new AssertionError("node " + host.id + " refuses its quorum device: error=" + error);
        }
        if (!isRegistered) {
            // The registration is a blocking call, whose response takes a token rotation.
            isRegistered = true;
            nextPollNs = 0;
        }
    }

    @Override
    void onEvent(final MemorySegment event, final MemorySegment body) {
        if (Marshal.getInt(event, 0) == VoteQuorumMessages.NODELIST_EVENT) {
            ring = RingIdCodec.read(event, VoteQuorumMessages.EVENT_NODELIST_RING);
            members = ints(event, VoteQuorumMessages.EVENT_NODELIST_COUNT, VoteQuorumMessages.EVENT_NODELIST_NODES)
                    .boxed()
                    .toList();
            nextPollNs = NEVER;
            host.cluster.arbiter.onChange();
        }
    }
}
