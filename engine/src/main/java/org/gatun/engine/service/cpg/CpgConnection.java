package org.gatun.engine.service.cpg;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import org.gatun.engine.service.BlockingTaskExecutor;
import org.gatun.engine.service.ClientSession;
import org.gatun.engine.service.ExecHeader;
import org.gatun.ipc.message.CpgMessages;
import org.gatun.ipc.message.Marshal;

/** Per-client state of the cpg service. Not thread-safe. */
final class CpgConnection {
    enum State {
        UNJOINED,
        JOIN_STARTED,
        JOIN_COMPLETED,
        LEAVE_STARTED
    }

    private final ClientSession session;
    private final long number;
    /** Header templates for this client's executive messages. Group, pid and source are filled in on join. */
    private final MemorySegment multicastHead = Arena.ofAuto().allocate(CpgExecMessages.MULTICAST_DATA, 8);

    private final MemorySegment partialHead = Arena.ofAuto().allocate(CpgExecMessages.PARTIAL_DATA, 8);
    private final ZeroCopyBuffers zeroCopy;
    private State state = State.UNJOINED;
    private CpgGroup group;
    private int pid;
    private int flags;
    private boolean initialTotemConfigurationSent;
    private boolean finalised;
    private long transitions;
    private long transitionsAtFirstFragment;

    /**
     * Creates the state of a new connection.
     *
     * @param number a connection id that increases with each connection
     * @param background the executor for blocking operations on the client's zero-copy files
     */
    CpgConnection(final ClientSession session, final long number, final BlockingTaskExecutor background) {
        this.session = session;
        this.number = number;
        zeroCopy = new ZeroCopyBuffers(background);
    }

    ClientSession session() {
        return session;
    }

    int uid() {
        return session.uid();
    }

    State state() {
        return state;
    }

    /**
     * Returns the client's process group from its join request until its leave completes, and {@code null} otherwise.
     */
    CpgGroup group() {
        return group;
    }

    int pid() {
        return pid;
    }

    ZeroCopyBuffers zeroCopy() {
        return zeroCopy;
    }

    MemorySegment multicastHead() {
        return multicastHead;
    }

    MemorySegment partialHead() {
        return partialHead;
    }

    void joinStarted(final CpgGroup joined, final int joiningPid, final int joinFlags, final int nodeId) {
        state = State.JOIN_STARTED;
        group = joined;
        pid = joiningPid;
        flags = joinFlags;
        writeHead(multicastHead, CpgExecMessages.MULTICAST_PID, CpgExecMessages.MULTICAST_SOURCE, nodeId);
        writeHead(partialHead, CpgExecMessages.PARTIAL_PID, CpgExecMessages.PARTIAL_SOURCE, nodeId);
        joined.add(this);
    }

    private void writeHead(final MemorySegment head, final int pidOffset, final int sourceOffset, final int nodeId) {
        MemorySegment.copy(group.nameField(), 0, head, CpgExecMessages.GROUP, Marshal.CPG_NAME_LENGTH);
        Marshal.putInt(head, pidOffset, pid);
        Marshal.putInt(head, sourceOffset, nodeId);
        Marshal.putLong(head, sourceOffset + 8L, number);
        ExecHeader.put(head, 0, CpgService.ID, 0, 0);
    }

    void joinCompleted() {
        if (state == State.JOIN_STARTED) {
            state = State.JOIN_COMPLETED;
        }
    }

    void leaveStarted() {
        state = State.LEAVE_STARTED;
    }

    /** Records that the client has left its process group, after which it can join another. */
    void leaveCompleted() {
        state = State.UNJOINED;
        if (group != null) {
            group.remove(this);
            group = null;
        }
    }

    /** Returns whether this client may multicast to its group. */
    boolean canSend() {
        return state == State.JOIN_STARTED || state == State.JOIN_COMPLETED;
    }

    /** Returns whether this client receives its group's messages and configuration changes. */
    boolean receives() {
        return !finalised && (state == State.JOIN_COMPLETED || state == State.LEAVE_STARTED);
    }

    void finalised() {
        finalised = true;
    }

    boolean isFinalised() {
        return finalised;
    }

    /** Returns whether this client requested the initial ring configuration and has not received it yet. */
    boolean wantsInitialTotemConfiguration() {
        return !finalised
                && !initialTotemConfigurationSent
                && (flags & CpgMessages.FLAG_INITIAL_TOTEM_CONFIGURATION) != 0;
    }

    void initialTotemConfigurationSent() {
        initialTotemConfigurationSent = true;
    }

    void configurationChanged() {
        transitions++;
    }

    /** Returns whether the group's membership has changed since the first fragment of the message being sent. */
    boolean isInterrupted(final int fragmentType) {
        if (fragmentType == CpgMessages.PARTIAL_FIRST) {
            transitionsAtFirstFragment = transitions;
        }
        return transitions != transitionsAtFirstFragment;
    }

    /** Returns a copy of the array with the connection inserted, ordered newest first. */
    static CpgConnection[] with(final CpgConnection[] connections, final CpgConnection connection) {
        final CpgConnection[] more = Arrays.copyOf(connections, connections.length + 1);
        int position = connections.length;
        while (position > 0 && more[position - 1].number < connection.number) {
            more[position] = more[position - 1];
            position--;
        }
        more[position] = connection;
        return more;
    }

    /** Returns a copy of the array without the connection. */
    static CpgConnection[] without(final CpgConnection[] connections, final CpgConnection connection) {
        return Arrays.stream(connections).filter(other -> other != connection).toArray(CpgConnection[]::new);
    }
}
