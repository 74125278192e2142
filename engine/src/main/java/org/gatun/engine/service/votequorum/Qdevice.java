package org.gatun.engine.service.votequorum;

import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.config.model.QuorumSettings;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.service.MessageReader;
import org.gatun.engine.service.MessageWriter;
import org.gatun.engine.service.RingIdCodec;
import org.gatun.engine.service.ServiceContext;
import org.gatun.engine.service.ServiceTimers;
import org.gatun.engine.totem.RingId;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.message.VoteQuorumMessages;
import org.gatun.ipc.server.ConnectedClient;
import org.slf4j.Logger;

/**
 * This node's quorum device: its registration, vote and timeouts, and the requests and messages that change them.
 * Confined to the ring thread.
 */
final class Qdevice {
    private static final Logger LOGGER = Loggers.get("VOTEQ");
    private static final long MS = 1_000_000L;

    private final QuorumCalculator count;
    private final VoteMessages messages;
    private final ExtraInfo extraInfo;
    private final MessageWriter writer = new MessageWriter();
    private final ServiceContext context;
    private final ServiceTimers.Timer timer;
    private String name = "";
    private String requestedName = "";
    private ConnectedClient requester;
    private QuorumSettings.Device settings = QuorumSettings.Device.DEFAULT;
    private boolean awaited;

    Qdevice(
            final QuorumCalculator count,
            final VoteMessages messages,
            final ExtraInfo extraInfo,
            final ServiceContext context) {
        this.extraInfo = extraInfo;
        this.count = count;
        this.messages = messages;
        this.context = context;
        this.timer = context.timers().create(this::onTimeout);
    }

    void configure(final QuorumSettings.Device newSettings) {
        settings = newSettings;
    }

    String name() {
        return name;
    }

    boolean isKnown() {
        return !name.isEmpty();
    }

    /**
     * Called when synchronisation starts. An active device must then vote for the new ring within the sync timeout. An
     * evicted node does not wait for that: its last vote is void, and the others may be fencing it.
     */
    void onSyncInit() {
        if (count.us.is(VoteNode.FLAG_QDEVICE_REGISTERED) && count.us.is(VoteNode.FLAG_QDEVICE_ALIVE)) {
            awaited = !context.control().isEvicted();
            if (!awaited) {
                count.us.clear(VoteNode.FLAG_QDEVICE_CAST_VOTE);
            }
            timer.start(settings.syncTimeoutMs() * MS);
        }
    }

    /** Returns whether synchronisation must wait for the device's vote. */
    boolean isAwaited() {
        return awaited;
    }

    private void endWait() {
        if (awaited) {
            awaited = false;
            // The token callback resumes the synchronisation.
            context.onNextToken(() -> {});
        }
    }

    void register(final ConnectedClient client, final MessageReader request) {
        final String deviceName = nameAt(request, VoteQuorumMessages.ARGUMENT);
        if (!isKnown() || deviceName.equals(name)) {
            context.control().onQuorumDeviceStart(client.pid());
        }
        if (!settings.canOperate()) {
            reply(client, CsError.ACCESS);
        } else if (count.us.is(VoteNode.FLAG_QDEVICE_REGISTERED)) {
            reply(client, deviceName.equals(name) ? CsError.OK : CsError.EXIST);
        } else if (isKnown() && !deviceName.equals(name)) {
            reply(client, CsError.EXIST);
        } else if (requester != null || !messages.sendRegister(deviceName)) {
            reply(client, CsError.TRY_AGAIN);
        } else {
            requester = client;
            requestedName = deviceName;
        }
    }

    void onRegister(final MessageReader message, final int from) {
        final boolean isRegistration = message.getInt(16) != 0;
        if (!isRegistration) {
            if (!count.anyMemberHas(VoteNode.FLAG_QDEVICE_REGISTERED)) {
                name = "";
            }
            return;
        }
        if (!isKnown()) {
            name = nameAt(message, VoteMessages.REGISTER_NAME);
        }
        if (from != count.us.id || requester == null || count.us.is(VoteNode.FLAG_QDEVICE_REGISTERED)) {
            return;
        }
        CsError result = CsError.EXIST;
        if (requestedName.equals(name)) {
            count.us.set(VoteNode.FLAG_QDEVICE_REGISTERED);
            messages.sendNodeInfo(count.device);
            messages.sendNodeInfo(count.us);
            result = CsError.OK;
        }
        reply(requester, result);
        requester = null;
    }

    void onRename(final MessageReader message) {
        if (nameAt(message, VoteMessages.RENAME_OLD).equals(name)) {
            name = nameAt(message, VoteMessages.RENAME_NEW);
        }
    }

    void onDisconnect(final ConnectedClient client) {
        if (requester == client) {
            requester = null;
        }
    }

    void unregister(final ConnectedClient client, final MessageReader request) {
        CsError result = check(request);
        if (result == CsError.OK) {
            timer.cancel();
            endWait();
            count.us.clear(VoteNode.FLAGS_OF_QDEVICE);
            extraInfo.withdraw();
            messages.sendNodeInfo(count.us);
            result = messages.sendUnregister(name) ? CsError.OK : CsError.NO_RESOURCES;
        }
        reply(client, result);
    }

    void update(final ConnectedClient client, final MessageReader request) {
        CsError result = check(request);
        if (result == CsError.OK && !messages.sendRename(name, nameAt(request, VoteQuorumMessages.UPDATE_NEW_NAME))) {
            result = CsError.NO_RESOURCES;
        }
        reply(client, result);
    }

    void poll(final ConnectedClient client, final MessageReader request) {
        final RingId ring = RingIdCodec.read(request.segment(), request.offsetOf(VoteQuorumMessages.POLL_RING));
        CsError result = settings.canOperate() ? check(request) : CsError.ACCESS;
        if (result == CsError.OK && !ring.equals(count.ringId)) {
            result = CsError.MESSAGE_ERROR;
        }
        if (result == CsError.OK) {
            final int before = count.us.flags;
            count.us.set(VoteNode.FLAG_QDEVICE_ALIVE);
            count.us.assign(VoteNode.FLAG_QDEVICE_CAST_VOTE, request.getInt(VoteQuorumMessages.POLL_CAST_VOTE) != 0);
            if (count.us.flags != before) {
                messages.sendNodeInfo(count.us);
            }
            timer.start(settings.timeoutMs() * MS);
            endWait();
        }
        reply(client, result);
    }

    void masterWins(final ConnectedClient client, final MessageReader request) {
        final CsError result = settings.canOperate() ? check(request) : CsError.ACCESS;
        if (result == CsError.OK) {
            final boolean allow = request.getInt(VoteQuorumMessages.MASTER_WINS_ALLOW) != 0;
            if (count.us.is(VoteNode.FLAG_QDEVICE_MASTER_WINS) != allow) {
                count.us.assign(VoteNode.FLAG_QDEVICE_MASTER_WINS, allow);
                messages.sendNodeInfo(count.us);
            }
            count.masterWinsAllowed = allow;
            context.config().put("runtime.votequorum.qdevice_master_wins", ConfigValue.ofU8(allow ? 1 : 0));
        }
        reply(client, result);
    }

    /** Checks that a request names the device that is registered on this node. */
    private CsError check(final MessageReader request) {
        if (!count.us.is(VoteNode.FLAG_QDEVICE_REGISTERED)) {
            return CsError.NOT_EXIST;
        }
        return nameAt(request, VoteQuorumMessages.ARGUMENT).equals(name) ? CsError.OK : CsError.INVALID_PARAM;
    }

    private void reply(final ConnectedClient client, final CsError error) {
        writer.replyStatus(client, VoteQuorumMessages.STATUS_RESPONSE, error);
    }

    private static String nameAt(final MessageReader message, final int field) {
        return message.getText(field, VoteMessages.NAME_CAPACITY);
    }

    private void onTimeout() {
        endWait();
        if (count.us.is(VoteNode.FLAG_QDEVICE_ALIVE)) {
            LOGGER.error("lost contact with quorum device {}", name);
            count.us.clear(VoteNode.FLAG_QDEVICE_ALIVE | VoteNode.FLAG_QDEVICE_CAST_VOTE);
            messages.sendNodeInfo(count.us);
        }
    }
}
