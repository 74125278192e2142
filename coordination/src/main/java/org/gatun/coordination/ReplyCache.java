package org.gatun.coordination;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.gatun.coordination.Reply.Status;

/**
 * Applies the writes of each client at most once, and in the order of their numbers. A replica does the same for its own
 * commands, but a client outlives the replica that serves it. This is part of the replicated state. Not thread-safe.
 */
final class ReplyCache {
    /** The number of clients that are tracked. Each that has exited leaves its last replies. */
    private static final int MAX_CLIENTS = 10_000;
    /** Beyond this many replies, the least recently active clients keep only their last. */
    private static final int MAX_REPLIES = 100_000;

    /** The replies by client and number, the least recently active client first. A client's last reply is kept. */
    private final SequencedMap<Long, TreeMap<Long, Reply>> clients = new LinkedHashMap<>();

    private int size;

    Reply apply(final Call call, final Supplier<Reply> write) {
        final TreeMap<Long, Reply> replies = clients.computeIfAbsent(call.client(), id -> new TreeMap<>());
        if (!replies.isEmpty() && call.number() <= replies.lastKey()) {
            // The reply is missing around a recovery, which ends the sessions too. The waiter for a lock then queues
            // again.
            final Status status =
                    call.request().key().startsWith(StoreMachine.RESERVED) ? Status.SESSION_ENDED : Status.FAILED;
            return replies.getOrDefault(
                    call.number(),
                    Reply.failure(
                            status,
                            "a later write of this process has been applied, so the outcome of this one is unknown"));
        }
        dropBefore(replies, call.firstPending());
        final Reply reply = write.get();
        replies.put(call.number(), reply);
        size++;
        clients.putLast(call.client(), replies);
        if (clients.size() > MAX_CLIENTS) {
            size -= clients.pollFirstEntry().getValue().size();
        }
        if (size > MAX_REPLIES) {
            // Down to half, so that this is rare.
            for (final TreeMap<Long, Reply> oldest : clients.values()) {
                dropBefore(oldest, size > MAX_REPLIES / 2 ? oldest.lastKey() : 0);
            }
        }
        return reply;
    }

    private void dropBefore(final TreeMap<Long, Reply> replies, final long number) {
        while (!replies.isEmpty() && replies.firstKey() < number) {
            replies.pollFirstEntry();
            size--;
        }
    }

    void write(final DataOutputStream out) throws IOException {
        Wire.writeList(out, clients.entrySet(), (client, data) -> {
            data.writeLong(client.getKey());
            Wire.writeList(data, client.getValue().entrySet(), (reply, same) -> {
                same.writeLong(reply.getKey());
                reply.getValue().write(same);
            });
        });
    }

    static ReplyCache read(final DataInputStream in) throws IOException {
        final ReplyCache cache = new ReplyCache();
        for (int i = in.readInt(); i > 0; i--) {
            final TreeMap<Long, Reply> replies = new TreeMap<>();
            cache.clients.put(in.readLong(), replies);
            for (int j = in.readInt(); j > 0; j--) {
                replies.put(in.readLong(), Reply.read(in));
                cache.size++;
            }
        }
        return cache;
    }
}
