package org.gatun.replica.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.gatun.replica.log.ReplicaContext;
import org.gatun.replica.port.ReplicaHost.Worker;
import org.gatun.replica.wire.Epoch;
import org.gatun.replica.wire.LogEntry;
import org.gatun.replica.wire.LogPosition;
import org.gatun.replica.wire.LogPrefix;
import org.gatun.replica.wire.LogTail;
import org.gatun.replica.wire.ReplicaMessages;
import org.gatun.spi.Snapshot;

/**
 * Serves one replica that catches up: with the entries that it lacks or, if the log no longer has them, with a snapshot.
 * The receiver fetches the content in chunks, and so sets the pace. A failure affects only the receiver. Confined to
 * events, except where a method is a task.
 */
final class TransferSource {
    /** What a source replies while it has no content. The order of the constants is part of the message format. */
    enum Status {
        /** The content is being written. */
        PREPARING,
        /** The state machine is stalled, so another source may be faster. */
        BUSY,
        /** The content cannot be written or read. */
        FAILED,
        /** The receiver has committed entries that are not in this log. */
        DIVERGED
    }

    /** With its header, a chunk fits into a datagram of the group. */
    static final int CHUNK_BYTES = 8000;
    /** The offset by which the receiver ends the transfer. */
    static final long DONE = -1;

    private static final int MAX_REASON_CHARS = 500;
    /** Number of ticks after which a snapshot is presumed to hang. */
    private static final long MAX_SNAPSHOT_TICKS = 60 * ReplicaContext.TICKS_PER_STALL_BOUND;

    /** The receiver's random id for this transfer. */
    final long id;

    private final ReplicaContext context;
    private final Epoch epoch;
    private final int receiver;
    /** The start of the epoch, after which the receiver gets entries from the group. */
    private final long endIndex;

    private final long startTick;
    private Status status = Status.PREPARING;
    private String reason = "";
    /** Whether the content takes no time to prepare, so that a delay means that the thread or the disk hangs. */
    private boolean isOnHeap;

    private Snapshot content;
    private volatile boolean isOver;

    /** Starts the transfer that a TRANSFER_REQUEST asks for, from its id on. */
    TransferSource(
            final ReplicaContext context,
            final Epoch epoch,
            final LogPosition start,
            final int receiver,
            final ByteBuffer request) {
        this.context = context;
        this.epoch = epoch;
        this.receiver = receiver;
        endIndex = start.index();
        startTick = context.ticks;
        id = request.getLong();
        final boolean isSameState = request.getLong() == start.state().id();
        final LogPrefix theirs = LogPrefix.get(request);
        final long maxBytes = Math.min(request.getLong(), maxLogBytes(context));
        final Long ownEpoch = context.log.epochAt(theirs.index());
        if (Objects.equals(ownEpoch, theirs.epochId()) && theirs.index() <= endIndex) {
            prepareEntries(theirs, maxBytes);
        } else if (ownEpoch != null
                && isSameState
                && theirs.index() >= start.state().origin()) {
            fail(Status.DIVERGED, "");
        } else {
            prepareSnapshot();
        }
    }

    /** Returns the limit of a transfer of entries, which both sides hold on the heap and the receiver stores at once. */
    static long maxLogBytes(final ReplicaContext context) {
        return context.settings.maxBacklogBytes() / 2;
    }

    private void prepareEntries(final LogPrefix theirs, final long maxBytes) {
        final LogPrefix base = context.log.base();
        isOnHeap = theirs.index() >= base.index();
        final List<LogEntry> onHeap = context.log.entries(theirs.index(), endIndex);
        context.host.run(Worker.TRANSFER, () -> {
            try {
                final List<LogEntry> stored =
                        theirs.index() >= base.index() ? List.of() : context.store.read(theirs.index(), base, maxBytes);
                if (stored == null) {
                    context.host.update(this::prepareSnapshot);
                    return;
                }
                final List<LogEntry> entries = new ArrayList<>(stored);
                entries.removeIf(entry -> entry.end().index() > endIndex);
                entries.addAll(onHeap);
                final Snapshot written = Snapshot.of(
                        context.settings.temporaryDirectory(),
                        new LogTail(/* hasState= */ false, theirs, new TreeMap<>(), entries)::write);
                context.host.update(() -> onPrepared(written));
            } catch (final IOException e) {
                context.host.update(() -> fail(Status.FAILED, e.toString()));
            }
        });
    }

    private void prepareSnapshot() {
        if (!isOver) {
            context.applier.snapshot(
                    context.log.tail(endIndex), () -> isOver, this::onPrepared, e -> fail(Status.FAILED, e.toString()));
        }
    }

    private void onPrepared(final Snapshot written) {
        if (isOver) {
            written.close();
        } else {
            content = written;
            onFetch(0);
        }
    }

    private void fail(final Status failure, final String text) {
        end();
        status = failure;
        reason = text.substring(0, Math.min(text.length(), MAX_REASON_CHARS));
        sendStatus();
    }

    /** Replies with the chunk at an offset, or with the reason why there is none. A source that hangs stays silent. */
    void onFetch(final long offset) {
        if (offset == DONE) {
            end();
        } else if (content != null) {
            final Snapshot source = content.retain();
            context.host.run(Worker.TRANSFER, () -> sendChunk(source, offset));
        } else if (!isOnHeap || status != Status.PREPARING) {
            sendStatus();
        }
    }

    /** A task. */
    private void sendChunk(final Snapshot source, final long offset) {
        try (source) {
            final byte[] bytes = source.read(offset, CHUNK_BYTES);
            final ByteBuffer chunk = ReplicaMessages.allocate(
                            ReplicaMessages.CHUNK, epoch, 3 * Long.BYTES + bytes.length)
                    .putLong(id)
                    .putLong(offset)
                    .putLong(source.length())
                    .put(bytes)
                    .flip();
            context.host.update(() -> context.host.sendDatagram(receiver, chunk));
        } catch (final IOException e) {
            context.host.update(() -> fail(Status.FAILED, e.toString()));
        }
    }

    @SuppressWarnings("EnumOrdinal") // The ordinal is the documented encoding.
    private void sendStatus() {
        final boolean isLate = context.applier.isStalled() || context.ticks - startTick > MAX_SNAPSHOT_TICKS;
        final Status now = status == Status.PREPARING && isLate ? Status.BUSY : status;
        final byte[] text = reason.getBytes(UTF_8);
        context.host.sendDatagram(
                receiver,
                ReplicaMessages.allocate(ReplicaMessages.TRANSFER_STATUS, epoch, Long.BYTES + 1 + text.length)
                        .putLong(id)
                        .put((byte) now.ordinal())
                        .put(text)
                        .flip());
    }

    /** Releases the content. */
    void end() {
        isOver = true;
        if (content != null) {
            content.close();
            content = null;
        }
    }
}
