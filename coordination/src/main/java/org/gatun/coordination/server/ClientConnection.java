package org.gatun.coordination.server;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.gatun.Member;
import org.gatun.coordination.runtime.Scheduler;
import org.gatun.coordination.wire.Call;
import org.gatun.coordination.wire.Channel;
import org.gatun.coordination.wire.Message;
import org.gatun.coordination.wire.Reply;
import org.gatun.coordination.wire.Response;
import org.gatun.coordination.wire.Wire;
import org.gatun.spi.Mailbox;
import org.jspecify.annotations.Nullable;

/** A server's calls of one client, and the responses that wait for credit. Thread-safe. */
@SuppressWarnings("UndefinedEquals") // Futures are compared by identity.
final class ClientConnection implements Channel.Owner {
    /** The most calls that a client may have at a server, each watch included. */
    static final int MAX_CALLS = 65_536;

    /** With so many responses waiting for credit, no further query of the client is evaluated. */
    private static final int MAX_RESPONSES = 16;

    final QueryScheduler.ClientQueue queue = new QueryScheduler.ClientQueue();

    private final QueryScheduler queries;
    private final Channel channel;
    private final Map<Long, CompletableFuture<Reply>> calls = new HashMap<>();
    /** The numbers of the calls that only wait for the replicas. */
    private final Set<Long> promptCalls = new HashSet<>();
    /** They share their entries with the state, and are encoded only when they are sent. */
    private final SequencedMap<Long, Response> responses = new LinkedHashMap<>();

    private boolean isPaused;

    ClientConnection(
            final Mailbox mailbox,
            final Scheduler scheduler,
            final QueryScheduler queries,
            final Member client,
            final long id) {
        this.queries = queries;
        channel = new Channel(mailbox, scheduler, this, client, id);
    }

    long id() {
        return channel.id;
    }

    /** Takes a frame like {@link Channel#receive}. */
    synchronized @Nullable Call receive(final Message.Frame frame) {
        final Call call = channel.receive(frame, Call::read);
        channel.flush();
        return call;
    }

    /** Registers a call, and returns false if the client has too many. */
    synchronized boolean add(final Call call, final CompletableFuture<Reply> reply) {
        calls.put(call.number(), reply);
        if (call.request().isPrompt()) {
            promptCalls.add(call.number());
        }
        return calls.size() + responses.size() <= MAX_CALLS;
    }

    /** Sends a response, unless its call was withdrawn. Only an urgent one overtakes others. */
    synchronized void respond(final Response response, final boolean isUrgent) {
        promptCalls.remove(response.number());
        if (calls.remove(response.number()) != null) {
            if (isUrgent) {
                responses.putFirst(response.number(), response);
            } else {
                responses.putLast(response.number(), response);
            }
            channel.flush();
            if (!isPaused && responses.size() >= MAX_RESPONSES) {
                isPaused = true;
                queries.pause(queue);
            }
        }
    }

    synchronized boolean owesReply() {
        return !promptCalls.isEmpty();
    }

    synchronized void keepAlive() {
        channel.keepAlive();
    }

    @Override
    public byte @Nullable [] nextMessage() {
        if (isPaused && responses.size() <= MAX_RESPONSES / 2) {
            isPaused = false;
            queries.resume(queue);
        }
        return responses.isEmpty()
                ? null
                : Wire.encode(responses.pollFirstEntry().getValue(), Response::write);
    }

    /** Forgets a call, and returns its future unless it has completed. */
    synchronized List<CompletableFuture<Reply>> withdraw(final long number) {
        responses.remove(number);
        promptCalls.remove(number);
        return Stream.ofNullable(calls.remove(number)).toList();
    }

    /** Closes the channel, and returns the futures of the unanswered calls. */
    synchronized List<CompletableFuture<Reply>> close() {
        channel.close();
        return List.copyOf(calls.values());
    }
}
