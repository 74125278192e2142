package org.gatun.replica;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.gatun.GatunException;

/** Tracks the commands that this process has submitted until they complete. Not thread-safe. */
final class SubmissionTracker {
    /** The limit of {@link #pendingBytes} for asynchronous submissions. */
    private static final long MAX_PENDING_BYTES = 8 * 1024 * 1024;

    /** Id of this replica, valid for the lifetime of its process. */
    private final long replica;

    private final Consumer<LogEntry> sender;
    /** Submissions that were sent and have no result yet, by sequence number. */
    private final TreeMap<Long, SubmittedCommand> sent = new TreeMap<>();
    /** Submissions waiting for an active epoch, in order. */
    private final Set<SubmittedCommand> unsent = new LinkedHashSet<>();
    /** Submissions that have completed or failed since they were last drained. */
    private List<SubmittedCommand> completed = new ArrayList<>();

    private long lastNumber;
    private long lastOrdinal;
    /** The {@linkplain SubmittedCommand#footprint footprint} of the sent and unsent submissions. */
    private long pendingBytes;

    SubmissionTracker(final long replica, final Consumer<LogEntry> sender) {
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

    /** Numbers and sends the submissions that have not been sent yet. */
    void sendNew() {
        for (final SubmittedCommand submission : unsent) {
            submission.number = ++lastNumber;
            sent.put(submission.number, submission);
            send(submission);
        }
        unsent.clear();
    }

    /** Resends all submissions in flight, which may have been lost in an epoch change. */
    void resend() {
        sent.values().forEach(this::send);
    }

    private void send(final SubmittedCommand submission) {
        sender.accept(new LogEntry(replica, submission.number, sent.firstKey(), submission.command));
    }

    /** Completes the submission with this number if it has been applied. */
    void completeIfApplied(final long number, final DeduplicationTable results) {
        final SubmittedCommand submission = sent.get(number);
        if (submission != null) {
            submission.response = results.get(replica, number);
            if (submission.response != null) {
                sent.remove(number);
                pendingBytes -= submission.footprint();
                completed.add(submission);
            }
        }
    }

    /** Completes every submission that has been applied. */
    void completeAllApplied(final DeduplicationTable results) {
        List.copyOf(sent.keySet()).forEach(number -> completeIfApplied(number, results));
    }

    /**
     * Fails a submission that can never be sent. A no-op takes over its number, or the replicas would wait for it, and
     * later submissions are resent to preserve their order.
     */
    void reject(final long number, final GatunException reason) {
        final SubmittedCommand submission = sent.get(number);
        if (submission != null) {
            submission.failure = reason;
            completed.add(submission);
            final SubmittedCommand noOp = new SubmittedCommand(null);
            noOp.number = number;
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
        pendingBytes -= unsent.remove(submission) ? submission.footprint() : 0;
    }
}
