package org.gatun.impl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.gatun.impl.TransferMessages.ANSWER;
import static org.gatun.impl.TransferMessages.CALL;
import static org.gatun.impl.TransferMessages.CHUNK;
import static org.gatun.impl.TransferMessages.FAILURE;
import static org.gatun.impl.TransferMessages.FETCH;
import static org.gatun.impl.TransferMessages.MAX_CHUNK_BYTES;
import static org.gatun.impl.TransferMessages.MIN_CHUNK_BYTES;
import static org.gatun.impl.TransferMessages.send;

import java.io.DataInputStream;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.gatun.GatunException;
import org.gatun.Group;
import org.gatun.Member;
import org.gatun.SegmentListener;
import org.gatun.StatefulListener;
import org.gatun.View;
import org.gatun.client.CpgReason;
import org.gatun.ipc.api.CsError;
import org.gatun.spi.Snapshot;

/**
 * Keeps a {@link StatefulListener} synchronized with its group; see section 11 of {@code docs/PROTOCOL.md}. Its own messages travel in the
 * group's order, so each has the same position on all members. Confined to the loop thread.
 */
final class StateTransfer implements SegmentListener {
    private static final int MAX_FETCH_BYTES = 32 * MAX_CHUNK_BYTES;
    private static final System.Logger LOGGER = System.getLogger("org.gatun.Group");

    private static final int EVENT_OVERHEAD_BYTES = 128;
    private static final Duration FIRST_PATIENCE = Duration.ofSeconds(5);

    private final JoinedGroup group;
    private final StatefulListener listener;
    private final StateDonor donor;
    private final StateHistory history = new StateHistory();
    /** The most that waiting events may take of the heap. */
    private final long maxWaitingBytes = Runtime.getRuntime().maxMemory() / 8;
    /** What this member has received of its download. */
    private final AtomicReference<Snapshot> incoming = new AtomicReference<>();

    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private long waitingBytes;
    private boolean isSynchronized;
    private View view;
    private volatile Download download;
    /** How long a donor may be silent. It doubles each time, because a snapshot may really take that long. */
    private volatile Duration patience = FIRST_PATIENCE;
    /** The bytes that a transfer takes for each byte of ordinary traffic. It doubles when the traffic has outrun one. */
    private long share = 1;
    /** Why each donor has failed, since this member was last synchronized. */
    private final Map<Long, String> failedDonors = new HashMap<>();

    // The last call of this view, this member's answer to it or null, and the answers so far.
    private long callId;
    /** Whether no call since the last merge has had all its answers. */
    private boolean isMergeOpen;

    private StateAnswer ownAnswer;
    private final List<StateAnswer> answers = new ArrayList<>();

    /** The transfer to this member. */
    private static final class Download {
        final long id = ThreadLocalRandom.current().nextLong();
        final long donor;
        volatile long received;
        /** The bytes that waited at the last request. */
        long waitingBefore;
        /** The offset up to which chunks have been requested. */
        long requested;

        Download(final long donor) {
            this.donor = donor;
        }
    }

    StateTransfer(final JoinedGroup group, final StatefulListener listener) {
        this.group = group;
        this.listener = listener;
        this.donor = new StateDonor(group, listener);
    }

    private static long keyOf(final Member member) {
        return (long) member.nodeId() << Integer.SIZE | Integer.toUnsignedLong(member.pid());
    }

    private long self() {
        return keyOf(group.self());
    }

    @Override
    public void onJoin(final Group joined) {
        listener.onJoin(joined);
    }

    @Override
    public void onMessage(final Member from, final MemorySegment message, final long offset, final int length) {
        try {
            if (TransferMessages.isControl(message, offset, length)) {
                onControl(keyOf(from), message, offset, length);
                return;
            }
            final long quorateRing = quorateRing();
            if (isSynchronized) {
                history.onMessage(quorateRing);
                JoinedGroup.deliver(listener, from, message, offset, length);
            } else {
                final ByteBuffer copy = JoinedGroup.copy(message, offset, length);
                postpone(length, () -> {
                    history.onMessage(quorateRing);
                    listener.onMessage(from, copy);
                });
            }
        } catch (final IOException e) {
            final GatunException failure = new GatunException(
                    "group " + group.name() + ": cannot receive the state: " + e.getMessage(),
                    CsError.FAILED_OPERATION,
                    e);
            group.end(failure);
            throw failure;
        } catch (final RuntimeException | Error e) {
            // A state that may lack a part of a message must not be donated.
            group.end(e);
            throw e;
        }
    }

    @Override
    public void onView(final View next) {
        // After a merge, only a member that has kept its quorum and its peers can go on. The answers show if two lines
        // did.
        final boolean isMerge =
                next.joined().stream().anyMatch(joined -> next.reasons().get(joined) != CpgReason.JOIN);
        final boolean mayBeOutdated =
                isMerge && !(isSynchronized && view.isQuorate() && next.left().isEmpty());
        isMergeOpen |= isMerge;
        onChange(
                next,
                () -> {
                    ownAnswer = null;
                    next.left().forEach(left -> forget(keyOf(left)));
                    if (mayBeOutdated) {
                        desynchronize();
                    } else if (isMergeOpen && isSynchronized) {
                        call();
                    }
                },
                () -> {
                    if (!next.left().isEmpty()) {
                        next.members().forEach(member -> history.forkLine(keyOf(member)));
                    }
                    listener.onView(next);
                });
    }

    @Override
    public void onQuorum(final View next) {
        onChange(next, () -> {}, () -> listener.onQuorum(next));
    }

    private void onChange(final View next, final Runnable update, final Runnable event) {
        try {
            view = next;
            update.run();
            if (isSynchronized) {
                history.onRing(quorateRing());
                event.run();
                return;
            }
            postpone(0, event);
            if (download == null) {
                call();
            }
        } catch (final RuntimeException | Error e) {
            group.end(e);
            throw e;
        }
    }

    @Override
    public void onDisconnect() {
        desynchronize();
        listener.onDisconnect();
    }

    /** Returns the sequence number of the last view's ring, or 0 without quorum. */
    private long quorateRing() {
        return view.isQuorate() ? group.ringSequence() : 0;
    }

    /** Ends the transfers with a member that has left. */
    private void forget(final long member) {
        release(member);
        if (download != null && download.donor == member) {
            download = null;
        }
    }

    private void desynchronize() {
        download = null;
        releaseSnapshots();
        history.onRing(0);
        if (isSynchronized) {
            isSynchronized = false;
            listener.onUnsynchronized();
        }
    }

    private void postpone(final int length, final Runnable event) {
        waiting.add(event);
        waitingBytes += EVENT_OVERHEAD_BYTES + length;
        if (waitingBytes <= maxWaitingBytes) {
            return;
        }
        LOGGER.log(
                Level.WARNING,
                "group {0}: dropped the messages that waited for the state, which filled an eighth of the heap. {1}",
                group.name(),
                download == null ? "There is no quorum, or a member does not answer" : "The transfer starts again");
        dropWaiting();
        if (download != null) {
            download = null;
            share = Math.min(2 * share, MAX_CHUNK_BYTES);
            call();
        }
    }

    /** Replaces the waiting events by the view that they have led to. */
    private void dropWaiting() {
        final View now = JoinedGroup.withQuorum(view, view.isQuorate());
        waiting.clear();
        waiting.add(() -> listener.onQuorum(now));
        waitingBytes = 0;
    }

    private void call() {
        callAndEnd(0);
    }

    /** Calls for answers, and ends the download with an id, whichever member has it. Thread-safe. */
    private void callAndEnd(final long downloadId) {
        send(
                group,
                CALL,
                ThreadLocalRandom.current().nextLong(),
                ByteBuffer.allocate(Long.BYTES).putLong(0, downloadId));
    }

    private void onControl(final long from, final MemorySegment bytes, final long offset, final int length)
            throws IOException {
        final byte kind = TransferMessages.kind(bytes, offset);
        final long id = TransferMessages.id(bytes, offset);
        final boolean isForDownload = download != null && download.id == id;
        if (kind == CHUNK && !isForDownload) {
            return;
        }
        final ByteBuffer message = TransferMessages.copyBody(bytes, offset, length);
        if (kind == CALL) {
            download = download != null && download.id == message.getLong() ? null : download;
            callId = id;
            answers.clear();
            ownAnswer = history.answer(self(), isSynchronized, view.isQuorate());
            send(group, ANSWER, id, ownAnswer.encode());
        } else if (kind == ANSWER && ownAnswer != null && callId == id) {
            onAnswer(StateAnswer.decode(from, message));
        } else if (kind == FETCH) {
            onFetch(from, id, message.getLong(), message.getLong(), message.getInt());
        } else if (kind == CHUNK) {
            onChunk(message.getLong(), message);
        } else if (kind == FAILURE && isForDownload) {
            failedDonors.put(from, UTF_8.decode(message).toString());
            download = null;
            call();
        }
    }

    private void onAnswer(final StateAnswer answer) throws IOException {
        answers.add(answer);
        isMergeOpen &= answers.size() < view.members().size();
        if (isSynchronized) {
            if (ownAnswer.isSynchronized() && answer.displaces(ownAnswer)) {
                desynchronize();
                call();
            }
        } else if (download == null && !ownAnswer.isSynchronized()) {
            chooseDonor(answer);
        }
    }

    private void chooseDonor(final StateAnswer latest) throws IOException {
        if (latest.isSynchronized() && !ownAnswer.displaces(latest) && !failedDonors.containsKey(latest.member())) {
            beginDownload(latest.member());
        } else if (answers.size() == view.members().size()) {
            final List<StateAnswer> holders =
                    answers.stream().filter(StateAnswer::isSynchronized).toList();
            if (holders.isEmpty()) {
                elect();
            } else if (holders.stream().allMatch(holder -> failedDonors.containsKey(holder.member()))) {
                throw new IOException("no member can take a snapshot: " + failedDonors.values());
            }
        }
    }

    /** All members choose alike. A minority chooses none, because a majority may have applied the waiting messages to a better state. */
    private void elect() {
        if (answers.stream().noneMatch(StateAnswer::isQuorate)) {
            return;
        }
        final long winner = Collections.max(answers, StateAnswer.RANK).member();
        if (winner == self()) {
            history.beginLine(callId);
            synchronize();
        } else {
            beginDownload(winner);
        }
    }

    private void beginDownload(final long from) {
        download = new Download(from);
        fetch();
        watch(download);
    }

    private void fetch() {
        final long traffic = download.received == 0 ? 0 : waitingBytes - download.waitingBefore;
        download.waitingBefore = download.received == 0 ? 0 : waitingBytes;
        final int length = Math.clamp(share * traffic, MIN_CHUNK_BYTES, MAX_FETCH_BYTES);
        download.requested += length;
        send(
                group,
                FETCH,
                download.id,
                ByteBuffer.allocate(2 * Long.BYTES + Integer.BYTES)
                        .putLong(download.donor)
                        .putLong(download.received)
                        .putInt(length)
                        .flip());
    }

    private void onFetch(final long from, final long id, final long asked, final long offset, final int length) {
        if (offset == 0) {
            release(from);
        }
        if (offset == 0 && download != null && download.id == id) {
            // The donor takes its snapshot at this position.
            dropWaiting();
            incoming.set(StateDonor.newSnapshot());
        }
        if (asked != self()) {
            return;
        }
        if (offset == 0 && isSynchronized) {
            donor.begin(from, id, history.encode());
        } else if (donor.hasSnapshotFor(from)) {
            donor.resume(from, id, offset, length);
        } else {
            // This member has given up its state.
            callAndEnd(id);
        }
    }

    private void onChunk(final long length, final ByteBuffer bytes) throws IOException {
        final Snapshot snapshot = incoming.get();
        snapshot.append(bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining());
        download.received = snapshot.length();
        if (snapshot.length() < length) {
            if (download.received == download.requested) {
                fetch();
            }
            return;
        }
        final DataInputStream in = new DataInputStream(snapshot.open());
        history.restore(in);
        listener.restore(in);
        releaseIncoming();
        download = null;
        synchronize();
    }

    private void synchronize() {
        isSynchronized = true;
        failedDonors.clear();
        patience = FIRST_PATIENCE;
        while (!waiting.isEmpty() && !group.isEnded()) {
            waiting.remove().run();
        }
        history.onRing(quorateRing());
        waitingBytes = 0;
        if (!group.isEnded()) {
            listener.onSynchronized(view);
        }
    }

    /** Calls again if the donor hangs. This needs a thread, because the group may have no further event. */
    private void watch(final Download watched) {
        final long patienceNs = patience.toNanos();
        Thread.ofVirtual().name("gatun-transfer").start(() -> {
            for (long before = -1;
                    download == watched && watched.received != before;
                    LockSupport.parkNanos(patienceNs)) {
                before = watched.received;
            }
            if (download == watched) {
                patience = patience.multipliedBy(2);
                callAndEnd(watched.id);
            }
        });
    }

    /** Releases what this member donates to another, or what it receives itself. */
    private void release(final long receiver) {
        donor.release(receiver);
        if (receiver == self()) {
            releaseIncoming();
        }
    }

    private void releaseIncoming() {
        final Snapshot snapshot = incoming.getAndSet(null);
        if (snapshot != null) {
            snapshot.close();
        }
    }

    /** Thread-safe. */
    void releaseSnapshots() {
        donor.releaseAll();
        releaseIncoming();
    }
}
