package org.gatun.client;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.gatun.ipc.IpcException;
import org.gatun.ipc.api.CsError;
import org.gatun.ipc.client.SamChannel;
import org.gatun.ipc.message.Marshal;
import org.gatun.ipc.message.RequestHeader;
import org.gatun.ipc.message.ResponseHeader;
import org.gatun.ipc.message.SamMessages;
import org.jspecify.annotations.Nullable;

/**
 * A client of the simple availability manager (SAM), a supervisor that stops or restarts this application when its
 * health checks stop. It works like libsam, but a JVM cannot fork: {@code gatun sam -- java ...} is the supervisor and
 * starts each instance from scratch. Data stored by one instance is available to the next.
 * <pre>
 *  state         next call
 *                open
 *  initialised   register
 *  registered    start
 *  started       stop (back to registered)
 *  any           close
 * </pre>
 * If the application exits while registered, the supervisor exits with the same status. Exiting while started is a
 * failure regardless of the status. A started application that sends no health check for one interval receives the
 * warning signal, and is killed after another interval.
 *
 * <p>Failures throw {@link CsException}, because continuing would mean running unsupervised or without quorum. LIBRARY
 * means that the connection to the supervisor is lost.
 *
 * <p>Can be opened once per process. Thread-safe: all calls except {@link #sendHealth} are serialized.
 */
public final class Sam implements AutoCloseable {
    private enum State {
        INITIALISED,
        REGISTERED,
        STARTED,
        FINALISED
    }

    private static final int SIGNAL_MAX = 64;
    private static final AtomicBoolean IS_OPEN = new AtomicBoolean();

    private final SamChannel channel;
    private final int intervalMs;
    private final SamPolicy policy;
    private volatile State state = State.INITIALISED;
    private @Nullable SamHealthSender health;

    private Sam(final SamChannel channel, final int intervalMs, final SamPolicy policy) {
        this.channel = channel;
        this.intervalMs = intervalMs;
        this.policy = policy;
    }

    /**
     * Connects to the supervisor. With a quorum policy, the supervisor also connects to the engine.
     *
     * @param intervalMs the maximum time between health checks, or 0 to disable them
     * @throws CsException NOT_EXIST if {@code gatun sam} did not start this process; ACCESS if it started only an
     *     ancestor of this process; BAD_HANDLE if already opened; INVALID_PARAM if the interval is negative; or any
     *     error of {@link Quorum#open(QuorumListener)}
     */
    public static Sam open(final int intervalMs, final SamPolicy policy) throws CsException {
        Objects.requireNonNull(policy);
        if (!IS_OPEN.compareAndSet(false, true)) {
            throw new CsException("SAM has already been opened", CsError.BAD_HANDLE);
        }
        try {
            return open(intervalMs, policy, connect());
        } catch (final CsException e) {
            IS_OPEN.set(false);
            throw e;
        }
    }

    private static SamChannel connect() throws CsException {
        final String name = System.getenv(SamMessages.SOCKET_VARIABLE);
        if (name == null) {
            throw new CsException("no supervisor; start the program with gatun sam -- COMMAND", CsError.NOT_EXIST);
        }
        try {
            return SamChannel.connect(name);
        } catch (final IpcException e) {
            throw new CsException(String.valueOf(e.getMessage()), CsError.NOT_EXIST);
        }
    }

    private static Sam open(final int intervalMs, final SamPolicy policy, final SamChannel channel) throws CsException {
        final MemorySegment request = request(SamMessages.INITIALISE, SamMessages.INITIALISE_LENGTH);
        Marshal.putInt(request, SamMessages.INTERVAL, intervalMs);
        Marshal.putInt(request, SamMessages.POLICY, policy.number());
        final Sam sam = new Sam(channel, intervalMs, policy);
        final MemorySegment response = sam.exchange(request);
        final CsError error = error(response);
        if (error != CsError.OK) {
            channel.close();
            final boolean isNotDirectChild =
                    error == CsError.ACCESS && ResponseHeader.id(response, 0) == SamMessages.REFUSAL;
            throw new CsException(
                    isNotDirectChild ? "this process was not started directly by its supervisor" : "initialise", error);
        }
        return sam;
    }

    private static MemorySegment request(final int id, final int length) {
        final MemorySegment request = MemorySegment.ofArray(new byte[length]);
        RequestHeader.put(request, 0, id, length);
        return request;
    }

    /** Sends a request and returns the response, or {@code null} if the connection to the supervisor is lost. */
    private @Nullable MemorySegment exchange(final MemorySegment request) {
        // Ignore send errors: a supervisor that rejects this process responds and closes before reading the request.
        channel.send(request);
        return channel.receive();
    }

    private static CsError error(final @Nullable MemorySegment response) {
        if (response == null || response.byteSize() < ResponseHeader.LENGTH) {
            return CsError.LIBRARY;
        }
        return ServiceClient.error(response, 0);
    }

    private MemorySegment call(final String operation, final MemorySegment request, final int responseLength)
            throws CsException {
        final MemorySegment response = exchange(request);
        ServiceClient.check(operation, error(response));
        if (response == null || response.byteSize() < responseLength) {
            throw new CsException(operation, CsError.MESSAGE_ERROR);
        }
        return response;
    }

    private int query(final String operation, final int id) throws CsException {
        return Marshal.getInt(
                call(operation, request(id, RequestHeader.LENGTH), SamMessages.RESULT_RESPONSE_LENGTH),
                SamMessages.RESULT);
    }

    private void checkState(final String operation, final State... states) throws CsException {
        check(operation, List.of(states).contains(state), CsError.BAD_HANDLE);
    }

    private static void check(final String operation, final boolean condition, final CsError error) throws CsException {
        if (!condition) {
            throw new CsException(operation, error);
        }
    }

    /**
     * Registers this instance. With a cmap policy, this also publishes its keys.
     *
     * @return the instance number, which starts at 1 and increases with each restart
     * @throws CsException BAD_HANDLE if already registered or closed; LIBRARY or another error if cmap is unavailable
     */
    public synchronized int register() throws CsException {
        final String operation = "register";
        checkState(operation, State.INITIALISED);
        final int instance = query(operation, SamMessages.REGISTER);
        state = State.REGISTERED;
        return instance;
    }

    /**
     * Starts health checking. With a quorum policy, blocks until the partition is quorate.
     *
     * @throws CsException BAD_HANDLE if not registered or already started; LIBRARY if the engine or the supervisor is
     *     unavailable
     */
    public synchronized void start() throws CsException {
        transition("start", State.REGISTERED, SamMessages.START, State.STARTED);
    }

    /**
     * Stops health checking.
     *
     * @throws CsException BAD_HANDLE if not started; LIBRARY
     */
    public synchronized void stop() throws CsException {
        transition("stop", State.STARTED, SamMessages.STOP, State.REGISTERED);
    }

    private void transition(final String operation, final State from, final int id, final State to) throws CsException {
        checkState(operation, from);
        call(operation, request(id, RequestHeader.LENGTH), ResponseHeader.LENGTH);
        state = to;
        if (health != null) {
            health.setRunning(to == State.STARTED);
        }
    }

    /**
     * Reports to the supervisor that this application is healthy.
     *
     * @throws CsException BAD_HANDLE if not started; LIBRARY
     */
    public void sendHealth() throws CsException {
        final String operation = "health check";
        checkState(operation, State.STARTED);
        check(operation, post(SamMessages.HEALTH), CsError.LIBRARY);
    }

    private boolean post(final int id) {
        return channel.send(request(id, RequestHeader.LENGTH));
    }

    /**
     * Sends health checks from a background thread, four per interval while started. The thread calls the given check
     * once per interval, and stops sending once it returns {@code false} or throws. Calling this again replaces the
     * check.
     *
     * @throws CsException BAD_HANDLE if not registered or already started; INVALID_PARAM if the interval is 0
     */
    public synchronized void onHealthCheck(final BooleanSupplier isHealthy) throws CsException {
        Objects.requireNonNull(isHealthy);
        final String operation = "poll for health check requests";
        checkState(operation, State.REGISTERED);
        check(operation, intervalMs != 0, CsError.INVALID_PARAM);
        if (health == null) {
            health = new SamHealthSender(() -> state == State.STARTED && post(SamMessages.HEALTH), intervalMs);
        }
        health.setHealthCheck(isHealthy);
    }

    /**
     * Sets the signal sent before SIGKILL, for this and later instances. The default is SIGTERM, on which a JVM runs
     * its shutdown hooks and exits.
     *
     * @param signal the signal number; that of SIGKILL disables the warning
     * @throws CsException BAD_HANDLE if closed; INVALID_PARAM if the number is invalid; LIBRARY
     */
    public synchronized void setWarnSignal(final int signal) throws CsException {
        final String operation = "warning signal " + signal;
        check(operation, state != State.FINALISED, CsError.BAD_HANDLE);
        check(operation, signal > 0 && signal <= SIGNAL_MAX, CsError.INVALID_PARAM);
        final MemorySegment request = request(SamMessages.WARN_SIGNAL, SamMessages.WARN_SIGNAL_LENGTH);
        Marshal.putInt(request, SamMessages.SIGNAL, signal);
        call(operation, request, ResponseHeader.LENGTH);
    }

    /**
     * Stores data that this and later instances can {@link #restore}, replacing any stored data. Check the instance
     * number first to avoid overwriting the previous instance's data.
     *
     * @param data up to 16 MiB; an empty array clears the stored data
     * @throws CsException BAD_HANDLE if closed; NO_MEMORY if the data is too long; LIBRARY
     */
    public synchronized void store(final byte[] data) throws CsException {
        final String operation = "store";
        check(operation, state != State.FINALISED, CsError.BAD_HANDLE);
        check(operation, data.length <= SamMessages.DATA_MAX, CsError.NO_MEMORY);
        final MemorySegment request = request(SamMessages.STORE, SamMessages.STORE_DATA + data.length);
        MemorySegment.copy(data, 0, request, ValueLayout.JAVA_BYTE, SamMessages.STORE_DATA, data.length);
        call(operation, request, ResponseHeader.LENGTH);
    }

    /**
     * Returns the size of the stored data in bytes.
     *
     * @throws CsException BAD_HANDLE if closed; LIBRARY
     */
    public synchronized int dataSize() throws CsException {
        final String operation = "data size";
        check(operation, state != State.FINALISED, CsError.BAD_HANDLE);
        return query(operation, SamMessages.DATA_SIZE);
    }

    /**
     * Returns the stored data, or an empty array if there is none.
     *
     * @throws CsException BAD_HANDLE if closed; LIBRARY
     */
    public synchronized byte[] restore() throws CsException {
        final String operation = "restore";
        check(operation, state != State.FINALISED, CsError.BAD_HANDLE);
        return call(operation, request(SamMessages.RESTORE, RequestHeader.LENGTH), SamMessages.RESTORE_DATA)
                .asSlice(SamMessages.RESTORE_DATA)
                .toArray(ValueLayout.JAVA_BYTE);
    }

    /**
     * Marks this application as failed. The supervisor kills it without a warning and exits instead of restarting it.
     * The cmap keys remain, in the failed state. This method may return just before the process is killed.
     *
     * @throws CsException BAD_HANDLE if not registered; INVALID_PARAM if the policy does not report to cmap; LIBRARY
     */
    public synchronized void markFailed() throws CsException {
        final String operation = "mark failed";
        checkState(operation, State.REGISTERED, State.STARTED);
        check(operation, policy.isReported(), CsError.INVALID_PARAM);
        check(operation, post(SamMessages.MARK_FAILED), CsError.LIBRARY);
    }

    /**
     * Stops health checking permanently. The supervisor waits for this process to exit and then exits too. Idempotent.
     */
    @Override
    public synchronized void close() {
        if (state != State.FINALISED) {
            if (state == State.STARTED) {
                exchange(request(SamMessages.STOP, RequestHeader.LENGTH));
            }
            state = State.FINALISED;
            if (health != null) {
                health.close();
            }
            channel.close();
        }
    }
}
