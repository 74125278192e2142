package org.gatun.engine.service.cpg;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.gatun.engine.log.RateLimiter;
import org.gatun.engine.service.ClientSession;
import org.gatun.engine.service.ServiceContext;
import org.gatun.engine.service.cpg.CpgConnection.State;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.message.CpgMessages;
import org.gatun.ipc.message.Marshal;
import org.gatun.natives.linux.Errno;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Handles cpg client requests. The multicast path does not allocate. Not thread-safe. */
final class CpgRequestHandler {
    private static final Logger LOGGER = LoggerFactory.getLogger("CPG");

    private final ServiceContext context;
    private final CpgSender sender;
    private final GroupTable groups;
    private final ProcessList processes;
    private final CpgNotifier notifier;
    private final CpgIterations iterations;
    private final MemorySegment response = Arena.ofAuto().allocate(CpgMessages.MEMBERSHIP_RESPONSE_LENGTH, 8);
    private final RateLimiter notJoined = new RateLimiter();
    private final RateLimiter wrongLength = new RateLimiter();
    private final RateLimiter queueFull = new RateLimiter();
    private final RateLimiter bufferRejected = new RateLimiter();
    private final RateLimiter bufferTruncated = new RateLimiter();
    /** Staging buffer for messages copied from clients' zero-copy buffers. Allocated on the first zero-copy request. */
    private MemorySegment message = MemorySegment.NULL;

    CpgRequestHandler(
            final ServiceContext context,
            final CpgSender sender,
            final GroupTable groups,
            final ProcessList processes,
            final CpgNotifier notifier,
            final CpgIterations iterations) {
        this.context = context;
        this.sender = sender;
        this.groups = groups;
        this.processes = processes;
        this.notifier = notifier;
        this.iterations = iterations;
    }

    private void warn(final RateLimiter limit, final String format, final ClientSession session, final long value) {
        if (limit.permits(context.timers().nowNs())) {
            LOGGER.warn(format + " ({} similar messages suppressed)", session.pid(), value, limit.takeSuppressed());
        }
    }

    void join(final ClientSession session, final MemorySegment request, final long offset, final int length) {
        final CpgConnection connection = connection(session);
        session.reply(
                response,
                CpgMessages.JOIN_RESPONSE,
                join(
                        connection,
                        request,
                        offset + CpgMessages.REQUEST_GROUP,
                        Marshal.getInt(request, offset + CpgMessages.REQUEST_PID),
                        Marshal.getInt(request, offset + CpgMessages.JOIN_FLAGS)));
    }

    private CsError join(
            final CpgConnection connection,
            final MemorySegment request,
            final long name,
            final int pid,
            final int flags) {
        if (Integer.compareUnsigned(Marshal.getInt(request, name), Marshal.CPG_NAME_TEXT_MAX) > 0) {
            return CsError.NAME_TOO_LONG;
        }
        final CpgGroup known = groups.find(request, name);
        if (known != null) {
            for (final CpgConnection other : known.connections()) {
                if (other.pid() == pid) {
                    // The client may have closed a finalised connection without the engine having seen the disconnect
                    // yet.
                    return other.isFinalised() ? CsError.TRY_AGAIN : CsError.EXIST;
                }
            }
            if (known.find(context.localNodeId(), pid) != null) {
                return CsError.TRY_AGAIN;
            }
        }
        return switch (connection.state()) {
            case LEAVE_STARTED -> CsError.BUSY;
            case JOIN_STARTED, JOIN_COMPLETED -> CsError.EXIST;
            case UNJOINED -> {
                final CsError error = sender.join(request, name, pid);
                if (error == CsError.OK) {
                    connection.joinStarted(groups.intern(request, name), pid, flags, context.localNodeId());
                }
                yield error;
            }
        };
    }

    /**
     * Leaves the connection's own group. The name and pid in the request are ignored: wrong values would keep this
     * member in its group forever, or remove another member.
     */
    void leave(final ClientSession session) {
        final CpgConnection connection = connection(session);
        final CsError error = switch (connection.state()) {
            case UNJOINED, LEAVE_STARTED -> CsError.NOT_EXIST;
            case JOIN_STARTED -> CsError.BUSY;
            case JOIN_COMPLETED -> sender.leave(connection.group(), connection.pid()) ? CsError.OK : CsError.TRY_AGAIN;
        };
        if (error == CsError.OK) {
            connection.leaveStarted();
        }
        session.reply(response, CpgMessages.LEAVE_RESPONSE, error);
    }

    void multicast(final ClientSession session, final MemorySegment request, final long offset, final int length) {
        final CpgConnection connection = connection(session);
        final int dataLength = Marshal.getInt(request, offset + CpgMessages.MULTICAST_MESSAGE_LENGTH);
        if (!connection.canSend()) {
            warn(
                    notJoined,
                    "Dropped a multicast from a client that has not joined the group: pid={}, length={}",
                    session,
                    dataLength);
        } else if (dataLength < 0
                || dataLength > length - CpgMessages.MULTICAST_DATA
                || dataLength > CpgExecMessages.MESSAGE_MAX) {
            warn(
                    wrongLength,
                    "Dropped a client multicast with an invalid length: pid={}, length={}",
                    session,
                    dataLength);
        } else if (!sender.multicast(
                connection, isSafe(request, offset), request, offset + CpgMessages.MULTICAST_DATA, dataLength)) {
            warn(
                    queueFull,
                    "Dropped a client multicast because the send queue is full: pid={}, length={}",
                    session,
                    dataLength);
        }
    }

    void partialMulticast(
            final ClientSession session, final MemorySegment request, final long offset, final int length) {
        final CpgConnection connection = connection(session);
        final int fragmentLength = Marshal.getInt(request, offset + CpgMessages.PARTIAL_FRAGMENT_LENGTH);
        final int type = Marshal.getInt(request, offset + CpgMessages.PARTIAL_TYPE);
        final CsError error;
        if (fragmentLength < 0
                || fragmentLength > length - CpgMessages.PARTIAL_DATA
                || fragmentLength > CpgExecMessages.FRAGMENT_MAX) {
            error = CsError.INVALID_PARAM;
        } else if (connection.isInterrupted(type)) {
            error = CsError.INTERRUPT;
        } else if (!connection.canSend()) {
            error = CsError.NOT_EXIST;
        } else {
            final boolean sent = sender.partialMulticast(
                    connection,
                    isSafe(request, offset),
                    Marshal.getInt(request, offset + CpgMessages.PARTIAL_MESSAGE_LENGTH),
                    type,
                    request,
                    offset + CpgMessages.PARTIAL_DATA,
                    fragmentLength);
            error = sent ? CsError.OK : CsError.TRY_AGAIN;
        }
        session.reply(response, CpgMessages.PARTIAL_MULTICAST_RESPONSE, error);
    }

    void membershipGet(final ClientSession session, final MemorySegment request, final long offset, final int length) {
        final CpgGroup group = groups.find(request, offset + CpgMessages.REQUEST_GROUP);
        Marshal.clear(response, 0, CpgMessages.MEMBERSHIP_RESPONSE_LENGTH);
        int count = 0;
        if (group != null) {
            for (final CpgGroupMember process : group.processes()) {
                if (count < CpgMessages.MEMBERSHIP_RECORDS_MAX) {
                    CpgMessages.putRecord(
                            response,
                            CpgMessages.MEMBERSHIP_RECORDS + (long) count * CpgMessages.RECORD_LENGTH,
                            process.nodeId(),
                            process.pid(),
                            CpgMessages.REASON_UNDEFINED);
                    count++;
                }
            }
        }
        Marshal.putInt(response, CpgMessages.MEMBERSHIP_COUNT, count);
        session.reply(response, CpgMessages.MEMBERSHIP_RESPONSE, CpgMessages.MEMBERSHIP_RESPONSE_LENGTH, CsError.OK);
    }

    void localGet(final ClientSession session) {
        Marshal.putLong(response, CpgMessages.LOCAL_GET_NODE_ID, context.localNodeId() & 0xffff_ffffL);
        session.reply(response, CpgMessages.LOCAL_GET_RESPONSE, CpgMessages.LOCAL_GET_RESPONSE_LENGTH, CsError.OK);
    }

    void iterationInitialise(
            final ClientSession session, final MemorySegment request, final long offset, final int length) {
        final long handle = iterations.start(
                connection(session),
                Marshal.getInt(request, offset + CpgMessages.ITERATION_TYPE),
                groups.find(request, offset + CpgMessages.REQUEST_GROUP),
                processes.all());
        Marshal.putLong(response, CpgMessages.ITERATION_HANDLE, handle);
        session.reply(
                response,
                CpgMessages.ITERATION_INITIALISE_RESPONSE,
                CpgMessages.ITERATION_INITIALISE_RESPONSE_LENGTH,
                handle == 0 ? CsError.NO_MEMORY : CsError.OK);
    }

    void iterationNext(final ClientSession session, final MemorySegment request, final long offset, final int length) {
        final long handle = Marshal.getLong(request, offset + CpgMessages.REQUEST_HANDLE);
        Marshal.clear(response, 0, CpgMessages.ITERATION_NEXT_RESPONSE_LENGTH);
        CsError error = CsError.LIBRARY;
        if (iterations.isKnown(handle)) {
            final CpgGroupMember process = iterations.next(handle);
            error = process == null ? CsError.NO_SECTIONS : CsError.OK;
            if (process != null) {
                MemorySegment.copy(
                        process.group().nameField(), 0, response, CpgMessages.ITERATION_GROUP, Marshal.CPG_NAME_LENGTH);
                Marshal.putInt(response, CpgMessages.ITERATION_NODE_ID, process.nodeId());
                Marshal.putInt(response, CpgMessages.ITERATION_PID, process.pid());
            }
        }
        session.reply(response, CpgMessages.ITERATION_NEXT_RESPONSE, CpgMessages.ITERATION_NEXT_RESPONSE_LENGTH, error);
    }

    void iterationFinalise(
            final ClientSession session, final MemorySegment request, final long offset, final int length) {
        final boolean known = iterations.close(Marshal.getLong(request, offset + CpgMessages.REQUEST_HANDLE));
        session.reply(response, CpgMessages.ITERATION_FINALISE_RESPONSE, known ? CsError.OK : CsError.LIBRARY);
    }

    void finalise(final ClientSession session) {
        final CpgConnection connection = connection(session);
        connection.finalised();
        notifier.remove(connection);
        session.reply(response, CpgMessages.FINALISE_RESPONSE, CsError.OK);
    }

    void zeroCopyAlloc(final ClientSession session, final MemorySegment request, final long offset, final int length) {
        if (message.byteSize() == 0) {
            message = Arena.ofAuto().allocate(CpgExecMessages.MESSAGE_MAX, 8);
        }
        connection(session)
                .zeroCopy()
                .map(
                        Marshal.getText(request, offset + CpgMessages.ALLOC_PATH, CpgMessages.ALLOC_PATH_CAPACITY),
                        Marshal.getLong(request, offset + CpgMessages.ALLOC_MAP_SIZE),
                        session.uid(),
                        session.gid(),
                        result -> {
                            if (result < 0) {
                                warn(
                                        bufferRejected,
                                        "Cannot map a client's zero-copy buffer: pid={}, errno={}",
                                        session,
                                        -result);
                            }
                            session.reply(response, 0, result < 0 ? CsError.LIBRARY : CsError.OK);
                        });
    }

    void zeroCopyFree(final ClientSession session, final MemorySegment request, final long offset, final int length) {
        final boolean known = connection(session)
                .zeroCopy()
                .unmap(Marshal.getLong(request, offset + CpgMessages.FREE_SERVER_ADDRESS));
        session.reply(response, 0, known ? CsError.OK : CsError.INVALID_PARAM);
    }

    void zeroCopyExecute(
            final ClientSession session, final MemorySegment request, final long offset, final int length) {
        final CpgConnection connection = connection(session);
        final int dataLength = connection
                .zeroCopy()
                .copyMessage(Marshal.getLong(request, offset + CpgMessages.EXECUTE_SERVER_ADDRESS), message);
        final CsError error;
        if (dataLength == -Errno.EFAULT) {
            warn(
                    bufferTruncated,
                    "A client truncated the file of its zero-copy buffer: pid={}, uid={}",
                    session,
                    Integer.toUnsignedLong(session.uid()));
            error = CsError.LIBRARY;
        } else if (dataLength < 0) {
            error = CsError.INVALID_PARAM;
        } else if (!connection.canSend()) {
            error = CsError.NOT_EXIST;
        } else {
            error = sender.multicast(connection, connection.zeroCopy().isSafe(), message, 0, dataLength)
                    ? CsError.OK
                    : CsError.TRY_AGAIN;
        }
        session.reply(response, CpgMessages.EXECUTE_RESPONSE, error);
    }

    void disconnected(final CpgConnection connection) {
        notifier.remove(connection);
        iterations.closeAll(connection);
        connection.zeroCopy().close();
        final CpgGroup group = connection.group();
        final State state = connection.state();
        connection.leaveCompleted();
        if (state == State.JOIN_STARTED || state == State.JOIN_COMPLETED) {
            sender.leaveReliably(group, connection.pid(), CpgMessages.REASON_PROCESS_DOWN);
        }
        if (group != null) {
            groups.releaseIfUnused(group);
        }
    }

    /**
     * Returns whether a multicast or fragment requests safe delivery, that is, only after all members have received it.
     */
    private static boolean isSafe(final MemorySegment request, final long offset) {
        return Marshal.getInt(request, offset + CpgMessages.MULTICAST_GUARANTEE) == CpgMessages.GUARANTEE_SAFE;
    }

    private static CpgConnection connection(final ClientSession session) {
        return (CpgConnection) session.attachment();
    }
}
