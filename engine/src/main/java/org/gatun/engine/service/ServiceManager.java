package org.gatun.engine.service;

import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.gatun.engine.config.cmap.ConfigMap;
import org.gatun.engine.config.cmap.ConfigValue;
import org.gatun.engine.log.LogMarkers;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.log.RateLimiter;
import org.gatun.engine.service.stats.StatisticsMap;
import org.gatun.engine.totem.GroupName;
import org.gatun.engine.totem.RingId;
import org.gatun.engine.totem.TotemGroupListener;
import org.gatun.engine.totem.TotemGroupSender;
import org.gatun.ipc.message.RequestHeader;
import org.slf4j.Logger;

/**
 * Loads the services, dispatches executive messages to them, drives their synchronisation, and stops them in
 * priority order.
 *
 * <p>Confined to the ring thread, including the {@link TotemGroupListener} callbacks, the {@link #dispatcher()} and the
 * {@link #timers()}.
 */
public final class ServiceManager implements TotemGroupListener {
    private static final int SERVICES_MAX = 64;
    private static final Logger LOGGER = Loggers.get("SERV");
    private static final long STOP_DEADLINE_NS = 500_000_000L;
    /**
     * The number of token visits that shutdown waits for, so that the last messages are sent. One is not enough: a
     * delivered message can trigger the shutdown when the current visit has already finished sending.
     */
    private static final int STOP_VISITS = 2;

    final TotemGroupSender groups;
    final ConfigMap config;
    final NodeDirectory nodes;
    final EngineControl control;
    final ServiceTimers timers;
    final ArrayDeque<Runnable> afterToken = new ArrayDeque<>();
    final Synchroniser synchroniser;
    final FlowControl flowControl;
    final ReloadBarrier reloadBarrier;
    final EventSequencer sequencer;

    private final ClientRegistry clients;
    private final ServiceContext[] services = new ServiceContext[SERVICES_MAX];
    private final MemberCmapKeys memberKeys;
    private final RuntimeTriggerKeys runtimeKeys;
    private final ClientRequestDispatcher dispatcher;
    private final MessageReader reader = new MessageReader();
    private final ServiceTimers.Timer stopTimer;
    private final RateLimiter discards = new RateLimiter();
    private Runnable whenStopped;
    private int[] members = {};
    private boolean stopping;
    private boolean hasUnconfirmedMessages;
    private int visitsLeft = STOP_VISITS;

    /**
     * Creates a manager with no services loaded.
     *
     * @param config the configuration map, already populated
     * @param nodes the directory of node addresses and links
     * @param control controls engine shutdown, reload and logging
     * @param statistics the map in which per-connection statistics are registered
     * @param clock the monotonic clock of the timers, in nanoseconds
     */
    public ServiceManager(
            final TotemGroupSender groups,
            final ClientRegistry clients,
            final ConfigMap config,
            final NodeDirectory nodes,
            final EngineControl control,
            final StatisticsMap statistics,
            final LongSupplier clock) {
        this.groups = groups;
        this.clients = clients;
        this.config = config;
        this.nodes = nodes;
        this.control = control;
        this.timers = new ServiceTimers(clock);
        this.stopTimer = timers.create(this::stopped);
        this.reloadBarrier = new ReloadBarrier(timers, this::dispatch);
        this.sequencer = new EventSequencer(this);
        this.memberKeys = new MemberCmapKeys(config, nodes);
        this.synchroniser = new Synchroniser(groups, this::onSyncStarted, this::onSyncCompleted);
        this.flowControl = new FlowControl(groups, clients, services, synchroniser, timers);
        this.dispatcher = new ClientRequestDispatcher(services, groups, config, synchroniser, flowControl, statistics);
        this.runtimeKeys = new RuntimeTriggerKeys(config, groups, control, statistics);
    }

    /** Returns the dispatcher through which the IPC server passes client connections and requests. */
    public ClientRequestDispatcher dispatcher() {
        return dispatcher;
    }

    /** Sets whether the services synchronise without waiting for token visits, which they do in C corosync. */
    public void setEagerSynchronisation(final boolean eager) {
        synchroniser.setEager(eager);
    }

    int[] members() {
        return members;
    }

    /**
     * Loads a service: creates its cmap keys, starts it and opens its socket. All services must be loaded before the
     * first configuration change.
     *
     * @throws ServiceStartException if the service cannot start
     */
    public void load(final Service service) {
        final int id = service.id;
        if (services[id] != null) {
            throw new ServiceStartException(
                    "service id is already in use: id=" + id + ", by=" + services[id].service.name);
        }
        services[id] = new ServiceContext(this, service);
        final String internal = "internal_configuration.service." + id;
        config.put(internal + ".name", ConfigValue.ofString("corosync_" + service.name));
        config.put(internal + ".ver", ConfigValue.ofU32(0));
        config.put("runtime.services." + service.name + ".service_id", ConfigValue.ofU16(id));
        service.start(services[id]);
        LOGGER.info(LogMarkers.NOTICE, "Service engine loaded: {} [{}]", service.fullName, id);
        if (service.socketName != null) {
            clients.open(id, service.socketName);
        }
    }

    /** Returns the services' timers, which the caller must advance in each duty cycle. */
    public ServiceTimers timers() {
        return timers;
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
        final List<Service> order = loaded().sorted(
                        Comparator.comparingInt(Service::stopPriority).reversed())
                .toList();
        for (final Service service : order) {
            service.stop();
            // Disconnect clients before leaving the ring, so that other nodes see processes exit rather than a node
            // failure.
            dispatcher.disconnectAll(service.id);
            services[service.id] = null;
            if (service.socketName != null) {
                clients.close(service.id);
            }
            LOGGER.info(LogMarkers.NOTICE, "Service engine unloaded: {}", service.fullName);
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
            reloadBarrier.open();
            synchroniser.onMessage(nodeId, reader.wrap(message, offset, length));
        } else {
            final ServiceContext context = recipient(reader.wrap(message, offset, length));
            if (context != null && context.service.dependsOnConfiguration()) {
                reloadBarrier.deliver(reader, nodeId);
            } else {
                dispatch(reader, nodeId);
            }
        }
    }

    @Override
    public void onConfigurationChange(
            final boolean transitional,
            final RingId ringId,
            final int[] newMembers,
            final int[] left,
            final int[] joined) {
        reloadBarrier.open();
        if (!stopping) {
            members = newMembers;
            memberKeys.update(left, joined);
            synchroniser.onConfigurationChange(transitional, ringId, newMembers);
            if (transitional) {
                // Any synchronisation has just been aborted, so no service can report an earlier ring after this.
                loaded().forEach(Service::ringEnded);
            }
            loaded().forEach(service -> service.membershipChanged(left, joined));
        }
    }

    @Override
    public void onDatagram(final int nodeId, final MemorySegment datagram, final long offset, final int length) {
        reader.wrap(datagram, offset, length);
        final int id = length < Integer.BYTES ? -1 : reader.getInt(0);
        if (id >= 0 && id < SERVICES_MAX && services[id] != null) {
            services[id].service.onDatagram(reader, nodeId);
        }
    }

    @Override
    public void onUnconfirmedMessages() {
        if (sequencer.isQuorate()) {
            hasUnconfirmedMessages = true;
            loaded().forEach(Service::deferEvents);
        } else {
            // Only a node that has kept its quorum may carry messages into the next ring.
            onContestedMessages();
        }
    }

    @Override
    public void onContestedMessages() {
        sequencer.contestMessages();
        resumeEvents();
    }

    private void resumeEvents() {
        hasUnconfirmedMessages = false;
        loaded().forEach(Service::resumeEvents);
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

    Stream<Service> loaded() {
        return Arrays.stream(services).filter(Objects::nonNull).map(context -> context.service);
    }

    /** Returns the service that a message is for, or {@code null} if it is not loaded. */
    private ServiceContext recipient(final MessageReader message) {
        final int service = message.getInt(RequestHeader.ID) >>> 16;
        return service < SERVICES_MAX ? services[service] : null;
    }

    private void dispatch(final MessageReader message, final int nodeId) {
        final ServiceContext context = recipient(message);
        if (context == null) {
            return;
        }
        final String name = context.service.fullName;
        final int function = message.getInt(RequestHeader.ID) & 0xffff;
        final int maxId = context.functions.size() - 1;
        if (function > maxId) {
            logDiscarded(nodeId, "unknown message " + function + " for service " + name + " (max id " + maxId + ")");
            return;
        }
        final ServiceContext.ExecFunction entry = context.functions.get(function);
        entry.received().increment();
        try {
            if (message.length() >= entry.minimumLength()) {
                entry.handler().accept(message, nodeId);
            }
        } catch (final IndexOutOfBoundsException | IllegalArgumentException e) {
            // Every node receives the same message, so a malformed one must not crash the engine.
            logDiscarded(nodeId, "message " + function + " for service " + name + ": " + e);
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

    private void stopped() {
        if (whenStopped != null) {
            stopTimer.cancel();
            final Runnable action = whenStopped;
            whenStopped = null;
            action.run();
        }
    }

    private void onSyncStarted() {
        flowControl.evaluate();
    }

    private void onSyncCompleted() {
        Loggers.get("MAIN").info(LogMarkers.NOTICE, "Completed service synchronization, ready to provide service.");
        if (!sequencer.isQuorate() && (hasUnconfirmedMessages || control.isEvicted())) {
            sequencer.contestMessages();
        }
        resumeEvents();
        groups.synchronisationComplete();
        runtimeKeys.publishSafeDelivery(control.supportsSafeDelivery());
        dispatcher.allowConnections();
        flowControl.evaluate();
        control.synchronised();
    }
}
