package org.gatun.replica;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.gatun.GatunException;

/** Tracks the commands that this process has submitted until they complete. Not thread-safe. */
final class Submissions {
    /** Id of this replica, valid for the lifetime of its process. */
    private final long replica;
    private final Consumer<Entry> outlet;
    /** Submissions that were sent and have no result yet, by sequence number. */
    private final TreeMap<Long, Submission> sent = new TreeMap<>();
    /** Submissions waiting for an active epoch, in order. */
    private final Set<Submission> unsent = new LinkedHashSet<>();
    /** Submissions that have completed or failed since they were last drained. */
    private List<Submission> done = new ArrayList<>();
    private long lastNumber;

    Submissions(final long replica, final Consumer<Entry> outlet) {
        this.replica = replica;
        this.outlet = outlet;
    }

    void add(final Submission submission) {
        unsent.add(submission);
    }

    /** Numbers and sends the submissions that have not been sent yet. */
    void sendNew() {
        for (final Submission submission : unsent) {
            submission.number = ++lastNumber;
            sent.put(submission.number, submission);
            send(submission);
        }
        unsent.clear();
    }

    /** Resends all submissions in flight, which may have been lost in an epoch change. */
    void sendAgain() {
        sent.values().forEach(this::send);
    }

    private void send(final Submission submission) {
        outlet.accept(new Entry(replica, submission.number, sent.firstKey(), submission.command));
    }

    /** Completes the submission with this number if it has been applied. */
    void answer(final long number, final Answers answers) {
        final Submission submission = sent.get(number);
        if (submission != null) {
            submission.answer = answers.get(replica, number);
            if (submission.answer != null) {
                sent.remove(number);
                done.add(submission);
            }
        }
    }

    /** Completes every submission that has been applied. */
    void answerAll(final Answers answers) {
        List.copyOf(sent.keySet()).forEach(number -> answer(number, answers));
    }

    /**
     * Fails a submission that can never be sent. A no-op takes over its number, or the replicas would wait for it, and
     * later submissions are resent to preserve their order.
     */
    void refuse(final long number, final GatunException reason) {
        final Submission submission = sent.get(number);
        if (submission != null) {
            submission.refusal = reason;
            done.add(submission);
            final Submission stopgap = new Submission(null);
            stopgap.number = number;
            sent.put(number, stopgap);
            sendAgain();
        }
    }

    /** Fails all pending submissions. */
    void refuseAll(final GatunException reason) {
        unsent.addAll(sent.values());
        unsent.forEach(submission -> submission.refusal = reason);
        done.addAll(unsent);
        sent.clear();
        unsent.clear();
    }

    /** Returns the submissions that have completed or failed since the last call. */
    List<Submission> takeDone() {
        final List<Submission> taken = done;
        done = new ArrayList<>();
        return taken;
    }

    /** Drops a submission if it has not been sent yet. One that has been sent must still be applied in order. */
    void abandon(final Submission submission) {
        unsent.remove(submission);
    }
}
