package org.gatun.engine.service.cfg;

import static org.gatun.engine.service.ClientRequestType.flowControlled;
import static org.gatun.engine.service.ClientRequestType.unthrottled;

import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import org.gatun.engine.log.LogMarkers;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.service.LogControl;
import org.gatun.engine.service.MessageReader;
import org.gatun.engine.service.MessageWriter;
import org.gatun.engine.service.Service;
import org.gatun.engine.service.ServiceContext;
import org.gatun.engine.service.ServiceTimers;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.message.CfgMessages;
import org.gatun.ipc.message.Marshal;
import org.gatun.ipc.message.RequestHeader;
import org.gatun.ipc.server.ConnectedClient;
import org.slf4j.Logger;

/**
 * The cfg service (id 1): status queries, shutdown, node kill and configuration reload. Its executive messages are:
 * <pre>
 *  message        fn  length   offset  type      field
 *  RELOADED        0      32       16  source16  only from Gatun: the requester and cookie of a finished RELOAD.
 *                                                 C corosync ignores this id, which was RING_REENABLE before version 3
 *  KILL_NODE       1     288       16  u32       node id
 *                                  24  name264   reason; the length includes the NUL terminator
 *  SHUTDOWN        2      16
 *  RELOAD          3      32       16  source16  u32 node id @0, u64 cookie @8 of the requesting client
 *  CRYPTO          4      24       16  u32       phase: 1 activate, 2 clean up
 *                          32       24  u64       only from Gatun: the id of the settings that the sender has loaded
 * </pre>
 * Source: corosync exec/cfg.c. Confined to the ring thread.
 */
public final class CfgService extends Service {
    /** The id of the cfg service in node-to-node messages. */
    public static final int ID = 1;

    private static final int RELOADED = 0;
    private static final int KILL_NODE = 1;
    private static final int SHUTDOWN = 2;
    private static final int RELOAD = 3;
    private static final int CRYPTO = 4;

    private static final int NODE_ID = 16;
    private static final int KILL_REASON = 24;
    private static final int KILL_LENGTH = 288;
    private static final int RELOAD_COOKIE = 24;
    private static final int RELOAD_LENGTH = 32;
    private static final int CRYPTO_PHASE = 16;
    private static final int CRYPTO_LENGTH = 24;
    private static final int CRYPTO_ID = 24;
    private static final int CRYPTO_LENGTH_WITH_ID = 32;
    private static final int PHASE_ACTIVATE = 1;
    private static final int PHASE_CLEAN_UP = 2;

    /** Exit status when another node kills this one. */
    private static final int KILLED = 255;

    private static final long RETRY_NS = 5_000_000L;
    private static final Logger LOGGER = Loggers.get("CFG");

    private final MessageWriter writer = new MessageWriter();

    private ServiceContext context;
    private ShutdownVote shutdown;
    private ReloadRequests reloads;
    private ServiceTimers.Timer cryptoRetry;
    private CryptoReconfiguration cryptoChange;
    private long cryptoId;
    private int unsentCryptoPhase;
    private long lastCookie;

    public CfgService() {
        super(ID, "cfg", "corosync configuration service", "cfg");
    }

    @Override
    public boolean dependsOnConfiguration() {
        return true;
    }

    @Override
    public void start(final ServiceContext serviceContext) {
        context = serviceContext;
        shutdown = new ShutdownVote(context, () -> context.multicast(SHUTDOWN, writer.begin(RequestHeader.LENGTH)));
        cryptoChange = new CryptoReconfiguration(
                context.control(), context.timers(), this::members, () -> sendCrypto(PHASE_CLEAN_UP));
        cryptoRetry = context.timers().create(() -> sendCrypto(unsentCryptoPhase));
        reloads = new ReloadRequests(context.timers());
        context.onMessage(RELOADED, RELOAD_LENGTH, this::onReloaded);
        context.onMessage(KILL_NODE, KILL_LENGTH, this::onKillNode);
        context.onMessage(SHUTDOWN, 0, (message, nodeId) -> onShutdown(nodeId));
        context.onMessage(RELOAD, RELOAD_LENGTH, this::onReload);
        context.onMessage(CRYPTO, CRYPTO_LENGTH, this::onCrypto);
        final CfgStatusResponses status = new CfgStatusResponses(context, this::members);
        context.onRequests(
                flowControlled(0, (client, request) -> status.ringStatus(client)),
                flowControlled(0, (client, request) -> ringReenable(client)),
                flowControlled(CfgMessages.KILL_LENGTH, this::killNode),
                flowControlled(CfgMessages.ARGUMENT_REQUEST_LENGTH, shutdown::request),
                flowControlled(CfgMessages.ARGUMENT_REQUEST_LENGTH, shutdown::vote),
                unthrottled(CfgMessages.ARGUMENT_REQUEST_LENGTH, status::nodeAddresses),
                unthrottled(0, (client, request) -> status.localNodeId(client)),
                flowControlled(0, (client, request) -> reload(client)),
                unthrottled(0, (client, request) -> reopenLogs(client)),
                unthrottled(CfgMessages.NODE_STATUS_LENGTH, status::nodeStatus),
                flowControlled(0, (client, request) -> shutdown.trackStart(client)),
                flowControlled(0, (client, request) -> shutdown.trackStop(client)));
    }

    /** A node may return with other crypto settings, so its report ends when it leaves, and all report again for it. */
    @Override
    public void membershipChanged(final int[] left, final int[] joined) {
        Arrays.stream(left).forEach(cryptoChange::left);
        Arrays.stream(left).forEach(reloads::onLeft);
        if (joined.length > 0 && cryptoChange.isWaitingForLoads()) {
            sendCrypto(PHASE_ACTIVATE);
        }
    }

    @Override
    public void disconnected(final ConnectedClient client) {
        reloads.onDisconnected(client);
        shutdown.disconnected(client);
    }

    private void ringReenable(final ConnectedClient client) {
        writer.replyStatus(client, CfgMessages.RING_REENABLE_RESPONSE, CsError.NOT_SUPPORTED);
    }

    private void killNode(final ConnectedClient client, final MessageReader request) {
        final int nodeId = request.getInt(CfgMessages.ARGUMENT);
        CsError error = CsError.NOT_EXIST;
        if (members().contains(nodeId)) {
            final int length = Math.min(request.getU16(CfgMessages.KILL_REASON_LENGTH), Marshal.NAME_TEXT_MAX);
            final MemorySegment reason = request.segment().asSlice(request.offsetOf(CfgMessages.KILL_REASON), length);
            writer.begin(KILL_LENGTH).putInt(NODE_ID, nodeId);
            writer.putInt(KILL_REASON, length).putBytes(KILL_REASON + Marshal.NAME_TEXT, reason);
            error = context.multicast(KILL_NODE, writer) ? CsError.OK : CsError.LIBRARY;
        }
        writer.replyStatus(client, CfgMessages.KILL_NODE_RESPONSE, error);
    }

    private void reload(final ConnectedClient client) {
        if (sendReload(RELOAD, context.localNodeId(), ++lastCookie)) {
            reloads.add(lastCookie, client);
        } else {
            writer.replyStatus(client, CfgMessages.RELOAD_RESPONSE, CsError.TRY_AGAIN);
        }
    }

    private boolean sendReload(final int function, final int requester, final long cookie) {
        return context.multicast(
                function, writer.begin(RELOAD_LENGTH).putInt(NODE_ID, requester).putLong(RELOAD_COOKIE, cookie));
    }

    private void reopenLogs(final ConnectedClient client) {
        final LogControl logs = context.control().logs();
        logs.reopenLogs(error -> writer.replyStatus(client, CfgMessages.REOPEN_LOG_FILES_RESPONSE, error));
    }

    private void onKillNode(final MessageReader message, final int nodeId) {
        final String killer = Integer.toUnsignedString(nodeId);
        final String reason = message.getName(KILL_REASON);
        final String explanation = "killed by node " + killer + ": " + reason;
        if (message.getInt(NODE_ID) == context.localNodeId()) {
            LOGGER.error("Killed by node {} : {}", killer, reason);
            context.control().exitNow(KILLED, explanation);
        } else {
            context.control().expectExit(message.getInt(NODE_ID), explanation);
        }
    }

    private void onShutdown(final int nodeId) {
        LOGGER.info(LogMarkers.NOTICE, "Node {} was shut down by sysadmin", Integer.toUnsignedString(nodeId));
        final String reason = "shut down by an administrator";
        if (nodeId == context.localNodeId()) {
            context.control().shutDown(0, reason);
        } else {
            context.control().expectExit(nodeId, reason);
        }
    }

    private void onReload(final MessageReader message, final int nodeId) {
        LOGGER.info(LogMarkers.NOTICE, "Config reload requested by node {}", Integer.toUnsignedString(nodeId));
        final long cookie = message.getLong(RELOAD_COOKIE);
        final boolean isOwn = nodeId == context.localNodeId();
        // C corosync blocks while it reads its file, and would lose the ring after this time.
        final long limitNs = context.control().tokenTimeoutMs() * 1_000_000L;
        // Only a ring of Gatun nodes has safe delivery, and a C node does not report that it has finished.
        final boolean reports = context.control().supportsSafeDelivery();
        if (isOwn) {
            reloads.onStarted(cookie, reports ? members() : Set.of(), limitNs);
        }
        if (!cryptoChange.isReloading()) {
            context.reloadBarrier().close(limitNs);
        }
        cryptoChange.onReloadStarted();
        context.control().reload(result -> {
            cryptoChange.onReloadFinished();
            if (result.newCryptoId() != 0) {
                cryptoId = result.newCryptoId();
                sendCrypto(PHASE_ACTIVATE);
                cryptoChange.begin(cryptoId);
            }
            if (reports) {
                sendReload(RELOADED, nodeId, cookie);
            }
            if (isOwn) {
                // The removal of a member interrupts the ring, which would delay the reports.
                if (context.hasRemovedMember()) {
                    members().forEach(member -> reloads.onFinished(cookie, member));
                }
                reloads.onLocalResult(cookie, result.error());
            }
            context.reloadBarrier().open();
        });
    }

    private void onReloaded(final MessageReader message, final int nodeId) {
        if (message.getInt(NODE_ID) == context.localNodeId()) {
            reloads.onFinished(message.getLong(RELOAD_COOKIE), nodeId);
        }
    }

    private void onCrypto(final MessageReader message, final int nodeId) {
        switch (message.getInt(CRYPTO_PHASE)) {
            case PHASE_ACTIVATE ->
                cryptoChange.loaded(
                        nodeId,
                        message.length() < CRYPTO_LENGTH_WITH_ID
                                ? CryptoReconfiguration.UNKNOWN_ID
                                : message.getLong(CRYPTO_ID));
            case PHASE_CLEAN_UP -> cryptoChange.activated(nodeId);
            default -> LOGGER.warn("Ignoring crypto reconfiguration message with an unknown phase");
        }
    }

    /** Returns the ring members, including this node. */
    private Set<Integer> members() {
        final Set<Integer> members = new HashSet<>(Set.of(context.localNodeId()));
        Arrays.stream(context.members()).forEach(members::add);
        return members;
    }

    private void sendCrypto(final int phase) {
        writer.begin(CRYPTO_LENGTH_WITH_ID).putInt(CRYPTO_PHASE, phase).putLong(CRYPTO_ID, cryptoId);
        if (!context.multicast(CRYPTO, writer)) {
            unsentCryptoPhase = phase;
            cryptoRetry.start(RETRY_NS);
        }
    }
}
