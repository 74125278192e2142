package org.gatun.client;

import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.gatun.ipc.CsErrorMapper;
import org.gatun.ipc.IpcException;
import org.gatun.ipc.api.ClientEndpoint;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.api.IpcEndpoint;
import org.gatun.ipc.client.IpcClient;
import org.gatun.ipc.message.CpgMessages;
import org.gatun.ipc.message.Marshal;
import org.gatun.ipc.message.RequestHeader;
import org.jspecify.annotations.Nullable;

/**
 * A connection to the closed process group (CPG) service of Gatun or C corosync. A connection can join one group, once.
 * Open further connections to join several groups or to rejoin after leaving.
 *
 * <p>One thread at a time may join, leave, multicast and query, and one thread, possibly another, may dispatch. Any
 * thread may call {@link #close}, which makes blocked calls fail with BAD_HANDLE. Multicast and delivery of
 * unfragmented messages do not allocate.
 */
public final class Cpg implements AutoCloseable {
    private static final String SERVICE = "cpg";
    private static final int PARTIAL_RETRIES = 100;
    private static final int PARTIAL_RETRY_MS = 10;
    /**
     * The delay before a rejected leave is retried. The engine rejects a leave until the join has been delivered, which
     * needs the token. libcpg retries without a delay.
     */
    private static final int LEAVE_RETRY_MS = 1;

    private static final int HEAD_CAPACITY = 256;
    /**
     * The highest flow control level at which multicasts are rejected. At this level, other requests wait in their
     * queue.
     */
    private static final int MULTICAST_FLOW_CONTROL = 2;

    private final IpcClient client;
    private final ServiceConnection connection;
    private final CpgEvents events;
    private final int flags;
    private final MemorySegment head;
    private final MemorySegment response;
    private final int pid = (int) ProcessHandle.current().pid();
    private byte @Nullable [] group;

    private Cpg(final IpcClient client, final CpgListener listener, final int flags) {
        this.client = client;
        client.setFlowControlMax(MULTICAST_FLOW_CONTROL);
        this.flags = flags;
        events = new CpgEvents(listener);
        connection = new ServiceConnection(client, HEAD_CAPACITY, CpgMessages.MEMBERSHIP_RESPONSE_LENGTH);
        head = connection.request();
        response = connection.response();
    }

    /** Connects to the local engine, like the C libraries. See {@link #open(ClientEndpoint, CpgListener, boolean)}. */
    public static Cpg open(final CpgListener listener) throws CsException {
        return open(IpcEndpoint.standard(), listener, false);
    }

    /**
     * Connects to an engine.
     *
     * @param initialTotemConfiguration whether to report the ring configuration once after joining, in addition to its
     *     changes
     * @throws CsException TRY_AGAIN if the engine is starting; ACCESS if permission is denied; LIBRARY or NOT_EXIST if
     *     no engine is running
     */
    public static Cpg open(
            final ClientEndpoint endpoint, final CpgListener listener, final boolean initialTotemConfiguration)
            throws CsException {
        Objects.requireNonNull(listener);
        try {
            return new Cpg(
                    IpcClient.connect(endpoint, SERVICE),
                    listener,
                    initialTotemConfiguration ? CpgMessages.FLAG_INITIAL_TOTEM_CONFIGURATION : 0);
        } catch (final IpcException e) {
            throw new CsException(e.error(), e);
        }
    }

    /** Joins a group whose name is encoded in UTF-8; see {@link #join(byte[])}. */
    public CsError join(final String groupName) {
        return join(groupName.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Requests to join a group. The process is a member once a configuration change lists it.
     *
     * @return OK; TRY_AGAIN; EXIST if this process is already in the group or this connection is in a group;
     *     NAME_TOO_LONG if the name exceeds 128 bytes; BUSY if this connection has left a group (libcpg would retry
     *     forever)
     */
    public CsError join(final byte[] groupName) {
        if (groupName.length > Marshal.CPG_NAME_TEXT_MAX) {
            return CsError.NAME_TOO_LONG;
        }
        CpgMessages.putJoin(head, 0, groupName, pid, flags);
        final CsError error = connection.call(CpgMessages.JOIN, CpgMessages.JOIN_LENGTH);
        if (error == CsError.OK) {
            group = groupName.clone();
        }
        return error;
    }

    /**
     * Requests to leave the group, first waiting for a pending join to complete.
     *
     * @return OK; TRY_AGAIN; NOT_EXIST if not in a group; INTERRUPT if interrupted while waiting for the join
     */
    public CsError leave() {
        if (group == null) {
            return CsError.NOT_EXIST;
        }
        CpgMessages.putLeave(head, 0, group, pid);
        CsError error = connection.call(CpgMessages.LEAVE, CpgMessages.LEAVE_LENGTH);
        while (error == CsError.BUSY) {
            if (!sleep(LEAVE_RETRY_MS)) {
                return CsError.INTERRUPT;
            }
            error = connection.call(CpgMessages.LEAVE, CpgMessages.LEAVE_LENGTH);
        }
        return error;
    }

    /**
     * Multicasts a message to the group in agreed order. A message of up to 1,047,552 bytes is sent without blocking,
     * and its memory can be reused on return. A longer message is sent in fragments, each acknowledged by the engine,
     * and is reassembled by the receivers.
     *
     * @param message a heap or native segment
     * @return OK; TRY_AGAIN if flow control is active and nothing was sent; INTERRUPT if the group changed between
     *     fragments, so that the message is not delivered and must be resent; NOT_EXIST if not in a group (fragmented
     *     messages only); LIBRARY if the connection is lost
     */
    public CsError multicast(final MemorySegment message, final long offset, final int length) {
        return multicast(CpgMessages.GUARANTEE_AGREED, message, offset, length);
    }

    /**
     * Multicasts like {@link #multicast} with safe delivery: no member receives the message until all engines are known
     * to hold it, so every member that does not fail receives it. This takes one more token rotation and also delays
     * the messages ordered after it.
     *
     * <p>Falls back to agreed delivery if {@code runtime.safe_delivery} is not 1, because some nodes run C corosync.
     */
    public CsError multicastSafe(final MemorySegment message, final long offset, final int length) {
        return multicast(CpgMessages.GUARANTEE_SAFE, message, offset, length);
    }

    private CsError multicast(final int guarantee, final MemorySegment message, final long offset, final int length) {
        Objects.checkFromIndexSize(offset, length, message.byteSize());
        if (length > CpgMessages.ATOMIC_MESSAGE_MAX) {
            return multicastFragments(guarantee, message, offset, length);
        }
        CpgMessages.putMulticastHead(head, 0, length);
        CpgMessages.putGuarantee(head, 0, guarantee);
        return CsErrorMapper.ofResult(client.send(head, CpgMessages.MULTICAST_DATA, message, offset, length));
    }

    /**
     * Claims space for a message that the caller writes in place and then multicasts in agreed order. Until the claim is
     * committed or aborted, other requests on this connection throw {@link IllegalStateException}.
     *
     * @param length the exact length of the message in bytes, 0..1,047,552
     * @param claim refers to the space if the result is OK
     * @return OK; TRY_AGAIN if flow control is active; LIBRARY if the connection is lost
     * @throws IllegalArgumentException if the length is out of range
     * @throws IllegalStateException if this connection or {@code claim} has an open claim
     */
    public CsError tryClaim(final int length, final CpgClaim claim) {
        if (length < 0 || length > CpgMessages.ATOMIC_MESSAGE_MAX) {
            throw new IllegalArgumentException(
                    "length out of range 0.." + CpgMessages.ATOMIC_MESSAGE_MAX + ": length=" + length);
        }
        if (claim.isOpen()) {
            throw new IllegalStateException("the last claim has been neither committed nor aborted");
        }
        final long offset = client.claim(CpgMessages.MULTICAST_DATA + length);
        if (offset < 0) {
            return CsErrorMapper.ofResult((int) offset);
        }
        try {
            CpgMessages.putMulticastHead(client.claimSegment(), offset, length);
        } catch (final IllegalStateException e) {
            // Another thread has closed the connection.
            return CsError.BAD_HANDLE;
        }
        claim.open(client, offset + CpgMessages.MULTICAST_DATA);
        return CsError.OK;
    }

    private CsError multicastFragments(
            final int guarantee, final MemorySegment message, final long offset, final int length) {
        CsError error = CsError.OK;
        for (int sent = 0; sent < length && error == CsError.OK; ) {
            final int fragment = Math.min(length - sent, CpgMessages.ATOMIC_MESSAGE_MAX);
            final int type = sent == 0
                    ? CpgMessages.PARTIAL_FIRST
                    : sent + fragment == length ? CpgMessages.PARTIAL_LAST : CpgMessages.PARTIAL_CONTINUED;
            error = multicastFragment(guarantee, message, offset + sent, fragment, length, type);
            sent += fragment;
        }
        return error;
    }

    private CsError multicastFragment(
            final int guarantee,
            final MemorySegment message,
            final long offset,
            final int fragment,
            final int length,
            final int type) {
        CsError error = CsError.TRY_AGAIN;
        for (int i = 0; i <= PARTIAL_RETRIES && error == CsError.TRY_AGAIN; i++) {
            if (i > 0 && !sleep(PARTIAL_RETRY_MS)) {
                return CsError.INTERRUPT;
            }
            CpgMessages.putPartialMulticastHead(head, 0, length, fragment, type);
            CpgMessages.putGuarantee(head, 0, guarantee);
            final int rc = client.call(head, CpgMessages.PARTIAL_DATA, message, offset, fragment, response);
            error = rc < 0 ? CsErrorMapper.ofResult(rc) : ServiceConnection.error(response, 0);
        }
        return error;
    }

    private static boolean sleep(final int milliseconds) {
        try {
            Thread.sleep(milliseconds);
            return true;
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /**
     * Allocates a buffer for zero-copy multicast.
     *
     * @param capacity the size in bytes, 1..1,047,552
     */
    public CpgBuffer allocate(final int capacity) throws CsException {
        return CpgBuffer.allocate(this, capacity);
    }

    /** Returns the members of a group whose name is encoded in UTF-8; see {@link #membership(byte[])}. */
    public List<CpgMember> membership(final String groupName) throws CsException {
        return membership(groupName.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the members of any group, or an empty list if it does not exist. Their reasons are undefined. */
    public List<CpgMember> membership(final byte[] groupName) throws CsException {
        Marshal.putCpgName(head, CpgMessages.REQUEST_GROUP, groupName);
        connection.check(
                "membership",
                CpgMessages.MEMBERSHIP_GET,
                CpgMessages.MEMBERSHIP_GET_LENGTH,
                CpgMessages.MEMBERSHIP_RESPONSE_LENGTH);
        final int count = Marshal.getInt(response, CpgMessages.MEMBERSHIP_COUNT);
        if (count < 0 || count > CpgMessages.MEMBERSHIP_RECORDS_MAX) {
            throw new CsException("membership", CsError.MESSAGE_ERROR);
        }
        // The engine does not set the reason fields in this response.
        return CpgEvents.records(response, CpgMessages.MEMBERSHIP_RECORDS, 0, count).stream()
                .map(m -> new CpgMember(m.nodeId(), m.pid(), CpgReason.UNDEFINED))
                .toList();
    }

    /** Returns the local node id, unsigned. */
    public int localNodeId() throws CsException {
        connection.check(
                "local node id", CpgMessages.LOCAL_GET, RequestHeader.LENGTH, CpgMessages.LOCAL_GET_RESPONSE_LENGTH);
        return Marshal.getInt(response, CpgMessages.LOCAL_GET_NODE_ID);
    }

    /** Returns the processes of all groups, in the engine's order. */
    public List<CpgIterationEntry> processes() throws CsException {
        return iterate(CpgMessages.ITERATE_ALL, new byte[0]);
    }

    /** Returns the processes of one group, in the engine's order. */
    public List<CpgIterationEntry> processes(final byte[] groupName) throws CsException {
        return iterate(CpgMessages.ITERATE_ONE_GROUP, groupName);
    }

    /** Returns one entry per group, in the engine's order, with node id and pid set to 0. */
    public List<CpgIterationEntry> groups() throws CsException {
        return iterate(CpgMessages.ITERATE_NAMES, new byte[0]);
    }

    private List<CpgIterationEntry> iterate(final int type, final byte[] groupName) throws CsException {
        Marshal.putCpgName(head, CpgMessages.REQUEST_GROUP, groupName);
        Marshal.putLong(head, CpgMessages.ITERATION_TYPE, type);
        connection.check(
                "iteration",
                CpgMessages.ITERATION_INITIALISE,
                CpgMessages.ITERATION_INITIALISE_LENGTH,
                CpgMessages.ITERATION_INITIALISE_RESPONSE_LENGTH);
        final long handle = Marshal.getLong(response, CpgMessages.ITERATION_HANDLE);
        final List<CpgIterationEntry> found = new ArrayList<>();
        CsError error = next(handle);
        while (error == CsError.OK) {
            found.add(new CpgIterationEntry(
                    Marshal.getCpgName(response, CpgMessages.ITERATION_GROUP),
                    Marshal.getInt(response, CpgMessages.ITERATION_NODE_ID),
                    Marshal.getInt(response, CpgMessages.ITERATION_PID)));
            error = next(handle);
        }
        Marshal.putLong(head, CpgMessages.REQUEST_HANDLE, handle);
        connection.call(CpgMessages.ITERATION_FINALISE, CpgMessages.HANDLE_REQUEST_LENGTH);
        if (error != CsError.NO_SECTIONS) {
            throw new CsException("iteration", error);
        }
        return List.copyOf(found);
    }

    private CsError next(final long handle) {
        Marshal.putLong(head, CpgMessages.REQUEST_HANDLE, handle);
        return connection.call(CpgMessages.ITERATION_NEXT, CpgMessages.HANDLE_REQUEST_LENGTH);
    }

    /**
     * Dispatches events to the listener in order.
     *
     * @param maxEvents the maximum number of events, or {@link Integer#MAX_VALUE} for all pending events
     * @param timeoutMs how long to wait for the first event: 0 does not wait, and -1 waits for as long as the engine
     *     runs
     * @return the number of events, 0 on timeout, or a negated error code. A lost connection is reported as -2
     *     (LIBRARY) after the last received event
     */
    public int dispatch(final int maxEvents, final int timeoutMs) {
        return connection.dispatch(events, maxEvents, timeoutMs);
    }

    /**
     * Dispatches a batch of pending events without waiting, for a thread that busy-polls. With a Gatun engine this makes
     * no system call, except that an idle connection checks for a crash every 10 ms. Call {@link #dispatch} before
     * waiting on {@link #fd} again, which stays readable until then.
     *
     * @return see {@link #dispatch}
     */
    public int poll(final int maxEvents) {
        return connection.poll(events, maxEvents);
    }

    /**
     * Returns a file descriptor for the application's event loop. It is readable when there are events to
     * {@link #dispatch} or the connection is lost.
     */
    public int fd() {
        return client.fd();
    }

    /** Returns the maximum size in bytes of a message that is sent without fragmentation. */
    public static int atomicMessageMax() {
        return CpgMessages.ATOMIC_MESSAGE_MAX;
    }

    CsError allocate(final int mapSize, final String path) {
        RequestHeader.put(head, 0, CpgMessages.ZERO_COPY_ALLOC, CpgMessages.ALLOC_LENGTH);
        Marshal.putLong(head, CpgMessages.ALLOC_MAP_SIZE, mapSize);
        Marshal.putText(head, CpgMessages.ALLOC_PATH, CpgMessages.ALLOC_PATH_CAPACITY, path);
        return callWithoutError(CpgMessages.ALLOC_LENGTH);
    }

    CsError free(final int mapSize, final long token) {
        RequestHeader.put(head, 0, CpgMessages.ZERO_COPY_FREE, CpgMessages.FREE_LENGTH);
        Marshal.putLong(head, CpgMessages.ALLOC_MAP_SIZE, mapSize);
        Marshal.putLong(head, CpgMessages.FREE_SERVER_ADDRESS, token);
        return callWithoutError(CpgMessages.FREE_LENGTH);
    }

    CsError execute(final long token) {
        Marshal.putLong(head, CpgMessages.EXECUTE_SERVER_ADDRESS, token);
        return connection.call(CpgMessages.ZERO_COPY_EXECUTE, CpgMessages.EXECUTE_LENGTH);
    }

    /**
     * Sends a request and ignores the response's error field, which the engine leaves unset for zero-copy alloc and
     * free.
     */
    private CsError callWithoutError(final int length) {
        return CsErrorMapper.ofResult(client.call(head, length, MemorySegment.NULL, 0, 0, response));
    }

    /**
     * Shortens the response timeout, for a {@link #leave} followed by {@link #close}. From now on, an engine that takes
     * no request for that long is considered disconnected. A nonzero timeout is extended to 30 seconds while the engine's
     * flow control is on. Thread-safe.
     *
     * @param timeoutMs the new timeout, at most 2000
     */
    public void shortenTimeout(final int timeoutMs) {
        client.setShutdownTimeout(timeoutMs);
    }

    /**
     * Returns whether the engine is running and the connection is open. Events may be pending either way. Thread-safe.
     */
    public boolean isConnected() {
        return client.isConnected();
    }

    /**
     * Closes the connection. A process that is still in a group is removed with the reason
     * {@link CpgReason#PROCESS_DOWN}. Idempotent.
     *
     * <p>Waits until the engine has taken the messages that were sent, unless another thread is sending. They may be
     * lost if the engine takes none for 2 seconds, or for 30 seconds while its flow control is on.
     */
    @Override
    public void close() {
        client.close(CpgMessages.FINALISE);
    }
}
