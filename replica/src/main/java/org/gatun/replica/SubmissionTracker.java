package org.gatun.replica;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Consumer;
import org.gatun.GatunException;

/** Tracks the commands that this process has submitted until they complete. Not thread-safe. */
final class SubmissionTracker {
    /** The limit of {@link #pendingBytes} beyond which submitters wait. */
    private static final long MAX_PENDING_BYTES = 8 * 1024 * 1024;

    /** The length up to which entries share a message. With its headers, it is still sent without a thread switch. */
    static final int MAX_BATCH_BYTES = Outbox.MAX_INLINE_BYTES / 2;

    /** Id of this replica, valid for the lifetime of its process. */
    final long replica;

    private final Consumer<List<LogEntry>> sender;
    /** Submissions that were sent and have no result yet, in the order of their sequence numbers. */
    private final SequencedMap<Long, SubmittedCommand> sent = new LinkedHashMap<>();
    /** Submissions waiting for an active epoch or for the delivery of a message, in order. */
    private final Set<SubmittedCommand> unsent = new LinkedHashSet<>();
    /** Submissions that have completed or failed since they were last drained. */
    private List<SubmittedCommand> completed = new ArrayList<>();

    private int messagesInFlight;
    private long lastNumber;
    private long lastOrdinal;
    /** The {@linkplain SubmittedCommand#footprint footprint} of the sent and unsent submissions. */
    private long pendingBytes;

    SubmissionTracker(final long replica, final Consumer<List<LogEntry>> sender) {
        this.replica = replica;
        this.sender = sender;
    }

    void add(final SubmittedCommand submission) {
        submission.ordinal = ++lastOrdinal;
        unsent.add(submission);
        pendingBytes += submission.footprint();
    }

    /** Returns the {@linkplain SubmittedCommand#ordinal ordinal} of the latest submission. */
    long lastOrdinal() {
        return lastOrdinal;
    }

    boolean isFull() {
        return pendingBytes >= MAX_PENDING_BYTES;
    }

    /** Numbers and sends the submissions that have not been sent yet, unless a message is in flight (Nagle's algorithm). */
    void sendNew() {
        if (messagesInFlight == 0) {
            for (final SubmittedCommand submission : unsent) {
                submission.number = ++lastNumber;
                sent.put(submission.number, submission);
            }
            send(unsent);
            unsent.clear();
        }
    }

    /** Handles the delivery of one of this replica's own messages. */
    void onDelivered() {
        messagesInFlight = Math.max(0, messagesInFlight - 1);
        sendNew();
    }

    /** Resends all submissions in flight, which may have been lost in an epoch change. */
    void resend() {
        messagesInFlight = 0;
        send(sent.values());
    }

    private void send(final Collection<SubmittedCommand> submissions) {
        final long firstPending = sent.isEmpty() ? 0 : sent.firstEntry().getKey();
        final List<LogEntry> batch = new ArrayList<>();
        long bytes = 0;
        for (final SubmittedCommand submission : submissions) {
            final LogEntry entry = new LogEntry(replica, submission.number, firstPending, submission.command);
            if (bytes + entry.length() > MAX_BATCH_BYTES) {
                flush(batch);
                bytes = 0;
            }
            batch.add(entry);
            bytes += entry.length();
        }
        flush(batch);
    }

    private void flush(final List<LogEntry> batch) {
        if (!batch.isEmpty()) {
            messagesInFlight++;
            sender.accept(batch);
            batch.clear();
        }
    }

    /** Returns the submission in flight that an entry was sent for, or {@code null}. */
    SubmittedCommand find(final LogEntry entry) {
        return entry.replica() == replica ? sent.get(entry.number()) : null;
    }

    /** Returns the submissions in flight, in order. */
    List<SubmittedCommand> inFlight() {
        return List.copyOf(sent.values());
    }

    /** Completes a submission with its failure or, if that is {@code null}, its response. The first outcome counts. */
    void complete(
            final SubmittedCommand submission,
            final byte[] response,
            final Object queryResult,
            final GatunException failure) {
        if (sent.remove(submission.number, submission)) {
            submission.response = response;
            submission.queryResult = queryResult;
            submission.failure = failure;
            pendingBytes -= submission.footprint();
            completed.add(submission);
        }
    }

    /** Returns whether a pending submission was made before the given tick. */
    boolean hasPendingBefore(final long tick) {
        final Collection<SubmittedCommand> oldest = sent.isEmpty() ? unsent : sent.values();
        return !oldest.isEmpty() && oldest.iterator().next().tick < tick;
    }

    /**
     * Fails a submission that can never be sent. A no-op takes over its number, or the replicas would wait for it, and
     * later submissions are resent to preserve their order.
     */
    void reject(final long number, final GatunException reason) {
        final SubmittedCommand submission = sent.get(number);
        // A resent copy is refused too, perhaps when the no-op has been committed already.
        if (submission != null && submission.command != null) {
            submission.failure = reason;
            completed.add(submission);
            final SubmittedCommand noOp = new SubmittedCommand(null, null);
            noOp.number = number;
            noOp.tick = submission.tick;
            sent.put(number, noOp);
            pendingBytes += noOp.footprint() - submission.footprint();
            resend();
        }
    }

    /** Fails the pending submissions up to and including the given ordinal. */
    void rejectUpTo(final long ordinal, final GatunException reason) {
        rejectUpTo(ordinal, reason, sent.values().iterator());
        rejectUpTo(ordinal, reason, unsent.iterator());
    }

    private void rejectUpTo(final long ordinal, final GatunException reason, final Iterator<SubmittedCommand> pending) {
        while (pending.hasNext()) {
            final SubmittedCommand submission = pending.next();
            if (submission.ordinal > ordinal) {
                return;
            }
            pending.remove();
            submission.failure = reason;
            pendingBytes -= submission.footprint();
            completed.add(submission);
        }
    }

    /** Returns the submissions that have completed or failed since the last call. */
    List<SubmittedCommand> drainCompleted() {
        final List<SubmittedCommand> drained = completed;
        completed = new ArrayList<>();
        return drained;
    }

    /** Drops a submission if it has not been sent yet. One that has been sent must still be applied in order. */
    void abandon(final SubmittedCommand submission) {
        submission.query = null;
        pendingBytes -= unsent.remove(submission) ? submission.footprint() : 0;
    }
}
