package org.gatun.replica;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.gatun.GatunException;
import org.gatun.Member;
import org.gatun.PartitionPolicy;
import org.gatun.StateMachine;
import org.gatun.View;

/**
 * The replication protocol as a deterministic state machine without threads, clocks or I/O: it consumes views and
 * messages, and emits messages. Not thread-safe.
 *
 * <p>All members of a view receive the same messages in the same order:
 * <ol>
 * <li>After a view change, the first member starts an election for a new epoch (PREPARE), or another member does if the
 * first fails to. Each member promises to accept nothing from earlier epochs, and reports its {@link LogPosition}
 * (PROMISE).
 * <li>When enough have replied, the coordinator names the most up-to-date member as leader (BEGIN_EPOCH). Members at a
 * different position receive the leader's snapshot in chunks (INSTALL_SNAPSHOT), while the others proceed.
 * <li>Commands (COMMAND) are ordered by delivery. The leader announces how many it has accepted, with a checksum, and
 * the others accept and acknowledge the same ones (ACCEPTED). A command accepted by a quorum of the {@link VoterSet} is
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
    interface MessageSender {
        void send(ByteBuffer message);

        /** Sends large messages in order. Other messages may overtake them. */
        void sendChunks(List<ByteBuffer> chunks);
    }

    /** "grpl" in ASCII. A message that starts with anything else is not from a replica. */
    private static final int MAGIC = 0x6772706C;

    private static final int KIND_OFFSET = Integer.BYTES;
    /** Length of the header that precedes a message's log entry or epoch. */
    private static final int HEADER_LENGTH = KIND_OFFSET + 1;

    /**
     * The kind of message that starts an election. Its format is the same in all versions, as are the kind and epoch
     * fields of the other messages; see {@link LogPosition#get}.
     */
    private static final byte PREPARE = 1;

    private static final byte PROMISE = 2;
    private static final byte INSTALL_SNAPSHOT = 3;
    private static final byte COMMAND = 4;
    private static final byte ACCEPTED = 5;
    private static final byte BEGIN_EPOCH = 6;
    private static final byte ECHO = 7;
    /**
     * Number of ticks without progress that triggers a new election. It exceeds the duration of an election that waits
     * for all members.
     */
    private static final int MAX_IDLE_TICKS = 4;

    private static final int CHUNK_BYTES = 256 * 1024;
    private static final String OTHER_VERSION = "incompatible library version (different message format) at ";

    private final PartitionPolicy policy;
    private final MessageSender sender;
    private final LongSupplier random;
    /** Random id of this replica, valid for the lifetime of its process. */
    private final long id;

    private final SubmissionTracker submissions;

    private final ReplicatedLog state;
    private Epoch epoch = Epoch.NONE;
    private VoterSet voters = VoterSet.NONE;
    private long promised;
    private long lastProposed;
    /** Whether this replica has started an election since the last view. */
    private boolean hasStartedElection;
    /**
     * Number of elections since the last view. Each extends the timeout, or a snapshot that is slow to write would
     * never be sent.
     */
    private int elections;

    private Member self;
    private List<Member> members = List.of();
    /** The latest election in this view, or {@code null}. */
    private Election election;
    /** The epoch that the latest election began, or {@code null}. */
    private EpochState epochState;

    ReplicaCore(
            final StateMachine machine,
            final PartitionPolicy policy,
            final MessageSender sender,
            final LongSupplier random) {
        this.policy = policy;
        this.sender = sender;
        this.random = random;
        state = new ReplicatedLog(machine);
        id = random.getAsLong();
        submissions = new SubmissionTracker(id, this::sendCommand);
    }

    /** Submits a command, or a no-op if it is {@code null}. */
    SubmittedCommand submit(final byte[] command) {
        final SubmittedCommand submission = new SubmittedCommand(command);
        submissions.add(submission);
        if (epochState != null && epochState.isActive()) {
            submissions.sendNew();
        }
        return submission;
    }

    /** Records that the caller no longer waits for the submission's result. */
    void abandon(final SubmittedCommand submission) {
        submissions.abandon(submission);
    }

    /** Returns whether a message is a command, the only kind that a replica can fail to send and still continue. */
    static boolean isCommand(final ByteBuffer message) {
        return message.get(KIND_OFFSET) == COMMAND;
    }

    /** Fails a command that the group has permanently rejected. */
    void reject(final ByteBuffer command, final GatunException reason) {
        submissions.reject(
                LogEntry.get(command.slice(HEADER_LENGTH, command.limit() - HEADER_LENGTH))
                        .number(),
                reason);
    }

    /** Fails all pending submissions. */
    void rejectAll(final GatunException reason) {
        submissions.rejectAll(reason);
    }

    /** Returns the submissions that have completed or failed since the last call. */
    List<SubmittedCommand> drainCompleted() {
        return submissions.drainCompleted();
    }

    private void sendCommand(final LogEntry entry) {
        final ByteBuffer message = ByteBuffer.allocate(HEADER_LENGTH + entry.length())
                .putInt(MAGIC)
                .put(COMMAND);
        entry.put(message);
        sender.send(message.flip());
    }

    /** Handles a change of the group's membership. */
    void view(final View view, final Member localMember) {
        members = view.members();
        self = localMember;
        hasStartedElection = false;
        elections = 0;
        clearElection();
        if (members.getFirst().equals(self)) {
            startElection();
        }
    }

    /** Handles the loss of the group. Until the next view, submissions are queued and can be abandoned. */
    void disconnect() {
        hasStartedElection = true;
        clearElection();
    }

    private void clearElection() {
        epochState = null;
        election = null;
    }

    private ByteBuffer message(final byte kind, final Epoch messageEpoch, final int length) {
        return messageEpoch.put(ByteBuffer.allocate(HEADER_LENGTH + Epoch.LENGTH + length)
                .putInt(MAGIC)
                .put(kind));
    }

    /** Handles a timer tick, which comes a few seconds after the last view or the previous tick. */
    void onTick() {
        if (election == null) {
            if (!hasStartedElection) {
                startElection();
            }
            return;
        }
        if (election.coordinator.equals(self)) {
            election.onTick();
            decide();
        }
        if (isWaiting()) {
            sender.send(message(ECHO, election.epoch, 0).flip());
        }
    }

    /** Returns whether this replica is waiting for another one to act. */
    private boolean isWaiting() {
        return epochState == null
                ? !election.coordinator.equals(self)
                : !epochState.isCaughtUp || epochState.committed < epochState.received;
    }

    /**
     * Handles this replica's own ECHO, which proves that all earlier messages have been delivered. Timeouts are
     * staggered by member index so that not all members start an election.
     */
    private void onEcho() {
        if (isWaiting() && ++election.idleTicks == MAX_IDLE_TICKS * elections + members.indexOf(self)) {
            startElection();
        }
    }

    private void startElection() {
        hasStartedElection = true;
        lastProposed = Math.max(lastProposed, promised) + 1;
        sender.send(
                message(PREPARE, new Epoch(lastProposed, random.getAsLong()), 0).flip());
    }

    /** Handles the next message from the group. Ignores messages that are not from a replica. */
    void message(final Member from, final ByteBuffer message) {
        if (message.remaining() < HEADER_LENGTH + Epoch.LENGTH || message.getInt() != MAGIC) {
            return;
        }
        final byte kind = message.get();
        if (kind == COMMAND) {
            if (epochState != null) {
                epochState.receive(LogEntry.get(message));
                sendAccepted();
            }
            return;
        }
        final Epoch messageEpoch = Epoch.get(message);
        if (kind == PREPARE) {
            onPrepare(from, messageEpoch);
        } else if (election != null && messageEpoch.equals(election.epoch)) {
            if (kind == PROMISE) {
                position(from, LogPosition.get(message));
            } else if (kind == BEGIN_EPOCH && from.equals(election.coordinator)) {
                onBeginEpoch(LogPosition.get(message), new Member(message.getInt(), message.getInt()));
            } else if (kind == ACCEPTED && epochState != null) {
                onAccepted(from, message.getLong(), message.getLong());
            } else if (kind == INSTALL_SNAPSHOT && epochState != null) {
                election.idleTicks = 0;
                onSnapshotChunk(message);
            } else if (kind == ECHO && from.equals(self)) {
                onEcho();
            }
        }
    }

    private void onPrepare(final Member from, final Epoch messageEpoch) {
        // An election that was restarted immediately because its number was too low does not extend the timeout.
        elections += election == null || epochState != null || election.idleTicks > 0 ? 1 : 0;
        epochState = null;
        election = new Election(messageEpoch, from, members, policy);
        final LogPosition position = new LogPosition(promised, epoch, state.length(), voters);
        promised = Math.max(promised, messageEpoch.number());
        sender.send(
                position.put(message(PROMISE, messageEpoch, position.length())).flip());
    }

    private void position(final Member from, final LogPosition position) {
        if (position == null) {
            if (epoch.equals(Epoch.NONE)) {
                throw new IllegalStateException(OTHER_VERSION + from);
            }
            // Ignore a position from an incompatible library version: its sender will detect the mismatch itself.
            return;
        }
        election.put(from, position);
        if (epochState != null && checkPosition(from, position) && epochState.leader.equals(self)) {
            sendSnapshot();
        }
        if (election.coordinator.equals(self)) {
            coordinate(position);
        }
    }

    private void coordinate(final LogPosition latest) {
        if (latest.promised() >= election.epoch.number()) {
            // The member has promised to reject this epoch, so a higher one is needed. Restart only once for all such
            // members, or elections would multiply.
            lastProposed = Math.max(lastProposed, latest.promised());
            if (!election.isRestarted) {
                election.isRestarted = true;
                startElection();
            }
        } else {
            decide();
        }
    }

    private void decide() {
        if (!election.isAnnounced && !election.isRestarted && election.isDecided()) {
            election.isAnnounced = true;
            final Member leader = election.leader();
            final LogPosition start = election.start();
            sender.send(start.put(message(BEGIN_EPOCH, election.epoch, start.length() + 2 * Integer.BYTES))
                    .putInt(leader.nodeId())
                    .putInt(leader.pid())
                    .flip());
        }
    }

    private void onBeginEpoch(final LogPosition start, final Member leader) {
        if (start == null) {
            throw new IllegalStateException(OTHER_VERSION + election.coordinator);
        }
        final boolean isExclusive = policy.quorumSize() > policy.voterCount() / 2;
        if (start.voters().requiresMajority() != isExclusive) {
            throw new IllegalStateException("partition policy differs from that of " + leader
                    + ": one of the policies allows two partitions to make progress");
        }
        election.idleTicks = 0;
        epochState = new EpochState(election, leader, start);
        boolean isAnyoneBehind = false;
        for (final Map.Entry<Member, LogPosition> one : election.positions().entrySet()) {
            isAnyoneBehind |= checkPosition(one.getKey(), one.getValue());
        }
        if (isAnyoneBehind && leader.equals(self)) {
            sendSnapshot();
        }
    }

    /**
     * Compares a member's position with the start of the epoch. A member that has promised to reject this epoch must
     * wait for the next.
     *
     * @return true if the member needs the leader's snapshot
     */
    private boolean checkPosition(final Member member, final LogPosition position) {
        if (position.promised() >= epochState.epoch.number()) {
            return false;
        }
        final boolean isCurrent = position.isAt(epochState.start);
        if (member.equals(self)) {
            epochState.isPositionChecked = true;
            if (isCurrent) {
                joinEpoch();
            }
        }
        return !isCurrent;
    }

    /** Joins the epoch once this replica has everything accepted before it, and appends the entries buffered since. */
    private void joinEpoch() {
        epochState.isCaughtUp = true;
        epoch = epochState.epoch;
        voters = epochState.start.voters();
        state.accept(epochState.buffered);
        epochState.buffered.clear();
        apply();
        sendAccepted();
    }

    /**
     * Announces how many entries this replica has accepted, which for the leader is all that it has received. At most
     * one such message is in flight.
     */
    private void sendAccepted() {
        if (!epochState.isCaughtUp || epochState.isAnnouncementInFlight) {
            return;
        }
        final boolean isLeading = epochState.leader.equals(self) && epochState.isActive();
        final long count = isLeading ? epochState.received : epochState.accepted;
        if (count > epochState.announced) {
            epochState.announced = count;
            epochState.isAnnouncementInFlight = true;
            sender.send(message(ACCEPTED, epochState.epoch, 2 * Long.BYTES)
                    .putLong(count)
                    .putLong(isLeading ? epochState.receivedChecksum : 0)
                    .flip());
        }
    }

    private void onAccepted(final Member from, final long count, final long checksum) {
        if (from.nodeId() == self.nodeId() && !election.positions().containsKey(self)) {
            // Another replica votes for this node, and this one may never receive what that one has accepted.
            epoch = Epoch.NONE;
            voters = VoterSet.NONE;
        }
        if (from.equals(epochState.leader) && count > epochState.accepted) {
            final List<LogEntry> entries = epochState.accept(count, checksum);
            if (entries == null) {
                restartElection();
                return;
            }
            if (epochState.isCaughtUp) {
                state.accept(entries);
            } else {
                epochState.buffered.addAll(entries);
            }
        }
        if (from.equals(self)) {
            epochState.isAnnouncementInFlight = false;
        }
        final boolean wasActive = epochState.isActive();
        if (epochState.recordAccepted(from, count)) {
            election.idleTicks = 0;
            apply();
            if (!wasActive) {
                submissions.resend();
                submissions.sendNew();
            }
        }
        sendAccepted();
    }

    private void apply() {
        if (epochState.isCaughtUp && epochState.isActive()) {
            state.apply(epochState.start.index() + epochState.committed, entry -> {
                if (entry.replica() == id) {
                    submissions.completeIfApplied(entry.number(), state.results());
                }
            });
        }
    }

    private void sendSnapshot() {
        final byte[] bytes = state.snapshot();
        final long transfer = random.getAsLong();
        final List<ByteBuffer> chunks = new ArrayList<>();
        for (int offset = 0; offset < bytes.length; offset += CHUNK_BYTES) {
            final int length = Math.min(CHUNK_BYTES, bytes.length - offset);
            chunks.add(message(INSTALL_SNAPSHOT, epochState.epoch, Long.BYTES + 2 * Integer.BYTES + length)
                    .putLong(transfer)
                    .putInt(offset)
                    .putInt(bytes.length)
                    .put(bytes, offset, length)
                    .flip());
        }
        sender.sendChunks(chunks);
    }

    private void onSnapshotChunk(final ByteBuffer message) {
        if (epochState.isCaughtUp || !epochState.isPositionChecked) {
            return;
        }
        final long transfer = message.getLong();
        final int offset = message.getInt();
        final int length = message.getInt();
        final ByteArrayOutputStream bytes =
                epochState.transfers.computeIfAbsent(transfer, key -> new ByteArrayOutputStream());
        // Skip a transfer that began before this replica's position was known. Another will follow.
        if (bytes.size() == offset) {
            bytes.write(message.array(), message.arrayOffset() + message.position(), message.remaining());
            if (bytes.size() == length) {
                epochState.transfers.clear();
                install(bytes.toByteArray());
            }
        }
    }

    private void install(final byte[] bytes) {
        // The snapshot may already include entries of this epoch.
        if (!state.restore(bytes, epochState.start.index() + epochState.buffered.size())) {
            restartElection();
            return;
        }
        epochState
                .buffered
                .subList(0, (int) (state.length() - epochState.start.index()))
                .clear();
        submissions.completeAllApplied(state.results());
        joinEpoch();
    }

    /** Starts a new election because this replica lacks entries that the leader has. Others may lack them too. */
    private void restartElection() {
        clearElection();
        startElection();
    }
}
