package org.gatun.engine.service.votequorum;

import static org.gatun.engine.service.ClientRequestType.unthrottled;

import java.lang.foreign.MemorySegment;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.service.ClientRequestType;
import org.gatun.engine.service.ClientSession;
import org.gatun.engine.service.RingIdCodec;
import org.gatun.engine.totem.RingId;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.message.Marshal;
import org.gatun.ipc.message.RequestHeader;
import org.gatun.ipc.message.VoteQuorumMessages;

/** Handles votequorum client requests. Confined to the service thread. */
final class VoteRequestHandler {
    private final VoteResponder responder;
    private ConfigMap config;
    private QuorumCalculator count;
    private VoteMessages messages;
    private VoteQuorumSubscribers trackers;
    private Qdevice qdevice;
    private RingId ringId = RingId.NONE;

    VoteRequestHandler(final VoteResponder responder) {
        this.responder = responder;
    }

    /** Injects the service state. Must be called before the first request. */
    void start(
            final ConfigMap newConfig,
            final QuorumCalculator newCount,
            final VoteMessages newMessages,
            final VoteQuorumSubscribers newTrackers,
            final Qdevice newQdevice) {
        config = newConfig;
        count = newCount;
        messages = newMessages;
        trackers = newTrackers;
        qdevice = newQdevice;
    }

    /** Sets the ring id of the latest synchronisation, which the quorum device must quote when it polls. */
    void ring(final RingId newRingId) {
        ringId = newRingId;
    }

    RingId ring() {
        return ringId;
    }

    /** Returns the request handlers, indexed by request id. */
    ClientRequestType[] all() {
        return new ClientRequestType[] {
            unthrottled(VoteQuorumMessages.ARGUMENT_REQUEST_LENGTH, this::getInfo),
            unthrottled(VoteQuorumMessages.ARGUMENT_REQUEST_LENGTH, this::setExpected),
            unthrottled(VoteQuorumMessages.ARGUMENT_REQUEST_LENGTH, this::setVotes),
            unthrottled(VoteQuorumMessages.TRACK_START_LENGTH, this::trackStart),
            unthrottled(
                    RequestHeader.LENGTH,
                    (session, request, offset, length) ->
                            responder.status(session, trackers.remove(session) ? CsError.OK : CsError.NOT_EXIST)),
            unthrottled(
                    VoteQuorumMessages.NAME_REQUEST_LENGTH,
                    (session, request, offset, length) -> qdevice.register(
                            session, VoteMessages.name(request, offset + VoteQuorumMessages.ARGUMENT))),
            unthrottled(
                    VoteQuorumMessages.NAME_REQUEST_LENGTH,
                    (session, request, offset, length) -> qdevice.unregister(
                            session, VoteMessages.name(request, offset + VoteQuorumMessages.ARGUMENT))),
            unthrottled(
                    VoteQuorumMessages.UPDATE_LENGTH,
                    (session, request, offset, length) -> qdevice.update(
                            session,
                            VoteMessages.name(request, offset + VoteQuorumMessages.ARGUMENT),
                            VoteMessages.name(request, offset + VoteQuorumMessages.UPDATE_NEW_NAME))),
            unthrottled(VoteQuorumMessages.POLL_LENGTH, this::poll),
            unthrottled(VoteQuorumMessages.MASTER_WINS_LENGTH, this::masterWins)
        };
    }

    private void getInfo(final ClientSession session, final MemorySegment m, final long o, final int length) {
        final int id = Marshal.getInt(m, o + VoteQuorumMessages.ARGUMENT);
        responder.info(session, count, id == 0 ? count.us : count.find(id), qdevice.name());
    }

    private void setExpected(final ClientSession session, final MemorySegment m, final long o, final int length) {
        final int votes = Marshal.getInt(m, o + VoteQuorumMessages.ARGUMENT);
        final boolean downscale = count.allowDownscale;
        count.allowDownscale = false;
        final QuorumCalculator.Tally tally = count.calculate(true, votes);
        count.allowDownscale = downscale;
        if (votes <= 0
                || tally.quorum() < tally.totalVotes() / 2
                || votes < tally.totalVotes()
                || count.quorate && tally.quorum() > tally.totalVotes()) {
            responder.status(session, CsError.INVALID_PARAM);
            return;
        }
        count.setExpectedOfMembers(votes);
        responder.status(
                session,
                messages.sendReconfigure(count.us.id, votes, VoteMessages.PARAM_EXPECTED_VOTES)
                        ? CsError.OK
                        : CsError.NO_RESOURCES);
    }

    private void setVotes(final ClientSession session, final MemorySegment m, final long o, final int length) {
        final int votes = Marshal.getInt(m, o + VoteQuorumMessages.ARGUMENT);
        final int id = Marshal.getInt(m, o + VoteQuorumMessages.SET_VOTES_NODE);
        final VoteNode node = id == 0 ? count.device : count.find(id);
        if (node == null) {
            responder.status(session, CsError.NAME_NOT_FOUND);
            return;
        }
        final int before = node.votes;
        node.votes = votes;
        final QuorumCalculator.Tally tally = count.calculate(true, 0);
        if (votes < 0 || tally.quorum() < tally.totalVotes() / 2 || tally.quorum() > tally.totalVotes()) {
            node.votes = before;
            responder.status(session, CsError.INVALID_PARAM);
            return;
        }
        responder.status(
                session,
                messages.sendReconfigure(id, votes, VoteMessages.PARAM_VOTES) ? CsError.OK : CsError.NO_RESOURCES);
    }

    private void trackStart(final ClientSession session, final MemorySegment m, final long o, final int length) {
        final long context = Marshal.getLong(m, o + VoteQuorumMessages.TRACK_CONTEXT);
        final int flags = Marshal.getInt(m, o + VoteQuorumMessages.TRACK_FLAGS);
        if ((flags & (VoteQuorumMessages.TRACK_CURRENT | VoteQuorumMessages.TRACK_CHANGES)) != 0) {
            trackers.sendNodelist(session, context, ringId);
            trackers.sendQuorum(session, context);
        }
        if (trackers.isTracking(session)) {
            responder.status(session, CsError.EXIST);
            return;
        }
        if ((flags & (VoteQuorumMessages.TRACK_CHANGES | VoteQuorumMessages.TRACK_CHANGES_ONLY)) != 0) {
            trackers.add(session, context);
        }
        responder.status(session, CsError.OK);
    }

    private void poll(final ClientSession session, final MemorySegment m, final long o, final int length) {
        final RingId ring = RingIdCodec.read(m, o + VoteQuorumMessages.POLL_RING);
        qdevice.poll(
                session,
                VoteMessages.name(m, o + VoteQuorumMessages.ARGUMENT),
                Marshal.getInt(m, o + VoteQuorumMessages.POLL_CAST_VOTE) != 0,
                ring,
                ringId);
    }

    private void masterWins(final ClientSession session, final MemorySegment m, final long o, final int length) {
        final boolean allow = Marshal.getInt(m, o + VoteQuorumMessages.MASTER_WINS_ALLOW) != 0;
        final CsError error = qdevice.masterWins(VoteMessages.name(m, o + VoteQuorumMessages.ARGUMENT), allow);
        if (error == null) {
            config.put("runtime.votequorum.qdevice_master_wins", ConfigValue.ofU8(allow ? 1 : 0));
        }
        responder.status(session, error == null ? CsError.OK : error);
    }
}
