package org.gatun.engine.service.cpg;

import static org.gatun.engine.service.ClientRequestType.flowControlled;
import static org.gatun.engine.service.ClientRequestType.unthrottled;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.gatun.engine.config.ReloadRules;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.log.RateLimiter;
import org.gatun.engine.service.GroupRate;
import org.gatun.engine.service.MessageReader;
import org.gatun.engine.service.MessageWriter;
import org.gatun.engine.service.Service;
import org.gatun.engine.service.ServiceContext;
import org.gatun.engine.totem.ExitNotice;
import org.gatun.engine.totem.srp.stats.LatencyHistogram;
import org.gatun.engine.worker.BlockingTaskExecutor;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.message.CpgMessages;
import org.gatun.ipc.message.MailboxMessages;
import org.gatun.ipc.message.Marshal;
import org.gatun.ipc.server.ConnectedClient;
import org.gatun.natives.abi.LinuxAbi;
import org.slf4j.Logger;

/**
 * The closed process group service, cpg (id 2). A process joins a group, multicasts to it, and sees messages and
 * membership changes in the same total order as all other members. State changes only on delivery, so it is identical
 * on every node. This class handles the client requests, and does not allocate for a multicast. Confined to the ring
 * thread.
 */
public final class CpgService extends Service {
    /** The id of the cpg service in node-to-node messages. */
    public static final int ID = 2;

    private static final Logger LOGGER = Loggers.get("CPG");

    private final byte[] commitment;
    private final GroupTable groups = new GroupTable();
    private final CpgIterations iterations = new CpgIterations(groups);
    private final DeliveryLatencySampler times = new DeliveryLatencySampler();
    private final MessageWriter writer = new MessageWriter();
    private final RateLimiter wrongVersion = new RateLimiter();
    private final RateLimiter notJoined = new RateLimiter();
    private final RateLimiter wrongLength = new RateLimiter();
    private final RateLimiter queueFull = new RateLimiter();
    private final RateLimiter dlmRefused = new RateLimiter();
    private final RateLimiter bufferRejected = new RateLimiter();
    private final RateLimiter bufferTruncated = new RateLimiter();
    /** Staging buffer for messages copied from clients' zero-copy buffers. Allocated on the first zero-copy request. */
    private MemorySegment staging = MemorySegment.NULL;

    private ServiceContext context;
    private CpgEventGate gate;
    private CpgNotifier notifier;
    private CpgSender sender;
    private CpgDatagrams datagrams;
    private CpgMailboxes mailboxes;
    private MailboxExits exits;
    private BlockingTaskExecutor background;
    private long connectionCount;

    /** Creates the service of an engine that sends no exit notice. */
    public CpgService() {
        this(null);
    }

    /** Creates the service of an engine with this exit notice, which may be {@code null}. */
    public CpgService(final ExitNotice notice) {
        super(ID, "cpg", "corosync cluster closed process group service v1.01", "cpg");
        commitment = notice == null ? null : notice.commitment();
    }

    @Override
    public void start(final ServiceContext serviceContext) {
        context = serviceContext;
        background = context.control().background("client-files");
        gate = new CpgEventGate(context.sequencer());
        notifier = new CpgNotifier(gate);
        final ProcessListSync exchange = new ProcessListSync(context, groups, notifier);
        final CpgDelivery delivery = new CpgDelivery(context, groups, gate, notifier, exchange, times);
        mailboxes = new CpgMailboxes(context, groups, delivery);
        sender = new CpgSender(context, times, mailboxes);
        datagrams = new CpgDatagrams(context, groups);
        exits = new MailboxExits(context, groups, mailboxes, commitment);
        context.onSynchronisation(exchange);
        context.onMessage(CpgExecMessages.JOIN, CpgExecMessages.JOIN_LENGTH, delivery::onJoin);
        context.onMessage(CpgExecMessages.LEAVE, CpgExecMessages.JOIN_LENGTH, delivery::onLeave);
        context.onMessage(CpgExecMessages.JOIN_LIST, CpgExecMessages.ENTRIES, (message, nodeId) -> {
            if (CpgMailboxes.matches(message)) {
                mailboxes.onMessage(message, nodeId);
            } else {
                exchange.onJoinList(message, nodeId);
            }
        });
        context.onMessage(CpgExecMessages.MULTICAST, CpgExecMessages.MULTICAST_DATA, delivery::onMulticast);
        // Nodes that still send the old down list compute the departed members locally, as all others do.
        context.onMessage(CpgExecMessages.OLD_DOWN_LIST, 0, (message, nodeId) -> {});
        context.onMessage(CpgExecMessages.DOWN_LIST, CpgExecMessages.LEFT_NODES, exchange::onDownList);
        context.onMessage(
                CpgExecMessages.PARTIAL_MULTICAST, CpgExecMessages.PARTIAL_DATA, delivery::onPartialMulticast);
        context.onRequests(
                flowControlled(CpgMessages.JOIN_LENGTH, this::join),
                flowControlled(CpgMessages.LEAVE_LENGTH, (client, request) -> leave(client)),
                flowControlled(CpgMessages.MULTICAST_DATA, this::multicast).withoutResponse(),
                unthrottled(CpgMessages.MEMBERSHIP_GET_LENGTH, this::membershipGet),
                unthrottled(0, this::localGet),
                unthrottled(CpgMessages.ITERATION_INITIALISE_LENGTH, iterations::initialise),
                unthrottled(CpgMessages.HANDLE_REQUEST_LENGTH, iterations::next),
                unthrottled(CpgMessages.HANDLE_REQUEST_LENGTH, iterations::finalise),
                flowControlled(0, (client, request) -> finalise(client)),
                flowControlled(CpgMessages.ALLOC_LENGTH, this::zeroCopyAlloc),
                flowControlled(CpgMessages.FREE_LENGTH, this::zeroCopyFree),
                flowControlled(CpgMessages.EXECUTE_LENGTH, this::zeroCopyExecute),
                flowControlled(CpgMessages.PARTIAL_DATA, this::partialMulticast),
                unthrottled(CpgMessages.DATAGRAM_DATA, this::sendDatagram).withoutResponse(),
                flowControlled(MailboxMessages.SEND_DATA, this::sendToMailbox).withoutResponse());
    }

    /** Returns the sampled latency from sending a local client's message to its delivery on this node. */
    public LatencyHistogram deliveryTimes() {
        return times.counts();
    }

    /** Returns the recent traffic of each group. Every node measures all groups, even those without a local member. */
    public Stream<GroupRate> rates() {
        return groups.all()
                .map(group -> group.traffic.rate(group.name, context.timers().nowNs()));
    }

    /** Returns a node that has a process in the group, or 0. */
    public int firstNodeIn(final String name) {
        return spellingsOf(name)
                .mapToInt(groups::firstNodeIn)
                .filter(nodeId -> nodeId != 0)
                .findFirst()
                .orElse(0);
    }

    /** C programs may include the terminating NUL in the name of a group. */
    private static Stream<String> spellingsOf(final String name) {
        return Stream.of(name + '\0', name);
    }

    /** Reports the exit of the mailboxes that ran in the process of an engine, given the hash of its exit notice. */
    public void onExitNotice(final byte[] hash) {
        exits.onExitNotice(hash);
    }

    @Override
    public void membershipChanged(final int[] left, final int[] joined) {
        if (joined.length > 0) {
            exits.announceAll();
        }
    }

    @Override
    public void ringEnded() {
        notifier.ringEnded();
    }

    @Override
    public void onDatagram(final MessageReader datagram, final int nodeId) {
        datagrams.onDatagram(datagram, nodeId);
    }

    @Override
    public boolean deliversMessages() {
        return true;
    }

    @Override
    public boolean carriesQuorum(final ConnectedClient client) {
        return client.attachment() instanceof final CpgConnection connection && connection.incarnation != 0;
    }

    @Override
    public void deferEvents() {
        gate.close();
    }

    @Override
    public void resumeEvents() {
        gate.open();
    }

    @Override
    public void connected(final ConnectedClient client) {
        final CpgConnection connection = new CpgConnection(client, ++connectionCount, new ZeroCopyBuffers(background));
        client.attach(connection);
        notifier.connections.addFirst(connection);
    }

    @Override
    public void disconnected(final ConnectedClient client) {
        final CpgConnection connection = connection(client);
        notifier.connections.remove(connection);
        gate.discard(connection);
        iterations.closeAll(client);
        connection.zeroCopy.close();
        final CpgGroup group = connection.group;
        if (connection.canSend()) {
            sender.leaveReliably(connection);
            exits.onLost(connection);
        }
        connection.leaveCompleted();
        if (group != null) {
            groups.releaseIfUnused(group);
        }
    }

    private void join(final ConnectedClient client, final MessageReader request) {
        writer.replyStatus(client, CpgMessages.JOIN_RESPONSE, startJoin(connection(client), request));
    }

    private CsError startJoin(final CpgConnection connection, final MessageReader request) {
        if (!GroupTable.isValidName(request, CpgMessages.REQUEST_GROUP)) {
            return CsError.NAME_TOO_LONG;
        }
        final boolean isMailbox = request.length() == MailboxMessages.JOIN_LENGTH;
        final long incarnation = incarnationOf(request);
        final int pid = isMailbox ? MailboxMessages.pid(incarnation) : request.getInt(CpgMessages.REQUEST_PID);
        if (isMailbox != MailboxMessages.isMailbox(pid, incarnation)) {
            // The other nodes would take this client for a mailbox.
            return CsError.INVALID_PARAM;
        }
        final CpgGroup known = groups.find(request, CpgMessages.REQUEST_GROUP);
        final CpgConnection other = known == null ? null : known.connectionOf(pid);
        if (other != null) {
            // The client may have closed a finalised connection without the engine having seen the disconnect yet.
            return other.isFinalised ? CsError.TRY_AGAIN : CsError.EXIST;
        }
        if (known != null && known.find(context.localNodeId(), pid) != null) {
            return CsError.TRY_AGAIN;
        }
        if (connection.state != CpgConnection.State.UNJOINED) {
            return connection.state == CpgConnection.State.LEAVE_STARTED ? CsError.BUSY : CsError.EXIST;
        }
        final long name = request.offsetOf(CpgMessages.REQUEST_GROUP);
        if (refusesDlm(Marshal.getCpgName(request.segment(), name))) {
            // dlm_controld would repeat a join for ever after TRY_AGAIN.
            return CsError.FAILED_OPERATION;
        }
        final CsError error = sender.join(request.segment().asSlice(name, Marshal.CPG_NAME_LENGTH), pid, incarnation);
        if (error == CsError.OK) {
            final CpgGroup group = groups.intern(request, CpgMessages.REQUEST_GROUP);
            connection.joinStarted(group, pid, incarnation, request.getInt(CpgMessages.JOIN_FLAGS));
            connection.isMailbox = isMailbox;
            exits.announce(connection);
        }
        return error;
    }

    /** DLM keeps the addresses that it finds at its start, and no reload may change them while it runs. */
    private boolean refusesDlm(final byte[] groupName) {
        final String name = new String(groupName, StandardCharsets.US_ASCII);
        final boolean isDlm = spellingsOf(ReloadRules.DLM_GROUP).anyMatch(name::equals);
        final String change = isDlm ? context.control().incompleteAddressChange() : "";
        if (!change.isEmpty() && dlmRefused.permits(context.timers().nowNs())) {
            LOGGER.error(
                    "Refusing to let DLM start, because an address change is incomplete: {}. Finish it: reload the new"
                            + " file on all nodes, and repair the new network. Or cancel it: reload the old file",
                    change);
        }
        return !change.isEmpty();
    }

    private static long incarnationOf(final MessageReader join) {
        if (join.length() == MailboxMessages.JOIN_LENGTH) {
            final byte[] secret = new byte[MailboxMessages.SECRET_LENGTH];
            join.getBytes(MailboxMessages.JOIN_SECRET, secret, secret.length);
            return MailboxMessages.incarnation(secret);
        }
        return join.length() == CpgMessages.EXTENDED_JOIN_LENGTH ? join.getLong(CpgMessages.JOIN_INCARNATION) : 0;
    }

    /**
     * Leaves the connection's own group. The name and pid in the request are ignored: wrong values would keep this
     * member in its group forever, or remove another member.
     */
    private void leave(final ConnectedClient client) {
        final CpgConnection connection = connection(client);
        final CsError error = switch (connection.state) {
            case UNJOINED, LEAVE_STARTED -> CsError.NOT_EXIST;
            case JOIN_STARTED -> CsError.BUSY;
            case JOIN_COMPLETED ->
                result(sender.leave(
                        connection.group, connection.pid, connection.incarnation, CpgMessages.REASON_LEAVE));
        };
        if (error == CsError.OK) {
            connection.state = CpgConnection.State.LEAVE_STARTED;
        }
        writer.replyStatus(client, CpgMessages.LEAVE_RESPONSE, error);
    }

    private void multicast(final ConnectedClient client, final MessageReader request) {
        final CpgConnection connection = connection(client);
        final int length = request.getInt(CpgMessages.MULTICAST_MESSAGE_LENGTH);
        final int maxLength = Math.min(request.length() - CpgMessages.MULTICAST_DATA, CpgExecMessages.MESSAGE_MAX);
        final long data = request.offsetOf(CpgMessages.MULTICAST_DATA);
        if (!connection.canSend()) {
            warn(
                    notJoined,
                    "Dropped a multicast from a client that has not joined the group: pid={}, length={}",
                    client,
                    length);
        } else if (length < 0 || length > maxLength) {
            warn(wrongLength, "Dropped a client multicast with an invalid length: pid={}, length={}", client, length);
        } else if (!sender.multicast(connection, isSafe(request), request.segment(), data, length)) {
            warnQueueFull(client, length);
        }
    }

    private void sendToMailbox(final ConnectedClient client, final MessageReader request) {
        if (request.getLong(MailboxMessages.SEND_INCARNATION) == 0) {
            warn(
                    wrongVersion,
                    "A store's client has an older protocol than this engine, and gets no reply. Upgrade its jars: pid={}, length={}",
                    client,
                    request.length());
        } else if (!mailboxes.send(connection(client), request)) {
            warnQueueFull(client, request.length() - MailboxMessages.SEND_DATA);
        }
    }

    private void warnQueueFull(final ConnectedClient client, final int length) {
        warn(queueFull, "Dropped a client multicast because the send queue is full: pid={}, length={}", client, length);
    }

    private void partialMulticast(final ConnectedClient client, final MessageReader request) {
        writer.replyStatus(client, CpgMessages.PARTIAL_MULTICAST_RESPONSE, sendFragment(connection(client), request));
    }

    private CsError sendFragment(final CpgConnection connection, final MessageReader request) {
        final int length = request.getInt(CpgMessages.PARTIAL_FRAGMENT_LENGTH);
        if (length < 0
                || length > Math.min(request.length() - CpgMessages.PARTIAL_DATA, CpgExecMessages.FRAGMENT_MAX)) {
            return CsError.INVALID_PARAM;
        }
        if (request.getInt(CpgMessages.PARTIAL_TYPE) == CpgMessages.PARTIAL_FIRST) {
            connection.isInterrupted = false;
        } else if (connection.isInterrupted) {
            return CsError.INTERRUPT;
        }
        return connection.canSend()
                ? result(sender.partialMulticast(connection, isSafe(request), request))
                : CsError.NOT_EXIST;
    }

    private void membershipGet(final ConnectedClient client, final MessageReader request) {
        final CpgGroup group = groups.find(request, CpgMessages.REQUEST_GROUP);
        final List<CpgGroupMember> all = group == null ? List.of() : CpgGroupMember.ordinary(group.processes);
        final int count = Math.min(all.size(), CpgMessages.MEMBERSHIP_RECORDS_MAX);
        writer.begin(CpgMessages.MEMBERSHIP_RESPONSE_LENGTH).putInt(CpgMessages.MEMBERSHIP_COUNT, count);
        CpgGroupMember.putAll(
                writer, CpgMessages.MEMBERSHIP_RECORDS, all.subList(0, count), CpgMessages.REASON_UNDEFINED);
        writer.reply(client, CpgMessages.MEMBERSHIP_RESPONSE, CsError.OK);
    }

    private void sendDatagram(final ConnectedClient client, final MessageReader request) {
        datagrams.send(connection(client), request);
    }

    private void localGet(final ConnectedClient client, final MessageReader request) {
        final boolean enables = request.length() >= CpgMessages.ENABLE_LENGTH
                && request.getLong(CpgMessages.ENABLE_MAGIC) == CpgMessages.DATAGRAMS_MAGIC;
        connection(client).hasDatagrams |= enables;
        writer.begin(enables ? CpgMessages.ENABLE_RESPONSE_LENGTH : CpgMessages.LOCAL_GET_RESPONSE_LENGTH)
                .putInt(CpgMessages.LOCAL_GET_NODE_ID, context.localNodeId());
        if (enables) {
            writer.putInt(CpgMessages.ENABLE_RESPONSE_VERSION, CpgMessages.EXTENSIONS_VERSION);
        }
        writer.reply(client, CpgMessages.LOCAL_GET_RESPONSE, CsError.OK);
    }

    private void finalise(final ConnectedClient client) {
        connection(client).isFinalised = true;
        notifier.connections.remove(connection(client));
        writer.replyStatus(client, CpgMessages.FINALISE_RESPONSE, CsError.OK);
    }

    private void zeroCopyAlloc(final ConnectedClient client, final MessageReader request) {
        if (staging.byteSize() == 0) {
            staging = Arena.ofAuto().allocate(CpgExecMessages.MESSAGE_MAX, 8);
        }
        final String file = request.getText(CpgMessages.ALLOC_PATH, CpgMessages.ALLOC_PATH_CAPACITY);
        final long size = request.getLong(CpgMessages.ALLOC_MAP_SIZE);
        connection(client).zeroCopy.map(file, size, client.uid(), client.gid(), result -> {
            if (result < 0) {
                warn(bufferRejected, "Cannot map a client's zero-copy buffer: pid={}, errno={}", client, -result);
            }
            writer.replyStatus(client, 0, result < 0 ? CsError.LIBRARY : CsError.OK);
        });
    }

    private void zeroCopyFree(final ConnectedClient client, final MessageReader request) {
        final boolean known = connection(client).zeroCopy.unmap(request.getLong(CpgMessages.FREE_SERVER_ADDRESS));
        writer.replyStatus(client, 0, known ? CsError.OK : CsError.INVALID_PARAM);
    }

    private void zeroCopyExecute(final ConnectedClient client, final MessageReader request) {
        final CpgConnection connection = connection(client);
        final int length =
                connection.zeroCopy.copyMessage(request.getLong(CpgMessages.EXECUTE_SERVER_ADDRESS), staging);
        final CsError error;
        if (length == -LinuxAbi.EFAULT) {
            final long uid = Integer.toUnsignedLong(client.uid());
            warn(bufferTruncated, "A client truncated the file of its zero-copy buffer: pid={}, uid={}", client, uid);
            error = CsError.LIBRARY;
        } else if (length < 0) {
            error = CsError.INVALID_PARAM;
        } else if (!connection.canSend()) {
            error = CsError.NOT_EXIST;
        } else {
            error = result(sender.multicast(connection, connection.zeroCopy.isSafe(), staging, 0, length));
        }
        writer.replyStatus(client, CpgMessages.EXECUTE_RESPONSE, error);
    }

    private void warn(final RateLimiter limit, final String format, final ConnectedClient client, final long value) {
        if (limit.permits(context.timers().nowNs())) {
            LOGGER.warn(format + " ({} similar messages suppressed)", client.pid(), value, limit.takeSuppressed());
        }
    }

    private static CsError result(final boolean sent) {
        return sent ? CsError.OK : CsError.TRY_AGAIN;
    }

    /** Returns whether a multicast or fragment may be delivered only after all members have received it. */
    private static boolean isSafe(final MessageReader request) {
        return request.getInt(CpgMessages.MULTICAST_GUARANTEE) == CpgMessages.GUARANTEE_SAFE;
    }

    private static CpgConnection connection(final ConnectedClient client) {
        return (CpgConnection) client.attachment();
    }
}
