package org.gatun.engine.service.votequorum;

import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.gatun.engine.config.parser.TextFiles;
import org.gatun.engine.service.EventSequencer;
import org.gatun.engine.service.MessageReader;
import org.gatun.engine.service.MessageWriter;
import org.gatun.engine.worker.BlockingTaskExecutor;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.message.VoteQuorumMessages;
import org.gatun.ipc.server.ConnectedClient;

/**
 * The clients subscribed to votequorum notifications. Encodes and sends their events. Confined to the ring thread.
 *
 * <p>A library fails at an event that it does not know, which would end corosync-qdevice and its vote. So only those clients get
 * extra information that have asked for it, or have loaded the libvotequorum of corosync 3.2 or later.
 */
final class VoteQuorumSubscribers {
    private record Tracker(ConnectedClient client, long context) {}

    /** The attachment of a client whose library is being examined, or has been. */
    private enum Library {
        OLD,
        KNOWS_EXTRA_INFO
    }

    private static final Pattern NEW_LIBRARY = Pattern.compile("/libvotequorum\\.so\\.(?!8\\.0\\.)\\d+\\.\\d");

    private final ExtraInfo extraInfo;
    private final BlockingTaskExecutor background;
    private final QuorumCalculator count;
    private final EventSequencer sequencer;
    private final ArrayDeque<Tracker> trackers = new ArrayDeque<>();
    private final MessageWriter writer = new MessageWriter();

    VoteQuorumSubscribers(
            final QuorumCalculator count,
            final ExtraInfo extraInfo,
            final EventSequencer sequencer,
            final BlockingTaskExecutor background) {
        this.extraInfo = extraInfo;
        this.background = background;
        this.sequencer = sequencer;
        this.count = count;
    }

    void trackStart(final ConnectedClient client, final MessageReader request) {
        final Tracker tracker = new Tracker(client, request.getLong(VoteQuorumMessages.TRACK_CONTEXT));
        final int flags = request.getInt(VoteQuorumMessages.TRACK_FLAGS);
        final boolean wantsCurrent =
                (flags & (VoteQuorumMessages.TRACK_CURRENT | VoteQuorumMessages.TRACK_CHANGES)) != 0;
        if (wantsCurrent) {
            sendNodelist(tracker);
            sendQuorum(tracker, count.quorate);
        }
        final Runnable enableExtraInfo = () -> {
            client.attach(Library.KNOWS_EXTRA_INFO);
            if (wantsCurrent) {
                extraInfo.forEach((nodeId, info) -> sendExtraInfo(tracker, nodeId, info));
            }
        };
        if ((flags & VoteQuorumMessages.TRACK_EXTRA_INFO) != 0 || client.attachment() == Library.KNOWS_EXTRA_INFO) {
            enableExtraInfo.run();
        } else if (client.attachment() == null) {
            client.attach(Library.OLD);
            final Path mappings = Path.of("/proc/" + client.pid() + "/maps");
            background.execute(
                    () -> NEW_LIBRARY.matcher(TextFiles.readOrEmpty(mappings)).find() ? enableExtraInfo : () -> {});
        }
        final boolean isTracking = contains(client);
        if (!isTracking && (flags & (VoteQuorumMessages.TRACK_CHANGES | VoteQuorumMessages.TRACK_CHANGES_ONLY)) != 0) {
            trackers.addFirst(tracker);
        }
        writer.replyStatus(client, VoteQuorumMessages.STATUS_RESPONSE, isTracking ? CsError.EXIST : CsError.OK);
    }

    void trackStop(final ConnectedClient client) {
        final CsError error = remove(client) ? CsError.OK : CsError.NOT_EXIST;
        writer.replyStatus(client, VoteQuorumMessages.STATUS_RESPONSE, error);
    }

    boolean contains(final ConnectedClient client) {
        return trackers.stream().anyMatch(tracker -> tracker.client == client);
    }

    boolean remove(final ConnectedClient client) {
        return trackers.removeIf(tracker -> tracker.client == client);
    }

    void sendQuorumToAll() {
        trackers.forEach(tracker -> sendQuorum(tracker, count.quorate));
    }

    void sendQuorumLoss(final int pid) {
        trackers.stream()
                .filter(tracker -> tracker.client.pid() == pid)
                .forEach(tracker -> sendQuorum(tracker, /* isQuorate= */ false));
    }

    void sendNodelistToAll() {
        trackers.forEach(this::sendNodelist);
    }

    void sendExtraInfoToAll(final int nodeId, final byte[] info) {
        trackers.stream()
                .filter(tracker -> tracker.client.attachment() == Library.KNOWS_EXTRA_INFO)
                .forEach(tracker -> sendExtraInfo(tracker, nodeId, info));
    }

    private void sendExtraInfo(final Tracker tracker, final int nodeId, final byte[] info) {
        writer.begin(VoteQuorumMessages.EVENT_EXTRA_INFO_BYTES + info.length)
                .putLong(VoteQuorumMessages.EVENT_CONTEXT, tracker.context)
                .putInt(VoteQuorumMessages.EVENT_EXTRA_INFO_NODE, nodeId)
                .putInt(VoteQuorumMessages.EVENT_EXTRA_INFO_SIZE, info.length)
                .putBytes(VoteQuorumMessages.EVENT_EXTRA_INFO_BYTES, MemorySegment.ofArray(info))
                .putHeader(VoteQuorumMessages.EXTRA_INFO_EVENT, writer.length(), CsError.OK);
        sequencer.sendQuorumEvent(tracker.client, writer);
    }

    void sendExpectedVotesToAll(final int votes) {
        for (final Tracker tracker : trackers) {
            writer.begin(VoteQuorumMessages.EVENT_EXPECTED_LENGTH)
                    .putLong(VoteQuorumMessages.EVENT_CONTEXT, tracker.context)
                    .putInt(VoteQuorumMessages.EVENT_EXPECTED, votes)
                    .putHeader(VoteQuorumMessages.EXPECTED_VOTES_EVENT, writer.length(), CsError.OK);
            sequencer.sendQuorumEvent(tracker.client, writer);
        }
    }

    /**
     * Sends a quorum event listing every known node with its state. If the quorum device is registered on this node, it
     * comes last, without a state.
     */
    private void sendQuorum(final Tracker tracker, final boolean isQuorate) {
        final int pairs = count.nodes.size() + (count.us.is(VoteNode.FLAG_QDEVICE_REGISTERED) ? 1 : 0);
        final IntStream states = count.nodes.stream().flatMapToInt(node -> IntStream.of(node.id, node.state));
        writer.begin(VoteQuorumMessages.EVENT_QUORUM_NODES + 2 * Integer.BYTES * pairs)
                .putInt(VoteQuorumMessages.EVENT_QUORATE, isQuorate ? 1 : 0)
                .putLong(VoteQuorumMessages.EVENT_QUORUM_CONTEXT, tracker.context)
                .putInt(VoteQuorumMessages.EVENT_QUORUM_COUNT, pairs)
                .putInts(VoteQuorumMessages.EVENT_QUORUM_NODES, states.toArray())
                .putHeader(VoteQuorumMessages.QUORUM_EVENT, writer.length(), CsError.OK);
        sequencer.sendQuorumEvent(tracker.client, writer);
    }

    private void sendNodelist(final Tracker tracker) {
        writer.begin(VoteQuorumMessages.EVENT_NODELIST_NODES + Integer.BYTES * count.members.length)
                .putLong(VoteQuorumMessages.EVENT_CONTEXT, tracker.context)
                .putRingId(VoteQuorumMessages.EVENT_NODELIST_RING, count.ringId)
                .putInt(VoteQuorumMessages.EVENT_NODELIST_COUNT, count.members.length)
                .putInts(VoteQuorumMessages.EVENT_NODELIST_NODES, count.members)
                .putHeader(VoteQuorumMessages.NODELIST_EVENT, writer.length(), CsError.OK);
        sequencer.sendQuorumEvent(tracker.client, writer);
    }
}
