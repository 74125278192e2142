package org.gatun.engine.service.cmap;

import static org.gatun.engine.service.ClientRequestType.unthrottled;

import org.gatun.engine.service.ClientSession;
import org.gatun.engine.service.Service;
import org.gatun.engine.service.ServiceContext;
import org.gatun.engine.service.ServiceTimers;
import org.gatun.engine.service.stats.StatisticsMap;
import org.gatun.engine.totem.RingId;
import org.gatun.ipc.message.CmapMessages;

/**
 * The cmap service (id 0): gives local clients access to this node's configuration keys and statistics. Confined to the
 * service thread.
 */
public final class CmapService extends Service {
    /** The id of the cmap service in node-to-node messages. */
    public static final int ID = 0;

    private static final long POLL_NS = 1_500_000_000L;

    private final StatisticsMap statistics;
    private CmapRequestHandler library;
    private ConfigVersionExchange version;
    private ServiceTimers.Timer poll;

    /**
     * Creates the service without starting it.
     *
     * @param statistics the statistics map, which clients can select instead of the configuration map
     */
    public CmapService(final StatisticsMap statistics) {
        super(ID, "cmap", "corosync configuration map access", "cmap");
        this.statistics = statistics;
        registerExecHandlers((nodeId, message, offset, length) -> version.onMessage(nodeId, message, offset, length));
    }

    @Override
    public boolean isSynchronised() {
        return true;
    }

    @Override
    public void start(final ServiceContext context) {
        library = new CmapRequestHandler(
                context.control(),
                context.timers(),
                new ConfigCmapView(context.config()),
                new StatisticsCmapView(statistics));
        registerLibraryRequests(
                unthrottled(CmapMessages.SET_VALUE, library::set),
                unthrottled(CmapMessages.KEY_REQUEST_LENGTH, library::delete),
                unthrottled(CmapMessages.GET_LENGTH, library::get),
                unthrottled(CmapMessages.ADJUST_LENGTH, library::adjust),
                unthrottled(CmapMessages.KEY_REQUEST_LENGTH, library::iterationInitialise),
                unthrottled(CmapMessages.HANDLE_REQUEST_LENGTH, library::iterationNext),
                unthrottled(CmapMessages.HANDLE_REQUEST_LENGTH, library::iterationFinalise),
                unthrottled(CmapMessages.TRACK_ADD_LENGTH, library::trackAdd),
                unthrottled(CmapMessages.HANDLE_REQUEST_LENGTH, library::trackDelete),
                unthrottled(CmapMessages.HANDLE_REQUEST_LENGTH, library::setCurrentMap));
        version = new ConfigVersionExchange(this, context);
        poll = context.timers().create(this::pollStatistics);
        poll.start(POLL_NS);
    }

    @Override
    public void stop() {
        poll.cancel();
    }

    @Override
    public void connected(final ClientSession session) {
        library.connected(session);
    }

    @Override
    public void disconnected(final ClientSession session) {
        library.disconnected(session);
    }

    @Override
    public void syncInit(final int[] transitional, final int[] members, final RingId ringId) {
        version.init(transitional);
    }

    @Override
    public boolean syncProcess() {
        return version.process();
    }

    @Override
    public void syncActivate() {
        version.activate();
    }

    private void pollStatistics() {
        statistics.poll();
        poll.start(POLL_NS);
    }
}
