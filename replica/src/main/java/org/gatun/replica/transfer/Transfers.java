package org.gatun.replica.transfer;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.gatun.Member;
import org.gatun.replica.log.ReplicaContext;
import org.gatun.replica.wire.Epoch;
import org.gatun.replica.wire.LogPosition;
import org.gatun.replica.wire.LogTail;
import org.gatun.spi.Snapshot;

/** The transfers that follow one decision: those that this replica serves, and its own. Confined to events. */
public final class Transfers {
    private final ReplicaContext context;
    private final Epoch epoch;
    private final LogPosition start;
    /** The members that have the start of the epoch, in the order in which to try them. */
    private final Supplier<Stream<Member>> sources;

    private final BiConsumer<Snapshot, LogTail> onComplete;
    private final Map<Member, TransferSource> served = new HashMap<>();
    private final Set<Member> tried = new HashSet<>();
    private TransferReceiver receiver;

    public Transfers(
            final ReplicaContext context,
            final Epoch epoch,
            final LogPosition start,
            final Supplier<Stream<Member>> sources,
            final BiConsumer<Snapshot, LogTail> onComplete) {
        this.context = context;
        this.epoch = epoch;
        this.start = start;
        this.sources = sources;
        this.onComplete = onComplete;
    }

    /** Returns the transfer to this replica, or {@code null} before the first. */
    public TransferReceiver receiver() {
        return receiver;
    }

    /** Starts a transfer to this replica from a member that it has not tried yet. Returns whether there is one. */
    public boolean tryNextSource() {
        final Member source = sources.get()
                .filter(member -> !tried.contains(member))
                .findFirst()
                .orElse(null);
        if (source != null) {
            tried.add(source);
            endReceiver();
            receiver = new TransferReceiver(context, epoch, source, onComplete);
        }
        return source != null;
    }

    /** Handles a TRANSFER_REQUEST. This replica must have the start of the epoch. */
    public void onRequest(final Member from, final ByteBuffer message) {
        if (new Member((int) message.getLong(), (int) message.getLong(), message.getLong()).equals(context.self)) {
            final TransferSource previous =
                    served.put(from, new TransferSource(context, epoch, start, from.nodeId(), message));
            if (previous != null) {
                previous.end();
            }
        }
    }

    public void onFetch(final Member from, final ByteBuffer message) {
        final TransferSource source = served.get(from);
        if (source != null && message.getLong() == source.id) {
            source.onFetch(message.getLong());
        }
    }

    /** Handles a CHUNK or a TRANSFER_STATUS, and returns whether a source is working for this replica. */
    public boolean onReply(final byte kind, final ByteBuffer message) {
        final boolean isAlive = receiver.onMessage(kind, message);
        return (receiver.isStuck() && tryNextSource()) || isAlive;
    }

    private void endReceiver() {
        if (receiver != null) {
            receiver.end();
        }
    }

    public void end() {
        served.values().forEach(TransferSource::end);
        endReceiver();
    }
}
