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
 * A replica without threads, clocks and groups: views and messages come in, messages go out. One thread.
 *
 * <p>All members of a view get the same messages in the same order:
 * <ol>
 * <li>After a view, its first member calls a meeting (MEET) for a new epoch, or another one if that does not. Each
 *     member promises to accept nothing of earlier ones, and tells its {@link Position}.
 * <li>When enough have, who called it says who leads the epoch (BEGIN): the one that is furthest. Others that are not
 *     where it is get its state (STATE), in parts, while the rest goes on.
 * <li>Commands (COMMAND) count in the order in which they come. The leader tells how many it has accepted, with a sum
 *     over them; the others accept the same ones, and tell that, too (ACCEPTED). What enough {@link Founders} have
 *     accepted is settled, and applied.
 * </ol>
 * That is Paxos, with an epoch as the ballot and the group as the network. The epoch of a state is that in which it was
 * last accepted: of two states, the one with the later epoch, and then the longer one, has all that was ever settled.
 *
 * <p>This relies on the group to lose no message. The sum shows a replica that it lacks a command, but nothing shows it
 * that it lacks a MEET: it could then take for settled what its leader has told, and never accepted.
 *
 * <p>Members of the group that say nothing are no replicas, or they hang. Neither holds up the others for long: who
 * waits and sees nothing done calls another meeting, in which those that say nothing do not count. It sends itself an
 * ECHO at each reminder, and counts those that come back. So a replica that hangs itself does not blame the others.
 */
final class ReplicaCore {
    /** Sends messages to all members, this one included. */
    interface Outlet {
        void send(ByteBuffer message);

        /** Sends long ones, in order, that others may overtake. */
        void sendParts(List<ByteBuffer> parts);
    }

    /** "grpl": what begins otherwise is not from a replica. */
    private static final int MAGIC = 0x6772706C;
    private static final int KIND_OFFSET = Integer.BYTES;
    /** All that a message has before its entry, or before its epoch. */
    private static final int HEAD = KIND_OFFSET + 1;

    /** Keeps its form in all versions, and so do kind and epoch of the others: see {@link Position#get}. */
    private static final byte MEET = 1;
    private static final byte POSITION = 2;
    private static final byte STATE = 3;
    private static final byte COMMAND = 4;
    private static final byte ACCEPTED = 5;
    private static final byte BEGIN = 6;
    private static final byte ECHO = 7;
    /** So many reminders without anything done are too many: more than a meeting takes that waits for all. */
    private static final int QUIET_MAX = 4;
    private static final int PART = 256 * 1024;
    private static final String OTHER_VERSION = "incompatible library version (different message format) at ";

    private final MergeRule rule;
    private final Outlet outlet;
    private final LongSupplier random;
    /** This replica, as long as its process lives. */
    private final long id;
    private final Submissions submissions;

    private final CommonState state;
    private Epoch epoch = Epoch.NONE;
    private Founders founders = Founders.NONE;
    private long promised;
    private long lastCalled;
    /** Whether this replica has called a meeting since the last view. */
    private boolean hasCalled;
    /** Since the last view. Each gives the next more time, or a state that is slow to write would never be sent. */
    private int meetings;

    private Member self;
    private List<Member> members = List.of();
    /** The last one of this view, or {@code null}. */
    private Meeting meeting;
    /** What came of it, or {@code null}. */
    private Run run;

    ReplicaCore(final StateMachine machine, final MergeRule rule, final Outlet outlet, final LongSupplier random) {
        this.rule = rule;
        this.outlet = outlet;
        this.random = random;
        state = new CommonState(machine);
        id = random.getAsLong();
        submissions = new Submissions(id, this::sendCommand);
    }

    /** Takes a command that is to be applied, or {@code null} for none. */
    Submission submit(final byte[] command) {
        final Submission submission = new Submission(command);
        submissions.add(submission);
        if (run != null && run.isAtWork()) {
            submissions.sendNew();
        }
        return submission;
    }

    /** Nobody waits for the answer. */
    void abandon(final Submission submission) {
        submissions.abandon(submission);
    }

    /** Whether a replica can go on without this message of its own. */
    static boolean isCommand(final ByteBuffer message) {
        return message.get(KIND_OFFSET) == COMMAND;
    }

    /** The group does not take a command, and never will. */
    void refuse(final ByteBuffer command, final GatunException reason) {
        submissions.refuse(Entry.get(command.slice(HEAD, command.limit() - HEAD)).number(), reason);
    }

    /** Nothing more is answered. */
    void refuseAll(final GatunException reason) {
        submissions.refuseAll(reason);
    }

    /** Submissions of which something came since the last call. */
    List<Submission> takeDone() {
        return submissions.takeDone();
    }

    private void sendCommand(final Entry entry) {
        final ByteBuffer message = ByteBuffer.allocate(HEAD + entry.length()).putInt(MAGIC).put(COMMAND);
        entry.put(message);
        outlet.send(message.flip());
    }

    /** The group has other members. */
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

    /** There is no group before the next view: what is submitted waits for that, and can be abandoned. */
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

    /** Some seconds have passed since the last view, or since the last call of this. */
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

    /** Whether this replica waits for something that another one has to do. */
    private boolean isWaiting() {
        return run == null ? !meeting.host.equals(self) : !run.isCurrent || run.settled < run.received;
    }

    /** All that came before a reminder has come here. The first members call first, so that not all do. */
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

    /** The next message of the group. One that is not from a replica changes nothing. */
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
        // One that was called again at once, for its number, has taken no time.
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
            // It will see that itself.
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
            // It has promised to accept nothing of this epoch: the next one has to be later. One call is enough for all
            // who have, or there would be ever more calls.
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
     * Whether a member needs the leader's state. One that has promised to accept nothing of this epoch has to wait for
     * the next.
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

    /** This replica has all that was accepted before the epoch, and what it has held since. */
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
     * Tells what this replica has accepted; for a leader, all that has come. One such message at a time is under way.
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
            // Another replica of this node speaks for it, and this one may never get what that has accepted.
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
        // One that had begun before this replica was placed is followed by another.
        if (bytes.size() == offset) {
            bytes.write(message.array(), message.arrayOffset() + message.position(), message.remaining());
            if (bytes.size() == length) {
                run.transfers.clear();
                install(bytes.toByteArray());
            }
        }
    }

    private void install(final byte[] bytes) {
        // The leader had accepted some of this epoch when it wrote its state.
        if (!state.read(bytes, run.start.index() + run.held.size())) {
            beginAnew();
            return;
        }
        run.held.subList(0, (int)(state.length() - run.start.index())).clear();
        submissions.answerAll(state.answers());
        adopt();
    }

    /** Something is missing here that the leader has. Others may lack it, too: all meet again. */
    private void beginAnew() {
        forget();
        meet();
    }
}
