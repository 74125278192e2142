package org.gatun.replica.apply;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import org.gatun.GatunException;
import org.gatun.ipc.api.CsError;
import org.gatun.replica.apply.DeduplicationTable.Result;
import org.gatun.replica.port.ReplicaHost;
import org.gatun.replica.wire.Batch;

/**
 * Tracks the commands and reads of this process until they complete. A read is not sent itself: it runs once a batch
 * that was sent after it is committed. Not thread-safe.
 */
public final class SubmissionTracker {
    /** The limit of {@link #pendingBytes} beyond which submitters wait. */
    private static final long MAX_PENDING_BYTES = 8 * 1024 * 1024;

    /** The length up to which commands share a batch. With its headers, it is still sent without a thread switch. */
    private static final int MAX_BATCH_BYTES = ReplicaHost.MAX_INLINE_BYTES / 2;

    private static final byte[] NO_RESPONSE = {};

    /** Id of this replica, valid for the lifetime of its process. */
    final long replica;

    /** Submissions waiting for an active epoch or for the delivery of a batch. */
    private final Deque<SubmittedCommand> unsent = new ArrayDeque<>();
    /** Commands that were sent and have no result yet, in the order of their sequence numbers. */
    private final Deque<SubmittedCommand> sent = new ArrayDeque<>();
    /** Reads that wait for a commit. */
    private final Deque<SubmittedCommand> reads = new ArrayDeque<>();
    /** Reads that wait for the applier. */
    private final Deque<SubmittedCommand> queries = new ArrayDeque<>();

    private final List<Deque<SubmittedCommand>> pending = List.of(sent, reads, queries, unsent);
    /** Submissions that have completed or failed since they were last drained. */
    private List<SubmittedCommand> completed = new ArrayList<>();
    /** Receives each batch, with the ordinal of the last read that it orders. It is {@code null} between epochs. */
    private ObjLongConsumer<Batch> sender;

    private int batchesInFlight;
    private long lastNumber;
    private long lastOrdinal;
    /** The {@linkplain SubmittedCommand#footprint footprint} of the pending submissions. */
    private long pendingBytes;

    public SubmissionTracker(final long replica) {
        this.replica = replica;
    }

    /** Adds a command or a linearizable read. */
    public void add(final SubmittedCommand submission) {
        track(submission, unsent);
        sendNew();
    }

    /** Adds a read that the caller passes to the applier at once. */
    public void addQuery(final SubmittedCommand read) {
        track(read, queries);
    }

    private void track(final SubmittedCommand submission, final Deque<SubmittedCommand> queue) {
        submission.ordinal = ++lastOrdinal;
        pendingBytes += submission.footprint();
        queue.add(submission);
    }

    /** Returns the {@linkplain SubmittedCommand#ordinal ordinal} of the latest submission. */
    public long lastOrdinal() {
        return lastOrdinal;
    }

    public boolean isFull() {
        return pendingBytes >= MAX_PENDING_BYTES;
    }

    /** Begins an epoch, or ends one with {@code null}. What is in flight may have been lost, and is sent again. */
    public void setSender(final ObjLongConsumer<Batch> epochSender) {
        sender = epochSender;
        batchesInFlight = 0;
        if (sender != null && !(sent.isEmpty() && reads.isEmpty())) {
            send(sent);
        }
        sendNew();
    }

    /** Sends the submissions that have not been sent yet, unless a batch is in flight (Nagle's algorithm). */
    private void sendNew() {
        if (sender == null || batchesInFlight > 0 || unsent.isEmpty()) {
            return;
        }
        final List<SubmittedCommand> commands = new ArrayList<>();
        for (SubmittedCommand submission = unsent.poll(); submission != null; submission = unsent.poll()) {
            if (submission.command == null) {
                reads.add(submission);
            } else {
                submission.number = ++lastNumber;
                sent.add(submission);
                commands.add(submission);
            }
        }
        send(commands);
    }

    /** Handles the delivery of one of this replica's own batches. */
    public void onDelivered() {
        batchesInFlight = Math.max(0, batchesInFlight - 1);
        sendNew();
    }

    /** Sends commands in as few batches as possible. The last, which may be empty, orders the waiting reads. */
    private void send(final Collection<SubmittedCommand> commands) {
        final List<SubmittedCommand> batch = new ArrayList<>();
        long bytes = 0;
        for (final SubmittedCommand command : commands) {
            if (bytes + command.encodedLength() > MAX_BATCH_BYTES && !batch.isEmpty()) {
                send(batch, 0);
                batch.clear();
                bytes = 0;
            }
            batch.add(command);
            bytes += command.encodedLength();
        }
        send(batch, reads.isEmpty() ? 0 : reads.getLast().ordinal);
    }

    private void send(final List<SubmittedCommand> batch, final long lastRead) {
        batchesInFlight++;
        sender.accept(encode(batch), lastRead);
    }

    private Batch encode(final List<SubmittedCommand> batch) {
        final ByteBuffer commands = ByteBuffer.allocate(
                batch.stream().mapToInt(SubmittedCommand::encodedLength).sum());
        for (final SubmittedCommand submission : batch) {
            if (submission.isRefused) {
                commands.putInt(Batch.NO_OP);
            } else {
                commands.putInt(submission.command.length).put(submission.command);
            }
        }
        final long firstNumber = batch.isEmpty() ? 0 : batch.getFirst().number;
        final long firstPending = sent.isEmpty() ? 0 : sent.getFirst().number;
        return new Batch(replica, firstNumber, firstPending, batch.size(), commands.array());
    }

    /** Passes the reads up to an ordinal to the applier. */
    public void releaseReads(final long ordinal, final Consumer<SubmittedCommand> applier) {
        while (!reads.isEmpty() && reads.getFirst().ordinal <= ordinal) {
            queries.add(reads.getFirst());
            applier.accept(reads.removeFirst());
        }
    }

    void completeRead(final SubmittedCommand read, final Object result) {
        if (queries.remove(read)) {
            read.queryResult = result;
            read.response = NO_RESPONSE;
            finish(read);
        }
    }

    /** Completes the pending commands that have one of these results, which are those from a sequence number on. */
    void complete(final long firstNumber, final List<Result> results) {
        while (!sent.isEmpty()
                && sent.getFirst().number >= firstNumber
                && sent.getFirst().number < firstNumber + results.size()) {
            final SubmittedCommand command = sent.removeFirst();
            final Result result = results.get((int) (command.number - firstNumber));
            if (!result.isFailure()) {
                command.response = result.value();
            } else if (!command.isRefused) {
                command.failure =
                        new GatunException(new String(result.value(), UTF_8), CsError.FAILED_OPERATION, result.cause());
            }
            finish(command);
        }
    }

    private void finish(final SubmittedCommand submission) {
        pendingBytes -= submission.footprint();
        if (!submission.isRefused) {
            completed.add(submission);
        }
    }

    /** Returns whether a pending submission was made before the given tick. */
    public boolean hasPendingBefore(final long tick) {
        return pending.stream().anyMatch(queue -> !queue.isEmpty() && queue.getFirst().tick < tick);
    }

    /**
     * Fails a command that can never be sent. A no-op takes over its number, or the replicas would wait for it, and
     * later submissions are resent to preserve their order.
     */
    public void refuse(final long number, final GatunException reason) {
        for (final SubmittedCommand command : sent) {
            // A resent copy is refused too, perhaps when the no-op has been committed already.
            if (command.number == number && !command.isRefused) {
                command.isRefused = true;
                command.failure = reason;
                completed.add(command);
                setSender(sender);
                return;
            }
        }
    }

    /** Fails the submissions that wait for a commit, up to and including the given ordinal. */
    public void rejectUpTo(final long ordinal, final GatunException reason) {
        List.of(sent, reads, unsent).forEach(queue -> reject(queue, ordinal, reason));
    }

    /** Fails the commands that have been sent, and so may be in a log. */
    public void rejectSent(final GatunException reason) {
        reject(sent, Long.MAX_VALUE, reason);
    }

    public void rejectAll(final GatunException reason) {
        pending.forEach(queue -> reject(queue, Long.MAX_VALUE, reason));
    }

    private void reject(final Deque<SubmittedCommand> queue, final long ordinal, final GatunException reason) {
        while (!queue.isEmpty() && queue.getFirst().ordinal <= ordinal) {
            final SubmittedCommand submission = queue.removeFirst();
            submission.failure = submission.isRefused ? submission.failure : reason;
            finish(submission);
        }
    }

    /** Returns the submissions that have completed or failed since the last call. */
    public List<SubmittedCommand> drainCompleted() {
        if (completed.isEmpty()) {
            return List.of();
        }
        final List<SubmittedCommand> drained = completed;
        completed = new ArrayList<>();
        return drained;
    }

    /** Drops a submission, except for a command that has been sent, which must still be applied in order. */
    public void abandon(final SubmittedCommand submission) {
        submission.query = null;
        pendingBytes -= unsent.remove(submission) || reads.remove(submission) ? submission.footprint() : 0;
    }
}
