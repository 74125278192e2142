package org.gatun.engine.service.quorum;

import static org.gatun.engine.service.ClientRequestType.unthrottled;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;
import org.gatun.engine.config.model.NodeIds;
import org.gatun.engine.log.LogMarkers;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.service.MessageReader;
import org.gatun.engine.service.MessageWriter;
import org.gatun.engine.service.Service;
import org.gatun.engine.service.ServiceContext;
import org.gatun.engine.service.SyncService;
import org.gatun.engine.service.votequorum.QuorumCallback;
import org.gatun.engine.service.votequorum.VoteQuorumService;
import org.gatun.engine.totem.RingId;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.message.QuorumMessages;
import org.gatun.ipc.server.ConnectedClient;
import org.slf4j.Logger;

/**
 * The quorum service (id 3): reports the quorum provider's state and the membership to clients. Confined to the ring
 * thread.
 */
public final class QuorumService extends Service implements QuorumCallback, SyncService {
    /** The id of the quorum service, as in C corosync. */
    public static final int ID = 3;

    private static final Logger LOGGER = Loggers.get("QUORUM");
    private static final int[] NONE = {};

    private final ArrayDeque<ConnectedClient> trackers = new ArrayDeque<>();
    /** The clients that have selected model 1, which has separate quorum and nodelist events. */
    private final Set<ConnectedClient> modelV1 = new HashSet<>();

    private final MessageWriter writer = new MessageWriter();
    private ServiceContext context;
    private boolean hasProvider;
    private boolean quorate;
    private int[] view = NONE;
    /**
     * The ring that the quorum state refers to. It lags behind {@link #ringId} during synchronisation, which lets
     * clients detect a stale state.
     */
    private RingId viewRingId = RingId.NONE;

    private RingId ringId = RingId.NONE;
    private int[] members = NONE;
    private int[] oldMembers = NONE;
    private int[] joined = NONE;
    private int[] left = NONE;

    public QuorumService() {
        super(ID, "quorum", "corosync cluster quorum service v0.1", "quorum");
    }

    @Override
    public boolean reportsQuorum() {
        return true;
    }

    @Override
    public void start(final ServiceContext serviceContext) {
        context = serviceContext;
        context.onSynchronisation(this);
        context.onRequests(
                unthrottled(0, (client, request) -> getQuorate(client)),
                unthrottled(QuorumMessages.ARGUMENT_REQUEST_LENGTH, this::trackStart),
                unthrottled(0, (client, request) -> trackStop(client)),
                unthrottled(0, (client, request) -> reply(client, QuorumMessages.GET_TYPE_RESPONSE, hasProvider)),
                unthrottled(QuorumMessages.ARGUMENT_REQUEST_LENGTH, this::modelGetType));
        final String provider = context.config().getString("quorum.provider");
        hasProvider = provider != null;
        quorate = !hasProvider;
        if (hasProvider) {
            LOGGER.info(LogMarkers.NOTICE, "Using quorum provider {}", provider);
            context.load(new VoteQuorumService(this));
        }
    }

    @Override
    public void disconnected(final ConnectedClient client) {
        trackers.remove(client);
        modelV1.remove(client);
    }

    @Override
    public void syncInit(final int[] transitional, final int[] newMembers, final RingId ring) {
        members = newMembers;
        ringId = ring;
        left = Arrays.stream(oldMembers)
                .filter(id -> !NodeIds.contains(transitional, id) || !NodeIds.contains(newMembers, id))
                .toArray();
        joined = Arrays.stream(newMembers)
                .filter(id -> !NodeIds.contains(oldMembers, id) || NodeIds.contains(left, id))
                .toArray();
        log("Sync members", "members", newMembers);
        if (joined.length > 0) {
            log("Sync joined", "joined", joined);
        }
        if (left.length > 0) {
            log("Sync left", "left", left);
        }
    }

    private static void log(final String label, final String field, final int[] nodeIds) {
        final StringBuilder text = new StringBuilder();
        for (final int id : nodeIds) {
            text.append(' ').append(Integer.toUnsignedString(id));
        }
        LOGGER.atInfo()
                .addMarker(LogMarkers.NOTICE)
                .addKeyValue("id", "members")
                .addKeyValue("count", nodeIds.length)
                .addKeyValue(field, text)
                .log("{}[{}]:{}", label, nodeIds.length, text);
    }

    @Override
    public void syncActivate() {
        oldMembers = members;
        trackers.forEach(client -> sendNodelist(client, joined, left));
    }

    @Override
    public void onQuorumState(final boolean nowQuorate, final int[] nowMembers) {
        if (nowQuorate != quorate) {
            LOGGER.info(
                    LogMarkers.NOTICE,
                    nowQuorate
                            ? "This node is within the primary component and will provide service."
                            : "This node is within the non-primary component and will NOT provide any services.");
        }
        quorate = nowQuorate;
        view = nowMembers;
        viewRingId = ringId;
        log("Members", "members", view);
        context.sequencer().onQuorumState(quorate);
        trackers.forEach(client -> sendQuorum(client, quorate));
        context.flowControlChanged();
    }

    @Override
    public boolean isTrackingQuorum(final ConnectedClient client) {
        return trackers.contains(client);
    }

    @Override
    public void reportQuorumLoss(final int pid) {
        trackers.stream()
                .filter(client -> client.pid() == pid)
                .forEach(client -> sendQuorum(client, /* isQuorate= */ false));
    }

    private void getQuorate(final ConnectedClient client) {
        reply(
                client,
                QuorumMessages.GET_QUORATE_RESPONSE,
                quorate && !context.sequencer().hidesQuorumFrom(client));
    }

    private void modelGetType(final ConnectedClient client, final MessageReader request) {
        final int model = request.getInt(QuorumMessages.ARGUMENT);
        if (model == 0) {
            modelV1.remove(client);
        } else if (model == 1) {
            modelV1.add(client);
        }
        final CsError error = model == 0 || model == 1 ? CsError.OK : CsError.INVALID_PARAM;
        result(hasProvider).reply(client, QuorumMessages.MODEL_GET_TYPE_RESPONSE, error);
    }

    private void trackStart(final ConnectedClient client, final MessageReader request) {
        final int flags = request.getInt(QuorumMessages.ARGUMENT);
        if ((flags & (QuorumMessages.TRACK_CURRENT | QuorumMessages.TRACK_CHANGES)) != 0) {
            sendNodelist(client, NONE, NONE);
            sendQuorum(client, quorate);
        }
        final boolean isTracking = trackers.contains(client);
        if (!isTracking && (flags & (QuorumMessages.TRACK_CHANGES | QuorumMessages.TRACK_CHANGES_ONLY)) != 0) {
            trackers.addFirst(client);
        }
        writer.replyStatus(client, QuorumMessages.TRACK_START_RESPONSE, isTracking ? CsError.EXIST : CsError.OK);
    }

    private void trackStop(final ConnectedClient client) {
        trackers.remove(client);
        writer.replyStatus(client, QuorumMessages.TRACK_STOP_RESPONSE, CsError.OK);
    }

    private void sendQuorum(final ConnectedClient client, final boolean isQuorate) {
        if (modelV1.contains(client)) {
            writer.begin(QuorumMessages.QUORUM_LENGTH + Integer.BYTES * view.length)
                    .putInt(QuorumMessages.QUORUM_QUORATE, isQuorate ? 1 : 0)
                    .putRingId(QuorumMessages.QUORUM_RING, viewRingId)
                    .putInt(QuorumMessages.QUORUM_COUNT, view.length)
                    .putInts(QuorumMessages.QUORUM_NODES, view)
                    .putHeader(QuorumMessages.QUORUM_EVENT, writer.length(), CsError.OK);
            context.sequencer().sendQuorumEvent(client, writer);
        } else {
            writer.begin(QuorumMessages.NOTIFICATION_LENGTH + Integer.BYTES * view.length)
                    .putInt(QuorumMessages.NOTIFICATION_QUORATE, isQuorate ? 1 : 0)
                    .putLong(QuorumMessages.NOTIFICATION_RING_SEQ, viewRingId.sequence())
                    .putInt(QuorumMessages.NOTIFICATION_COUNT, view.length)
                    .putInts(QuorumMessages.NOTIFICATION_NODES, view)
                    .putHeader(QuorumMessages.NOTIFICATION_EVENT, writer.length(), CsError.OK);
            context.sequencer().sendQuorumEvent(client, writer);
        }
    }

    private void sendNodelist(final ConnectedClient client, final int[] joinedNodes, final int[] leftNodes) {
        if (modelV1.contains(client)) {
            final int[] nodes = Stream.of(members, joinedNodes, leftNodes)
                    .flatMapToInt(Arrays::stream)
                    .toArray();
            writer.begin(QuorumMessages.NODELIST_LENGTH + Integer.BYTES * nodes.length)
                    .putRingId(QuorumMessages.NODELIST_RING, ringId)
                    .putInt(QuorumMessages.NODELIST_MEMBERS, members.length)
                    .putInt(QuorumMessages.NODELIST_JOINED, joinedNodes.length)
                    .putInt(QuorumMessages.NODELIST_LEFT, leftNodes.length)
                    .putInts(QuorumMessages.NODELIST_NODES, nodes)
                    .putHeader(QuorumMessages.NODELIST_EVENT, writer.length(), CsError.OK);
            context.sequencer().sendQuorumEvent(client, writer);
        }
    }

    private MessageWriter result(final boolean value) {
        return writer.begin(QuorumMessages.RESULT_RESPONSE_LENGTH).putInt(QuorumMessages.RESULT, value ? 1 : 0);
    }

    private void reply(final ConnectedClient client, final int id, final boolean value) {
        result(value).reply(client, id, CsError.OK);
    }
}
