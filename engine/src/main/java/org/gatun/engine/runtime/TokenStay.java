package org.gatun.engine.runtime;

import java.lang.foreign.MemorySegment;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.LongToIntFunction;
import org.gatun.engine.totem.IdConflict;
import org.gatun.engine.totem.TokenHolder;
import org.gatun.engine.totem.TotemInput;
import org.gatun.engine.totem.srp.SingleRing;

/**
 * How long the token stays at this node for its clients, and when these wake the thread. All times follow from what a
 * rotation takes.
 *
 * <ul>
 * <li><b>Answers.</b> The token often comes with the very message that is asked about, and an answer that misses it
 * waits for another. So it stays when a client that tends to answer has just been told something.
 * <li><b>Going on.</b> The same when a client hears that its own message was delivered, and has the next.
 * <li><b>Streams.</b> While the token travels, clients that ask much wake nobody: a message cannot leave before it
 * comes, and a client is not pushed off its processor by each of its own requests. All are taken when it does. Then it
 * stays for a moment to take more: with few messages a visit, all nodes would spend their time on passing it.
 * </ul>
 *
 * <p>What clients do shows in the messages that they send from one visit to the next, and by trying. Stands between a
 * transport and the ring, on the thread that serves the clients, too. That thread counts; others may read slightly old
 * values.
 */
final class TokenStay implements TotemInput {
    /** A rotation may have become longer by this share since the last. */
    private static final int GROWTH = 8;
    /**
     * Rotations that token or clients may wait: without that, what it just misses goes with the next, and others wait
     * no longer for theirs.
     */
    private static final int ROTATIONS = 4;
    /** More events since the last token than this are a stream: nobody waits for the answers to it. */
    private static final int FEW = 2;
    /** Messages from visit to visit that are much: requests come at the token's pace then. */
    private static final int MANY = 3;
    /** Visits for which that is kept. */
    private static final int KEPT = 256;
    /**
     * Visits with messages after which the token's pace is tried for some: a client that is pushed off its processor
     * cannot ask much. Seldom enough not to show in the 99th percentile.
     */
    private static final int TRIED_AFTER = 2048;
    private static final int TRIED = 8;
    /** Messages from visit to visit that make a stream, and those that are worth a visit. */
    private static final int STREAM = 8;
    private static final int STREAM_ENOUGH = 48;
    private static final int NANOS_PER_US = 1000;

    private final boolean allowed;
    private final TokenHolder ring;
    private final LongToIntFunction serveClients;
    private final LongSupplier queued;
    private final LongSupplier events;
    private final IntSupplier tokenTimeoutMs;
    private final LongSupplier clock;
    private long queuedSeen;
    private long eventsSeen;
    private long lastTokenNs;
    /** 0 = not known yet. */
    private long rotationNs;
    /** That clients answer to what others say, and that they go on when their own message is delivered. */
    private final Habit answering = new Habit();
    private final Habit goingOn = new Habit();
    private int paced;
    private int unpaced;
    private boolean visiting;
    private long stays;
    private long staysInVain;
    private long stayedNs;

    /** What clients tend to do, as far as it shows. */
    private static final class Habit {
        /** How often it was so, less how often it was not: while there is any, the token waits. */
        private static final int TRUST_MAX = 8;
        private static final int TRUST_FOR_ANSWER = 2;
        /**
         * Tokens that could have waited after which one does, without any trust: twice as many after each that waited
         * in vain.
         */
        private static final int TRIED_AFTER_MIN = 4;
        private static final int TRIED_AFTER_MAX = 256;

        private int trust;
        private int untried;
        private int triedAfter = TRIED_AFTER_MIN;

        /** Whether it is worth a try. To be asked once for each occasion. */
        boolean isLikely() {
            if (trust > 0 || untried == 0) {
                return true;
            }
            untried--;
            return false;
        }

        void shown(final boolean wasSo) {
            if (wasSo) {
                trust = Math.min(TRUST_MAX, trust + TRUST_FOR_ANSWER);
                triedAfter = TRIED_AFTER_MIN;
            } else {
                trust = Math.max(0, trust - 1);
                untried = triedAfter;
                triedAfter = Math.min(TRIED_AFTER_MAX, 2 * triedAfter);
            }
        }
    }

    /**
     * @param allowed whether the token ever stays
     * @param ring gets all frames and reports
     * @param serveClients waits up to so many nanoseconds for clients that ask, and serves them
     * @param queued messages that were queued for the ring so far: nothing else that clients ask needs the token
     * @param events to all clients so far
     * @param tokenTimeoutMs after which the ring is lost
     * @param clock in nanoseconds, that of the frames
     */
    TokenStay(final boolean allowed, final TokenHolder ring, final LongToIntFunction serveClients,
        final LongSupplier queued, final LongSupplier events, final IntSupplier tokenTimeoutMs,
        final LongSupplier clock) {
        this.allowed = allowed;
        this.ring = ring;
        this.serveClients = serveClients;
        this.queued = queued;
        this.events = events;
        this.tokenTimeoutMs = tokenTimeoutMs;
        this.clock = clock;
    }

    @Override
    public void onFrame(final MemorySegment segment, final long offset, final int length, final long nowNs) {
        // A visit takes in what has come before the token, and a token is nothing that may.
        if (!allowed || visiting || !SingleRing.isToken(segment, offset, length)) {
            ring.onFrame(segment, offset, length, nowNs);
            return;
        }
        visiting = true;
        try {
            visit(segment, offset, length);
        } finally {
            visiting = false;
        }
    }

    @Override
    public int originatorOf(final MemorySegment segment, final long offset, final int length) {
        return ring.originatorOf(segment, offset, length);
    }

    @Override
    public void onIdConflict(final IdConflict kind, final int nodeId) {
        ring.onIdConflict(kind, nodeId);
    }

    @Override
    public void onDuplicate(final int nodeId, final long nowNs) {
        ring.onDuplicate(nodeId, nowNs);
    }

    @Override
    public boolean isHealthyMember(final int nodeId) {
        return ring.isHealthyMember(nodeId);
    }

    private void visit(final MemorySegment segment, final long offset, final int length) {
        // Not the time of the frames, which all that were ready at once share.
        final long arrivedNs = clock.getAsLong();
        final long asked = queued.getAsLong() - queuedSeen;
        pace(asked);
        if (asked >= STREAM && asked < STREAM_ENOUGH) {
            takeMore();
        } else {
            awaitAnswer();
        }
        final long visitNs = clock.getAsLong();
        queuedSeen = queued.getAsLong();
        eventsSeen = events.getAsLong();
        ring.keepToken(goingOn.isLikely());
        ring.onFrame(segment, offset, length, visitNs);
        // It may have been one that the ring had already.
        ring.keepToken(false);
        if (ring.lastTokenNs() == visitNs) {
            measure(arrivedNs - lastTokenNs);
            lastTokenNs = visitNs;
        }
        goOnWithClients();
    }

    /** The shortest of late, without an own wait. Longer ones than the token may ever wait are rests of the ring. */
    private void measure(final long sinceNs) {
        if (sinceNs < longestNs()) {
            rotationNs = rotationNs == 0 ? sinceNs : Math.min(sinceNs, rotationNs + rotationNs / GROWTH + 1);
        }
    }

    private void pace(final long asked) {
        if (asked >= MANY) {
            paced = KEPT;
        } else if (paced > 0) {
            paced--;
        } else if (asked > 0 && ++unpaced >= TRIED_AFTER) {
            unpaced = 0;
            paced = TRIED;
        }
    }

    /** For how long requests need to wake nobody, as they go with the token that is on its way; 0 = they shall. */
    long requestsRestNs(final long nowNs) {
        return paced > 0 && ring.expectsToken(nowNs, patienceNs()) ? patienceNs() : 0;
    }

    private long patienceNs() {
        return Math.min(ROTATIONS * rotationNs, longestNs());
    }

    /**
     * Sleeps, so that the requests of a stream wake nobody. Half of what a rotation takes for each node: when all do
     * so, it becomes twice as long as without, and no longer from time to time.
     */
    private void takeMore() {
        final long askedBefore = queued.getAsLong();
        final long beganNs = clock.getAsLong();
        LockSupport.parkNanos(rotationNs / (2L * ring.memberCount()));
        serveClients.applyAsInt(0);
        stayed(beganNs, queued.getAsLong() != askedBefore);
    }

    private void stayed(final long sinceNs, final boolean paid) {
        stays++;
        staysInVain += paid ? 0 : 1;
        stayedNs += clock.getAsLong() - sinceNs;
    }

    /** A thousandth of the time after which the ring is lost: each node may wait so long. */
    private long longestNs() {
        return tokenTimeoutMs.getAsInt() * 1000L;
    }

    private void awaitAnswer() {
        final long told = events.getAsLong() - eventsSeen;
        if (told == 0 || told > FEW || isAnswered()) {
            return;
        }
        serveClients.applyAsInt(0);
        if (!isAnswered() && answering.isLikely()) {
            final long beganNs = clock.getAsLong();
            serveClients(beganNs + patienceNs());
            answering.shown(isAnswered());
            stayed(beganNs, isAnswered());
        }
    }

    private void serveClients(final long deadlineNs) {
        for (long left = deadlineNs - clock.getAsLong(); left > 0 && !isAnswered();
            left = deadlineNs - clock.getAsLong()) {
            serveClients.applyAsInt(left);
        }
    }

    /** As long as the ring keeps the token for them. */
    private void goOnWithClients() {
        final long deadlineNs = lastTokenNs + patienceNs();
        while (ring.hasToken()) {
            final long beganNs = clock.getAsLong();
            serveClients(deadlineNs);
            final boolean goesOn = isAnswered();
            goingOn.shown(goesOn);
            stayed(beganNs, goesOn);
            lastTokenNs = clock.getAsLong();
            queuedSeen = queued.getAsLong();
            eventsSeen = events.getAsLong();
            ring.passToken(goesOn && lastTokenNs - deadlineNs < 0, lastTokenNs);
        }
    }

    private boolean isAnswered() {
        return queued.getAsLong() != queuedSeen;
    }

    /** How often the token stayed for clients. */
    long stays() {
        return stays;
    }

    /** How often these then had nothing to send. */
    long staysInVain() {
        return staysInVain;
    }

    /** For how long it stayed in all. */
    long stayedUs() {
        return stayedNs / NANOS_PER_US;
    }

    void clear() {
        stays = 0;
        staysInVain = 0;
        stayedNs = 0;
    }

    @Override
    public void onInterfaceChange(final boolean up, final long nowNs) {
        ring.onInterfaceChange(up, nowNs);
    }
}
