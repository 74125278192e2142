package org.gatun.engine.service.cpg;

import static org.gatun.engine.service.ClientRequestType.flowControlled;
import static org.gatun.engine.service.ClientRequestType.unthrottled;

import org.gatun.engine.service.BlockingTaskExecutor;
import org.gatun.engine.service.ClientRequestType;
import org.gatun.engine.service.ClientSession;
import org.gatun.engine.service.Service;
import org.gatun.engine.service.ServiceContext;
import org.gatun.engine.totem.RingId;
import org.gatun.engine.totem.srp.state.LatencyHistogram;
import org.gatun.ipc.message.CpgMessages;

/**
 * The closed process group service, cpg (id 2). A process joins a group, multicasts to it, and sees messages and
 * membership changes in the same total order as all other members. State changes only on delivery, so it is identical
 * on every node. Confined to the service thread.
 */
public final class CpgService extends Service {
    /** The id of the cpg service in node-to-node messages. */
    public static final int ID = 2;

    private final GroupTable groups = new GroupTable();
    private final ProcessList processes = new ProcessList(groups);
    private final CpgNotifier notifier = new CpgNotifier();
    private final CpgIterations iterations = new CpgIterations();
    private final DeliveryLatencySampler times = new DeliveryLatencySampler();
    private CpgRequestHandler library;
    private CpgDelivery delivery;
    private ProcessListSync exchange;
    private BlockingTaskExecutor background;
    private long connectionCount;

    public CpgService() {
        super(ID, "cpg", "corosync cluster closed process group service v1.01", "cpg");
        registerExecHandlers(
                (nodeId, message, offset, length) -> delivery.onJoin(nodeId, message, offset, length),
                (nodeId, message, offset, length) -> delivery.onLeave(nodeId, message, offset, length),
                (nodeId, message, offset, length) -> exchange.onJoinList(nodeId, message, offset, length),
                (nodeId, message, offset, length) -> delivery.onMulticast(nodeId, message, offset, length),
                // The old down list. Nodes that still send it compute the departed members locally, as all others do.
                (nodeId, message, offset, length) -> {},
                (nodeId, message, offset, length) -> exchange.onDownList(nodeId, message, offset, length),
                (nodeId, message, offset, length) -> delivery.onPartialMulticast(nodeId, message, offset, length));
    }

    @Override
    public boolean isSynchronised() {
        return true;
    }

    @Override
    public void start(final ServiceContext context) {
        background = context.control().background("client-files");
        final CpgSender sender = new CpgSender(this, context, times);
        library = new CpgRequestHandler(context, sender, groups, processes, notifier, iterations);
        registerLibraryRequests(
                flowControlled(CpgMessages.JOIN_LENGTH, library::join),
                flowControlled(CpgMessages.LEAVE_LENGTH, (session, request, offset, length) -> library.leave(session)),
                new ClientRequestType(library::multicast, CpgMessages.MULTICAST_DATA, true, false),
                unthrottled(CpgMessages.MEMBERSHIP_GET_LENGTH, library::membershipGet),
                unthrottled(0, (session, request, offset, length) -> library.localGet(session)),
                unthrottled(CpgMessages.ITERATION_INITIALISE_LENGTH, library::iterationInitialise),
                unthrottled(CpgMessages.HANDLE_REQUEST_LENGTH, library::iterationNext),
                unthrottled(CpgMessages.HANDLE_REQUEST_LENGTH, library::iterationFinalise),
                flowControlled(0, (session, request, offset, length) -> library.finalise(session)),
                flowControlled(CpgMessages.ALLOC_LENGTH, library::zeroCopyAlloc),
                flowControlled(CpgMessages.FREE_LENGTH, library::zeroCopyFree),
                flowControlled(CpgMessages.EXECUTE_LENGTH, library::zeroCopyExecute),
                flowControlled(CpgMessages.PARTIAL_DATA, library::partialMulticast));
        exchange = new ProcessListSync(this, context, groups, processes, notifier);
        delivery =
                new CpgDelivery(context.localNodeId(), groups, processes, notifier, exchange, context.timers(), times);
    }

    /** Returns the sampled latency from sending a local client's message to its delivery on this node. */
    public LatencyHistogram deliveryTimes() {
        return times.counts();
    }

    @Override
    public void connected(final ClientSession session) {
        final CpgConnection connection = new CpgConnection(session, ++connectionCount, background);
        session.attach(connection);
        notifier.add(connection);
    }

    @Override
    public void disconnected(final ClientSession session) {
        library.disconnected((CpgConnection) session.attachment());
    }

    @Override
    public void syncInit(final int[] transitional, final int[] members, final RingId ringId) {
        exchange.init(transitional, members, ringId);
    }

    @Override
    public boolean syncProcess() {
        return exchange.process();
    }

    @Override
    public void syncActivate() {
        exchange.activate();
    }

    @Override
    public void syncAbort() {
        exchange.dropAnnounced();
    }
}
