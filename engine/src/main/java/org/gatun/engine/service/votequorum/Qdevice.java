package org.gatun.engine.service.votequorum;

import org.gatun.engine.config.model.QuorumSettings;
import org.gatun.engine.service.ClientSession;
import org.gatun.engine.service.ServiceContext;
import org.gatun.engine.service.ServiceTimers;
import org.gatun.engine.totem.RingId;
import org.gatun.ipc.api.CsError;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The state of this node's quorum device: its registration, vote and timeouts. Confined to the service thread. */
final class Qdevice {
    private static final Logger LOGGER = LoggerFactory.getLogger("VOTEQ");
    private static final long MS = 1_000_000L;

    private final QuorumCalculator count;
    private final VoteMessages messages;
    private final VoteResponder responder;
    private final ServiceContext context;
    private final ServiceTimers.Timer timer;
    private String name = "";
    private String requestedName = "";
    private ClientSession requester;
    private QuorumSettings.Device settings = QuorumSettings.Device.DEFAULT;
    private boolean awaited;

    Qdevice(
            final QuorumCalculator count,
            final VoteMessages messages,
            final VoteResponder responder,
            final ServiceContext context) {
        this.count = count;
        this.messages = messages;
        this.responder = responder;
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

    /** Called when synchronisation starts. An active device must then vote for the new ring within the sync timeout. */
    void onSyncInit() {
        if (count.us.is(VoteNode.FLAG_QDEVICE_REGISTERED) && count.us.is(VoteNode.FLAG_QDEVICE_ALIVE)) {
            awaited = true;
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

    void register(final ClientSession session, final String deviceName) {
        if (!settings.canOperate()) {
            responder.status(session, CsError.ACCESS);
        } else if (count.us.is(VoteNode.FLAG_QDEVICE_REGISTERED)) {
            responder.status(session, deviceName.equals(name) ? CsError.OK : CsError.EXIST);
        } else if (isKnown() && !deviceName.equals(name)) {
            responder.status(session, CsError.EXIST);
        } else if (requester != null || !messages.sendRegister(true, deviceName)) {
            responder.status(session, CsError.TRY_AGAIN);
        } else {
            requester = session;
            requestedName = deviceName;
        }
    }

    void onRegister(final boolean own, final boolean register, final String deviceName) {
        if (!register) {
            if (!count.anyMemberHas(VoteNode.FLAG_QDEVICE_REGISTERED)) {
                name = "";
            }
            return;
        }
        if (!isKnown()) {
            name = deviceName;
        }
        if (!own || requester == null || count.us.is(VoteNode.FLAG_QDEVICE_REGISTERED)) {
            return;
        }
        CsError result = CsError.EXIST;
        if (requestedName.equals(name)) {
            count.us.set(VoteNode.FLAG_QDEVICE_REGISTERED, true);
            messages.sendNodeInfo(count.device);
            messages.sendNodeInfo(count.us);
            result = CsError.OK;
        }
        responder.status(requester, result);
        requester = null;
    }

    void onRename(final String oldName, final String newName) {
        if (oldName.equals(name)) {
            name = newName;
        }
    }

    void onDisconnect(final ClientSession session) {
        if (requester == session) {
            requester = null;
        }
    }

    void unregister(final ClientSession session, final String deviceName) {
        final CsError error = check(deviceName);
        if (error != null) {
            responder.status(session, error);
            return;
        }
        timer.cancel();
        endWait();
        count.us.set(VoteNode.FLAGS_OF_QDEVICE, false);
        messages.sendNodeInfo(count.us);
        responder.status(session, messages.sendRegister(false, name) ? CsError.OK : CsError.NO_RESOURCES);
    }

    void update(final ClientSession session, final String oldName, final String newName) {
        final CsError error = check(oldName);
        responder.status(
                session,
                error != null ? error : messages.sendRename(oldName, newName) ? CsError.OK : CsError.NO_RESOURCES);
    }

    void poll(
            final ClientSession session,
            final String deviceName,
            final boolean castVote,
            final RingId ring,
            final RingId current) {
        CsError result = settings.canOperate() ? check(deviceName) : CsError.ACCESS;
        if (result == null && !ring.equals(current)) {
            result = CsError.MESSAGE_ERROR;
        }
        if (result == null) {
            result = CsError.OK;
            final int before = count.us.flags;
            count.us.set(VoteNode.FLAG_QDEVICE_ALIVE, true);
            count.us.set(VoteNode.FLAG_QDEVICE_CAST_VOTE, castVote);
            if (count.us.flags != before) {
                messages.sendNodeInfo(count.us);
            }
            timer.start(settings.timeoutMs() * MS);
            endWait();
        }
        responder.status(session, result);
    }

    /**
     * Sets or clears the master-wins flag.
     *
     * @return {@code null} on success, otherwise the error for the client
     */
    CsError masterWins(final String deviceName, final boolean allow) {
        final CsError error = settings.canOperate() ? check(deviceName) : CsError.ACCESS;
        if (error == null) {
            final int before = count.us.flags;
            count.us.set(VoteNode.FLAG_QDEVICE_MASTER_WINS, allow);
            if (count.us.flags != before) {
                messages.sendNodeInfo(count.us);
            }
            count.masterWinsAllowed = allow;
        }
        return error;
    }

    private CsError check(final String deviceName) {
        if (!count.us.is(VoteNode.FLAG_QDEVICE_REGISTERED)) {
            return CsError.NOT_EXIST;
        }
        return deviceName.equals(name) ? null : CsError.INVALID_PARAM;
    }

    private void onTimeout() {
        endWait();
        if (count.us.is(VoteNode.FLAG_QDEVICE_ALIVE)) {
            LOGGER.error("lost contact with quorum device {}", name);
            count.us.set(VoteNode.FLAG_QDEVICE_ALIVE | VoteNode.FLAG_QDEVICE_CAST_VOTE, false);
            messages.sendNodeInfo(count.us);
        }
    }
}
