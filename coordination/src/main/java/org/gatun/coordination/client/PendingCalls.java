package org.gatun.coordination.client;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.gatun.coordination.wire.Call;
import org.gatun.coordination.wire.Position;
import org.gatun.coordination.wire.Reply;
import org.gatun.coordination.wire.Request;
import org.gatun.coordination.wire.Request.Kind;
import org.gatun.coordination.wire.Request.Op;
import org.gatun.coordination.wire.Response;
import org.jspecify.annotations.Nullable;

/**
 * The calls of a client, and which of them it has sent on its current channel. A call stays until its future has completed, and
 * {@link #resend} derives everything else from the calls. So an error between any two steps loses none. Not thread-safe.
 */
public final class PendingCalls {
    /** Limits what a server holds for one client. The write that exceeds it is still sent. */
    private static final long WRITE_WINDOW_BYTES = 1024 * 1024;

    /** A call, and its successful reply. Dependent actions must not block. Completing it withdraws the call. */
    public static final class Pending extends CompletableFuture<Reply> {
        /** The argument of a watch advances while nothing matches. */
        public volatile Request request;

        /** Whether any server may have received the call. Guarded like the other calls. */
        boolean wasSent;
        /** The repairs that have found the call pending. Confined to the timer. */
        int repairs;

        /** Runs at least once after the completion. Unlike a dependent action, it is repeated if the heap was full. */
        final Consumer<Pending> followUp;

        private final long number;
        private boolean isAnswered;
        private Position seen = Position.UNKNOWN;

        private Pending(final long number, final Request request, final Consumer<Pending> followUp) {
            this.followUp = followUp;
            this.number = number;
            this.request = request;
        }
    }

    private final NavigableMap<Long, Pending> calls = new TreeMap<>();
    private final NavigableSet<Long> writes = new TreeSet<>();
    private final NavigableSet<Long> promptCalls = new TreeSet<>();
    private final SequencedMap<Long, Pending> unsent = new LinkedHashMap<>();

    private long lastNumber;
    private long sentBytes;

    /** Returns the next call, which the caller must {@link #add}. */
    Pending create(final Request request, final Consumer<Pending> followUp) {
        return new Pending(++lastNumber, request, followUp);
    }

    void add(final Pending call) {
        calls.put(call.number, call);
        enqueue(call);
    }

    private void enqueue(final Pending call) {
        if (call.request.isPrompt()) {
            promptCalls.add(call.number);
        }
        if (call.request.kind() == Kind.WRITE) {
            writes.add(call.number);
        }
        if (call.request.kind() == Kind.URGENT) {
            unsent.putFirst(call.number, call);
        } else {
            unsent.putLast(call.number, call);
        }
    }

    /** Returns the next call to send, or {@code null}. */
    @Nullable
    Call poll(final long client, final Position seen) {
        if (unsent.isEmpty()
                || (sentBytes >= WRITE_WINDOW_BYTES
                        && unsent.firstEntry().getValue().request.windowBytes() > 0)) {
            return null;
        }
        final Pending call = unsent.pollFirstEntry().getValue();
        call.wasSent = true;
        sentBytes += call.request.windowBytes();
        call.seen = call.seen.state() == 0 ? seen : call.seen;
        return new Call(client, call.number, writes.isEmpty() ? 0 : writes.first(), call.seen, call.request);
    }

    /** Returns the call of a response, which the caller must complete, or {@code null} if it was withdrawn. */
    @Nullable
    Pending onResponse(final Response response) {
        final Pending call = calls.get(response.number());
        if (call == null) {
            return null;
        }
        endWait(call);
        if (call.request.op() == Op.PING && response.reply().isSuccess()) {
            for (final Pending earlier : calls.headMap(call.number).values()) {
                final Request request = earlier.request;
                if (request.op() == Op.WATCH && !earlier.isAnswered) {
                    earlier.request = request.withArgument(response.reply().number());
                }
            }
        }
        return call;
    }

    private void endWait(final Pending call) {
        if (!call.isAnswered) {
            call.isAnswered = true;
            promptCalls.remove(call.number);
            sentBytes -= unsent.remove(call.number) == null ? call.request.windowBytes() : 0;
        }
    }

    /** Forgets a call whose future has completed, and withdraws it from the server if it has no response. Idempotent. */
    void remove(final Pending call) {
        if (calls.remove(call.number) == null) {
            return;
        }
        final boolean isAtServer = !call.isAnswered && !unsent.containsKey(call.number);
        endWait(call);
        writes.remove(call.number);
        if (isAtServer) {
            unsent.putFirst(call.number, new Pending(call.number, new Request(Op.CANCEL, "", 0), call.followUp));
        }
    }

    /** Makes all calls be sent again, in order. */
    void resend() {
        unsent.clear();
        writes.clear();
        promptCalls.clear();
        sentBytes = 0;
        for (final Pending call : calls.values()) {
            call.isAnswered = call.isDone();
            if (!call.isAnswered) {
                enqueue(call);
            }
        }
    }

    boolean isOldestPrompt(final long number) {
        return hasPromptCalls() && promptCalls.first() == number;
    }

    boolean hasPromptCalls() {
        return !promptCalls.isEmpty();
    }

    boolean isEmpty() {
        return calls.isEmpty();
    }

    List<Pending> all() {
        return List.copyOf(calls.values());
    }
}
