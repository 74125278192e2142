package org.gatun.sim.cluster;

import java.lang.foreign.MemorySegment;
import org.gatun.engine.service.votequorum.VoteQuorumService;
import org.gatun.ipc.message.Marshal;
import org.gatun.ipc.message.VoteQuorumMessages;

/** A client that reads or sets the votes of a running engine, as {@code corosync-quorumtool} does. Not thread-safe. */
public final class VoteClient extends SimConnection {

    /** The votes as one node counts them. */
    public record Tally(int expected, int highestExpected, int total, int quorum) {}

    private Tally tally;

    public VoteClient(final SimHost host) {
        super(host, VoteQuorumService.ID, TOOLS_PID);
    }

    public Tally tally() {
        call(VoteQuorumMessages.GET_INFO, 0);
        return tally;
    }

    public void setExpected(final int votes) {
        call(VoteQuorumMessages.SET_EXPECTED, votes);
        host.wake();
    }

    private void call(final int id, final int argument) {
        final MemorySegment request = request(id, VoteQuorumMessages.ARGUMENT_REQUEST_LENGTH);
        Marshal.putInt(request, VoteQuorumMessages.ARGUMENT, argument);
        if (!connect() || !send(request)) {
            throw new AssertionError("node " + host.id + " refuses votequorum request " + id);
        }
        disconnect();
    }

    @Override
    void onResponse(final int error, final MemorySegment response) {
        if (response.byteSize() == VoteQuorumMessages.INFO_LENGTH) {
            tally = new Tally(
                    Marshal.getInt(response, VoteQuorumMessages.INFO_EXPECTED),
                    Marshal.getInt(response, VoteQuorumMessages.INFO_HIGHEST),
                    Marshal.getInt(response, VoteQuorumMessages.INFO_TOTAL),
                    Marshal.getInt(response, VoteQuorumMessages.INFO_QUORUM));
        }
    }
}
