package org.gatun.engine.service.cfg;

import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.gatun.engine.service.MessageReader;
import org.gatun.engine.service.MessageWriter;
import org.gatun.engine.service.ServiceContext;
import org.gatun.engine.service.ServiceTimers;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.message.CfgMessages;
import org.gatun.ipc.server.ConnectedClient;

/**
 * Runs a vote among the local cfg clients when one of them requests a shutdown. Not thread-safe.
 *
 * <p>A tracking client that disconnects counts as yes, and one that does not reply in time counts as no. A single no
 * vetoes the shutdown unless the request has the "regardless" flag.
 */
final class ShutdownVote {
    private static final String TIMEOUT_KEY = "cfg.shutdown_timeout";
    private static final long DEFAULT_TIMEOUT_MS = 5000;

    private final ServiceContext context;
    /** Multicasts the shutdown message. Returns {@code false} if the send queue is full. */
    private final BooleanSupplier sendShutdown;

    private final MessageWriter writer = new MessageWriter();
    private final ServiceTimers.Timer timer;
    private final Set<ConnectedClient> trackers = new LinkedHashSet<>();
    /** The clients that have ever made a shutdown request that was subject to a vote. */
    private final Set<ConnectedClient> pastRequesters = new HashSet<>();
    /** The votes on the pending request: true for yes. */
    private final Map<ConnectedClient, Boolean> votes = new HashMap<>();
    /** The client whose request is pending, or {@code null}. */
    private ConnectedClient requester;

    private int flags;
    /** The number of votes that decide the pending request. */
    private int expected;

    ShutdownVote(final ServiceContext context, final BooleanSupplier sendShutdown) {
        this.context = context;
        this.sendShutdown = sendShutdown;
        this.timer = context.timers().create(this::onTimeout);
    }

    /** Handles a client's shutdown request. The response is sent immediately or when the vote completes. */
    void request(final ConnectedClient client, final MessageReader request) {
        final int requestFlags = request.getInt(CfgMessages.ARGUMENT);
        if (requestFlags == CfgMessages.SHUTDOWN_IMMEDIATE) {
            respond(client, shutDown());
        } else if (requester != null) {
            respond(client, CsError.EXIST);
        } else {
            begin(client, requestFlags);
        }
    }

    private void begin(final ConnectedClient client, final int requestFlags) {
        pastRequesters.add(client);
        final List<ConnectedClient> voters =
                trackers.stream().filter(other -> other != client).toList();
        if (voters.isEmpty()) {
            respond(client, shutDown());
            return;
        }
        requester = client;
        flags = requestFlags;
        expected = voters.size();
        timer.start(context.config().getU32(TIMEOUT_KEY, DEFAULT_TIMEOUT_MS) * 1_000_000L);
        voters.forEach(voter -> sendShutdownEvent(voter, CsError.OK));
    }

    /** Records a client's vote on the pending shutdown request. */
    void vote(final ConnectedClient client, final MessageReader request) {
        final boolean isPending = requester != null;
        if (isPending) {
            votes.put(client, request.getInt(CfgMessages.ARGUMENT) != 0);
            decideIfComplete();
        }
        writer.replyStatus(client, CfgMessages.REPLY_TO_SHUTDOWN_RESPONSE, isPending ? CsError.OK : CsError.ACCESS);
    }

    void trackStart(final ConnectedClient client) {
        if (trackers.add(client) && requester != null) {
            expected++;
            sendShutdownEvent(client, CsError.OK);
        }
        writer.replyStatus(client, CfgMessages.TRACK_START_RESPONSE, CsError.OK);
    }

    void trackStop(final ConnectedClient client) {
        removeTracker(client);
        writer.replyStatus(client, CfgMessages.TRACK_STOP_RESPONSE, CsError.OK);
    }

    void disconnected(final ConnectedClient client) {
        if (requester == client) {
            end();
        }
        pastRequesters.remove(client);
        removeTracker(client);
    }

    private void removeTracker(final ConnectedClient client) {
        if (trackers.remove(client) && requester != null && requester != client) {
            votes.remove(client);
            expected--;
            decideIfComplete();
        }
    }

    private void onTimeout() {
        decide();
        // As in corosync, only trackers that have themselves requested a shutdown are notified of the timeout.
        for (final ConnectedClient tracker : List.copyOf(trackers)) {
            if (pastRequesters.contains(tracker)) {
                sendShutdownEvent(tracker, CsError.TIMEOUT);
            }
        }
    }

    private void decideIfComplete() {
        if (votes.size() >= expected) {
            decide();
        }
    }

    private void decide() {
        final ConnectedClient client = requester;
        final int yes = Collections.frequency(votes.values(), true);
        end();
        respond(client, yes >= expected || flags == CfgMessages.SHUTDOWN_REGARDLESS ? shutDown() : CsError.BUSY);
    }

    private void end() {
        timer.cancel();
        requester = null;
        votes.clear();
    }

    private CsError shutDown() {
        return sendShutdown.getAsBoolean() ? CsError.OK : CsError.TRY_AGAIN;
    }

    private void respond(final ConnectedClient client, final CsError error) {
        writer.replyStatus(client, CfgMessages.TRY_SHUTDOWN_RESPONSE, error);
    }

    private void sendShutdownEvent(final ConnectedClient tracker, final CsError error) {
        writer.begin(CfgMessages.TEST_SHUTDOWN_LENGTH)
                .putInt(CfgMessages.TEST_SHUTDOWN_FLAGS, flags)
                .sendEvent(tracker, CfgMessages.TEST_SHUTDOWN_EVENT, error);
    }
}
