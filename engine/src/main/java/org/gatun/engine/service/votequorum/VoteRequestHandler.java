package org.gatun.engine.service.votequorum;

import org.gatun.engine.service.EventSequencer;
import org.gatun.engine.service.MessageReader;
import org.gatun.engine.service.MessageWriter;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.message.VoteQuorumMessages;
import org.gatun.ipc.server.ConnectedClient;

/** Handles the client requests that read and set votes. Confined to the ring thread. */
final class VoteRequestHandler {
    private final QuorumCalculator count;
    private final VoteMessages messages;
    private final Qdevice qdevice;
    private final EventSequencer sequencer;
    private final MessageWriter writer = new MessageWriter();

    VoteRequestHandler(
            final QuorumCalculator count,
            final VoteMessages messages,
            final Qdevice qdevice,
            final EventSequencer sequencer) {
        this.sequencer = sequencer;
        this.count = count;
        this.messages = messages;
        this.qdevice = qdevice;
    }

    void getInfo(final ConnectedClient client, final MessageReader request) {
        final int id = request.getInt(VoteQuorumMessages.ARGUMENT);
        final VoteNode node = id == 0 ? count.us : count.find(id);
        writer.begin(VoteQuorumMessages.INFO_LENGTH);
        if (node != null) {
            final int deviceVotes = node.is(VoteNode.FLAG_QDEVICE_CAST_VOTE) ? count.device.votes : 0;
            writer.putInt(VoteQuorumMessages.INFO_NODE, node.id)
                    .putInt(VoteQuorumMessages.INFO_STATE, node.state)
                    .putInt(VoteQuorumMessages.INFO_VOTES, node.votes)
                    .putInt(VoteQuorumMessages.INFO_EXPECTED, node.expectedVotes)
                    .putInt(VoteQuorumMessages.INFO_HIGHEST, count.highestExpected())
                    .putInt(VoteQuorumMessages.INFO_TOTAL, count.votesOfMembers() + deviceVotes)
                    .putInt(VoteQuorumMessages.INFO_QUORUM, count.quorum)
                    .putInt(VoteQuorumMessages.INFO_FLAGS, flags(client, node))
                    .putInt(VoteQuorumMessages.INFO_QDEVICE_VOTES, count.device.votes)
                    .putText(VoteQuorumMessages.INFO_QDEVICE_NAME, VoteQuorumMessages.NAME_CAPACITY, qdevice.name());
        }
        writer.reply(client, VoteQuorumMessages.INFO_RESPONSE, node == null ? CsError.NOT_EXIST : CsError.OK);
    }

    private int flags(final ConnectedClient client, final VoteNode node) {
        return bit(count.settings.twoNode(), VoteQuorumMessages.INFO_FLAG_TWO_NODE)
                | bit(count.quorate && !sequencer.hidesQuorumFrom(client), VoteQuorumMessages.INFO_FLAG_QUORATE)
                | bit(count.settings.waitForAll(), VoteQuorumMessages.INFO_FLAG_WAIT_FOR_ALL)
                | bit(count.isLastManStanding(), VoteQuorumMessages.INFO_FLAG_LAST_MAN_STANDING)
                | bit(count.settings.tieBreaker().isOn(), VoteQuorumMessages.INFO_FLAG_AUTO_TIE_BREAKER)
                | bit(count.settings.allowDownscale(), VoteQuorumMessages.INFO_FLAG_ALLOW_DOWNSCALE)
                | bit(node.is(VoteNode.FLAG_QDEVICE_REGISTERED), VoteQuorumMessages.INFO_FLAG_QDEVICE_REGISTERED)
                | bit(node.is(VoteNode.FLAG_QDEVICE_ALIVE), VoteQuorumMessages.INFO_FLAG_QDEVICE_ALIVE)
                | bit(node.is(VoteNode.FLAG_QDEVICE_CAST_VOTE), VoteQuorumMessages.INFO_FLAG_QDEVICE_CAST_VOTE)
                | bit(node.is(VoteNode.FLAG_QDEVICE_MASTER_WINS), VoteQuorumMessages.INFO_FLAG_QDEVICE_MASTER_WINS)
                | bit(node.is(VoteNode.FLAG_QDEVICE_EXTRA_INFO), VoteQuorumMessages.INFO_FLAG_QDEVICE_HAS_EXTRA_INFO);
    }

    private static int bit(final boolean on, final int flag) {
        return on ? flag : 0;
    }

    void setExpected(final ConnectedClient client, final MessageReader request) {
        final int votes = request.getInt(VoteQuorumMessages.ARGUMENT);
        final QuorumCalculator.Tally tally = count.calculate(QuorumCalculator.Mode.ALLOW_DECREASE, votes);
        final boolean isTooLow = votes <= 0 || votes < tally.totalVotes() || tally.quorum() < tally.totalVotes() / 2;
        final boolean wouldLoseQuorum = count.quorate && tally.quorum() > tally.totalVotes();
        if (isTooLow || wouldLoseQuorum) {
            reply(client, CsError.INVALID_PARAM);
            return;
        }
        count.setExpectedOfMembers(votes);
        // The administrator overrides the configuration, including a removal of this node.
        count.successors = new int[0];
        reconfigure(client, count.us.id, votes, VoteMessages.PARAM_EXPECTED_VOTES);
    }

    void setVotes(final ConnectedClient client, final MessageReader request) {
        final int votes = request.getInt(VoteQuorumMessages.ARGUMENT);
        final int id = request.getInt(VoteQuorumMessages.SET_VOTES_NODE);
        final VoteNode node = id == 0 ? count.device : count.find(id);
        if (node == null) {
            reply(client, CsError.NAME_NOT_FOUND);
            return;
        }
        final int before = node.votes;
        node.votes = votes;
        final QuorumCalculator.Tally tally = count.calculate(QuorumCalculator.Mode.ALLOW_DECREASE, 0);
        if (votes < 0 || tally.quorum() < tally.totalVotes() / 2 || tally.quorum() > tally.totalVotes()) {
            node.votes = before;
            reply(client, CsError.INVALID_PARAM);
            return;
        }
        reconfigure(client, id, votes, VoteMessages.PARAM_VOTES);
    }

    private void reconfigure(final ConnectedClient client, final int nodeId, final int value, final int param) {
        reply(client, messages.sendReconfigure(nodeId, value, param) ? CsError.OK : CsError.NO_RESOURCES);
    }

    private void reply(final ConnectedClient client, final CsError error) {
        writer.replyStatus(client, VoteQuorumMessages.STATUS_RESPONSE, error);
    }
}
