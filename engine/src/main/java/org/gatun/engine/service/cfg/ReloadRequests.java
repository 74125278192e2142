package org.gatun.engine.service.cfg;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.gatun.engine.service.MessageWriter;
import org.gatun.engine.service.ServiceTimers;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.message.CfgMessages;
import org.gatun.ipc.server.ConnectedClient;

/**
 * The reloads that local clients have requested, by cookie. A client gets this node's result once the other members have
 * finished too or have left, or the token timeout has passed. Its next change of the files or the votes then follows the reload on
 * every node. Confined to the ring thread.
 */
final class ReloadRequests {
    private static final class Request {
        final ConnectedClient client;
        Set<Integer> awaited = Set.of();
        /** This node's result, or {@code null} until it has finished. */
        CsError result;

        long deadlineNs;

        Request(final ConnectedClient client) {
            this.client = client;
        }
    }

    private final Map<Long, Request> requests = new HashMap<>();
    private final MessageWriter writer = new MessageWriter();
    private final ServiceTimers timers;
    private final ServiceTimers.Timer timer;

    ReloadRequests(final ServiceTimers timers) {
        this.timers = timers;
        this.timer = timers.create(this::respond);
    }

    void add(final long cookie, final ConnectedClient client) {
        requests.put(cookie, new Request(client));
    }

    /** Called when a request has been delivered. Takes ownership of the members to wait for. */
    void onStarted(final long cookie, final Set<Integer> awaited, final long limitNs) {
        final Request request = requests.get(cookie);
        if (request != null) {
            request.awaited = awaited;
            request.deadlineNs = timers.nowNs() + limitNs;
        }
    }

    void onLocalResult(final long cookie, final CsError result) {
        final Request request = requests.get(cookie);
        if (request != null) {
            request.result = result;
            respond();
        }
    }

    void onFinished(final long cookie, final int nodeId) {
        final Request request = requests.get(cookie);
        if (request != null && request.awaited.contains(nodeId)) {
            request.awaited.remove(nodeId);
            respond();
        }
    }

    void onLeft(final int nodeId) {
        List.copyOf(requests.keySet()).forEach(cookie -> onFinished(cookie, nodeId));
    }

    void onDisconnected(final ConnectedClient client) {
        requests.values().removeIf(request -> request.client == client);
    }

    private void respond() {
        long delayNs = Long.MAX_VALUE;
        for (final Request request : List.copyOf(requests.values())) {
            if (request.result == null) {
                continue;
            }
            final long remainingNs = request.deadlineNs - timers.nowNs();
            if (request.awaited.isEmpty() || remainingNs <= 0) {
                requests.values().remove(request);
                writer.replyStatus(request.client, CfgMessages.RELOAD_RESPONSE, request.result);
            } else {
                delayNs = Math.min(delayNs, remainingNs);
            }
        }
        if (delayNs != Long.MAX_VALUE) {
            timer.start(delayNs);
        }
    }
}
