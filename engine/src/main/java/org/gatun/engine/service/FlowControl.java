package org.gatun.engine.service;

import org.gatun.engine.totem.SendQueueLevel;
import org.gatun.engine.totem.TotemGroupSender;
import org.gatun.ipc.server.RequestRateLimit;

/**
 * Sets each service's request rate from the send queue level and the synchronisation state. Not thread-safe.
 *
 * <p>A critical level stops all requests, and so is rechecked every millisecond. New connections start unthrottled
 * until the rate is next set.
 */
final class FlowControl {
    private static final long RECHECK_NS = 1_000_000L;

    private final TotemGroupSender groups;
    private final ClientRegistry clients;
    private final ServiceContext[] services;
    private final Synchroniser synchroniser;
    private final ServiceTimers.Timer recheck;
    private SendQueueLevel level = SendQueueLevel.GOOD;
    private boolean synchronising;

    FlowControl(
            final TotemGroupSender groups,
            final ClientRegistry clients,
            final ServiceContext[] services,
            final Synchroniser synchroniser,
            final ServiceTimers timers) {
        this.groups = groups;
        this.clients = clients;
        this.services = services;
        this.synchroniser = synchroniser;
        this.recheck = timers.create(this::evaluate);
    }

    /**
     * Updates the rates if the level or the synchronisation state has changed. Clients that connected since the last
     * change stay unthrottled, so that tools still get a response.
     */
    void evaluate() {
        final SendQueueLevel nowLevel = groups.queueLevel();
        final boolean nowSynchronising = synchroniser.inProgress();
        if (nowLevel != level || nowSynchronising != synchronising) {
            level = nowLevel;
            synchronising = nowSynchronising;
            apply();
        }
        if (level == SendQueueLevel.CRITICAL) {
            recheck.start(RECHECK_NS);
        } else {
            recheck.cancel();
        }
    }

    /** Switches off the clients that connected since the others were switched off, if they are. */
    void throttleNewClients() {
        if (level == SendQueueLevel.CRITICAL) {
            apply();
        }
    }

    private void apply() {
        for (int id = 0; id < services.length; id++) {
            if (services[id] != null && services[id].service.socketName != null) {
                clients.setRate(id, rateOf(services[id].service));
            }
        }
    }

    private RequestRateLimit rateOf(final Service service) {
        if (synchronising && service.isBlockedBySync()) {
            return RequestRateLimit.OFF_2;
        }
        return switch (level) {
            case LOW -> RequestRateLimit.FAST;
            case GOOD -> RequestRateLimit.NORMAL;
            case HIGH -> RequestRateLimit.SLOW;
            case CRITICAL -> RequestRateLimit.OFF_2;
        };
    }
}
