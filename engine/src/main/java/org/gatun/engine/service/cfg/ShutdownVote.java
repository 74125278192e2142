package org.gatun.engine.service.cfg;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.gatun.engine.service.ServiceContext;
import org.gatun.engine.service.ServiceTimers;
import org.gatun.engine.service.cfg.CfgConnection.Vote;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.message.CfgMessages;
import org.gatun.ipc.message.Marshal;
import org.gatun.ipc.message.ResponseHeader;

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
    /** Sends the response to a try-shutdown request. */
    private final BiConsumer<CfgConnection, CsError> responder;

    private final List<CfgConnection> trackers = new ArrayList<>();
    private final List<CfgConnection> voters = new ArrayList<>();
    private final MemorySegment event = Arena.ofAuto().allocate(CfgMessages.TEST_SHUTDOWN_LENGTH, 8);
    private final ServiceTimers.Timer timer;
    private CfgConnection requester;
    private int flags;
    private int expected;
    private int yes;
    private int no;

    ShutdownVote(
            final ServiceContext context,
            final BooleanSupplier sendShutdown,
            final BiConsumer<CfgConnection, CsError> responder) {
        this.context = context;
        this.sendShutdown = sendShutdown;
        this.responder = responder;
        this.timer = context.timers().create(this::onTimeout);
    }

    /** Handles a client's shutdown request. The response is sent immediately or when the vote completes. */
    void request(final CfgConnection connection, final int shutdownFlags) {
        if (shutdownFlags == CfgMessages.SHUTDOWN_IMMEDIATE) {
            shutDown(connection);
        } else if (requester != null) {
            responder.accept(connection, CsError.EXIST);
        } else {
            connection.hasRequestedShutdown = true;
            if (otherTrackerCount(connection) == 0) {
                shutDown(connection);
            } else {
                begin(connection, shutdownFlags);
            }
        }
    }

    /** Records a client's vote on the pending shutdown request. */
    CsError reply(final CfgConnection connection, final boolean agreed) {
        if (requester == null) {
            return CsError.ACCESS;
        }
        count(connection.vote, -1);
        connection.vote = agreed ? Vote.YES : Vote.NO;
        voters.add(connection);
        count(connection.vote, 1);
        decideIfComplete();
        return CsError.OK;
    }

    void trackStart(final CfgConnection connection) {
        if (trackers.contains(connection)) {
            return;
        }
        trackers.add(connection);
        if (requester != null) {
            expected++;
            sendShutdownEvent(connection, CsError.OK);
        }
    }

    /** Unregisters a client that has disconnected or stopped tracking. It counts as yes in a pending vote. */
    void trackStop(final CfgConnection connection) {
        if (trackers.remove(connection) && requester != null && requester != connection) {
            count(connection.vote, -1);
            connection.vote = Vote.NONE;
            yes++;
            decideIfComplete();
        }
    }

    void disconnected(final CfgConnection connection) {
        if (requester == connection) {
            end();
        }
        trackStop(connection);
    }

    private void begin(final CfgConnection connection, final int shutdownFlags) {
        requester = connection;
        flags = shutdownFlags;
        expected = otherTrackerCount(connection);
        yes = 0;
        no = 0;
        timer.start(context.config().getU32(TIMEOUT_KEY, DEFAULT_TIMEOUT_MS) * 1_000_000L);
        for (final CfgConnection tracker : List.copyOf(trackers)) {
            if (tracker != connection) {
                sendShutdownEvent(tracker, CsError.OK);
            }
        }
    }

    private void onTimeout() {
        no = Math.max(no, expected - yes);
        decideIfComplete();
        for (final CfgConnection tracker : List.copyOf(trackers)) {
            // As in corosync, only trackers that have themselves requested a shutdown are notified of the timeout.
            if (tracker.hasRequestedShutdown) {
                sendShutdownEvent(tracker, CsError.TIMEOUT);
            }
        }
    }

    private void decideIfComplete() {
        if (yes + no < expected) {
            return;
        }
        final CfgConnection initiator = requester;
        final boolean agreed = yes >= expected || flags == CfgMessages.SHUTDOWN_REGARDLESS;
        end();
        if (agreed) {
            shutDown(initiator);
        } else {
            responder.accept(initiator, CsError.BUSY);
        }
    }

    private void shutDown(final CfgConnection connection) {
        responder.accept(connection, sendShutdown.getAsBoolean() ? CsError.OK : CsError.TRY_AGAIN);
    }

    private void end() {
        timer.cancel();
        requester = null;
        for (final CfgConnection voter : voters) {
            voter.vote = Vote.NONE;
        }
        voters.clear();
    }

    private void count(final Vote vote, final int step) {
        if (vote == Vote.YES) {
            yes += step;
        } else if (vote == Vote.NO) {
            no += step;
        }
    }

    private int otherTrackerCount(final CfgConnection connection) {
        return trackers.contains(connection) ? trackers.size() - 1 : trackers.size();
    }

    private void sendShutdownEvent(final CfgConnection tracker, final CsError error) {
        ResponseHeader.put(event, 0, CfgMessages.TEST_SHUTDOWN_EVENT, CfgMessages.TEST_SHUTDOWN_LENGTH, error);
        Marshal.putLong(event, CfgMessages.TEST_SHUTDOWN_FLAGS, flags & 0xffff_ffffL);
        tracker.session.event(event, 0, CfgMessages.TEST_SHUTDOWN_LENGTH, event, 0, 0);
    }
}
