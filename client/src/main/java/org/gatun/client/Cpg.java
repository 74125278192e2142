package org.gatun.client;

import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import org.gatun.client.MessageReader.MalformedException;
import org.gatun.ipc.CsErrorMapper;
import org.gatun.ipc.api.ClientEndpoint;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.api.IpcEndpoint;
import org.gatun.ipc.client.Connector;
import org.gatun.ipc.message.CpgMessages;
import org.gatun.ipc.message.MailboxMessages;
import org.gatun.ipc.message.Marshal;
import org.gatun.ipc.message.RequestHeader;
import org.jspecify.annotations.Nullable;

/**
 * A connection to the closed process group (CPG) service of Gatun or C corosync. A connection can join one group, once.
 * Open further connections to join several groups or to rejoin after leaving.
 *
 * <p>Multicast and delivery of unfragmented messages do not allocate.
 */
public final class Cpg extends ServiceClient {
    private static final long FRAGMENT_TIMEOUT_NS = 1_000_000_000L;
    private static final long FRAGMENT_RETRY_NS = 250_000L;
    /**
     * The delay before a rejected leave is retried. The engine rejects a leave until the join has been delivered, which
     * needs the token. libcpg retries without a delay.
     */
    private static final int LEAVE_RETRY_MS = 1;

    private static final int REQUEST_CAPACITY = 256;
    /** The highest flow control level that rejects multicasts. At this level, other requests wait in their queue. */
    private static final int MULTICAST_FLOW_CONTROL = 2;

    private final CpgEventDecoder events;
    private final int flags;
    private final int pid;
    private byte @Nullable [] group;
    private boolean hasDatagrams;

    private Cpg(final ClientEndpoint endpoint, final CpgListener listener, final int flags) throws CsException {
        super(endpoint, "cpg", REQUEST_CAPACITY, CpgMessages.MEMBERSHIP_RESPONSE_LENGTH);
        this.flags = flags;
        pid = Connector.pidAt(endpoint);
        events = new CpgEventDecoder(listener);
        client.setFlowControlMax(MULTICAST_FLOW_CONTROL);
    }

    /** Connects to the local engine, like the C libraries. See {@link #open(ClientEndpoint, CpgListener, boolean)}. */
    public static Cpg open(final CpgListener listener) throws CsException {
        return open(IpcEndpoint.standard(), listener, /* initialTotemConfiguration= */ false);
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
        final int flags = initialTotemConfiguration ? CpgMessages.FLAG_INITIAL_TOTEM_CONFIGURATION : 0;
        return new Cpg(endpoint, Objects.requireNonNull(listener), flags);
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
        return join(groupName, 0);
    }

    /**
     * Joins like {@link #join(String)}, with a number that distinguishes this member from others with the same node id
     * and pid. Unless it is 0, configuration changes report the incarnations of all members. C corosync ignores it, and
     * reports none.
     */
    public CsError join(final String groupName, final long incarnation) {
        return join(groupName.getBytes(StandardCharsets.UTF_8), incarnation);
    }

    private CsError join(final byte[] groupName, final long incarnation) {
        if (groupName.length > Marshal.CPG_NAME_TEXT_MAX) {
            return CsError.NAME_TOO_LONG;
        }
        CpgMessages.putJoin(request, 0, groupName, pid, flags);
        final int length = incarnation == 0 ? CpgMessages.JOIN_LENGTH : CpgMessages.EXTENDED_JOIN_LENGTH;
        Marshal.putLong(request, CpgMessages.JOIN_INCARNATION, incarnation);
        final CsError error = call(CpgMessages.JOIN, length);
        if (error == CsError.OK) {
            group = groupName.clone();
        }
        return error;
    }

    /**
     * Joins as a mailbox, for the implementation of {@link org.gatun.spi.Mailbox}. Configuration changes then list no current
     * members, and the first ones report them as joined. Messages wait in the connection's queue while the ring is busy.
     *
     *
     * @param secret 16 random bytes, which determine the member's incarnation and pid
     * @return NOT_SUPPORTED if the engine is C corosync, or a result of {@link #join(byte[])}
     */
    public CsError joinAsMailbox(final String groupName, final byte[] secret) {
        final byte[] name = groupName.getBytes(StandardCharsets.UTF_8);
        final CsError enabled = name.length > Marshal.CPG_NAME_TEXT_MAX ? CsError.NAME_TOO_LONG : enableDatagrams();
        if (enabled != CsError.OK) {
            return enabled;
        }
        CpgMessages.putJoin(request, 0, name, pid, flags);
        MemorySegment.copy(
                MemorySegment.ofArray(secret), 0, request, MailboxMessages.JOIN_SECRET, MailboxMessages.SECRET_LENGTH);
        final CsError error = call(CpgMessages.JOIN, MailboxMessages.JOIN_LENGTH);
        if (error == CsError.OK) {
            group = name;

            client.setFlowControlMax(1);
        }
        return error;
    }

    /**
     * Sends up to 32 KiB to another mailbox of the group without blocking, after {@link #joinAsMailbox}.
     *
     * @param incarnation that of the addressee
     * @return OK; TRY_AGAIN if the connection's queue is full; NOT_SUPPORTED; TOO_BIG; LIBRARY if the connection is lost
     */
    public CsError sendToMailbox(final int nodeId, final long incarnation, final byte[] message) {
        if (!hasDatagrams || message.length > MailboxMessages.DATA_MAX) {
            return hasDatagrams ? CsError.TOO_BIG : CsError.NOT_SUPPORTED;
        }
        RequestHeader.put(request, 0, MailboxMessages.SEND, MailboxMessages.SEND_DATA + message.length);
        Marshal.putLong(request, MailboxMessages.SEND_INCARNATION, incarnation);
        putU32(MailboxMessages.SEND_NODE_ID, nodeId);
        return CsErrorMapper.ofResult(
                client.send(request, MailboxMessages.SEND_DATA, MemorySegment.ofArray(message), 0, message.length));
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
        CpgMessages.putLeave(request, 0, group, pid);
        CsError error = call(CpgMessages.LEAVE, CpgMessages.LEAVE_LENGTH);
        while (error == CsError.BUSY) {
            if (!sleep(LEAVE_RETRY_MS)) {
                return CsError.INTERRUPT;
            }
            error = call(CpgMessages.LEAVE, CpgMessages.LEAVE_LENGTH);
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
        CpgMessages.putMulticastHead(request, 0, length);
        CpgMessages.putGuarantee(request, 0, guarantee);
        return CsErrorMapper.ofResult(client.send(request, CpgMessages.MULTICAST_DATA, message, offset, length));
    }

    /**
     * Enables {@link #sendDatagram}, {@link CpgListener#datagram} and {@link CpgListener#ringEnd}. Call it before
     * {@link #join}. This connection then drops a fragmented message that spans a configuration change.
     *
     * @return OK; NOT_SUPPORTED if the engine is C corosync or has another version of these extensions; LIBRARY if the connection is lost
     */
    public CsError enableDatagrams() {
        RequestHeader.put(request, 0, CpgMessages.LOCAL_GET, CpgMessages.ENABLE_LENGTH);
        Marshal.putLong(request, CpgMessages.ENABLE_MAGIC, CpgMessages.DATAGRAMS_MAGIC);
        final int rc = exchange(CpgMessages.ENABLE_LENGTH, MemorySegment.NULL, 0, 0);
        if (result(rc) != CsError.OK) {
            return result(rc);
        }
        hasDatagrams = rc >= CpgMessages.ENABLE_RESPONSE_LENGTH
                && Marshal.getInt(responseBuffer, CpgMessages.ENABLE_RESPONSE_VERSION)
                        == CpgMessages.EXTENSIONS_VERSION;
        events.dropsSpanningMessages = hasDatagrams;
        return hasDatagrams ? CsError.OK : CsError.NOT_SUPPORTED;
    }

    /**
     * Sends up to 8,192 bytes to the group's members on another node, outside the total order and without blocking. The
     * datagram may be lost, duplicated or reordered.
     *
     * @return OK; TRY_AGAIN if flow control is active; NOT_SUPPORTED unless {@link #enableDatagrams} has succeeded;
     *     TOO_BIG; LIBRARY if the connection is lost
     */
    public CsError sendDatagram(final int nodeId, final MemorySegment datagram, final long offset, final int length) {
        Objects.checkFromIndexSize(offset, length, datagram.byteSize());
        if (!hasDatagrams || length > CpgMessages.DATAGRAM_MAX) {
            return hasDatagrams ? CsError.TOO_BIG : CsError.NOT_SUPPORTED;
        }
        RequestHeader.put(request, 0, CpgMessages.DATAGRAM, CpgMessages.DATAGRAM_DATA + length);
        Marshal.putInt(request, CpgMessages.DATAGRAM_TARGET, nodeId);
        Marshal.putInt(request, CpgMessages.DATAGRAM_LENGTH, length);
        return CsErrorMapper.ofResult(client.send(request, CpgMessages.DATAGRAM_DATA, datagram, offset, length));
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
            CpgMessages.putPartialMulticastHead(request, 0, length, fragment, type);
            CpgMessages.putGuarantee(request, 0, guarantee);
            error = sendFragment(message, offset + sent, fragment);
            sent += fragment;
        }
        return error;
    }

    private CsError sendFragment(final MemorySegment message, final long offset, final int length) {
        final long startNs = System.nanoTime();
        while (true) {
            final CsError error = result(exchange(CpgMessages.PARTIAL_DATA, message, offset, length));
            if (error != CsError.TRY_AGAIN || System.nanoTime() - startNs > FRAGMENT_TIMEOUT_NS) {
                return error;
            }
            LockSupport.parkNanos(FRAGMENT_RETRY_NS);
            if (Thread.currentThread().isInterrupted()) {
                return CsError.INTERRUPT;
            }
        }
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

    /** Returns the members of a group whose name is encoded in UTF-8; see {@link #membership(byte[])}. */
    public List<CpgMember> membership(final String groupName) throws CsException {
        return membership(groupName.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the members of any group, or an empty list if it does not exist. Their reasons are undefined. */
    public List<CpgMember> membership(final byte[] groupName) throws CsException {
        Marshal.putCpgName(request, CpgMessages.REQUEST_GROUP, groupName);
        query("membership", CpgMessages.MEMBERSHIP_GET, CpgMessages.MEMBERSHIP_GET_LENGTH);
        // The engine does not set the reason fields in this response.
        return CpgEventDecoder.members(
                        response, CpgMessages.MEMBERSHIP_RECORDS, response.getInt(CpgMessages.MEMBERSHIP_COUNT))
                .stream()
                .map(m -> new CpgMember(m.nodeId(), m.pid(), CpgReason.UNDEFINED))
                .toList();
    }

    /** Returns the local node id, unsigned. */
    public int localNodeId() throws CsException {
        return query("local node id", CpgMessages.LOCAL_GET, RequestHeader.LENGTH)
                .getInt(CpgMessages.LOCAL_GET_NODE_ID);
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
        Marshal.putCpgName(request, CpgMessages.REQUEST_GROUP, groupName);
        putU32(CpgMessages.ITERATION_TYPE, type);
        query("iteration", CpgMessages.ITERATION_INITIALISE, CpgMessages.ITERATION_INITIALISE_LENGTH);
        return iterate(CpgMessages.ITERATION_NEXT, CpgMessages.ITERATION_FINALISE, this::entry);
    }

    private CpgIterationEntry entry(final long at) throws MalformedException {
        final long name = response.locate(at + CpgMessages.ITERATION_GROUP, Marshal.CPG_NAME_LENGTH);
        return new CpgIterationEntry(
                Marshal.getCpgName(response.segment(), name),
                response.getInt(at + CpgMessages.ITERATION_NODE_ID),
                response.getInt(at + CpgMessages.ITERATION_PID));
    }

    @Override
    void onEvent(final int id, final MessageReader event) throws MalformedException {
        while (true) {
            try {
                events.handle(id, event);
                return;
            } catch (final Error e) {
                events.listener.eventFailed(e);
            }
        }
    }

    /**
     * Dispatches a batch of pending events without waiting, for a thread that busy-polls. With a Gatun engine this makes
     * no system call, except that an idle connection checks for a crash every 10 ms. Call {@link #dispatch} before
     * waiting on {@link #fd} again, which stays readable until then.
     *
     * @return see {@link #dispatch}
     */
    public int poll(final int maxEvents) {
        return dispatchEvents(maxEvents, 0, /* isBusyPolling= */ true);
    }

    /** Returns the maximum size in bytes of a message that is sent without fragmentation. */
    public static int atomicMessageMax() {
        return CpgMessages.ATOMIC_MESSAGE_MAX;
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
