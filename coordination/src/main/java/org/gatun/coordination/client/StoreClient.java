package org.gatun.coordination.client;

import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.gatun.GatunException;
import org.gatun.Member;
import org.gatun.StateLostException;
import org.gatun.coordination.client.PendingCalls.Pending;
import org.gatun.coordination.runtime.Scheduler;
import org.gatun.coordination.runtime.StoreLog;
import org.gatun.coordination.wire.Call;
import org.gatun.coordination.wire.Channel;
import org.gatun.coordination.wire.Message;
import org.gatun.coordination.wire.Position;
import org.gatun.coordination.wire.Reply;
import org.gatun.coordination.wire.Request;
import org.gatun.coordination.wire.Request.Kind;
import org.gatun.coordination.wire.Request.Op;
import org.gatun.coordination.wire.ReservedKeys;
import org.gatun.coordination.wire.Response;
import org.gatun.coordination.wire.Wire;
import org.gatun.ipc.api.CsError;
import org.gatun.spi.FullHeap;
import org.gatun.spi.Mailbox;
import org.jspecify.annotations.Nullable;

/**
 * Sends the calls of a store to one server at a time, and repeats them when it changes the server. Thread-safe: its
 * monitor guards the fields that are not final, and no dependent action of a caller runs while it is held.
 *
 * <p>The application may {@linkplain FullHeap fill the heap} at any time, so any step may throw an error. That only marks the client as damaged. It
 * then neither sends nor receives until the next tick has {@linkplain #repair repaired} it, as after a gap.
 */
@SuppressWarnings("FutureReturnValueIgnored") // The dependent actions do not throw.
public final class StoreClient implements Mailbox.Listener, Channel.Owner {
    /** How often a client without calls refreshes its position, which the servers' reply cache needs. */
    private static final long IDLE_PING_NS = TimeUnit.MINUTES.toNanos(1);
    /** The stall bounds for which closing waits. That allows for one change of the server. */
    private static final int CLOSE_STALL_BOUNDS = 2;

    public final String name;
    public final JobThreads jobs;
    public final Scheduler scheduler = new Scheduler("gatun-store", this::onFailure);
    /** The sessions that are open, or whose holders may still be stopping. Its monitor guards {@link #lockSession}. */
    public final Set<SessionLease> sessions = ConcurrentHashMap.newKeySet();
    /** Makes the keys of sessions and locks unique. */
    public final AtomicLong sequence = new AtomicLong();
    /** The number of restores in progress. Their uploads need the client to keep its server. */
    public final AtomicInteger restoresInProgress = new AtomicInteger();

    public final UntakenPages untakenPages = new UntakenPages();

    private final PendingCalls calls = new PendingCalls();
    private final Object closing = new Object();

    private volatile @Nullable Mailbox mailbox;
    private volatile @Nullable GatunException closeReason;
    /** What has interrupted a step since the last repair, or {@code null}. */
    private volatile @Nullable Throwable damage;

    private volatile boolean isShuttingDown;

    private @Nullable ServerSelector selector;
    private @Nullable Channel channel;
    private @Nullable SessionLease lockSession;
    private @Nullable Pending ping;
    private long pingedNs = System.nanoTime();
    private long lastChannelId;
    private boolean isCutOff;
    private Position seen = Position.UNKNOWN;

    public StoreClient(final String name) {
        this.name = name;
        jobs = new JobThreads("store " + name);
    }

    private Mailbox mailbox() {
        return Objects.requireNonNull(mailbox);
    }

    private ServerSelector selector() {
        return Objects.requireNonNull(selector);
    }

    public synchronized <T> T withSelector(final Function<ServerSelector, T> action) {
        return action.apply(selector());
    }

    public Member self() {
        final Member address = mailbox().self();
        return new Member(address.nodeId(), mailbox().pid(), address.incarnation());
    }

    /** Returns the session that all locks of this client share. */
    public SessionLease lockSession() {
        synchronized (sessions) {
            if (lockSession == null || !lockSession.isOpen()) {
                lockSession = new SessionLease(this);
            }
            return lockSession;
        }
    }

    /** Begins a call without blocking. The writes of this client take effect in the order of these calls. */
    public Pending call(final Request request) {
        return call(request, done -> {});
    }

    /** Begins a call, with an idempotent action that runs at least once after its completion, and must not block. */
    public Pending call(final Request request, final Consumer<Pending> followUp) {
        final Pending call;
        final GatunException refusal;
        synchronized (this) {
            call = calls.create(request, followUp);
            call.whenComplete((reply, failure) -> settle(call));
            refusal = request.op() == Op.RELEASE ? null : closeReason;
            if (refusal == null) {
                send(call);
            }
        }
        if (refusal != null) {
            call.completeExceptionally(refusal);
        }
        return call;
    }

    private void send(final Pending call) {
        try {
            calls.add(call);
            if (call.request.isPrompt()) {
                selector().expectReply();
            }
            flush();
        } catch (final Error e) {
            damage = e;
            throw e;
        }
    }

    private void settle(final Pending call) {
        try {
            call.followUp.accept(call);
            forget(call);
        } catch (final Error e) { // The future would hide it.
            damage = e;
        }
    }

    private synchronized void forget(final Pending call) {
        calls.remove(call);
        flush();
    }

    private void flush() {
        if (channel != null) {
            channel.flush();
        }
    }

    @Override
    public byte @Nullable [] nextMessage() {
        final Call call = damage != null ? null : calls.poll(mailbox().self().incarnation(), seen);
        return call == null ? null : Wire.encode(call, Call::write);
    }

    /** Withdraws a call, and returns whether a server may have received it. */
    boolean withdraw(final Pending call) {
        call.cancel(false);
        synchronized (this) {
            forget(call);
            return call.wasSent;
        }
    }

    /**
     * Deletes the key of a lock or a session, however many attempts it takes. The future reports only the first.
     *
     * @param onEnd runs after the last attempt
     */
    CompletableFuture<Reply> remove(final String key, final Runnable onEnd) {
        return call(new Request(Op.DELETE, key, Request.ANY), call -> {
            // A recovery deletes all such keys.
            if (call.state() == Future.State.FAILED
                    && !isClosed()
                    && !(call.exceptionNow() instanceof StateLostException)) {
                scheduler.runAfter(Scheduler.TICK_NS, () -> remove(key, onEnd));
            } else {
                onEnd.run();
            }
        });
    }

    @Override
    public synchronized void onOpen(final Mailbox opened) {
        mailbox = opened;
        selector = new ServerSelector(opened);
        scheduler.repeat(Scheduler.TICK_NS, this::onTick);
    }

    @Override
    public synchronized void onChange(final List<Member> joined, final List<Member> left) {
        selector().forget(left::contains);
        if (channel != null && left.contains(channel.peer)) {
            closeChannel();
        } else if (channel != null && !calls.isEmpty()) {
            // It reveals a frame that a change of the ring has lost.
            ping();
        }
        selector().onServersJoined(joined);
    }

    @Override
    public synchronized void onDisconnect() {
        selector().forget(server -> true);
        closeChannel();
    }

    private void closeChannel() {
        final Channel last = channel;
        if (last != null) {
            channel = null;
            last.close();
            selector().onChannelClosed();
        }
    }

    private void onTick() {
        final Throwable cause = damage;
        if (cause != null) {
            repair(cause);
        }
        checkServer();
    }

    /**
     * Drops the channel, and completes what an error has interrupted. Another error makes the next tick repeat this.
     * A read that meets a full heap twice fails, because its caller may be the one that holds the heap.
     */
    private void repair(final Throwable cause) {
        final List<Pending> all;
        synchronized (this) {
            closeChannel();
            // An error may have left the selector with a server but no channel.
            selector().onChannelClosed();
            all = calls.all();
            damage = null;
        }
        for (final Pending call : all) {
            if (call.isDone()) {
                // This changes no result, but wakes the threads that the completion has missed.
                call.complete(Reply.OTHER_STATE);
                settle(call);
            } else if (call.request.kind() == Kind.READ && ++call.repairs > 1) {
                call.completeExceptionally(cause);
            }
        }
        sessions.forEach(SessionLease::repair);
        StoreLog.log(Level.WARNING, name, "the heap was full, so this client repeats its pending calls");
    }

    private synchronized void checkServer() {
        selector().onTick();
        if (System.nanoTime() - pingedNs
                >= (calls.isEmpty() ? IDLE_PING_NS : selector().stallBoundNs())) {
            ping();
        }
        final boolean wasCutOff = isCutOff;
        isCutOff = selector().isCutOff();
        if (isCutOff != wasCutOff) {
            StoreLog.log(
                    isCutOff ? Level.WARNING : Level.INFO,
                    name,
                    isCutOff ? "calls are blocked: " + describeDelay() : "a server responds again");
        }
    }

    /** Tests the server, which a call that waits for a change does not. */
    private void ping() {
        if (ping == null || ping.isDone()) {
            pingedNs = System.nanoTime();
            ping = call(Request.PING);
        }
    }

    public synchronized boolean isCutOff() {
        return isCutOff && selector().isCutOff();
    }

    public synchronized String describeDelay() {
        return selector().describeDelay(name);
    }

    @Override
    public void onMessage(final Member from, final ByteBuffer bytes) {
        receive(from, bytes).forEach(Runnable::run);
    }

    @Override
    public void onFullHeap(final Error error) {
        damage = error;
    }

    /** Returns the completions that must run without the monitor. */
    private synchronized List<Runnable> receive(final Member from, final ByteBuffer bytes) {
        final List<Runnable> completions = new ArrayList<>();
        switch (damage != null ? null : Message.decode(bytes)) {
            case Message.Report report -> selector().onReport(from, report);
            case Message.Offer offer -> {
                if (observe(offer.position(), completions)) {
                    onOffer(from, offer);
                }
            }
            case Message.Frame frame when isCurrent(from, frame.channel()) -> onFrame(frame, completions);
            case Message.Reset(long id) when isCurrent(from, id) -> closeChannel();
            case Message.OtherVersion other -> {
                if (selector().onOtherVersion(from)) {
                    final String problem = "store " + name + ": " + other.describe("its servers", "this client");
                    completions.add(() -> fail(new GatunException(problem, CsError.NOT_SUPPORTED)));
                }
            }
            case null, default -> {}
        }
        return completions;
    }

    private boolean isCurrent(final Member server, final long id) {
        return channel != null && channel.id == id && channel.peer.equals(server);
    }

    /** Returns false, and fails this client, if a server has another state than the one that it has seen. */
    private boolean observe(final Position position, final List<Runnable> completions) {
        if (seen.conflictsWith(position)) {
            completions.add(() -> fail(Reply.OTHER_STATE.exception()));
            return false;
        }
        seen = position.index() > seen.index() ? position : seen;
        return true;
    }

    private void onOffer(final Member server, final Message.Offer offer) {
        if ((channel == null || restoresInProgress.get() == 0) && selector().onOffer(server, offer)) {
            if (channel != null) {
                channel.close();
            }
            channel = new Channel(mailbox(), scheduler, this, server, ++lastChannelId);
            calls.resend();
            ping();
            flush();
        }
    }

    private void onFrame(final Message.Frame frame, final List<Runnable> completions) {
        final Response response;
        try {
            response = Objects.requireNonNull(channel).receive(frame, Response::read);
        } catch (final UncheckedIOException e) {
            closeChannel();
            return;
        }
        final boolean completesOldest = response != null && calls.isOldestPrompt(response.number());
        if (response != null && observe(response.position(), completions)) {
            addCompletions(calls.onResponse(response), response.reply(), completions);
        }
        selector().onFrame();
        if (frame.bytes().length > 0) {
            selector().onData(calls.hasPromptCalls(), completesOldest);
        }
        flush();
    }

    private void addCompletions(final @Nullable Pending call, final Reply reply, final List<Runnable> completions) {
        if (reply.isLoss() && seen.state() != 0) {
            final List<Pending> waits = calls.all().stream()
                    .filter(other -> other.request.kind() == Kind.WAIT)
                    .toList();
            completions.add(() -> end(waits, reply.exception()));
        }
        if (call != null) {
            completions.add(
                    reply.isSuccess()
                            ? () -> call.complete(reply)
                            : () -> call.completeExceptionally(reply.exception()));
        }
    }

    private void end(final List<Pending> failed, final GatunException reason) {
        List.copyOf(sessions).forEach(session -> session.end(reason));
        // The last first, or the window would admit writes that are about to fail.
        failed.reversed().forEach(call -> call.completeExceptionally(reason));
    }

    public boolean isClosed() {
        return closeReason != null;
    }

    /** Ends all sessions and calls, and returns false if that has happened before. */
    private boolean stop(final GatunException reason) {
        final List<Pending> failed;
        synchronized (this) {
            if (closeReason != null) {
                return false;
            }
            closeReason = reason;
            failed = calls.all();
        }
        end(failed, reason);
        return true;
    }

    @Override
    public void onFailure(final Throwable failure) {
        if (FullHeap.isCauseOf(failure)) {
            damage = failure;
        } else {
            fail(Reply.unwrap(failure));
        }
    }

    private void fail(final GatunException reason) {
        if (stop(reason)) {
            StoreLog.log(Level.ERROR, name, "this client has stopped: " + Reply.descriptionOf(reason));
            leave();
        }
    }

    /** Returns whether the client closes because the JVM is about to halt. */
    public boolean isShuttingDown() {
        return isShuttingDown;
    }

    @Override
    public void onShutdown() {
        isShuttingDown = true;
        onClose();
    }

    /** Stops the jobs, and then releases the locks. If a job does not stop, they pass on only after their lease. */
    @Override
    public void onClose() {
        final boolean haveJobsStopped = jobs.close();
        final boolean isInterrupted = Thread.interrupted();
        synchronized (closing) {
            final List<SessionLease> ending = List.copyOf(sessions);
            final long stoppedNs = System.nanoTime();
            if (stop(new GatunException("store " + name + " is closed", CsError.BAD_HANDLE))) {
                // The application has not asked for a shutdown, so its other holders may still be at work.
                final boolean haveAllStopped = haveJobsStopped
                        && (!isShuttingDown || ending.stream().allMatch(session -> session.awaitHolders(stoppedNs)));
                if (haveAllStopped && sequence.get() > 0 && mailbox().isConnected()) {
                    awaitQuietly(
                            call(new Request(Op.RELEASE, ReservedKeys.sessionsOf(self().incarnation()), 0)),
                            CLOSE_STALL_BOUNDS * withSelector(ServerSelector::stallBoundNs));
                }
                leave();
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void leave() {
        scheduler.close();
        Optional.ofNullable(mailbox).ifPresent(Mailbox::close);
    }

    /** Waits for a future, and ignores its outcome. An interrupt ends the wait, and stays set. */
    public static void awaitQuietly(final CompletableFuture<?> future, final long timeoutNs) {
        try {
            future.get(timeoutNs, TimeUnit.NANOSECONDS);
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (final TimeoutException | ExecutionException e) {
            // The caller has given up what it waits for, and has no use for a failure.
        }
    }
}
