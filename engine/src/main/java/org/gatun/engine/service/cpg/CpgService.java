package org.gatun.engine.service.cpg;

import static org.gatun.engine.service.LibraryRequest.flowControlled;
import static org.gatun.engine.service.LibraryRequest.free;

import java.lang.foreign.MemorySegment;
import org.gatun.engine.service.Background;
import org.gatun.engine.service.ClientSession;
import org.gatun.engine.service.LibraryRequest;
import org.gatun.engine.service.Service;
import org.gatun.engine.service.ServiceContext;
import org.gatun.engine.totem.srp.DurationCounts;
import org.gatun.ipc.message.CpgMessages;
import org.gatun.ipc.message.RingId;

/**
 * The closed process group service, cpg (id 2). A process joins a group, multicasts to it, and sees messages and
 * membership changes in the same total order as all other members. State changes only on delivery, so it is identical
 * on every node. Confined to the service thread.
 */
public final class CpgService extends Service {
    /** The service id. */
    public static final int ID = 2;

    private final GroupTable groups = new GroupTable();
    private final ProcessList processes = new ProcessList(groups);
    private final Notifier notifier = new Notifier();
    private final Iterations iterations = new Iterations();
    private final DeliveryTimes times = new DeliveryTimes();
    private CpgLibrary library;
    private CpgDelivery delivery;
    private ProcessExchange exchange;
    private Background background;
    private long connectionsMade;

    /** Creates the service without starting it. */
    public CpgService() {
        super(ID, "cpg", "corosync cluster closed process group service v1.01", "cpg");
        exec(
            (nodeId, message, offset, length) -> delivery.onJoin(nodeId, message, offset, length),
            (nodeId, message, offset, length) -> delivery.onLeave(nodeId, message, offset, length),
            (nodeId, message, offset, length) -> exchange.onJoinList(nodeId, message, offset, length),
            (nodeId, message, offset, length) -> delivery.onMulticast(nodeId, message, offset, length),
            CpgService::ignoreOldDownList,
            (nodeId, message, offset, length) -> exchange.onDownList(nodeId, message, offset, length),
            (nodeId, message, offset, length) -> delivery.onPartialMulticast(nodeId, message, offset, length));
        library(
            flowControlled(CpgMessages.JOIN_LENGTH, (session, request, offset, length) ->
            library.join(session, request, offset)),
            flowControlled(CpgMessages.LEAVE_LENGTH, (session, request, offset, length) -> library.leave(session)),
            new LibraryRequest((session, request, offset, length) ->
            library.multicast(session, request, offset, length),
                CpgMessages.MULTICAST_DATA, true, false),
            free(CpgMessages.MEMBERSHIP_GET_LENGTH,
                (session, request, offset, length) -> library.membershipGet(session, request, offset)),
            free(0, (session, request, offset, length) -> library.localGet(session)),
            free(CpgMessages.ITERATION_INITIALISE_LENGTH,
                (session, request, offset, length) -> library.iterationInitialise(session, request, offset)),
            free(CpgMessages.HANDLE_REQUEST_LENGTH,
                (session, request, offset, length) -> library.iterationNext(session, request, offset)),
            free(CpgMessages.HANDLE_REQUEST_LENGTH,
                (session, request, offset, length) -> library.iterationFinalise(session, request, offset)),
            flowControlled(0, (session, request, offset, length) -> library.finalise(session)),
            flowControlled(CpgMessages.ALLOC_LENGTH,
                (session, request, offset, length) -> library.zeroCopyAlloc(session, request, offset)),
            flowControlled(CpgMessages.FREE_LENGTH,
                (session, request, offset, length) -> library.zeroCopyFree(session, request, offset)),
            flowControlled(CpgMessages.EXECUTE_LENGTH,
                (session, request, offset, length) -> library.zeroCopyExecute(session, request, offset)),
            flowControlled(CpgMessages.PARTIAL_DATA,
                (session, request, offset, length) -> library.partialMulticast(session, request, offset, length)));
    }

    @Override
    public boolean isSynchronised() {
        return true;
    }

    @Override
    public void start(final ServiceContext context) {
        background = context.control().background("client-files");
        final Sender sender = new Sender(this, context, times);
        library = new CpgLibrary(context, sender, groups, processes, notifier, iterations);
        exchange = new ProcessExchange(this, context, groups, processes, notifier);
        delivery =
            new CpgDelivery(context.localNodeId(), groups, processes, notifier, exchange, context.timers(), times);
    }

    /** Returns the sampled latency from sending a local client's message to its delivery on this node. */
    public DurationCounts deliveryTimes() {
        return times.counts();
    }

    @Override
    public void connected(final ClientSession session) {
        final CpgConnection connection = new CpgConnection(session, ++connectionsMade, background);
        session.attach(connection);
        notifier.add(connection);
    }

    @Override
    public void disconnected(final ClientSession session) {
        library.disconnected((CpgConnection)session.attachment());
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
        exchange.forgetAnnounced();
    }

    private static void ignoreOldDownList(final int nodeId, final MemorySegment message, final long offset,
        final int length) {
        // Obsolete message. Nodes of a version that sends it compute the departed members locally, as all others do.
    }
}
