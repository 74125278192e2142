package org.gatun.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.DataInputStream;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.gatun.GatunException;
import org.gatun.Group;
import org.gatun.Member;
import org.gatun.SegmentListener;
import org.gatun.StateMachine.SnapshotWriter;
import org.gatun.StatefulListener;
import org.gatun.View;
import org.gatun.client.CpgReason;
import org.gatun.ipc.api.CsError;
import org.gatun.session.StateElection.Answer;
import org.gatun.spi.Snapshot;

/**
 * Keeps a {@link StatefulListener} synchronized with its group; see section 11 of {@code docs/PROTOCOL.md}. Its own messages travel in the
 * group's order, so each has the same position on all members. Confined to the loop thread.
 */
final class StateTransfer implements SegmentListener {
    /** Random bytes that begin each message of this protocol. The kind and an id follow. */
    private static final MemorySegment MAGIC =
            MemorySegment.ofArray(new long[] {0x8f3c_51d7_e2a9_064bL, 0x1db6_c470_9a5e_f328L});

    private static final int HEADER_BYTES = 2 * Long.BYTES + 1 + Long.BYTES;
    private static final byte CALL = 1;
    private static final byte ANSWER = 2;
    private static final byte FETCH = 3;
    private static final byte CHUNK = 4;
    private static final byte FAILURE = 5;
    /** Only one chunk is under way, so an ordinary message waits for no more than this. */
    private static final int CHUNK_BYTES = 8192;

    private static final int EVENT_OVERHEAD_BYTES = 128;
    private static final Duration FIRST_PATIENCE = Duration.ofSeconds(5);

    private final JoinedGroup group;
    private final StatefulListener listener;
    private final Path directory = Path.of(System.getProperty("java.io.tmpdir"));
    /** The most that waiting events may take of the heap. */
    private final long maxWaitingBytes = Runtime.getRuntime().maxMemory() / 8;
    /** What this member donates, by receiver, and under its own key what it receives. */
    private final Map<Long, Snapshot> snapshots = new ConcurrentHashMap<>();

    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private long waitingBytes;
    private boolean isSynchronized;
    private View view;
    private StateElection election;
    private volatile Download download;
    /** How long a donor may be silent. It doubles each time, because a snapshot may really take that long. */
    private Duration patience = FIRST_PATIENCE;
    // See Answer.
    private long ring;
    private long position;
    private Set<Long> twins = new HashSet<>();

    /** The transfer to this member. */
    private static final class Download {
        final long id = ThreadLocalRandom.current().nextLong();
        final long donor;
        volatile long received;

        Download(final long donor) {
            this.donor = donor;
        }
    }

    StateTransfer(final JoinedGroup group, final StatefulListener listener) {
        this.group = group;
        this.listener = listener;
    }

    static boolean isControl(final MemorySegment message, final long offset, final int length) {
        return length >= HEADER_BYTES
                && message.get(ValueLayout.JAVA_LONG_UNALIGNED, offset) == MAGIC.get(ValueLayout.JAVA_LONG, 0)
                && message.get(ValueLayout.JAVA_LONG_UNALIGNED, offset + Long.BYTES)
                        == MAGIC.get(ValueLayout.JAVA_LONG, Long.BYTES);
    }

    private static long keyOf(final Member member) {
        return (long) member.nodeId() << Integer.SIZE | Integer.toUnsignedLong(member.pid());
    }

    private long self() {
        return keyOf(group.self());
    }

    private Set<Long> members() {
        return view.members().stream().map(StateTransfer::keyOf).collect(Collectors.toCollection(HashSet::new));
    }

    @Override
    public void onJoin(final Group joined) {
        listener.onJoin(joined);
    }

    @Override
    public void onMessage(final Member from, final MemorySegment message, final long offset, final int length) {
        try {
            if (isControl(message, offset, length)) {
                onControl(keyOf(from), JoinedGroup.copy(message, offset, length).position((int) MAGIC.byteSize()));
                return;
            }
            final int step = view.isQuorate() ? 1 : 0;
            if (isSynchronized) {
                position += step;
                JoinedGroup.deliver(listener, from, message, offset, length);
            } else {
                final ByteBuffer copy = JoinedGroup.copy(message, offset, length);
                postpone(length, () -> {
                    position += step;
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
        onChange(
                next,
                () -> {
                    election = null;
                    for (final Member left : next.left()) {
                        twins.remove(keyOf(left));
                        release(keyOf(left));
                    }
                    final boolean isMerge = next.joined().stream()
                            .anyMatch(joined -> next.reasons().get(joined) != CpgReason.JOIN);
                    if (isMerge) {
                        next.joined().forEach(joined -> twins.remove(keyOf(joined)));
                        desynchronize();
                    } else if (download != null
                            && next.left().stream().anyMatch(left -> keyOf(left) == download.donor)) {
                        download = null;
                    }
                },
                () -> listener.onView(next));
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
                recordView();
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
        twins.clear();
        desynchronize();
        listener.onDisconnect();
    }

    private void recordView() {
        twins = members();
        ring = view.isQuorate() ? Math.max(ring, group.ringSequence()) : ring;
    }

    private void desynchronize() {
        download = null;
        releaseSnapshots();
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
        final boolean mayWin = download == null && ring > 0 && view.isQuorate();
        if (mayWin) {
            // The winner must miss nothing.
            throw new GatunException(
                    "group " + group.name()
                            + ": the messages that wait for the choice of a state exceed an eighth of the heap. Does a member hang?",
                    CsError.NO_SPACE);
        }
        dropWaiting();
        twins.clear();
        if (download != null) {
            download = null;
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
        send(CALL, ThreadLocalRandom.current().nextLong(), ByteBuffer.allocate(0));
    }

    private void onControl(final long from, final ByteBuffer message) throws IOException {
        final byte kind = message.get();
        final long id = message.getLong();
        final boolean isForDownload = download != null && download.id == id;
        if (kind == CALL) {
            if (isForDownload) {
                download = null;
                patience = patience.multipliedBy(2);
            }
            onCall(id);
        } else if (kind == ANSWER && election != null && election.id == id) {
            onAnswer(Answer.decode(from, message));
        } else if (kind == FETCH) {
            final long donor = message.getLong();
            final long offset = message.getLong();
            if (offset == 0) {
                release(from);
            }
            if (isForDownload && offset == 0) {
                // The donor takes its snapshot at this position.
                dropWaiting();
                snapshots.put(from, new Snapshot(directory).withoutSyncs());
            } else if (donor == self() && isSynchronized && offset == 0) {
                beginDonation(from, id);
            } else if (donor == self() && snapshots.containsKey(from)) {
                continueDonation(from, id, offset);
            }
        } else if (kind == CHUNK && isForDownload) {
            onChunk(message.getLong(), message);
        } else if (kind == FAILURE && isForDownload) {
            throw new IOException("the donor cannot take a snapshot: " + UTF_8.decode(message));
        }
    }

    private void onCall(final long id) {
        if (election == null) {
            election = new StateElection(id, members());
            send(ANSWER, id, new Answer(self(), isSynchronized, view.isQuorate(), ring, position, twins).encode());
        }
    }

    private void onAnswer(final Answer answer) {
        if (!election.add(answer)) {
            return;
        }
        final Answer winner = election.winner().orElse(null);
        election = null;
        if (isSynchronized || download != null) {
            return;
        }
        if (winner == null) {
            if (view.isQuorate()) {
                call();
            }
        } else if (winner.member() == self()
                || (!winner.isSynchronized() && winner.twins().contains(self()) && twins.contains(winner.member()))) {
            synchronize();
        } else {
            twins.clear();
            download = new Download(winner.member());
            fetch();
            watch(download);
        }
    }

    private void fetch() {
        send(
                FETCH,
                download.id,
                ByteBuffer.allocate(2 * Long.BYTES)
                        .putLong(download.donor)
                        .putLong(download.received)
                        .flip());
    }

    private void beginDonation(final long to, final long id) {
        final byte[] rank = ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(ring)
                .putLong(position)
                .array();
        final Optional<SnapshotWriter> detached = listener.captureSnapshot();
        final Snapshot snapshot = new Snapshot(directory).withoutSyncs();
        final Runnable donation = () -> {
            try {
                snapshot.fill(out -> {
                    out.write(rank);
                    detached.orElse(listener::snapshot).writeTo(out);
                });
                sendChunk(snapshot, id, 0);
            } catch (final IOException | RuntimeException e) {
                sendFailure(id, e);
            }
        };
        snapshots.put(to, snapshot);
        if (detached.isPresent()) {
            Thread.ofPlatform().name("gatun-snapshot").daemon().start(donation);
        } else {
            donation.run();
        }
    }

    private void continueDonation(final long to, final long id, final long offset) {
        try {
            final Snapshot snapshot = snapshots.get(to);
            sendChunk(snapshot, id, offset);
            if (offset + CHUNK_BYTES >= snapshot.length()) {
                release(to);
            }
        } catch (final IOException e) {
            sendFailure(id, e);
        }
    }

    private void sendChunk(final Snapshot snapshot, final long id, final long offset) throws IOException {
        final byte[] chunk = snapshot.read(offset, CHUNK_BYTES);
        send(
                CHUNK,
                id,
                ByteBuffer.allocate(Long.BYTES + chunk.length)
                        .putLong(snapshot.length())
                        .put(chunk)
                        .flip());
    }

    private void sendFailure(final long id, final Exception failure) {
        send(FAILURE, id, UTF_8.encode(String.format("%.500s", failure)));
    }

    private void onChunk(final long length, final ByteBuffer bytes) throws IOException {
        final Snapshot snapshot = snapshots.get(self());
        snapshot.append(bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining());
        download.received = snapshot.length();
        if (snapshot.length() < length) {
            fetch();
            return;
        }
        final DataInputStream in = new DataInputStream(snapshot.open());
        ring = in.readLong();
        position = in.readLong();
        listener.restore(in);
        release(self());
        download = null;
        synchronize();
    }

    private void synchronize() {
        isSynchronized = true;
        recordView();
        while (!waiting.isEmpty() && !group.isEnded()) {
            waiting.remove().run();
        }
        waitingBytes = 0;
        if (!group.isEnded()) {
            listener.onSynchronized(view);
        }
    }

    /** Calls another election if the donor hangs. This needs a thread, because the group may have no further event. */
    private void watch(final Download watched) {
        final long patienceNs = patience.toNanos();
        Thread.ofVirtual().name("gatun-transfer").start(() -> {
            for (long before = -1;
                    download == watched && watched.received != before;
                    LockSupport.parkNanos(patienceNs)) {
                before = watched.received;
            }
            if (download == watched) {
                send(CALL, watched.id, ByteBuffer.allocate(0));
            }
        });
    }

    private void send(final byte kind, final long id, final ByteBuffer body) {
        final ByteBuffer message = ByteBuffer.allocate(HEADER_BYTES + body.remaining())
                .put(MAGIC.toArray(ValueLayout.JAVA_BYTE))
                .put(kind)
                .putLong(id)
                .put(body);
        try {
            group.sendUnchecked(MemorySegment.ofArray(message.array()), 0, message.capacity());
        } catch (final GatunException e) {
            // After the loss of the engine, the next view starts anew.
            if (e.error() != CsError.LIBRARY && !group.isEnded()) {
                throw e;
            }
        }
    }

    private void release(final long receiver) {
        final Snapshot snapshot = snapshots.remove(receiver);
        if (snapshot != null) {
            snapshot.close();
        }
    }

    /** Thread-safe. */
    void releaseSnapshots() {
        snapshots.keySet().forEach(this::release);
    }
}
