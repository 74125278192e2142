package org.gatun.replica.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.gatun.replica.transfer.TransferSource.CHUNK_BYTES;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.NavigableSet;
import java.util.SequencedSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.gatun.Member;
import org.gatun.replica.log.RefusalReason;
import org.gatun.replica.log.ReplicaContext;
import org.gatun.replica.port.ReplicaHost.Worker;
import org.gatun.replica.wire.Epoch;
import org.gatun.replica.wire.LogPrefix;
import org.gatun.replica.wire.LogTail;
import org.gatun.replica.wire.ReplicaMessages;
import org.gatun.spi.Snapshot;

/**
 * Fetches the content of one {@link TransferSource} in datagrams. The engine drops an excess of them, so the number of
 * chunks in flight grows by one per round trip and is halved by a loss, as in TCP. A chunk is lost if a later one has
 * arrived, or none has for a tick. Confined to events, except where a method is a task.
 */
public final class TransferReceiver {
    /** Twice the default window of a TCP socket. A longer queue would delay the ring's own frames. */
    private static final int MAX_WINDOW = 16;
    /** The second chunk reveals the loss of the first. */
    private static final int MIN_WINDOW = 2;

    private static final int WRITE_BYTES = 256 * 1024;
    private static final int MAX_UNWRITTEN_BYTES = 4 * WRITE_BYTES;

    final Member source;

    private final ReplicaContext context;
    private final Epoch epoch;
    private final long id;
    private final BiConsumer<Snapshot, LogTail> onComplete;
    private final Snapshot content;
    /** The offsets that have been requested, in that order. */
    private final SequencedSet<Long> inFlight = new LinkedHashSet<>();

    private final NavigableSet<Long> lost = new TreeSet<>();
    /** The chunks beyond the first missing one, by offset. */
    private final Map<Long, ByteBuffer> early = new HashMap<>();
    /** The bytes before {@link #received} that have not been passed to the writing thread. */
    private final ByteArrayOutputStream unwritten = new ByteArrayOutputStream();

    private double window = MIN_WINDOW;
    /** The length of the content, or of its first chunk until that has arrived. */
    private long length = CHUNK_BYTES;

    private long requested = CHUNK_BYTES;
    private long received;
    private long written;
    private boolean hasProgressed = true;
    private boolean isSourceBusy;
    private boolean isOver;
    private String failure;

    /**
     * Requests a transfer. The request is multicast, so that it cannot overtake the decision at the source.
     *
     * @param onComplete called in a later event with the whole content, which it must retain to keep it
     */
    TransferReceiver(
            final ReplicaContext context,
            final Epoch epoch,
            final Member source,
            final BiConsumer<Snapshot, LogTail> onComplete) {
        this.context = context;
        this.epoch = epoch;
        this.source = source;
        this.onComplete = onComplete;
        id = context.newId();
        content = new Snapshot(context.settings.temporaryDirectory());
        inFlight.add(0L);
        final LogPrefix committed = context.log.committed();
        context.host.send(ReplicaMessages.of(
                ReplicaMessages.TRANSFER_REQUEST,
                epoch,
                source.nodeId(),
                source.pid(),
                source.incarnation(),
                id,
                context.state().id(),
                committed.index(),
                committed.epochId(),
                TransferSource.maxLogBytes(context)));
    }

    /**
     * Handles a CHUNK or a TRANSFER_STATUS.
     *
     * @return whether it shows that the source is working on this transfer
     * @throws ReplicaFailure if the transfer would overwrite committed entries
     */
    boolean onMessage(final byte kind, final ByteBuffer message) {
        if (isOver || message.getLong() != id) {
            return false;
        }
        if (kind == ReplicaMessages.CHUNK) {
            onChunk(message.getLong(), message.getLong(), message);
            return true;
        }
        final TransferSource.Status status = TransferSource.Status.values()[message.get()];
        switch (status) {
            case DIVERGED -> throw RefusalReason.DIVERGED.failure();
            case FAILED -> fail("the sender cannot take a snapshot: " + UTF_8.decode(message));
            default -> isSourceBusy = status == TransferSource.Status.BUSY && received == 0;
        }
        return !isOver;
    }

    private void onChunk(final long offset, final long contentLength, final ByteBuffer bytes) {
        if (inFlight.contains(offset)) {
            window = inFlight.getFirst() == offset ? window + 1 / window : window / 2;
            window = Math.clamp(window, MIN_WINDOW, MAX_WINDOW);
            for (long earlier = inFlight.removeFirst(); earlier != offset; earlier = inFlight.removeFirst()) {
                lost.add(earlier);
            }
        } else if (!lost.remove(offset)) {
            return;
        }
        hasProgressed = true;
        isSourceBusy = false;
        length = contentLength;
        early.put(offset, bytes);
        for (ByteBuffer next = early.remove(received); next != null; next = early.remove(received)) {
            unwritten.write(next.array(), next.arrayOffset() + next.position(), next.remaining());
            received += next.remaining();
        }
        if (unwritten.size() >= WRITE_BYTES || received == length) {
            final byte[] part = unwritten.toByteArray();
            final boolean isLast = received == length;
            final Snapshot target = content.retain();
            unwritten.reset();
            context.host.run(Worker.TRANSFER, () -> write(target, part, isLast));
        }
        fetch();
    }

    /** A task. */
    private void write(final Snapshot target, final byte[] part, final boolean isLast) {
        try (target) {
            target.append(part, 0, part.length);
            final LogTail tail = isLast ? LogTail.read(target.open()) : null;
            context.host.update(() -> {
                written += part.length;
                if (isLast && !isOver) {
                    end();
                    context.host.log(
                            Level.INFO,
                            "received " + (tail.hasState() ? "a snapshot" : "log entries") + " from " + source
                                    + ": epoch=" + epoch.number() + " bytes=" + length,
                            null);
                    onComplete.accept(target, tail);
                }
                fetch();
            });
        } catch (final IOException e) {
            context.host.update(() -> fail("cannot store the transfer in a temporary file: " + e));
        }
    }

    private void fetch() {
        while (!isOver && inFlight.size() < (int) window) {
            final long offset;
            if (!lost.isEmpty()) {
                offset = lost.removeFirst();
            } else if (requested < Math.min(length, written + MAX_UNWRITTEN_BYTES)) {
                offset = requested;
                requested += CHUNK_BYTES;
            } else {
                return;
            }
            inFlight.add(offset);
            sendFetch(offset);
        }
    }

    private void sendFetch(final long offset) {
        context.host.sendDatagram(source.nodeId(), ReplicaMessages.of(ReplicaMessages.FETCH, epoch, id, offset));
    }

    public void onTick() {
        if (!hasProgressed) {
            lost.addAll(inFlight);
            inFlight.clear();
            window = MIN_WINDOW;
            fetch();
        }
        hasProgressed = false;
    }

    /** Returns whether this replica's own thread, and not the source, holds up the transfer. */
    public boolean isWriting() {
        return !isOver && inFlight.isEmpty();
    }

    /** Returns whether another source should be tried, if there is one. */
    boolean isStuck() {
        return isSourceBusy || failure != null;
    }

    public boolean hasFailed() {
        return failure != null;
    }

    private void fail(final String reason) {
        failure = reason;
        if (!isOver) {
            context.host.log(Level.WARNING, describe(), null);
        }
        end();
    }

    /** Describes the progress of the transfer, or why it has failed. */
    public String describe() {
        if (failure != null) {
            return "no state from " + source + ": " + failure;
        }
        return received == 0
                ? "waiting for the log or a snapshot from " + source
                : "receiving the state from " + source + ": " + received + " of " + length + " bytes";
    }

    /** Releases the content, here and at the source. */
    void end() {
        if (!isOver) {
            isOver = true;
            content.close();
            sendFetch(TransferSource.DONE);
        }
    }
}
