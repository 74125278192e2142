package org.gatun.sim;

import java.util.Random;

/**
 * The parameters of a simulation run. The plan and all events of the run are derived from the seed.
 *
 * @param nodes the cluster size; 1 to 32 in generated plans
 * @param steps the number of faults injected in sequence, not counting single-frame faults
 * @param firstSeq the sequence number before the first message of each ring
 * @param corrupting whether frames are corrupted. An unencrypted ring has no checksums, so only survival is checked:
 *     after the next membership change, a ring of all nodes must deliver the messages of new clients
 * @param losesRingIds whether nodes may lose their stored ring sequence number on restart. Ring ids are then reused, so
 *     only survival and the clients' traces are checked, and only survival if one node was in two rings with the same
 *     id
 * @param failRecv the number of token visits after which a node that receives no messages gives up: the default, or a
 *     low value
 * @param autoTieBreaker whether auto_tie_breaker is on. As with corosync, each side of a tie decides from its last
 *     quorate ring, so both may win. Primary components that result from a tie are not checked
 * @param split whether the healed cluster is finally partitioned once more, and each side must form a ring with the
 *     right quorum state
 * @param timerSlackNs the maximum lateness of a timer
 * @param allCapabilities whether nodes have all capabilities; otherwise they form rings by C corosync's rules
 * @param safe whether the clients of one of the two groups request safe delivery
 * @param defaultTimeouts whether to use the default timeouts, which grow with the cluster size; otherwise the token
 *     timeout is one second
 * @param load the workload; generated plans use {@link SimWorkload#SMALL} or {@link SimWorkload#BIG}
 */
public record SimPlan(
        long seed,
        int nodes,
        int steps,
        int firstSeq,
        boolean corrupting,
        boolean losesRingIds,
        SimWorkload load,
        boolean waitForAll,
        boolean autoTieBreaker,
        int failRecv,
        boolean split,
        int timerSlackNs,
        boolean allCapabilities,
        boolean safe,
        boolean defaultTimeouts) {
    /** Maximum timer lateness in nanoseconds. Without it, rings can interrupt each other in lockstep forever. */
    private static final int TIMER_SLACK_NS = 1_000_000;

    private static final int[] FIRST_SEQS = {0, 0, 0, 0x7ffff000, 0xfffff000, -40};

    public static SimPlan of(final long seed) {
        final Random random = new Random(seed * 0x9E3779B97F4A7C15L);
        final int nodes = random.nextInt(24) == 0 ? 1 + random.nextInt(32) : 2 + random.nextInt(6);
        final boolean corrupting = random.nextInt(16) == 0;
        final boolean tieBreaker = nodes % 2 == 0 && random.nextInt(3) == 0;
        return new SimPlan(
                seed,
                nodes,
                nodes > 8 ? 8 : 20,
                FIRST_SEQS[random.nextInt(FIRST_SEQS.length)],
                corrupting,
                random.nextInt(12) == 0,
                random.nextBoolean() ? SimWorkload.BIG : SimWorkload.SMALL,
                random.nextInt(5) == 0,
                tieBreaker,
                random.nextInt(8) == 0 ? 60 : 2500,
                nodes > 1 && random.nextInt(3) == 0,
                TIMER_SLACK_NS,
                random.nextInt(4) > 0,
                random.nextBoolean());
    }

    /** Creates a plan with short timeouts that do not depend on the cluster size. */
    public SimPlan(
            final long seed,
            final int nodes,
            final int steps,
            final int firstSeq,
            final boolean corrupting,
            final boolean losesRingIds,
            final SimWorkload load,
            final boolean waitForAll,
            final boolean autoTieBreaker,
            final int failRecv,
            final boolean split,
            final int timerSlackNs,
            final boolean allCapabilities,
            final boolean safe) {
        this(
                seed,
                nodes,
                steps,
                firstSeq,
                corrupting,
                losesRingIds,
                load,
                waitForAll,
                autoTieBreaker,
                failRecv,
                split,
                timerSlackNs,
                allCapabilities,
                safe,
                false);
    }

    /** Returns the same plan with a different initial sequence number. */
    SimPlan startingAt(final int otherSeq) {
        return new SimPlan(
                seed,
                nodes,
                steps,
                otherSeq,
                corrupting,
                losesRingIds,
                load,
                waitForAll,
                autoTieBreaker,
                failRecv,
                split,
                timerSlackNs,
                allCapabilities,
                safe);
    }

    /** Returns the same plan with a different workload, which results in a different run. */
    SimPlan withLoad(final SimWorkload other) {
        return new SimPlan(
                seed,
                nodes,
                steps,
                firstSeq,
                corrupting,
                losesRingIds,
                other,
                waitForAll,
                autoTieBreaker,
                failRecv,
                split,
                timerSlackNs,
                allCapabilities,
                safe);
    }

    /** Returns the same plan with timers that are never late. */
    SimPlan withoutTimerSlack() {
        return new SimPlan(
                seed,
                nodes,
                steps,
                firstSeq,
                corrupting,
                losesRingIds,
                load,
                waitForAll,
                autoTieBreaker,
                failRecv,
                split,
                0,
                allCapabilities,
                safe);
    }

    /** Returns the same plan with nodes that form rings by C corosync's rules. */
    SimPlan withCorosyncRules() {
        return new SimPlan(
                seed,
                nodes,
                steps,
                firstSeq,
                corrupting,
                losesRingIds,
                load,
                waitForAll,
                autoTieBreaker,
                failRecv,
                split,
                timerSlackNs,
                false,
                safe);
    }

    /** Returns the same plan with agreed delivery for all clients, which results in a different run. */
    SimPlan withAgreedDelivery() {
        return new SimPlan(
                seed,
                nodes,
                steps,
                firstSeq,
                corrupting,
                losesRingIds,
                load,
                waitForAll,
                autoTieBreaker,
                failRecv,
                split,
                timerSlackNs,
                allCapabilities,
                false);
    }
}
