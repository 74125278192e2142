package org.gatun.tools.sam;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.gatun.client.CsException;
import org.gatun.client.SamPolicy;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.api.IpcEndpoint;
import org.gatun.ipc.client.SamChannel;
import org.gatun.ipc.message.Marshal;
import org.gatun.ipc.message.RequestHeader;
import org.gatun.ipc.message.SamMessages;
import org.gatun.natives.abi.LinuxAbi;

/**
 * The state machine for one run of the supervised program. It handles the program's requests and enforces its health
 * check deadline, by libsam's rules.
 * <pre>
 *  state        request or event              result
 *  FRESH        initialise                    INITIALISED
 *  INITIALISED  register                      REGISTERED
 *  REGISTERED   start                         STARTED; with a quorum policy, WAITING until quorate
 *  WAITING      quorate                       STARTED
 *  STARTED      stop                          REGISTERED
 *  STARTED      deadline missed, quorum lost  the warning signal; SIGKILL the second time
 *  STARTED      channel closed                SIGKILL, because the program is exiting
 *  REGISTERED,  mark failed                   SIGKILL
 *  STARTED
 * </pre>
 * Confined to the supervisor's thread.
 */
final class SamInstance {
    /** The result of a run under the recovery policy. */
    enum Outcome {
        /** The program exited without a failure, and the supervisor exits too. */
        END,
        /** The program failed, and the supervisor exits. */
        FAILURE,
        /** The program failed and will be restarted. */
        RESTART
    }

    /** An input to the supervisor's event loop, which applies it to the current run. Any thread may post one. */
    interface Event {
        void applyTo(SamInstance current);
    }

    private enum State {
        FRESH,
        INITIALISED,
        REGISTERED,
        WAITING,
        STARTED
    }

    private static final int SIGNAL_MAX = LinuxAbi.NSIG - 1;

    private final IpcEndpoint endpoint;
    private final Consumer<Event> events;
    private final Consumer<String> log;
    private SamChild child;
    private int number;
    private byte[] data = new byte[0];
    private State state = State.FRESH;
    private SamChannel channel;
    private SamPolicy policy = SamPolicy.QUIT;
    private int intervalMs;
    private int warnSignal = LinuxAbi.SIGTERM;
    private SamKeys keys;
    private SamQuorum quorum;
    private SamQuorum.State quorumState = SamQuorum.State.NOT_QUORATE;
    private CompletableFuture<MemorySegment> waiting;
    private boolean isWarned;
    /** True if the program must exit by the deadline, so health checks no longer extend it. */
    private boolean mustExit;

    private boolean isFailed;
    private boolean isShuttingDown;
    private boolean isExited;
    private boolean isHungUp;
    private boolean hasDeadline;
    private long deadlineNs;

    /**
     * Creates the state for a first run.
     *
     * @param events receives the events from this instance's background threads
     * @param log receives messages for the user
     */
    SamInstance(final IpcEndpoint endpoint, final Consumer<Event> events, final Consumer<String> log) {
        this.endpoint = endpoint;
        this.events = events;
        this.log = log;
    }

    /** Returns the state for the next run after {@link Outcome#RESTART}, which inherits the data, signal and keys. */
    SamInstance successor() {
        final SamInstance next = new SamInstance(endpoint, events, log);
        next.data = data;
        next.warnSignal = warnSignal;
        next.keys = keys;
        return next;
    }

    /** Starts the process of this run. Runs are numbered from 1. */
    SamChild launch(final SamServer server, final List<String> command, final int runNumber) throws IOException {
        number = runNumber;
        try {
            child = server.start(command);
            return child;
        } catch (final IOException e) {
            deleteKeys();
            throw e;
        }
    }

    private void deleteKeys() {
        if (keys != null) {
            keys.delete();
            keys.close();
            keys = null;
        }
    }

    /** Returns the nanoseconds until {@link #expire} is due, or a negative value if there is no deadline. */
    long timeoutNs() {
        return hasDeadline ? Math.max(0, deadlineNs - System.nanoTime()) : -1;
    }

    private void setDeadline() {
        hasDeadline = intervalMs > 0;
        deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(intervalMs);
    }

    /** Handles the expiry of the deadline; see {@link #timeoutNs}. */
    void expire() {
        hasDeadline = false;
        if (isShuttingDown) {
            kill("did not exit within " + intervalMs + " ms");
        } else {
            warnOrKill("no health check for " + intervalMs + " ms");
        }
    }

    private void warnOrKill(final String reason) {
        if (isWarned) {
            kill(reason);
        } else {
            isWarned = true;
            log.accept("process " + child.pid() + ": " + reason + ": sending signal " + warnSignal);
            child.signal(warnSignal);
            setDeadline();
        }
    }

    private void kill(final String reason) {
        log.accept("process " + child.pid() + ": " + reason + ": killing it");
        child.signal(LinuxAbi.SIGKILL);
        hasDeadline = false;
    }

    /** Starts a shutdown: forwards the signal to the program and allows it one interval to exit. */
    void shutDown(final int signal) {
        isShuttingDown = true;
        mustExit = true;
        child.signal(signal);
        setDeadline();
    }

    /** Handles a quorum state reported by the engine. */
    void quorumState(final SamQuorum source, final SamQuorum.State reported) {
        if (source != quorum) {
            return;
        }
        quorumState = reported;
        final boolean isQuorate = quorumState == SamQuorum.State.QUORATE;
        if (state == State.STARTED && !isQuorate) {
            mustExit = true;
            warnOrKill("no quorum");
        } else if (state == State.WAITING && quorumState != SamQuorum.State.NOT_QUORATE) {
            waiting.complete(SamServer.response(SamMessages.START, isQuorate ? started() : backToRegistered()));
        }
    }

    private CsError backToRegistered() {
        state = State.REGISTERED;
        return CsError.LIBRARY;
    }

    /** Handles the closing of a channel. */
    void hangUp(final SamChannel ended) {
        if (ended == channel) {
            isHungUp = true;
            if (state == State.STARTED) {
                child.signal(LinuxAbi.SIGKILL);
            }
        }
    }

    /** Handles the exit of a process. Requests that it sent earlier may still be pending. */
    void exited(final SamChild ended) {
        if (ended != child) {
            return;
        }
        isExited = true;
        hasDeadline = false;
        if (waiting != null) {
            waiting.complete(null);
        }
        if (channel != null) {
            channel.shutdown();
        }
    }

    /** Returns true if the process has exited and all its requests have been handled. */
    boolean isOver() {
        return isExited && (channel == null || isHungUp);
    }

    /** Determines the outcome of the finished run and sets the final state of its cmap keys. */
    Outcome finish() {
        final boolean isFailure = isFailed || (state == State.STARTED && !isShuttingDown);
        final Outcome outcome =
                !isFailure ? Outcome.END : policy.isRestart() && !isFailed ? Outcome.RESTART : Outcome.FAILURE;
        if (quorum != null) {
            quorum.close();
        }
        switch (outcome) {
            case END -> deleteKeys();
            case RESTART -> publishState(SamKeys.STOPPED);
            case FAILURE -> {
                publishState(SamKeys.FAILED);
                if (keys != null) {
                    keys.close();
                }
            }
        }
        return outcome;
    }

    void handle(final SamServer.Request request) {
        final MemorySegment message = request.message();
        final int id = RequestHeader.id(message, 0);
        if (request.channel() != channel
                && (request.channel().peerPid() != child.pid() || id != SamMessages.INITIALISE)) {
            request.reply().complete(SamServer.response(id, CsError.BAD_HANDLE));
            return;
        }
        if (keys != null && isRegistered() && id != SamMessages.DATA_SIZE && id != SamMessages.RESTORE) {
            keys.touch();
        }
        if (id == SamMessages.HEALTH && hasDeadline && !mustExit) {
            setDeadline();
        }
        switch (id) {
            case SamMessages.INITIALISE -> respond(request, id, initialise(request.channel(), message));
            case SamMessages.REGISTER -> register(request);
            case SamMessages.START -> start(request);
            case SamMessages.STOP -> respond(request, id, stop());
            case SamMessages.HEALTH -> request.reply().complete(null);
            case SamMessages.WARN_SIGNAL -> respond(request, id, setWarnSignal(message));
            case SamMessages.STORE -> respond(request, id, store(message));
            case SamMessages.DATA_SIZE -> number(request, id, data.length);
            case SamMessages.RESTORE -> restore(request);
            case SamMessages.MARK_FAILED -> {
                markFailed();
                request.reply().complete(null);
            }
            default -> respond(request, id, CsError.INVALID_PARAM);
        }
    }

    private boolean isRegistered() {
        return state != State.FRESH && state != State.INITIALISED;
    }

    private static void respond(final SamServer.Request request, final int id, final CsError error) {
        request.reply().complete(SamServer.response(id, error));
    }

    private static void number(final SamServer.Request request, final int id, final int result) {
        final MemorySegment response = SamServer.response(id, CsError.OK, SamMessages.RESULT_RESPONSE_LENGTH);
        Marshal.putInt(response, SamMessages.RESULT, result);
        request.reply().complete(response);
    }

    private CsError initialise(final SamChannel from, final MemorySegment message) {
        if (state != State.FRESH) {
            return CsError.BAD_HANDLE;
        }
        if (message.byteSize() < SamMessages.INITIALISE_LENGTH) {
            return CsError.INVALID_PARAM;
        }
        final int interval = Marshal.getInt(message, SamMessages.INTERVAL);
        final SamPolicy requested = SamPolicy.of(Marshal.getInt(message, SamMessages.POLICY));
        if (interval < 0 || requested == null) {
            return CsError.INVALID_PARAM;
        }
        if (requested.isQuorum()) {
            try {
                quorum = SamQuorum.open(endpoint, events);
            } catch (final CsException e) {
                return e.error();
            }
        }
        intervalMs = interval;
        policy = requested;
        channel = from;
        state = State.INITIALISED;
        return CsError.OK;
    }

    private void register(final SamServer.Request request) {
        final CsError error = state == State.INITIALISED ? createKeys() : CsError.BAD_HANDLE;
        if (error == CsError.OK) {
            state = State.REGISTERED;
            number(request, SamMessages.REGISTER, number);
        } else {
            respond(request, SamMessages.REGISTER, error);
        }
    }

    /**
     * Creates the cmap keys, replacing those of the previous run. Uses a new connection, because the engine may have
     * restarted.
     */
    private CsError createKeys() {
        if (!policy.isReported()) {
            deleteKeys();
            return CsError.OK;
        }
        try {
            final SamKeys created = SamKeys.create(endpoint, policy, intervalMs);
            if (keys != null) {
                keys.close();
            }
            keys = created;
            return CsError.OK;
        } catch (final CsException e) {
            return e.error();
        }
    }

    private void start(final SamServer.Request request) {
        if (state != State.REGISTERED) {
            respond(request, SamMessages.START, CsError.BAD_HANDLE);
        } else if (!policy.isQuorum() || quorumState == SamQuorum.State.QUORATE) {
            respond(request, SamMessages.START, started());
        } else if (quorumState == SamQuorum.State.LOST) {
            respond(request, SamMessages.START, CsError.LIBRARY);
        } else {
            state = State.WAITING;
            waiting = request.reply();
            publishState(SamKeys.WAITING);
        }
    }

    private CsError started() {
        final CsError error = publishState(SamKeys.RUNNING);
        state = error == CsError.OK ? State.STARTED : State.REGISTERED;
        if (error == CsError.OK && !mustExit) {
            setDeadline();
        }
        return error;
    }

    private CsError stop() {
        if (state != State.STARTED) {
            return CsError.BAD_HANDLE;
        }
        state = State.REGISTERED;
        hasDeadline = hasDeadline && isShuttingDown;
        mustExit = isShuttingDown;
        // The stop succeeds even if the engine is down and the state key cannot be updated.
        publishState(SamKeys.STOPPED);
        return CsError.OK;
    }

    private CsError publishState(final String newState) {
        return keys == null ? CsError.OK : keys.state(newState);
    }

    private CsError setWarnSignal(final MemorySegment message) {
        final int signal =
                message.byteSize() < SamMessages.WARN_SIGNAL_LENGTH ? 0 : Marshal.getInt(message, SamMessages.SIGNAL);
        if (signal <= 0 || signal > SIGNAL_MAX) {
            return CsError.INVALID_PARAM;
        }
        warnSignal = signal;
        return CsError.OK;
    }

    private CsError store(final MemorySegment message) {
        if (message.byteSize() - SamMessages.STORE_DATA > SamMessages.DATA_MAX) {
            return CsError.NO_MEMORY;
        }
        data = message.asSlice(SamMessages.STORE_DATA).toArray(ValueLayout.JAVA_BYTE);
        return CsError.OK;
    }

    private void restore(final SamServer.Request request) {
        final MemorySegment response =
                SamServer.response(SamMessages.RESTORE, CsError.OK, SamMessages.RESTORE_DATA + data.length);
        MemorySegment.copy(data, 0, response, ValueLayout.JAVA_BYTE, SamMessages.RESTORE_DATA, data.length);
        request.reply().complete(response);
    }

    private void markFailed() {
        if (policy.isReported() && (state == State.REGISTERED || state == State.STARTED)) {
            isFailed = true;
            kill("marked failed");
        }
    }
}
