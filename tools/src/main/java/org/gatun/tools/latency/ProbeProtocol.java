package org.gatun.tools.latency;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.gatun.client.CpgListener;
import org.gatun.client.CpgMember;
import org.gatun.client.CpgReason;
import org.gatun.client.CsException;
import org.gatun.ipc.api.CsError;

/**
 * The schedule, limits and messages of one latency probe, without I/O. Not thread-safe.
 *
 * <p>Requests are due at random times (a Poisson process), whether or not earlier ones have arrived. Each names one probe on
 * another node, which replies. A request that cannot be sent is timed from when it was due, so a stall counts as often as
 * it would for an application. Only the sender's clock times a message.
 *
 * <p>The members of the group divide the rate and its limit among them, so the ring's load does not grow with their number.
 * A probe sends from its join on. It starts its warm-up when every node of the ring has a probe, another probe has
 * started, or the wait is over. Probes that were launched seconds apart therefore measure at the same time.
 *
 * <p>A message is {@value #MESSAGE_BYTES} bytes, of which the first five big-endian longs are its type, its flags, the random
 * ids of the sending and the addressed probe, and the number of the request.
 */
final class ProbeProtocol implements CpgListener {
    static final int MESSAGE_BYTES = 64;
    /** The limit on requests and replies per second, of all probes together. */
    static final int MAX_MESSAGE_RATE = 2 * 2 * ProbeSettings.MAX_RATE;
    /** The limit on a probe's undelivered messages, and on a burst. It keeps the engine's send queue free for others. */
    static final int WINDOW = 64;
    /** How long messages may still arrive after the last request was due. */
    static final long DRAIN_NS = TimeUnit.SECONDS.toNanos(10);

    /** The probe's own timer may be this late without counting as latency. Also the delay before a send is retried. */
    private static final long TIMER_SLACK_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);
    /** The time of an event that has not happened. Adding a duration to it does not overflow. */
    private static final long NEVER = Long.MAX_VALUE / 2;

    private static final int MAX_QUEUED_REPLIES = 4096;
    private static final ValueLayout.OfLong FIELD = ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);
    private static final int TYPE = 0;
    private static final int FLAGS = 8;
    private static final int SENDER = 16;
    private static final int ADDRESSEE = 24;
    private static final int NUMBER = 32;
    /** "GatunRq1" in ASCII. */
    private static final long REQUEST = 0x476174756e527131L;
    /** "GatunRp1" in ASCII. */
    private static final long REPLY = 0x476174756e527031L;

    private static final long FLAG_STARTED = 1;
    private static final long FLAG_GATUN = 2;

    /** Multicasts a message without blocking, as {@link org.gatun.client.Cpg#multicast} does. */
    interface Sender {
        CsError send(MemorySegment message);
    }

    /** A probe on another node. */
    private record Peer(int nodeId, int pid, long id, long sinceNs) {}

    private record Reply(long addressee, long number) {}

    /** A request that has not been delivered, or not been answered. */
    private static final class Request {
        long number;
        /** The time of the send, but no later than the timer's slack after the request was due. */
        long startNs;

        boolean isMeasured;
        boolean isDelivered;
        /** The probe whose reply is outstanding, or {@code null}. */
        Peer replier;
    }

    private final ProbeSettings settings;
    private final boolean isGatun;
    private final LongSupplier clock;
    private final long originNs;
    private final RandomGenerator random;
    private final Runnable onStart;
    private final long id;
    private final MemorySegment buffer = Arena.ofAuto().allocate(MESSAGE_BYTES);
    private final List<Peer> peers = new ArrayList<>();
    private final Map<Long, Request> pending = new HashMap<>();
    private final Queue<Request> unsentRequests = new ArrayDeque<>();
    private final Queue<Reply> unsentReplies = new ArrayDeque<>();
    private final LatencySamples own = new LatencySamples();
    private final Map<Integer, LatencyResult.Peer> results = new HashMap<>();
    private int localNodeId;
    private int groupSize;
    private int ringSize;
    private int ringChanges;
    private boolean hasPeerStarted;
    private long requests;
    private long lateRequests;
    private int undelivered;
    private long nextDueNs = NEVER;
    private long measureFromNs = NEVER;
    private long measureUntilNs = NEVER;
    /** The earliest time at which the rate limit allows the next message. */
    private long sendAllowedNs = -NEVER;

    private long lastDeliveryNs;

    /** Creates a probe on a clock in nanoseconds; see {@link LatencyProbe#measure} for the other arguments. */
    ProbeProtocol(
            final ProbeSettings settings,
            final boolean isGatun,
            final LongSupplier clock,
            final RandomGenerator random,
            final Runnable onStart) {
        this.settings = settings;
        this.isGatun = isGatun;
        this.clock = clock;
        this.random = random;
        this.onStart = onStart;
        originNs = clock.getAsLong();
        id = random.nextLong(1, Long.MAX_VALUE);
    }

    void setLocalNodeId(final int nodeId) {
        localNodeId = nodeId;
    }

    private long now() {
        return clock.getAsLong() - originNs;
    }

    private boolean hasStarted() {
        return measureFromNs != NEVER;
    }

    /**
     * Sends what is due and within the limits.
     *
     * @return the nanoseconds after which to call it again, unless an event comes first
     * @throws CsException if a send fails with an error other than TRY_AGAIN
     */
    long doWork(final Sender sender) throws CsException {
        final long nowNs = now();
        if (!hasStarted()
                && groupSize > 0
                && (hasPeerStarted
                        || peers.size() + 1 == ringSize
                        || nowNs >= settings.maxWait().toNanos())) {
            measureFromNs = nowNs + settings.warmUp().toNanos();
            measureUntilNs = measureFromNs + settings.duration().toNanos();
            onStart.run();
        }
        while (nextDueNs <= nowNs && nextDueNs < measureUntilNs) {
            if (!settings.isOneAtATime()) {
                schedule(nextDueNs);
            } else if (pending.isEmpty()) {
                schedule(nowNs);
            }
            nextDueNs += (long) (random.nextExponential() * SECOND_NS * groupSize / settings.rate());
        }
        while (hasUnsent() && undelivered < WINDOW && sendAllowedNs <= nowNs && sendNext(sender)) {
            final long intervalNs = SECOND_NS * groupSize / MAX_MESSAGE_RATE;
            sendAllowedNs = Math.max(sendAllowedNs, nowNs - (WINDOW - 1) * intervalNs) + intervalNs;
            undelivered++;
        }
        final long nextNs = nowNs < measureUntilNs ? Math.min(nextDueNs, measureUntilNs) : NEVER;
        return Math.clamp(nextNs - now(), 0, hasUnsent() ? TIMER_SLACK_NS : SECOND_NS / 10);
    }

    private boolean hasUnsent() {
        return !unsentReplies.isEmpty() || !unsentRequests.isEmpty();
    }

    private void schedule(final long dueNs) {
        final Request request = new Request();
        request.number = requests++;
        request.startNs = dueNs + TIMER_SLACK_NS;
        request.isMeasured = dueNs >= measureFromNs;
        if (!peers.isEmpty()) {
            final Peer peer = peers.get((int) (request.number % peers.size()));
            // A probe that joins late would distort the others' round trips with its own warm-up.
            if (!request.isMeasured || dueNs - peer.sinceNs >= settings.warmUp().toNanos()) {
                request.replier = peer;
            }
        }
        pending.put(request.number, request);
        unsentRequests.add(request);
    }

    /** Sends the oldest reply, or else the oldest request. Returns false under backpressure. */
    private boolean sendNext(final Sender sender) throws CsException {
        final Reply reply = unsentReplies.peek();
        if (reply != null) {
            final boolean isSent = send(sender, REPLY, reply.addressee, reply.number);
            if (isSent) {
                unsentReplies.remove();
            }
            return isSent;
        }
        final Request request = unsentRequests.element();
        final long nowNs = now();
        if (!send(sender, REQUEST, request.replier == null ? 0 : request.replier.id, request.number)) {
            return false;
        }
        lateRequests += request.isMeasured && nowNs > request.startNs ? 1 : 0;
        request.startNs = Math.min(request.startNs, nowNs);
        unsentRequests.remove();
        return true;
    }

    private boolean send(final Sender sender, final long type, final long addressee, final long number)
            throws CsException {
        buffer.set(FIELD, TYPE, type);
        buffer.set(FIELD, FLAGS, (hasStarted() ? FLAG_STARTED : 0) | (isGatun ? FLAG_GATUN : 0));
        buffer.set(FIELD, SENDER, id);
        buffer.set(FIELD, ADDRESSEE, addressee);
        buffer.set(FIELD, NUMBER, number);
        final CsError error = sender.send(buffer);
        if (error != CsError.OK && error != CsError.TRY_AGAIN) {
            throw new CsException("send probe message", error);
        }
        return error == CsError.OK;
    }

    @Override
    public void deliver(
            final int nodeId, final int pid, final MemorySegment message, final long offset, final int length) {
        final long nowNs = now();
        final long type = length == MESSAGE_BYTES ? message.get(FIELD, offset + TYPE) : 0;
        if (type != REQUEST && type != REPLY) {
            return;
        }
        lastDeliveryNs = nowNs;
        final long senderId = message.get(FIELD, offset + SENDER);
        final long number = message.get(FIELD, offset + NUMBER);
        if (nodeId == localNodeId) {
            if (senderId == id) {
                undelivered--;
                onOwnMessage(type == REQUEST ? pending.get(number) : null, nowNs);
            }
        } else {
            onPeerMessage(nodeId, pid, senderId, message.get(FIELD, offset + FLAGS), nowNs);
            if (message.get(FIELD, offset + ADDRESSEE) != id) {
                return;
            }
            if (type == REPLY) {
                onReply(pending.get(number), senderId, nowNs);
            } else if (unsentReplies.size() < MAX_QUEUED_REPLIES) {
                unsentReplies.add(new Reply(senderId, number));
            }
        }
    }

    private void onOwnMessage(final Request request, final long nowNs) {
        if (request != null && !request.isDelivered) {
            request.isDelivered = true;
            record(own, request, nowNs, /* isMissing= */ false);
        }
    }

    private void onReply(final Request request, final long senderId, final long nowNs) {
        if (request != null && request.replier != null && request.replier.id == senderId) {
            final LatencySamples roundTrips = roundTrips(request.replier);
            request.replier = null;
            record(roundTrips, request, nowNs, /* isMissing= */ false);
        }
    }

    /** Adopts the first probe that is heard from each node as a peer. */
    private void onPeerMessage(
            final int nodeId, final int pid, final long senderId, final long flags, final long nowNs) {
        hasPeerStarted |= (flags & FLAG_STARTED) != 0;
        for (int i = 0; i < peers.size(); i++) {
            if (peers.get(i).nodeId == nodeId) {
                return;
            }
        }
        peers.add(new Peer(nodeId, pid, senderId, nowNs));
        results.computeIfAbsent(
                nodeId, _ -> new LatencyResult.Peer(new LatencySamples(), (flags & FLAG_GATUN) != 0, Optional.empty()));
    }

    private LatencySamples roundTrips(final Peer peer) {
        return results.get(peer.nodeId).roundTrips();
    }

    private void record(
            final LatencySamples samples, final Request request, final long nowNs, final boolean isMissing) {
        if (request.isMeasured) {
            samples.record(nowNs - request.startNs, isMissing);
        }
        if (isDone(request)) {
            pending.remove(request.number);
        }
    }

    private static boolean isDone(final Request request) {
        return request.isDelivered && request.replier == null;
    }

    @Override
    public void configurationChange(
            final List<CpgMember> members, final List<CpgMember> left, final List<CpgMember> joined) {
        final long nowNs = now();
        if (groupSize == 0) {
            nextDueNs = nowNs;
        }
        groupSize = Math.max(1, members.size());
        for (final CpgMember member : left) {
            peers.stream()
                    .filter(peer -> peer.nodeId == member.nodeId() && peer.pid == member.pid())
                    .findFirst()
                    .ifPresent(peer -> remove(peer, member.reason(), nowNs));
        }
    }

    private void remove(final Peer peer, final CpgReason reason, final long nowNs) {
        peers.remove(peer);
        final boolean hasFailed = reason == CpgReason.NODE_DOWN;
        final double medianNs = roundTrips(peer).percentileMs(50) * TimeUnit.MILLISECONDS.toNanos(1);
        for (final Request request : pending.values()) {
            if (peer.equals(request.replier)) {
                // A probe that exits owes no reply, but omitting the requests that are already slow would hide a stall.
                if (request.isMeasured && (hasFailed || nowNs - request.startNs > medianNs)) {
                    roundTrips(peer).record(nowNs - request.startNs, hasFailed);
                }
                request.replier = null;
            }
        }
        pending.values().removeIf(ProbeProtocol::isDone);
        if (nowNs < measureFromNs) {
            results.remove(peer.nodeId);
        } else if (hasFailed || nowNs < measureUntilNs - SECOND_NS) {
            // Probes that started together finish a moment apart. A dead node may be excluded only after the end.
            final Optional<Duration> after = Optional.of(Duration.ofNanos(nowNs - measureFromNs));
            results.compute(peer.nodeId, (_, was) -> new LatencyResult.Peer(was.roundTrips(), was.isGatun(), after));
        }
    }

    @Override
    public void totemConfigurationChange(final int ringNodeId, final long ringSequence, final int[] nodeIds) {
        // The first notification only reports the existing ring.
        ringChanges += ringSize > 0 && hasStarted() ? 1 : 0;
        ringSize = nodeIds.length;
    }

    boolean isFinished() {
        final long nowNs = now();
        return (nextDueNs >= measureUntilNs && nowNs >= measureUntilNs && pending.isEmpty() && !hasUnsent())
                || nowNs >= measureUntilNs + DRAIN_NS
                || hasTimedOut(nowNs);
    }

    private boolean hasTimedOut(final long nowNs) {
        return nowNs - lastDeliveryNs >= settings.stallTimeout().toNanos();
    }

    /** Counts the messages that are still missing with the time that they have taken so far, and returns the result. */
    LatencyResult finish() {
        final long nowNs = now();
        for (final Request request : pending.values()) {
            if (!request.isDelivered) {
                record(own, request, nowNs, /* isMissing= */ true);
            }
            if (request.replier != null) {
                record(roundTrips(request.replier), request, nowNs, /* isMissing= */ true);
            }
        }
        return new LatencyResult(own, results, ringChanges, lateRequests, own.missing() > 0 || hasTimedOut(nowNs));
    }
}
