package org.gatun.coordination.server;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.NavigableMap;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.gatun.coordination.wire.Call;
import org.gatun.coordination.wire.Reply;
import org.gatun.coordination.wire.Reply.Status;
import org.gatun.coordination.wire.Wire;

/**
 * Applies the writes of each client at most once, and in the order of their numbers. A replica does the same for its own
 * commands, but a client may send a write to several servers. This is part of the replicated state. Not thread-safe.
 */
final class ReplyCache {
    /** The number of clients that are tracked. Each that has exited leaves its last replies. */
    private static final int MAX_CLIENTS = 10_000;
    /** Beyond this many replies, the least recently active clients keep only their last. */
    private static final int MAX_REPLIES = 100_000;

    /**
     * The replies to one client by number, of which the last is always kept.
     *
     * @param index the log index of its last write
     */
    private record Client(long index, NavigableMap<Long, Reply> replies) {}

    /** The least recently active client first. */
    private final SequencedMap<Long, Client> clients = new LinkedHashMap<>();

    /** The last write of any forgotten client. A call from before that may be a copy, as from a server that was paused. */
    private long forgottenIndex;

    private int size;

    Reply apply(final long index, final Call call, final Supplier<Reply> write) {
        final Client known = clients.get(call.client());
        final NavigableMap<Long, Reply> replies = known == null ? new TreeMap<>() : known.replies;
        if (known == null ? call.seen().index() < forgottenIndex : call.number() <= replies.lastKey()) {
            return replies.getOrDefault(
                    call.number(),
                    Reply.failure(Status.FAILED, "the write was delayed for so long that its outcome is unknown"));
        }
        dropBefore(replies, call.firstPending());
        final Reply reply = write.get();
        replies.put(call.number(), reply);
        size++;
        clients.putLast(call.client(), new Client(index, replies));
        if (clients.size() > MAX_CLIENTS) {
            final Client forgotten = clients.pollFirstEntry().getValue();
            size -= forgotten.replies.size();
            forgottenIndex = forgotten.index;
        }
        if (size > MAX_REPLIES) {
            // Down to half, so that this is rare.
            for (final Client oldest : clients.values()) {
                dropBefore(oldest.replies, size > MAX_REPLIES / 2 ? oldest.replies.lastKey() : 0);
            }
        }
        return reply;
    }

    private void dropBefore(final NavigableMap<Long, Reply> replies, final long number) {
        while (!replies.isEmpty() && replies.firstKey() < number) {
            replies.pollFirstEntry();
            size--;
        }
    }

    void write(final DataOutputStream out) throws IOException {
        out.writeLong(forgottenIndex);
        Wire.writeList(out, clients.entrySet(), (client, data) -> {
            data.writeLong(client.getKey());
            data.writeLong(client.getValue().index);
            Wire.writeList(data, client.getValue().replies.entrySet(), (reply, same) -> {
                same.writeLong(reply.getKey());
                reply.getValue().write(same);
            });
        });
    }

    static ReplyCache read(final DataInputStream in) throws IOException {
        final ReplyCache cache = new ReplyCache();
        cache.forgottenIndex = in.readLong();
        for (int i = in.readInt(); i > 0; i--) {
            final TreeMap<Long, Reply> replies = new TreeMap<>();
            cache.clients.put(in.readLong(), new Client(in.readLong(), replies));
            for (int j = in.readInt(); j > 0; j--) {
                replies.put(in.readLong(), Reply.read(in));
                cache.size++;
            }
        }
        return cache;
    }
}
