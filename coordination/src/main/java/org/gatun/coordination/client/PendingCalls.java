package org.gatun.coordination.client;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.gatun.coordination.wire.Call;
import org.gatun.coordination.wire.Position;
import org.gatun.coordination.wire.Reply;
import org.gatun.coordination.wire.Request;
import org.gatun.coordination.wire.Request.Kind;
import org.gatun.coordination.wire.Request.Op;
import org.gatun.coordination.wire.Response;
import org.jspecify.annotations.Nullable;

/** The calls of a client that have no reply, and which of them it has sent on its current channel. Not thread-safe. */
public final class PendingCalls {
    /** Limits what a server holds for one client. The write that exceeds it is still sent. */
    private static final long WRITE_WINDOW_BYTES = 1024 * 1024;

    /** A call, and its successful reply. Dependent actions must not block. Completing it withdraws the call. */
    public static final class Pending extends CompletableFuture<Reply> {
        /** The argument of a watch advances while nothing matches. */
        public volatile Request request;

        /** Whether any server may have received the call. Guarded like the other calls. */
        boolean wasSent;

        private final long number;
        private Position seen = Position.UNKNOWN;

        private Pending(final long number, final Request request) {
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

    Pending add(final Request request) {
        final Pending call = new Pending(++lastNumber, request);
        calls.put(call.number, call);
        if (call.request.isPrompt()) {
            promptCalls.add(call.number);
        }
        if (request.kind() == Kind.WRITE) {
            writes.add(call.number);
        }
        enqueue(call);
        return call;
    }

    private void enqueue(final Pending call) {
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
                || sentBytes >= WRITE_WINDOW_BYTES
                        && unsent.firstEntry().getValue().request.windowBytes() > 0) {
            return null;
        }
        final Pending call = unsent.pollFirstEntry().getValue();
        call.wasSent = true;
        sentBytes += call.request.windowBytes();
        call.seen = call.seen.state() == 0 ? seen : call.seen;
        return new Call(client, call.number, writes.isEmpty() ? 0 : writes.first(), call.seen, call.request);
    }

    /** Removes and returns the call of a response, or returns {@code null} if it was withdrawn. */
    @Nullable
    Pending onResponse(final Response response) {
        final Pending call = remove(response.number());
        if (call != null && call.request.op() == Op.PING && response.reply().isSuccess()) {
            for (final Pending earlier : calls.headMap(call.number).values()) {
                final Request request = earlier.request;
                if (request.op() == Op.WATCH) {
                    earlier.request = request.withArgument(response.reply().number());
                }
            }
        }
        return call;
    }

    void withdraw(final Pending call) {
        final boolean isSent = !unsent.containsKey(call.number);
        if (remove(call.number) != null && isSent) {
            unsent.putFirst(call.number, new Pending(call.number, new Request(Op.CANCEL, "", 0)));
        }
    }

    private @Nullable Pending remove(final long number) {
        final Pending call = calls.remove(number);
        if (call != null) {
            writes.remove(number);
            promptCalls.remove(number);
            sentBytes -= unsent.remove(number) == null ? call.request.windowBytes() : 0;
        }
        return call;
    }

    /** Makes all calls be sent again, in order. */
    void resend() {
        unsent.clear();
        sentBytes = 0;
        calls.values().forEach(this::enqueue);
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
