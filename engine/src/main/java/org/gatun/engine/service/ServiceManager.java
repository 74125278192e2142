package org.gatun.engine.service;

import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.gatun.engine.config.cmap.CmapCounter;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.log.LogMarkers;
import org.gatun.engine.log.RateLimiter;
import org.gatun.engine.service.stats.StatisticsMap;
import org.gatun.engine.service.sync.SyncListener;
import org.gatun.engine.service.sync.Synchroniser;
import org.gatun.engine.totem.GroupName;
import org.gatun.engine.totem.MessageKind;
import org.gatun.engine.totem.QuorumRule;
import org.gatun.engine.totem.RingId;
import org.gatun.engine.totem.TotemGroupListener;
import org.gatun.engine.totem.TotemGroupSender;
import org.gatun.ipc.message.RequestHeader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads the services, dispatches executive messages to them, drives their synchronisation and timers, and stops them in
 * priority order.
 *
 * <p>Confined to the service thread, including the {@link TotemGroupListener} callbacks, the {@link #dispatcher()} and the
 * duty cycle.
 */
public final class ServiceManager implements TotemGroupListener {
    /** Maximum number of services. */
    static final int SERVICES_MAX = 64;

    private static final Logger LOGGER = LoggerFactory.getLogger("SERV");
    private static final long STOP_DEADLINE_NS = 500_000_000L;
    /**
     * The number of token visits that shutdown waits for, so that the last messages are sent. One is not enough: a
     * delivered message can trigger the shutdown when the current visit has already finished sending.
     */
    private static final int STOP_VISITS = 2;

    private final TotemGroupSender groups;
    private final ClientSessionRegistry sessions;
    private final ConfigMap config;
    private final Service[] services = new Service[SERVICES_MAX];
    private final CmapCounter[][] received = new CmapCounter[SERVICES_MAX][];
    private final CmapCounter[][] sent = new CmapCounter[SERVICES_MAX][];
    private final ServiceTimers timers = new ServiceTimers();
    private final ArrayDeque<Runnable> afterToken = new ArrayDeque<>();
    private final Synchroniser synchroniser;
    private final MemberCmapKeys memberKeys;
    private final RuntimeTriggerKeys runtimeKeys;
    private final FlowControl flowControl;
    private final ClientRequestDispatcher dispatcher;
    private final Context context;
    private final ServiceTimers.Timer stopTimer = timers.create(this::stopped);
    private final RateLimiter discards = new RateLimiter();
    private Runnable whenStopped;
    private int[] members = {};
    private boolean stopping;
    private int visitsLeft = STOP_VISITS;

    /**
     * Creates a manager with no services loaded.
     *
     * @param config the configuration map, already populated
     * @param nodes the directory of node addresses and links
     * @param control controls engine shutdown, reload and logging
     * @param statistics the map in which per-connection statistics are registered
     */
    public ServiceManager(
            final TotemGroupSender groups,
            final ClientSessionRegistry sessions,
            final ConfigMap config,
            final NodeDirectory nodes,
            final EngineControl control,
            final StatisticsMap statistics) {
        this.groups = groups;
        this.sessions = sessions;
        this.config = config;
        this.context = new Context(nodes, control);
        this.memberKeys = new MemberCmapKeys(config, nodes);
        this.synchroniser = new Synchroniser(groups, new SyncEvents());
        this.flowControl = new FlowControl(groups, sessions, services, synchroniser, timers);
        this.dispatcher = new ClientRequestDispatcher(services, groups, config, synchroniser, flowControl, statistics);
        this.runtimeKeys = new RuntimeTriggerKeys(config, groups, control, statistics);
    }

    /** Returns the dispatcher through which the IPC server passes client connections and requests. */
    public ClientRequestDispatcher dispatcher() {
        return dispatcher;
    }

    /**
     * Loads a service: creates its cmap keys, starts it and opens its socket. All services must be loaded before the
     * first configuration change.
     *
     * @throws ServiceStartException if the service cannot start
     */
    public void load(final Service service) {
        final int id = service.id();
        if (services[id] != null) {
            throw new ServiceStartException("service id is already in use: id=" + id + ", by=" + services[id].name());
        }
        services[id] = service;
        createKeys(service);
        service.start(context);
        if (service.isSynchronised()) {
            synchroniser.add(service);
        }
        LOGGER.info(LogMarkers.NOTICE, "Service engine loaded: {} [{}]", service.fullName(), id);
        if (service.socketName() != null) {
            sessions.open(id, service.socketName());
        }
    }

    /** Fires expired timers and returns how many fired. */
    public int doWork(final long nowNs) {
        return timers.advance(nowNs);
    }

    /**
     * Returns the time at which {@link #doWork} must next be called, or {@link Long#MAX_VALUE} if no timer is running.
     */
    public long nextDeadlineNs() {
        return timers.nextDeadlineNs();
    }

    /**
     * Stops the services in descending priority order, disconnects their clients and waits for the ring to send their
     * final messages.
     *
     * @param whenDone run on this thread after a token visit has sent those messages, or after 500 ms at the latest
     */
    public void stop(final Runnable whenDone) {
        if (stopping) {
            return;
        }
        stopping = true;
        LOGGER.info(LogMarkers.NOTICE, "Unloading all Corosync service engines.");
        runtimeKeys.close();
        whenStopped = whenDone;
        final List<Service> order = new ArrayList<>();
        for (final Service service : services) {
            if (service != null) {
                order.add(service);
            }
        }
        order.sort(Comparator.comparingInt(Service::stopPriority).reversed().thenComparingInt(Service::id));
        for (final Service service : order) {
            service.stop();
            // Disconnect clients before leaving the ring, so that other nodes see processes exit rather than a node
            // failure.
            dispatcher.disconnectAll(service.id());
            services[service.id()] = null;
            if (service.socketName() != null) {
                sessions.close(service.id());
            }
            LOGGER.info(LogMarkers.NOTICE, "Service engine unloaded: {}", service.fullName());
        }
        stopTimer.start(STOP_DEADLINE_NS);
        groups.requestTokenCallback();
    }

    @Override
    public void onDeliver(
            final GroupName group,
            final int nodeId,
            final MemorySegment message,
            final long offset,
            final int length,
            final boolean foreignOrder) {
        if (stopping || length < RequestHeader.LENGTH) {
            return;
        }
        if (foreignOrder) {
            logDiscarded(nodeId, "the sender uses a different byte order");
        } else if (group == GroupName.SYNC) {
            synchroniser.onMessage(nodeId, message, offset, length);
        } else {
            dispatch(nodeId, message, offset, length);
        }
    }

    @Override
    public void onConfigurationChange(
            final boolean transitional,
            final RingId ringId,
            final int[] newMembers,
            final int[] left,
            final int[] joined) {
        if (!stopping) {
            members = newMembers;
            memberKeys.update(left, joined);
            synchroniser.onConfigurationChange(transitional, ringId, newMembers);
        }
    }

    @Override
    public void onTokenSent() {
        if (stopping) {
            visitsLeft--;
            if (visitsLeft > 0) {
                groups.requestTokenCallback();
            } else {
                stopped();
            }
        } else {
            synchroniser.onTokenSent();
            // Run only the actions queued so far. Any that they queue wait for the next token visit.
            for (int i = afterToken.size(); i > 0; i--) {
                afterToken.remove().run();
            }
        }
    }

    private void dispatch(final int nodeId, final MemorySegment message, final long offset, final int length) {
        final int id = RequestHeader.id(message, offset);
        final int serviceId = ExecHeader.service(id);
        final Service service = serviceId < SERVICES_MAX ? services[serviceId] : null;
        if (service == null) {
            return;
        }
        final int function = ExecHeader.function(id);
        if (function >= service.execFunctions()) {
            logDiscarded(
                    nodeId,
                    "unknown message " + function + " for service " + service.fullName() + " (max id "
                            + (service.execFunctions() - 1) + ")");
            return;
        }
        received[serviceId][function].increment();
        try {
            service.execHandler(function).onMessage(nodeId, message, offset, length);
        } catch (final IndexOutOfBoundsException | IllegalArgumentException e) {
            // Every node receives the same message, so a malformed one must not crash the engine.
            logDiscarded(nodeId, "message " + function + " for service " + service.fullName() + ": " + e);
        }
    }

    private void logDiscarded(final int nodeId, final String reason) {
        if (discards.permits(timers.nowNs())) {
            LOGGER.warn(
                    "Discarded message from node {}: {} ({} similar messages suppressed)",
                    Integer.toUnsignedString(nodeId),
                    reason,
                    discards.takeSuppressed());
        }
    }

    private void createKeys(final Service service) {
        final int id = service.id();
        final String internal = "internal_configuration.service." + id;
        config.put(internal + ".name", ConfigValue.ofString("corosync_" + service.name()));
        config.put(internal + ".ver", ConfigValue.ofU32(0));
        final String runtime = "runtime.services." + service.name() + '.';
        config.put(runtime + "service_id", ConfigValue.ofU16(id));
        received[id] = new CmapCounter[service.execFunctions()];
        sent[id] = new CmapCounter[service.execFunctions()];
        for (int function = 0; function < service.execFunctions(); function++) {
            sent[id][function] = config.counter(runtime + function + ".tx");
            received[id][function] = config.counter(runtime + function + ".rx");
        }
    }

    private void stopped() {
        if (whenStopped != null) {
            stopTimer.cancel();
            final Runnable action = whenStopped;
            whenStopped = null;
            action.run();
        }
    }

    private final class SyncEvents implements SyncListener {
        @Override
        public void onSyncStarted() {
            flowControl.evaluate();
        }

        @Override
        public void onSyncCompleted() {
            LoggerFactory.getLogger("MAIN")
                    .info(LogMarkers.NOTICE, "Completed service synchronization, ready to provide service.");
            groups.synchronisationComplete();
            runtimeKeys.publishSafeDelivery(context.control().supportsSafeDelivery());
            dispatcher.allowConnections();
            flowControl.evaluate();
            context.control().synchronised();
        }
    }

    private final class Context implements ServiceContext {
        private final NodeDirectory nodes;
        private final EngineControl control;

        private Context(final NodeDirectory nodes, final EngineControl control) {
            this.nodes = nodes;
            this.control = control;
        }

        @Override
        public ConfigMap config() {
            return config;
        }

        @Override
        public ServiceTimers timers() {
            return timers;
        }

        @Override
        public NodeDirectory nodes() {
            return nodes;
        }

        @Override
        public EngineControl control() {
            return control;
        }

        @Override
        public int localNodeId() {
            return groups.localNodeId();
        }

        @Override
        public int[] members() {
            return members;
        }

        @Override
        public boolean synchronising() {
            return synchroniser.inProgress();
        }

        @Override
        public boolean multicast(
                final Service service,
                final int function,
                final boolean safe,
                final MemorySegment head,
                final long headOffset,
                final int headLength,
                final MemorySegment body,
                final long bodyOffset,
                final int bodyLength) {
            sent[service.id()][function].increment();
            return groups.multicast(
                    safe ? MessageKind.SAFE : MessageKind.AGREED,
                    GroupName.SERVICES,
                    head,
                    headOffset,
                    headLength,
                    body,
                    bodyOffset,
                    bodyLength);
        }

        @Override
        public boolean multicast(
                final Service service, final int function, final MemorySegment message, final int length) {
            sent[service.id()][function].increment();
            return groups.multicastInNewPacket(GroupName.SERVICES, message, 0, length);
        }

        @Override
        public void onNextToken(final Runnable action) {
            afterToken.add(action);
            groups.requestTokenCallback();
        }

        @Override
        public void flowControlChanged() {
            flowControl.evaluate();
        }

        @Override
        public void updateQuorumRule(final QuorumRule rule) {
            groups.updateQuorumRule(rule);
        }

        @Override
        public void load(final Service service) {
            ServiceManager.this.load(service);
        }
    }
}
