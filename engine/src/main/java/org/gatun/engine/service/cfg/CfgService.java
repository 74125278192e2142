package org.gatun.engine.service.cfg;

import static org.gatun.engine.service.ClientRequestType.flowControlled;
import static org.gatun.engine.service.ClientRequestType.unthrottled;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.gatun.engine.log.LogMarkers;
import org.gatun.engine.service.ClientSession;
import org.gatun.engine.service.ExecHeader;
import org.gatun.engine.service.Service;
import org.gatun.engine.service.ServiceContext;
import org.gatun.engine.service.ServiceTimers;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.message.CfgMessages;
import org.gatun.ipc.message.Marshal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cfg service (id 1): status queries, shutdown, node kill and configuration reload. Confined to the service thread.
 */
public final class CfgService extends Service {
    /** The id of the cfg service in node-to-node messages. */
    public static final int ID = 1;
    /** Exit status when another node kills this one. */
    private static final int KILLED = 255;

    private static final long RETRY_NS = 5_000_000L;
    private static final Logger LOGGER = LoggerFactory.getLogger("CFG");

    private final MemorySegment message = Arena.ofAuto().allocate(CfgExecMessages.KILL_LENGTH, 8);
    private final MemorySegment response = Arena.ofAuto().allocate(CfgMessages.LOCAL_GET_RESPONSE_LENGTH, 8);
    /** Clients waiting for a reload to complete, by connection number. */
    private final Map<Long, CfgConnection> reloading = new HashMap<>();

    private ServiceContext context;
    private CfgStatusResponses reports;
    private ShutdownVote shutdown;
    private ServiceTimers.Timer cryptoRetry;
    private CryptoReconfiguration cryptoChange;
    private int unsentCryptoPhase;
    private long connectionCount;

    public CfgService() {
        super(ID, "cfg", "corosync configuration service", "cfg");
        registerExecHandlers(
                // Re-enabling rings was removed in corosync 3, so no node sends this message.
                (nodeId, exec, offset, length) -> {},
                this::onKillNode,
                (nodeId, exec, offset, length) -> onShutdown(nodeId),
                this::onReload,
                this::onCrypto);
        registerLibraryRequests(
                flowControlled(0, (session, request, offset, length) -> reports.ringStatus(session)),
                flowControlled(
                        0,
                        (session, request, offset, length) ->
                                session.reply(response, CfgMessages.RING_REENABLE_RESPONSE, CsError.NOT_SUPPORTED)),
                flowControlled(
                        CfgMessages.KILL_LENGTH,
                        (session, request, offset, length) -> killNode(session, request, offset)),
                flowControlled(
                        CfgMessages.ARGUMENT_REQUEST_LENGTH,
                        (session, request, offset, length) ->
                                shutdown.request(connection(session), argument(request, offset))),
                flowControlled(
                        CfgMessages.ARGUMENT_REQUEST_LENGTH,
                        (session, request, offset, length) -> session.reply(
                                response,
                                CfgMessages.REPLY_TO_SHUTDOWN_RESPONSE,
                                shutdown.reply(connection(session), argument(request, offset) != 0))),
                unthrottled(
                        CfgMessages.ARGUMENT_REQUEST_LENGTH,
                        (session, request, offset, length) ->
                                reports.nodeAddresses(session, nodeOrSelf(argument(request, offset)))),
                unthrottled(0, (session, request, offset, length) -> localGet(session)),
                flowControlled(0, (session, request, offset, length) -> reload(session)),
                unthrottled(
                        0,
                        (session, request, offset, length) -> context.control()
                                .logs()
                                .reopenLogs(result ->
                                        session.reply(response, CfgMessages.REOPEN_LOG_FILES_RESPONSE, result))),
                unthrottled(
                        CfgMessages.NODE_STATUS_LENGTH,
                        (session, request, offset, length) -> reports.nodeStatus(
                                session,
                                argument(request, offset),
                                Marshal.getInt(request, offset + CfgMessages.NODE_STATUS_VERSION))),
                flowControlled(0, (session, request, offset, length) -> trackStart(session)),
                flowControlled(0, (session, request, offset, length) -> trackStop(session)));
    }

    @Override
    public void start(final ServiceContext services) {
        context = services;
        reports = new CfgStatusResponses(services.nodes(), this::members);
        shutdown = new ShutdownVote(
                services,
                this::sendShutdown,
                (connection, error) -> connection.session.reply(response, CfgMessages.TRY_SHUTDOWN_RESPONSE, error));
        cryptoChange = new CryptoReconfiguration(
                services.control(), services.timers(), this::members, () -> sendCrypto(CfgExecMessages.PHASE_CLEAN_UP));
        cryptoRetry = services.timers().create(() -> sendCrypto(unsentCryptoPhase));
    }

    @Override
    public void connected(final ClientSession session) {
        session.attach(new CfgConnection(session, ++connectionCount));
    }

    @Override
    public void disconnected(final ClientSession session) {
        final CfgConnection connection = connection(session);
        reloading.remove(connection.number);
        shutdown.disconnected(connection);
    }

    private void killNode(final ClientSession session, final MemorySegment request, final long offset) {
        final int nodeId = argument(request, offset);
        final CsError error;
        if (members().contains(nodeId)) {
            final int length =
                    Math.min(Marshal.getU16(request, offset + CfgMessages.KILL_REASON_LENGTH), Marshal.NAME_TEXT_MAX);
            Marshal.clear(message, 0, CfgExecMessages.KILL_LENGTH);
            ExecHeader.put(message, 0, ID, CfgExecMessages.KILL_NODE, CfgExecMessages.KILL_LENGTH);
            Marshal.putInt(message, CfgExecMessages.KILL_NODE_ID, nodeId);
            Marshal.putU16(message, CfgExecMessages.KILL_REASON, length);
            MemorySegment.copy(
                    request,
                    ValueLayout.JAVA_BYTE,
                    offset + CfgMessages.KILL_REASON,
                    message,
                    ValueLayout.JAVA_BYTE,
                    CfgExecMessages.KILL_REASON + Marshal.NAME_TEXT,
                    length);
            error = context.multicast(this, CfgExecMessages.KILL_NODE, message, CfgExecMessages.KILL_LENGTH)
                    ? CsError.OK
                    : CsError.LIBRARY;
        } else {
            error = CsError.NOT_EXIST;
        }
        session.reply(response, CfgMessages.KILL_NODE_RESPONSE, error);
    }

    private void localGet(final ClientSession session) {
        Marshal.putLong(response, CfgMessages.LOCAL_GET_NODE_ID, context.localNodeId() & 0xffff_ffffL);
        session.reply(response, CfgMessages.LOCAL_GET_RESPONSE, CfgMessages.LOCAL_GET_RESPONSE_LENGTH, CsError.OK);
    }

    private void reload(final ClientSession session) {
        final CfgConnection connection = connection(session);
        Marshal.clear(message, 0, CfgExecMessages.RELOAD_LENGTH);
        ExecHeader.put(message, 0, ID, CfgExecMessages.RELOAD, CfgExecMessages.RELOAD_LENGTH);
        Marshal.putInt(message, CfgExecMessages.RELOAD_NODE_ID, context.localNodeId());
        Marshal.putLong(message, CfgExecMessages.RELOAD_COOKIE, connection.number);
        if (context.multicast(this, CfgExecMessages.RELOAD, message, CfgExecMessages.RELOAD_LENGTH)) {
            reloading.put(connection.number, connection);
        } else {
            session.reply(response, CfgMessages.RELOAD_RESPONSE, CsError.TRY_AGAIN);
        }
    }

    private void trackStart(final ClientSession session) {
        shutdown.trackStart(connection(session));
        session.reply(response, CfgMessages.TRACK_START_RESPONSE, CsError.OK);
    }

    private void trackStop(final ClientSession session) {
        shutdown.trackStop(connection(session));
        session.reply(response, CfgMessages.TRACK_STOP_RESPONSE, CsError.OK);
    }

    private void onKillNode(final int nodeId, final MemorySegment exec, final long offset, final int length) {
        if (length < CfgExecMessages.KILL_LENGTH
                || Marshal.getInt(exec, offset + CfgExecMessages.KILL_NODE_ID) != context.localNodeId()) {
            return;
        }
        final String killer = Integer.toUnsignedString(nodeId);
        final String reason = Marshal.getName(exec, offset + CfgExecMessages.KILL_REASON);
        LOGGER.error("Killed by node {} : {}", killer, reason);
        context.control().exitNow(KILLED, "killed by node " + killer + ": " + reason);
    }

    private void onShutdown(final int nodeId) {
        LOGGER.info(LogMarkers.NOTICE, "Node {} was shut down by sysadmin", Integer.toUnsignedString(nodeId));
        if (nodeId == context.localNodeId()) {
            context.control().shutDown(0);
        }
    }

    private void onReload(final int nodeId, final MemorySegment exec, final long offset, final int length) {
        if (length < CfgExecMessages.RELOAD_LENGTH) {
            return;
        }
        LOGGER.info(LogMarkers.NOTICE, "Config reload requested by node {}", Integer.toUnsignedString(nodeId));
        final long cookie = Marshal.getLong(exec, offset + CfgExecMessages.RELOAD_COOKIE);
        cryptoChange.onReloadStarted();
        context.control().reload(result -> {
            cryptoChange.onReloadFinished();
            if (result.cryptoChanged()) {
                sendCrypto(CfgExecMessages.PHASE_ACTIVATE);
                cryptoChange.begin();
            }
            final CfgConnection connection = nodeId == context.localNodeId() ? reloading.remove(cookie) : null;
            if (connection != null) {
                connection.session.reply(response, CfgMessages.RELOAD_RESPONSE, result.error());
            }
        });
    }

    private void onCrypto(final int nodeId, final MemorySegment exec, final long offset, final int length) {
        if (length < CfgExecMessages.CRYPTO_LENGTH) {
            return;
        }
        switch (Marshal.getInt(exec, offset + CfgExecMessages.CRYPTO_PHASE)) {
            case CfgExecMessages.PHASE_ACTIVATE -> cryptoChange.loaded(nodeId);
            case CfgExecMessages.PHASE_CLEAN_UP -> cryptoChange.activated(nodeId);
            default -> LOGGER.warn("Ignoring crypto reconfiguration message with an unknown phase");
        }
    }

    /** Returns the ring members, including this node. */
    private Set<Integer> members() {
        final Set<Integer> members = new HashSet<>(Set.of(context.localNodeId()));
        for (final int member : context.members()) {
            members.add(member);
        }
        return members;
    }

    private void sendCrypto(final int phase) {
        Marshal.clear(message, 0, CfgExecMessages.CRYPTO_LENGTH);
        ExecHeader.put(message, 0, ID, CfgExecMessages.CRYPTO, CfgExecMessages.CRYPTO_LENGTH);
        Marshal.putInt(message, CfgExecMessages.CRYPTO_PHASE, phase);
        if (!context.multicast(this, CfgExecMessages.CRYPTO, message, CfgExecMessages.CRYPTO_LENGTH)) {
            unsentCryptoPhase = phase;
            cryptoRetry.start(RETRY_NS);
        }
    }

    private boolean sendShutdown() {
        ExecHeader.put(message, 0, ID, CfgExecMessages.SHUTDOWN, CfgExecMessages.SHUTDOWN_LENGTH);
        return context.multicast(this, CfgExecMessages.SHUTDOWN, message, CfgExecMessages.SHUTDOWN_LENGTH);
    }

    private int nodeOrSelf(final int nodeId) {
        return nodeId == 0 ? context.localNodeId() : nodeId;
    }

    private static int argument(final MemorySegment request, final long offset) {
        return Marshal.getInt(request, offset + CfgMessages.ARGUMENT);
    }

    private static CfgConnection connection(final ClientSession session) {
        return (CfgConnection) session.attachment();
    }
}
