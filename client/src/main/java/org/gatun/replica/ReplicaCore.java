package org.gatun.replica;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.gatun.GatunException;
import org.gatun.Member;
import org.gatun.MergeRule;
import org.gatun.StateMachine;
import org.gatun.View;

/**
 * The replication protocol as a deterministic state machine without threads, clocks or I/O: it consumes views and
 * messages, and emits messages. Not thread-safe.
 *
 * <p>All members of a view receive the same messages in the same order:
 * <ol>
 * <li>After a view change, the first member starts an election for a new epoch (PREPARE), or another member does if the
 * first fails to. Each member promises to accept nothing from earlier epochs, and reports its {@link Position}
 * (PROMISE).
 * <li>When enough have replied, the coordinator names the most up-to-date member as leader (BEGIN_EPOCH). Members at a
 * different position receive the leader's snapshot in chunks (INSTALL_SNAPSHOT), while the others proceed.
 * <li>Commands (COMMAND) are ordered by delivery. The leader announces how many it has accepted, with a checksum, and
 * the others accept and acknowledge the same ones (ACCEPTED). A command accepted by a quorum of the {@link Founders} is
 * committed and applied.
 * </ol>
 *
 * <p>This is Paxos, with the epoch as the ballot and the group as the network. A state's epoch is the one in which it
 * was last accepted. Of two states, the one with the later epoch, or else the longer log, contains every committed
 * command.
 *
 * <p>The protocol relies on the group not to lose messages. The checksum reveals a missing command, but nothing reveals
 * a missing PREPARE: the replica could then treat as committed what its leader announced but never accepted.
 *
 * <p>A silent member is either not a replica or hung. It does not block the others for long: a replica that waits
 * without seeing progress starts a new election, which ignores silent members. It measures the wait by sending itself
 * an ECHO on each tick and counting those delivered, so a replica that hangs itself does not suspect the others.
 */
final class ReplicaCore {
    /** Multicasts messages to all members, including this one. */
    interface Outlet {
        void send(ByteBuffer message);

        /** Sends large messages in order. Other messages may overtake them. */
        void sendParts(List<ByteBuffer> parts);
    }

    /** "grpl" in ASCII. A message that starts with anything else is not from a replica. */
    private static final int MAGIC = 0x6772706C;
    private static final int KIND_OFFSET = Integer.BYTES;
    /** Length of the header that precedes a message's log entry or epoch. */
    private static final int HEAD = KIND_OFFSET + 1;

    /**
     * Starts an election. Its format is the same in all versions, as are the kind and epoch fields of the other
     * messages; see {@link Position#get}.
     */
    private static final byte MEET = 1;
    private static final byte POSITION = 2;
    private static final byte STATE = 3;
    private static final byte COMMAND = 4;
    private static final byte ACCEPTED = 5;
    private static final byte BEGIN = 6;
    private static final byte ECHO = 7;
    /**
     * Number of ticks without progress that triggers a new election. It exceeds the duration of an election that waits
     * for all members.
     */
    private static final int QUIET_MAX = 4;
    private static final int PART = 256 * 1024;
    private static final String OTHER_VERSION = "incompatible library version (different message format) at ";

    private final MergeRule rule;
    private final Outlet outlet;
    private final LongSupplier random;
    /** Random id of this replica, valid for the lifetime of its process. */
    private final long id;
    private final Submissions submissions;

    private final CommonState state;
    private Epoch epoch = Epoch.NONE;
    private Founders founders = Founders.NONE;
    private long promised;
    private long lastCalled;
    /** Whether this replica has started an election since the last view. */
    private boolean hasCalled;
    /**
     * Number of elections since the last view. Each extends the timeout, or a snapshot that is slow to write would
     * never be sent.
     */
    private int meetings;

    private Member self;
    private List<Member> members = List.of();
    /** The latest election in this view, or {@code null}. */
    private Meeting meeting;
    /** The epoch that the latest election began, or {@code null}. */
    private Run run;

    ReplicaCore(final StateMachine machine, final MergeRule rule, final Outlet outlet, final LongSupplier random) {
        this.rule = rule;
        this.outlet = outlet;
        this.random = random;
        state = new CommonState(machine);
        id = random.getAsLong();
        submissions = new Submissions(id, this::sendCommand);
    }

    /** Submits a command, or a no-op if it is {@code null}. */
    Submission submit(final byte[] command) {
        final Submission submission = new Submission(command);
        submissions.add(submission);
        if (run != null && run.isAtWork()) {
            submissions.sendNew();
        }
        return submission;
    }

    /** Records that the caller no longer waits for the submission's result. */
    void abandon(final Submission submission) {
        submissions.abandon(submission);
    }

    /** Returns whether a message is a command, the only kind that a replica can fail to send and still continue. */
    static boolean isCommand(final ByteBuffer message) {
        return message.get(KIND_OFFSET) == COMMAND;
    }

    /** Fails a command that the group has permanently rejected. */
    void refuse(final ByteBuffer command, final GatunException reason) {
        submissions.refuse(Entry.get(command.slice(HEAD, command.limit() - HEAD)).number(), reason);
    }

    /** Fails all pending submissions. */
    void refuseAll(final GatunException reason) {
        submissions.refuseAll(reason);
    }

    /** Returns the submissions that have completed or failed since the last call. */
    List<Submission> takeDone() {
        return submissions.takeDone();
    }

    private void sendCommand(final Entry entry) {
        final ByteBuffer message = ByteBuffer.allocate(HEAD + entry.length()).putInt(MAGIC).put(COMMAND);
        entry.put(message);
        outlet.send(message.flip());
    }

    /** Handles a change of the group's membership. */
    void view(final View view, final Member as) {
        members = view.members();
        self = as;
        hasCalled = false;
        meetings = 0;
        forget();
        if (members.getFirst().equals(self)) {
            meet();
        }
    }

    /** Handles the loss of the group. Until the next view, submissions are queued and can be abandoned. */
    void disconnect() {
        hasCalled = true;
        forget();
    }

    private void forget() {
        run = null;
        meeting = null;
    }

    private ByteBuffer message(final byte kind, final Epoch of, final int length) {
        return of.put(ByteBuffer.allocate(HEAD + Epoch.LENGTH + length).putInt(MAGIC).put(kind));
    }

    /** Handles a timer tick, which comes a few seconds after the last view or the previous tick. */
    void remind() {
        if (meeting == null) {
            if (!hasCalled) {
                meet();
            }
            return;
        }
        if (meeting.host.equals(self)) {
            meeting.remind();
            decide();
        }
        if (isWaiting()) {
            outlet.send(message(ECHO, meeting.epoch, 0).flip());
        }
    }

    /** Returns whether this replica is waiting for another one to act. */
    private boolean isWaiting() {
        return run == null ? !meeting.host.equals(self) : !run.isCurrent || run.settled < run.received;
    }

    /**
     * Handles this replica's own ECHO, which proves that all earlier messages have been delivered. Timeouts are
     * staggered by member index so that not all members start an election.
     */
    private void echo() {
        if (isWaiting() && ++meeting.quiet == QUIET_MAX * meetings + members.indexOf(self)) {
            meet();
        }
    }

    private void meet() {
        hasCalled = true;
        lastCalled = Math.max(lastCalled, promised) + 1;
        outlet.send(message(MEET, new Epoch(lastCalled, random.getAsLong()), 0).flip());
    }

    /** Handles the next message from the group. Ignores messages that are not from a replica. */
    void message(final Member from, final ByteBuffer message) {
        if (message.remaining() < HEAD + Epoch.LENGTH || message.getInt() != MAGIC) {
            return;
        }
        final byte kind = message.get();
        if (kind == COMMAND) {
            if (run != null) {
                run.receive(Entry.get(message));
                tell();
            }
            return;
        }
        final Epoch of = Epoch.get(message);
        if (kind == MEET) {
            met(from, of);
        } else if (meeting != null && of.equals(meeting.epoch)) {
            if (kind == POSITION) {
                position(from, Position.get(message));
            } else if (kind == BEGIN && from.equals(meeting.host)) {
                begin(Position.get(message), new Member(message.getInt(), message.getInt()));
            } else if (kind == ACCEPTED && run != null) {
                accepted(from, message.getLong(), message.getLong());
            } else if (kind == STATE && run != null) {
                meeting.quiet = 0;
                part(message);
            } else if (kind == ECHO && from.equals(self)) {
                echo();
            }
        }
    }

    private void met(final Member from, final Epoch of) {
        // An election that was restarted immediately because its number was too low does not extend the timeout.
        meetings += meeting == null || run != null || meeting.quiet > 0 ? 1 : 0;
        run = null;
        meeting = new Meeting(of, from, members, rule);
        final Position position = new Position(promised, epoch, state.length(), founders);
        promised = Math.max(promised, of.number());
        outlet.send(position.put(message(POSITION, of, position.length())).flip());
    }

    private void position(final Member from, final Position position) {
        if (position == null) {
            if (epoch.equals(Epoch.NONE)) {
                throw new IllegalStateException(OTHER_VERSION + from);
            }
            // The sender will detect the version mismatch itself.
            return;
        }
        meeting.put(from, position);
        if (run != null && place(from, position) && run.leader.equals(self)) {
            sendState();
        }
        if (meeting.host.equals(self)) {
            preside(position);
        }
    }

    private void preside(final Position latest) {
        if (latest.promised() >= meeting.epoch.number()) {
            // The member has promised to reject this epoch, so a higher one is needed. Restart only once for all such
            // members, or elections would multiply.
            lastCalled = Math.max(lastCalled, latest.promised());
            if (!meeting.isRepeated) {
                meeting.isRepeated = true;
                meet();
            }
        } else {
            decide();
        }
    }

    private void decide() {
        if (!meeting.isSaid && !meeting.isRepeated && meeting.isDecided()) {
            meeting.isSaid = true;
            final Member leader = meeting.leader();
            final Position start = meeting.start();
            outlet.send(start.put(message(BEGIN, meeting.epoch, start.length() + 2 * Integer.BYTES))
                .putInt(leader.nodeId()).putInt(leader.pid()).flip());
        }
    }

    private void begin(final Position start, final Member leader) {
        if (start == null) {
            throw new IllegalStateException(OTHER_VERSION + meeting.host);
        }
        final boolean isExclusive = rule.needed() > rule.nodes() / 2;
        if (start.founders().areExclusive() != isExclusive) {
            throw new IllegalStateException("partition policy differs from that of " + leader
                + ": one of the policies allows two partitions to make progress");
        }
        meeting.quiet = 0;
        run = new Run(meeting, leader, start);
        boolean isAnyoneBehind = false;
        for (final Map.Entry<Member, Position> one : meeting.positions().entrySet()) {
            isAnyoneBehind |= place(one.getKey(), one.getValue());
        }
        if (isAnyoneBehind && leader.equals(self)) {
            sendState();
        }
    }

    /**
     * Compares a member's position with the start of the epoch. A member that has promised to reject this epoch must
     * wait for the next.
     *
     * @return true if the member needs the leader's snapshot
     */
    private boolean place(final Member member, final Position position) {
        if (position.promised() >= run.epoch.number()) {
            return false;
        }
        final boolean isCurrent = position.isAt(run.start);
        if (member.equals(self)) {
            run.isPlaced = true;
            if (isCurrent) {
                adopt();
            }
        }
        return !isCurrent;
    }

    /** Joins the epoch once this replica has everything accepted before it, and appends the entries buffered since. */
    private void adopt() {
        run.isCurrent = true;
        epoch = run.epoch;
        founders = run.start.founders();
        state.accept(run.held);
        run.held.clear();
        apply();
        tell();
    }

    /**
     * Announces how many entries this replica has accepted, which for the leader is all that it has received. At most
     * one such message is in flight.
     */
    private void tell() {
        if (!run.isCurrent || run.isTelling) {
            return;
        }
        final boolean isLeading = run.leader.equals(self) && run.isAtWork();
        final long count = isLeading ? run.received : run.accepted;
        if (count > run.told) {
            run.told = count;
            run.isTelling = true;
            outlet.send(message(ACCEPTED, run.epoch, 2 * Long.BYTES).putLong(count)
                .putLong(isLeading ? run.receivedSum : 0).flip());
        }
    }

    private void accepted(final Member from, final long count, final long sum) {
        if (from.nodeId() == self.nodeId() && !meeting.positions().containsKey(self)) {
            // Another replica votes for this node, and this one may never receive what that one has accepted.
            epoch = Epoch.NONE;
            founders = Founders.NONE;
        }
        if (from.equals(run.leader) && count > run.accepted) {
            final List<Entry> entries = run.accept(count, sum);
            if (entries == null) {
                beginAnew();
                return;
            }
            if (run.isCurrent) {
                state.accept(entries);
            } else {
                run.held.addAll(entries);
            }
        }
        if (from.equals(self)) {
            run.isTelling = false;
        }
        final boolean wasAtWork = run.isAtWork();
        if (run.settle(from, count)) {
            meeting.quiet = 0;
            apply();
            if (!wasAtWork) {
                submissions.sendAgain();
                submissions.sendNew();
            }
        }
        tell();
    }

    private void apply() {
        if (run.isCurrent && run.isAtWork()) {
            state.apply(run.start.index() + run.settled, entry -> {
                if (entry.replica() == id) {
                    submissions.answer(entry.number(), state.answers());
                }
            });
        }
    }

    private void sendState() {
        final byte[] bytes = state.write();
        final long transfer = random.getAsLong();
        final List<ByteBuffer> parts = new ArrayList<>();
        for (int offset = 0; offset < bytes.length; offset += PART) {
            final int length = Math.min(PART, bytes.length - offset);
            parts.add(message(STATE, run.epoch, Long.BYTES + 2 * Integer.BYTES + length)
                .putLong(transfer).putInt(offset).putInt(bytes.length).put(bytes, offset, length).flip());
        }
        outlet.sendParts(parts);
    }

    private void part(final ByteBuffer message) {
        if (run.isCurrent || !run.isPlaced) {
            return;
        }
        final long transfer = message.getLong();
        final int offset = message.getInt();
        final int length = message.getInt();
        final ByteArrayOutputStream bytes = run.transfers.computeIfAbsent(transfer, key -> new ByteArrayOutputStream());
        // Skip a transfer that began before this replica's position was known. Another will follow.
        if (bytes.size() == offset) {
            bytes.write(message.array(), message.arrayOffset() + message.position(), message.remaining());
            if (bytes.size() == length) {
                run.transfers.clear();
                install(bytes.toByteArray());
            }
        }
    }

    private void install(final byte[] bytes) {
        // The snapshot may already include entries of this epoch.
        if (!state.read(bytes, run.start.index() + run.held.size())) {
            beginAnew();
            return;
        }
        run.held.subList(0, (int)(state.length() - run.start.index())).clear();
        submissions.answerAll(state.answers());
        adopt();
    }

    /** Starts a new election because this replica lacks entries that the leader has. Others may lack them too. */
    private void beginAnew() {
        forget();
        meet();
    }
}
