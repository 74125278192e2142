package org.gatun.engine.runtime.journal;

import java.util.Optional;
import java.util.function.Supplier;
import org.gatun.engine.config.model.TotemParameters;
import org.gatun.engine.totem.srp.stats.RingStallTimer;
import org.gatun.engine.worker.Agent;

/**
 * Decides for the journal whether service has stopped, since when, and whether a pause of this process or a lagging member
 * explains that. Confined to the ring thread.
 */
final class ServiceOutageDetector {
    private static final long NANOS_PER_MS = 1_000_000;
    private static final long SECOND_MS = 1000;

    /** A stall that has ended without a new ring. */
    record Ended(long stoppedMs, long pauseMs, int lagging, long agoMs) {}

    private enum Phase {
        OPERATIONAL,
        /** The membership is changing, and no node has left without notice so far. */
        CHANGING,
        NODE_MISSING
    }

    private final RingStallTimer stalls;
    private final Supplier<TotemParameters> parameters;
    private Phase phase = Phase.OPERATIONAL;
    private boolean isStalled;
    private int lagging;
    private long gatherNs;
    /** When the ring last worked before the present membership change. */
    private long progressNs;

    private long workNs;
    private long limitNs;
    private long checkedLimitNs;
    private long pauseMs;
    private long pauseEndNs;

    ServiceOutageDetector(final RingStallTimer stalls, final Supplier<TotemParameters> parameters, final long nowNs) {
        this.stalls = stalls;
        this.parameters = parameters;
        workNs = nowNs;
    }

    boolean isStalled() {
        return isStalled;
    }

    long progressNs() {
        return progressNs;
    }

    /** Begins a membership change, given when the ring last worked. */
    void onGather(final long lastProgressNs, final long nowNs) {
        phase = Phase.CHANGING;
        gatherNs = nowNs;
        progressNs = lastProgressNs;
        // A pause is no cause if the ring has worked since. A token that was queued meanwhile does not show that.
        pauseMs = progressNs - pauseEndNs < stallNs() ? pauseMs : 0;
    }

    void onNodeMissing() {
        phase = Phase.NODE_MISSING;
    }

    /** Ends the membership change. */
    void onSynchronised() {
        phase = Phase.OPERATIONAL;
        isStalled = false;
        pauseMs = 0;
        lagging = 0;
        stalls.takeLongestNs();
    }

    void onPause(final long ms, final long nowNs) {
        pauseMs = phase == Phase.OPERATIONAL ? ms : Math.max(pauseMs, ms);
        pauseEndNs = nowNs;
    }

    /** Returns by how much this call is late, or 0. The ring itself reports only pauses of more than half the token timeout. */
    long takeUnreportedPauseMs(final long nowNs) {
        final long lateMs = (nowNs - workNs - Agent.MAX_SLEEP_NS) / NANOS_PER_MS;
        final boolean isReported = pauseMs != 0 && nowNs - pauseEndNs <= Agent.MAX_SLEEP_NS;
        workNs = nowNs;
        return lateMs > SECOND_MS && !isReported ? lateMs : 0;
    }

    /** Returns whether a stall has begun or ended, or its lagging member has changed. */
    boolean update(final long nowNs) {
        final boolean wasStalled = isStalled;
        final int wasLagging = lagging;
        // A reload may have shortened the hold since the last check.
        limitNs = Math.max(checkedLimitNs, stallNs());
        checkedLimitNs = stallNs();
        isStalled = nowNs - stopNs() > limitNs;
        if (phase == Phase.OPERATIONAL) {
            lagging = isStalled ? stalls.laggingMember(nowNs) : 0;
        }
        return isStalled != wasStalled || lagging != wasLagging;
    }

    /** Returns the longest stall that has ended since the last call. Call {@link #update} first. */
    Optional<Ended> takeEnded(final long nowNs) {
        final long gapNs = stalls.takeLongestNs();
        if (phase != Phase.OPERATIONAL || gapNs <= limitNs) {
            return Optional.empty();
        }
        final long agoNs = nowNs - stalls.longestEndNs();
        final long gapMs = gapNs / NANOS_PER_MS;
        final long pausedMs = nowNs - pauseEndNs < agoNs + gapNs ? Math.min(pauseMs, gapMs) : 0;
        return Optional.of(new Ended(gapMs, pausedMs, stalls.longestLaggingMember(), agoNs / NANOS_PER_MS));
    }

    /** Returns the length of the present interruption. */
    long stoppedMs(final long nowNs) {
        return (nowNs - stopNs()) / NANOS_PER_MS;
    }

    /** Returns for how long this process was paused in the present interruption. */
    long pauseMs() {
        return phase != Phase.OPERATIONAL || pauseEndNs - stopNs() > 0 ? pauseMs : 0;
    }

    /** Returns the member that lacks a message in the present interruption, or 0. */
    int lagging() {
        return lagging;
    }

    /** Returns the time without progress that counts as a stall. An idle ring holds its token for less. */
    private long stallNs() {
        final TotemParameters timers = parameters.get();
        return NANOS_PER_MS * Math.max(3L * timers.hold() / 2, Math.min(timers.token() / 2, SECOND_MS));
    }

    /** Returns when the ring last worked. Before an announced change, its token may merely have been idle. */
    private long stopNs() {
        return switch (phase) {
            case OPERATIONAL -> stalls.progressNs();
            case CHANGING -> gatherNs - progressNs > stallNs() ? progressNs : gatherNs;
            case NODE_MISSING -> progressNs;
        };
    }
}
