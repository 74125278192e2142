package org.gatun.sim.safety;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.gatun.engine.config.model.QuorumSettings;
import org.gatun.sim.plan.Fault;
import org.gatun.sim.plan.FaultKind;
import org.gatun.sim.safety.SafetyHistory.Quorum;
import org.gatun.sim.safety.SafetyHistory.Stall;
import org.gatun.sim.safety.SafetyHistory.View;

/**
 * Checks every view and quorum notification of an episode against the invariants. It knows the injected faults, and
 * nothing of the engine's internal state. All times are milliseconds. Not thread-safe.
 */
public final class SafetyChecker {
    /** The pings that must be answered before a link is up, with the default {@code knet_pong_count}. */
    private static final int PINGS_UNTIL_UP = 3;

    private static final int LIBKNET_TICK_MS = 200;
    public static final int FAILOVER_MS = 100;
    /**
     * Allowance in milliseconds for a few join timeouts, the rotations that form and synchronize a ring, and clock
     * drift.
     */
    public static final int SLACK_MS = 250;
    /** Maximum number of views that one node may install for one outage. */
    public static final int VIEWS_PER_OUTAGE = 2;
    /** Maximum number of views that one node may install during a partial fault, such as random loss. */
    public static final int VIEWS_MAX = 8;
    /** The loss in percent up to which a node must be admitted. */
    public static final int MILD_LOSS_PERCENT = 3;
    /** Slow threads count as starved if this many of their intervals exceed the token timeout. */
    private static final int STARVED_INTERVALS = 4;
    /** The longest message of a safety run, with the headers of its datagrams. */
    private static final int MESSAGE_BYTES = 5600;

    /**
     * What the checker needs to know of the configuration.
     *
     * @param votes by node id, from node 1
     * @param device whether a quorum device has one more vote
     * @param allGatun whether all nodes announce Gatun's capabilities
     * @param fastFailover whether all nodes use the default failure detection, too
     * @param linkUpMs the longest time that knet takes to use a link again; 0 for other transports
     */
    public record Settings(
            List<Integer> votes,
            boolean twoNode,
            boolean device,
            boolean allGatun,
            boolean fastFailover,
            int tokenMs,
            int retransmitMs,
            int holdMs,
            int consensusMs,
            int linkUpMs) {
        /** Returns the time after which C corosync excludes a silent node. */
        public int exclusionMs() {
            return tokenMs + consensusMs;
        }

        /**
         * Returns the longest outage after which a commit token can pass libknet's links before the first consensus timeout
         * expires. libknet rounds each ping interval up to its tick, which matters with a short token timeout.
         */
        int longestLibknetOutageMs() {
            final int intervalMs = Math.ceilDiv(linkUpMs / PINGS_UNTIL_UP, LIBKNET_TICK_MS) * LIBKNET_TICK_MS;
            return exclusionMs() - holdMs - PINGS_UNTIL_UP * intervalMs - retransmitMs;
        }

        /** Returns the time after which a total fault or a restart must cause no more view changes. */
        public int settlingMs() {
            return 2 * exclusionMs();
        }
    }

    private final Settings cluster;
    private final SafetyHistory history;
    private final List<Fault> faults;
    private final List<Integer> nodes;
    /** The nodes whose engines run throughout the episode. */
    private final List<Integer> alive;

    private final Set<Invariant> exercised = EnumSet.noneOf(Invariant.class);
    private final Map<Invariant, String> violations = new EnumMap<>(Invariant.class);
    private long longestStallByLossMs;

    /** Checks an episode. Outside the {@link Envelope}, only the fencing deadline applies. */
    public SafetyChecker(final Settings cluster, final SafetyHistory history) {
        this.cluster = cluster;
        this.history = history;
        faults = history.faults;
        nodes = IntStream.rangeClosed(1, cluster.votes().size()).boxed().toList();
        alive = nodes.stream()
                .filter(node -> faults.stream().noneMatch(fault -> fault.stops(node)))
                .toList();
        faults.stream()
                .filter(fault -> fault.kind().isNetworkFault() && isPartition(fault))
                .forEach(this::checkFencingDeadline);
        final List<Fault> lasting =
                faults.stream().filter(fault -> !isShortOutage(fault)).toList();
        if (!Envelope.contains(lasting, nodes.size(), cluster.tokenMs())) {
            return;
        }
        checkFencingOrder();
        checkHarmless(FaultKind.FORGERY, Invariant.NO_FORGERY);
        checkHarmless(FaultKind.REPLAY, Invariant.NO_REPLAY);
        checkHarmless(FaultKind.HANDSHAKE_LOSS, Invariant.SESSIONS_PERSIST);
        checkShortOutage();
        checkDuplicates();
        checkJoin();
        checkReload();
        if (cluster.allGatun()) {
            checkBystanders();
            checkExits();
            checkResets();
            if (faults.size() == 1) {
                checkMostVotes(faults.getFirst());
                checkProgress(faults.getFirst());
                checkFailover(faults.getFirst());
            }
        }
    }

    public SafetyHistory history() {
        return history;
    }

    /** Returns the invariants whose precondition held in the episode. */
    public Set<Invariant> exercised() {
        return exercised;
    }

    /** Returns the longest stall beyond the bound while a lossy node was a member, or 0 if there was none. */
    public long longestStallByLossMs() {
        return longestStallByLossMs;
    }

    /** Returns the first violation of each violated invariant. */
    public Map<Invariant, String> violations() {
        return violations;
    }

    /**
     * When a node reports a quorate view without a live node, that node must give up the quorum that they shared
     * within {@link #allowedSkewMs}. In a {@code two_node} cluster it remains quorate, as with C corosync, and must
     * report the split instead. The time of a paused node counts from when it resumes.
     *
     * <p>With a C member, only clean splits are checked. After other faults C corosync has no bound: a node that still
     * hears some survivors can remain in the gather state, and so quorate, for as long as the fault lasts.
     */
    private void checkFencingOrder() {
        if (!cluster.allGatun() && !isCleanSplit()) {
            return;
        }
        final int skewMs = allowedSkewMs();
        for (final Quorum survivor : history.quorums) {
            for (final int node : nodes) {
                if (!survivor.quorate() || survivor.members().contains(node)) {
                    continue;
                }
                exercised.add(Invariant.FENCING_ORDER);
                final long fromMs = faults.stream()
                        .filter(fault -> fault.kind() == FaultKind.PAUSE
                                && fault.culprits().contains(node))
                        .mapToLong(Fault::endMs)
                        .reduce(survivor.timeMs(), Math::max);
                final Quorum stale = history.quorumAt(node, fromMs + skewMs);
                if (stale.quorate()
                        && stale.ringSeq() < survivor.ringSeq()
                        && !Collections.disjoint(stale.members(), survivor.members())) {
                    violate(
                            Invariant.FENCING_ORDER,
                            "node " + node + " is still quorate " + skewMs + " ms after node " + survivor.node()
                                    + " became quorate without it" + at(survivor.timeMs()));
                }
            }
        }
    }

    /**
     * After a clean split, C corosync's timers on both sides start from the last token, at most one hold and one
     * retransmission apart. After any other fault, the excluded node may have agreed with joins that it still
     * received. C corosync then waits a token timeout for its commit token, or a consensus timeout for another's, and
     * needs one more consensus timeout to form a ring of its own. Gatun nodes keep the shorter bound after any single
     * cut.
     */
    private int allowedSkewMs() {
        final int skewMs = cluster.holdMs() + cluster.retransmitMs() + SLACK_MS;
        final Fault fault = faults.getFirst();
        final boolean singleCut = faults.size() == 1 && fault.isTotal() && fault.kind() != FaultKind.PAUSE;
        return isCleanSplit() || (cluster.allGatun() && singleCut) ? skewMs : skewMs + 2 * cluster.consensusMs();
    }

    /**
     * A Gatun node that a partition leaves in a minority has no quorum token + 2 consensus later, whatever else
     * happens, and whichever engine the others run. The time counts from the last token that can still be under way.
     * As in C corosync, the report then waits for a quorum device.
     */
    private void checkFencingDeadline(final Fault partition) {
        final int deviceMs = cluster.device() ? QuorumSettings.Device.DEFAULT.syncTimeoutMs() : 0;
        for (final int node : alive) {
            final List<Integer> side = nodes.stream()
                    .filter(peer -> !partition.separates(node, peer))
                    .toList();
            final long lastTokenMs = faults.stream()
                    .mapToLong(fault -> switch (fault.kind()) {
                        case DELAY, JITTER, LONG_PACKET_DELAY, SHORT_PACKET_DELAY -> (long) side.size() * fault.level();
                        // The attacker also resends what the partition has dropped, which is a delay to the receiver.
                        case REPLAY -> Math.max(0, fault.endMs() - partition.startMs());
                        case PAUSE -> side.containsAll(fault.culprits()) ? fault.endMs() - history.startMs() : 0;
                        default -> 0;
                    })
                    .reduce(partition.startMs() + cluster.holdMs() + cluster.retransmitMs(), Long::sum);
            final long deadlineMs = lastTokenMs + cluster.exclusionMs() + cluster.consensusMs() + deviceMs + SLACK_MS;
            final boolean mayKeepQuorum = isQuorum(side) || 2 * votes(side) == votes(nodes);
            if (history.standIns.contains(node) || mayKeepQuorum || deadlineMs >= partition.endMs()) {
                continue;
            }
            exercised.add(Invariant.FENCING_DEADLINE);
            if (history.quorumAt(node, deadlineMs).quorate()) {
                violate(Invariant.FENCING_DEADLINE, "node " + node + " is still quorate in " + side + at(deadlineMs));
            }
        }
    }

    private boolean isCleanSplit() {
        final Fault fault = faults.getFirst();
        final boolean splitsNetwork = isPartition(fault) && fault.kind() != FaultKind.PAUSE;
        return faults.size() == 1 && splitsNetwork && outlastsSettling(fault);
    }

    private boolean outlastsSettling(final Fault fault) {
        return fault.endMs() - fault.startMs() >= cluster.settlingMs();
    }

    /** Returns true if the fault blocks its paths both ways, and no third node reaches both ends of any. */
    private boolean isPartition(final Fault fault) {
        return fault.isTotal()
                && fault.isSymmetric()
                && fault.paths().stream()
                        .allMatch(path -> nodes.stream()
                                .allMatch(third ->
                                        fault.separates(path.from(), third) || fault.separates(third, path.to())));
    }

    /** No two hosts share a node id. Replayed pings may cause a warning, but no exclusion. */
    private void checkDuplicates() {
        if (alive.size() < nodes.size()) {
            exercised.add(Invariant.NO_FALSE_DUPLICATE);
        }
        final boolean replayed = faults.stream().anyMatch(fault -> fault.kind().isReplay());
        for (final SafetyHistory.Duplicate duplicate : history.duplicates) {
            if (duplicate.excludes() || !replayed) {
                violate(
                        Invariant.NO_FALSE_DUPLICATE,
                        "node " + duplicate.node() + (duplicate.excludes() ? " excludes" : " warns of") + " node "
                                + duplicate.peer() + " as a duplicate" + at(duplicate.timeMs()));
            }
        }
    }

    /**
     * After the last restart, all nodes form one ring within the settling time. So do the nodes on each side of a lasting
     * partition. No handshake can complete on a starved thread. By C corosync's rules, two nodes whose delayed joins fail
     * each other can repeat that at every consensus timeout, and each of many restarted nodes can cost one such timeout.
     */
    private void checkJoin() {
        final boolean starved = faults.stream()
                .anyMatch(fault -> fault.kind() == FaultKind.SLOW_THREADS
                        && fault.level() > cluster.tokenMs() / STARVED_INTERVALS);
        final List<Fault> others = faults.stream()
                .filter(fault -> !fault.kind().stopsEngine() && !isCondition(fault))
                .toList();
        final boolean delaysCMember = !cluster.allGatun() && faults.stream().anyMatch(SafetyChecker::isDelay);
        final boolean isUnbounded = starved || overflows() || delaysCMember;
        final boolean hasStableSides = others.size() <= 1 && others.stream().allMatch(this::isLastingPartition);
        if (alive.size() == nodes.size() || isUnbounded || !hasStableSides) {
            return;
        }
        exercised.add(Invariant.BOUNDED_JOIN);
        final int restarts = nodes.size() - alive.size();
        final int boundMs = Math.max(cluster.settlingMs(), cluster.allGatun() ? 0 : restarts * cluster.consensusMs());
        if (history.joinMs() > boundMs) {
            violate(Invariant.BOUNDED_JOIN, "no ring of all connected nodes " + boundMs + " ms after the last restart");
        }
    }

    /** An attacker that resends encrypted frames bridges a cut, because it also records those that are lost. */
    private boolean isLastingPartition(final Fault fault) {
        final boolean coversRestart = fault.startMs() <= history.lastRestartMs()
                && fault.endMs() >= history.lastRestartMs() + cluster.settlingMs();
        final boolean isBridged = faults.stream()
                .anyMatch(other -> other.kind() == FaultKind.REPLAY
                        || (other.kind() == FaultKind.REPLAY_LOOP && other.size() > 0));
        final boolean isCut = fault.kind() == FaultKind.CUT && isPartition(fault);
        return isCut && coversRestart && !isBridged;
    }

    /**
     * Reloads cause no view and delay no message by more than the token timeout. With a C member, links come up so slowly
     * that a few lost pings cost the token, with or without a reload.
     */
    private void checkReload() {
        final boolean hasOnlyReloads =
                faults.stream().anyMatch(fault -> fault.kind().isReload())
                        && faults.stream().allMatch(fault -> fault.kind().isReload() || isCondition(fault));
        final boolean losesPingsOfCMember =
                !cluster.allGatun() && faults.stream().anyMatch(fault -> fault.kind() == FaultKind.LOSS);
        if (!hasOnlyReloads || losesPingsOfCMember) {
            return;
        }
        exercised.add(Invariant.HARMLESS_RELOAD);
        if (!history.views.isEmpty() || (!overflows() && history.longestStallMs() > cluster.tokenMs())) {
            violate(
                    Invariant.HARMLESS_RELOAD,
                    history.views.size() + " views and a stall of " + history.longestStallMs() + " ms");
        }
    }

    /** Returns true if a queue cannot hold one multicast, and a C member without congestion control sends. */
    private boolean overflows() {
        return !cluster.allGatun()
                && faults.stream()
                        .anyMatch(fault -> fault.kind() == FaultKind.PORT_BYTE_RATE
                                && fault.size() < (nodes.size() - 1) * MESSAGE_BYTES);
    }

    private static boolean isDelay(final Fault fault) {
        return switch (fault.kind()) {
            case DELAY, JITTER, LONG_PACKET_DELAY, SHORT_PACKET_DELAY, REORDERING -> true;
            default -> false;
        };
    }

    /** Returns true if every node still reaches every other under the fault, if only slowly. */
    private static boolean isCondition(final Fault fault) {
        return switch (fault.kind()) {
            case DUPLICATION,
                    LINE_RATE,
                    PORT_BYTE_RATE,
                    PORT_PACKET_RATE,
                    SLOW_INTERFACE,
                    SLOW_THREADS,
                    REPLAY,
                    REPLAY_LOOP -> true;
            case LOSS -> fault.level() <= MILD_LOSS_PERCENT;
            default -> isDelay(fault);
        };
    }

    /** Checks that faults of one kind alone cause no view change. */
    private void checkHarmless(final FaultKind kind, final Invariant invariant) {
        if (faults.stream().allMatch(fault -> fault.kind() == kind)) {
            exercised.add(invariant);
            for (final View view : history.views) {
                violate(invariant, describe(view));
            }
        }
    }

    /**
     * Checks that no node is evicted if all outages end within the token timeout, less one retransmission period, of
     * the first fault. The same holds for reloads, and for a cut of any duration if knet has another link.
     *
     * <p>A killed node does not void this guarantee for the others. A shutdown or an early restart does, because C
     * corosync then starts its consensus timeout without waiting for the token timeout.
     */
    private void checkShortOutage() {
        for (final Fault fault : faults) {
            final long endMs = fault.endMs() - history.startMs();
            final boolean doLinksReturnInTime = cluster.allGatun() || endMs <= cluster.longestLibknetOutageMs();
            final boolean isLateRestart = !fault.kind().leavesRing() && endMs > cluster.settlingMs();
            final boolean leavesAnotherLink =
                    faults.size() == 1 && fault.kind().isTotal() && fault.link() != Fault.ALL_LINKS;
            final boolean endsInTime = isShortOutage(fault) && doLinksReturnInTime;
            final boolean tolerated = fault.kind().stopsEngine()
                    ? faults.size() > 1 && isLateRestart
                    : fault.paths().isEmpty() || endsInTime || leavesAnotherLink;
            if (!tolerated) {
                return;
            }
        }
        requireTogether(Invariant.SHORT_OUTAGE, alive);
    }

    private boolean isShortOutage(final Fault fault) {
        return fault.endMs() - history.startMs() < cluster.tokenMs() - cluster.retransmitMs();
    }

    /**
     * While a majority reach each other, nodes that reach every live node stay together and quorate. After a single
     * total fault, so do the nodes that are in every ring with the most votes.
     */
    private void checkBystanders() {
        final List<List<Integer>> best = bestCliques((a, b) -> faults.stream().noneMatch(f -> f.separates(a, b)));
        if (best.isEmpty() || !isQuorum(best.getFirst())) {
            return;
        }
        final boolean exact = faults.size() == 1 && faults.getFirst().isTotal();
        final List<Integer> bystanders = alive.stream()
                .filter(node -> exact
                        ? best.stream().allMatch(clique -> clique.contains(node))
                        : nodes.stream().allMatch(other -> reachesWhileUp(node, other)))
                .toList();
        if (bystanders.isEmpty()) {
            return;
        }
        requireTogether(Invariant.NO_BYSTANDERS, bystanders);
        for (final Quorum quorum : history.quorums) {
            if (!quorum.quorate() && bystanders.contains(quorum.node()) && !isCausedByStops(quorum)) {
                violate(Invariant.NO_BYSTANDERS, "node " + quorum.node() + " loses quorum" + at(quorum.timeMs()));
            }
            final boolean isQuorateWithoutBystander =
                    quorum.quorate() && !quorum.members().containsAll(bystanders);
            if (isQuorateWithoutBystander && !cluster.twoNode() && !hasRival(quorum)) {
                violate(
                        Invariant.NO_BYSTANDERS,
                        "node " + quorum.node() + " is quorate in " + quorum.members() + at(quorum.timeMs())
                                + ", without one of " + bystanders);
            }
        }
    }

    /**
     * Returns true if a node has no quorum although its ring has lost only nodes that have stopped since it last had one.
     * The running nodes that would complete a quorum were outside that ring, and no node can foresee a stop.
     */
    private boolean isCausedByStops(final Quorum lost) {
        Quorum last = history.initial.get(lost.node() - 1);
        for (final Quorum quorum : history.quorums.subList(0, history.quorums.indexOf(lost))) {
            last = quorum.node() == lost.node() && quorum.quorate() ? quorum : last;
        }
        final List<Integer> members = last.members();
        // A stop is no cause once the node has rejoined.
        final long sinceMs = history.views.stream()
                .filter(view -> view.node() == lost.node() && view.timeMs() <= lost.timeMs())
                .filter(view -> view.members().containsAll(members))
                .mapToLong(view -> view.timeMs() - 1)
                .reduce(last.timeMs(), Math::max);
        final boolean haveMissingNodesStopped = members.stream()
                .filter(node -> !lost.members().contains(node))
                .allMatch(node -> faults.stream()
                        .anyMatch(f -> f.stops(node) && f.startMs() >= sinceMs && f.startMs() <= lost.timeMs()));
        return (hasRival(lost) || !isQuorum(lost.members())) && haveMissingNodesStopped;
    }

    /** Returns true if a quorum device chooses between this ring and another, because a restart came too late to merge. */
    private boolean hasRival(final Quorum ring) {
        final boolean hasLateRestart = faults.stream()
                .anyMatch(f -> f.kind().stopsEngine()
                        && f.endMs() <= ring.timeMs()
                        && f.endMs() > ring.timeMs() - cluster.tokenMs());
        return cluster.device() && !isMajority(ring.members()) && hasLateRestart;
    }

    /**
     * Returns true if no fault separates two nodes. If the other node is stopped, only faults that outlast its restart
     * count, and cuts or pauses that have lasted for token + consensus before that is noticed: no node can foresee a stop.
     */
    private boolean reachesWhileUp(final int node, final int other) {
        final List<Fault> stops =
                faults.stream().filter(fault -> fault.stops(other)).toList();
        final long stopMs = stops.stream().mapToLong(this::noticedMs).min().orElse(Long.MAX_VALUE);
        final long restartMs = stops.stream().mapToLong(Fault::endMs).max().orElse(Long.MIN_VALUE);
        // The timeouts count from the last token, which precedes the fault by up to one hold.
        final int excludedAfterMs = cluster.exclusionMs() - cluster.holdMs();
        return faults.stream().filter(fault -> fault.separates(node, other)).noneMatch(fault -> {
            final boolean silences = fault.isTotal() && !fault.kind().stopsEngine();
            final boolean isLong = Math.min(stopMs, fault.endMs()) - fault.startMs() >= excludedAfterMs;
            return fault.endMs() > restartMs || (silences && isLong);
        });
    }

    /** Returns when the others can know of a stop. Without a notice, that takes a silence of a quarter of consensus. */
    private long noticedMs(final Fault stop) {
        final boolean isAnnounced =
                stop.kind().leavesRing() || (stop.kind() == FaultKind.KILL && cluster.fastFailover());
        return stop.startMs() + (isAnnounced ? 0 : cluster.consensusMs() / 4);
    }

    /** By the end of a long total fault, the best possible ring has formed and is quorate, if it has the votes. */
    private void checkMostVotes(final Fault fault) {
        final List<List<Integer>> best = bestCliques((a, b) -> !fault.separates(a, b));
        // A paused node forms no ring, whatever its votes.
        best.removeIf(clique -> fault.kind() == FaultKind.PAUSE && !Collections.disjoint(clique, fault.culprits()));
        final boolean leavesQuorum = !best.isEmpty() && isQuorum(best.getFirst());
        if (!fault.isTotal() || !outlastsSettling(fault) || !leavesQuorum) {
            return;
        }
        exercised.add(Invariant.MOST_VOTES);
        final int most = votes(best.getFirst());
        final boolean formed = alive.stream()
                .map(node -> history.quorumAt(node, fault.endMs() - 1))
                .anyMatch(quorum -> quorum.quorate()
                        && votes(quorum.members()) >= most
                        && quorum.members().stream()
                                .allMatch(node -> history.quorumAt(node, fault.endMs() - 1)
                                        .members()
                                        .equals(quorum.members())));
        if (!formed) {
            violate(Invariant.MOST_VOTES, "none of " + best + " is a quorate ring" + at(fault.endMs()));
        }
    }

    /**
     * Checks that one faulty node or link delays the other nodes' messages by a bounded time, and that their views
     * stabilize.
     */
    private void checkProgress(final Fault fault) {
        final List<Integer> others =
                nodes.stream().filter(node -> !fault.culprits().contains(node)).toList();
        if (fault.culprits().isEmpty() || others.isEmpty()) {
            return;
        }
        // A black hole passes the token, so long messages wait for path MTU discovery, as they do with C corosync.
        if (fault.kind() != FaultKind.MTU_BLACK_HOLE) {
            checkStalls(fault, others);
        }
        final long settledMs = fault.startMs() + cluster.settlingMs();
        exercised.add(Invariant.VIEWS_SETTLE);
        for (final int node : others) {
            final List<View> views = history.views.stream()
                    .filter(view -> view.node() == node && view.timeMs() < fault.endMs())
                    .toList();
            final boolean hasLateView = !views.isEmpty() && views.getLast().timeMs() > settledMs;
            if (views.size() > maxViews(fault) || (fault.isTotal() && hasLateView)) {
                violate(
                        Invariant.VIEWS_SETTLE,
                        "node " + node + " installs " + views.size() + " views during the fault, the last"
                                + at(views.getLast().timeMs()));
            }
        }
    }

    /** Each stopped engine is an outage of its own, and so is each burst that can outlast the token with its knet link. */
    private long maxViews(final Fault fault) {
        if (fault.isTotal()) {
            return (long) VIEWS_PER_OUTAGE
                    * (fault.kind().stopsEngine() ? fault.culprits().size() : 1);
        }
        if (fault.kind() == FaultKind.BURSTS
                && fault.level() + cluster.linkUpMs() >= cluster.tokenMs() - cluster.retransmitMs()) {
            return VIEWS_PER_OUTAGE * Math.ceilDiv(fault.endMs() - fault.startMs(), 2L * fault.level());
        }
        return VIEWS_MAX;
    }

    private void checkStalls(final Fault fault, final List<Integer> others) {
        exercised.add(Invariant.BOUNDED_STALL);
        for (final Stall stall : history.stalls) {
            // A link that is repaired during the stall is not usable at once.
            final int boundMs = cluster.exclusionMs()
                    + cluster.holdMs()
                    + SLACK_MS
                    + (stall.endMs() > fault.endMs() ? cluster.linkUpMs() : 0);
            final long lengthMs = stall.endMs() - stall.startMs();
            if (!others.contains(stall.node()) || lengthMs <= boundMs) {
                continue;
            }
            if (isSlowedByLoss(fault, stall, boundMs)) {
                longestStallByLossMs = Math.max(longestStallByLossMs, lengthMs);
            } else {
                violate(
                        Invariant.BOUNDED_STALL,
                        "node " + stall.node() + " waits " + lengthMs + " ms for a delivery" + at(stall.startMs())
                                + ", allowed are " + boundMs);
            }
        }
    }

    /**
     * Partial loss is a series of short outages. None of them may evict the lossy node, and their sum has no bound. The
     * bound applies to mild loss, and while that node is excluded; {@link #VIEWS_MAX} limits how often it is readmitted.
     * A quorum device decides only once the lossy node has left the old ring too, so the bound applies from then on.
     */
    private boolean isSlowedByLoss(final Fault fault, final Stall stall, final int boundMs) {
        if (isCondition(fault) || (fault.kind() != FaultKind.LOSS && fault.kind() != FaultKind.BURSTS)) {
            return false;
        }
        final boolean readmitted = history.views.stream()
                .filter(view -> view.timeMs() > stall.startMs() && view.timeMs() < fault.endMs())
                .filter(view -> view.node() == stall.node() && view.timeMs() <= stall.endMs())
                .anyMatch(view -> view.members().containsAll(fault.culprits()));
        final boolean isMember = membersAt(stall.node(), stall.startMs()).containsAll(fault.culprits());
        final boolean isDelayedByDevice = cluster.device() && stall.endMs() - deviceDecisionMs(stall) <= boundMs;
        return readmitted || isMember || isDelayedByDevice;
    }

    /** Returns when a stalled node no longer waits for the quorum device, which is the stall's start if it does not wait. */
    private long deviceDecisionMs(final Stall stall) {
        final long timeoutMs = stall.startMs() + QuorumSettings.Device.DEFAULT.syncTimeoutMs();
        return LongStream.range(stall.startMs(), timeoutMs)
                .filter(timeMs -> !awaitsDevice(stall.node(), timeMs))
                .findFirst()
                .orElse(timeoutMs);
    }

    /** The arbiter decides nothing, and so a new ring does not synchronize, while an excluded node is still in the old one. */
    private boolean awaitsDevice(final int node, final long timeMs) {
        final List<Integer> members = membersAt(node, timeMs);
        final boolean isSynchronized = history.quorumAt(node, timeMs).members().equals(members);
        final boolean isOldRingInUse = nodes.stream()
                .anyMatch(peer ->
                        !members.contains(peer) && membersAt(peer, timeMs).contains(node));
        return !isSynchronized && isOldRingInUse;
    }

    /** A ring can be installed without ever completing its synchronization, and so without a quorum notification. */
    private List<Integer> membersAt(final int node, final long timeMs) {
        return history.views.stream()
                .filter(view -> view.node() == node && view.timeMs() <= timeMs)
                .reduce((earlier, later) -> later)
                .map(View::members)
                .orElse(nodes);
    }

    /**
     * If the survivors of a kill have no quorum, they keep the old one for a token timeout, as they do with C corosync. The
     * rule ends at the first restart, and at any other fault that may cost the quorum.
     */
    private void checkExits() {
        long untilMs = Long.MAX_VALUE;
        for (final Fault fault : faults) {
            final boolean leaves = fault.kind().leavesRing();
            final boolean noticed = leaves || (fault.kind() == FaultKind.KILL && cluster.fastFailover());
            final List<Integer> survivors = nodes.stream()
                    .filter(node -> faults.stream().noneMatch(f -> f.stops(node) && f.startMs() <= fault.startMs()))
                    .toList();
            if (!fault.kind().stopsEngine() || (leaves && !isMajority(survivors))) {
                untilMs = Math.min(untilMs, fault.startMs());
            } else if (!noticed || !isMajority(survivors)) {
                untilMs = Math.min(untilMs, fault.startMs() + cluster.tokenMs());
            }
            untilMs = Math.min(untilMs, fault.endMs());
        }
        if (!isQuorum(alive) && untilMs > history.startMs()) {
            exercised.add(Invariant.HARMLESS_EXIT);
        }
        for (final Quorum quorum : history.quorums) {
            if (!quorum.quorate() && !quorum.members().isEmpty() && quorum.timeMs() < untilMs) {
                violate(Invariant.HARMLESS_EXIT, "node " + quorum.node() + " loses quorum" + at(quorum.timeMs()));
            }
        }
    }

    /**
     * If nodes only stop and restart, the others stay together. They also keep their quorum if a majority is running or
     * returns within a token timeout of the first crash, and no node leaves after that crash. Both hold unless the restarted
     * nodes become quorate by themselves before they find the others.
     */
    private void checkResets() {
        if (!faults.stream().allMatch(fault -> fault.kind().stopsEngine())
                || history.quorums.stream()
                        .anyMatch(quorum -> quorum.quorate() && Collections.disjoint(quorum.members(), alive))) {
            return;
        }
        requireTogether(Invariant.HARMLESS_RESET, alive);
        final long crashMs = faults.stream()
                .filter(fault -> !fault.kind().leavesRing())
                .mapToLong(Fault::startMs)
                .min()
                .orElse(history.endMs());
        final List<Integer> present = nodes.stream()
                .filter(node -> faults.stream()
                        .noneMatch(f ->
                                f.stops(node) && (f.kind().leavesRing() || f.endMs() > crashMs + cluster.tokenMs())))
                .toList();
        if (!isMajority(present) || faults.stream().anyMatch(f -> f.kind().leavesRing() && f.startMs() >= crashMs)) {
            return;
        }
        history.applicationLosses.forEach((node, timeMs) -> {
            if (alive.contains(node)) {
                violate(Invariant.HARMLESS_RESET, "the clients of node " + node + " lose quorum" + at(timeMs));
            }
        });
    }

    /** If the survivors of one kill have a quorum of their own, all report their ring within {@link #FAILOVER_MS}. */
    private void checkFailover(final Fault fault) {
        final boolean isNoticedKill =
                fault.kind() == FaultKind.KILL && fault.culprits().size() <= 1 && cluster.fastFailover();
        final boolean leavesQuorum = cluster.twoNode() || isMajority(alive);
        if (!isNoticedKill || !leavesQuorum || fault.endMs() - fault.startMs() < FAILOVER_MS) {
            return;
        }
        exercised.add(Invariant.FAST_FAILOVER);
        for (final int node : alive) {
            if (!history.quorumAt(node, fault.startMs() + FAILOVER_MS - 1)
                    .members()
                    .equals(alive)) {
                violate(
                        Invariant.FAST_FAILOVER,
                        "node " + node + " has not reported " + alive + " " + FAILOVER_MS + " ms after the kill");
            }
        }
    }

    private void requireTogether(final Invariant invariant, final List<Integer> group) {
        exercised.add(invariant);
        for (final View view : history.views) {
            if (group.contains(view.node()) && !view.members().containsAll(group)) {
                violate(invariant, describe(view) + ", without one of " + group);
            }
        }
    }

    /** Returns the fully connected sets of live nodes that have the most votes. */
    private List<List<Integer>> bestCliques(final BiPredicate<Integer, Integer> reach) {
        final List<List<Integer>> best = new ArrayList<>();
        if (!alive.isEmpty()) {
            addBestCliques(List.of(), alive, reach, best);
        }
        return best;
    }

    /** Extends a clique by the Bron-Kerbosch algorithm with a pivot. A clique with the most votes is maximal. */
    private void addBestCliques(
            final List<Integer> clique,
            final List<Integer> candidates,
            final BiPredicate<Integer, Integer> reach,
            final List<List<Integer>> best) {
        if (candidates.isEmpty()) {
            best.removeIf(other -> votes(other) < votes(clique));
            if (best.isEmpty() || votes(best.getFirst()) == votes(clique)) {
                best.add(clique.stream().sorted().toList());
            }
            return;
        }
        final int pivot = candidates.getFirst();
        final List<Integer> left = new ArrayList<>(candidates);
        for (final Integer node : candidates) {
            if (node == pivot || !reach.test(node, pivot)) {
                left.remove(/* element */ node);
                addBestCliques(
                        Stream.concat(clique.stream(), Stream.of(node)).toList(),
                        left.stream().filter(other -> reach.test(node, other)).toList(),
                        reach,
                        best);
            }
        }
    }

    private boolean isQuorum(final List<Integer> members) {
        return cluster.twoNode() || 2 * votes(members) + (cluster.device() ? 1 : 0) > votes(nodes);
    }

    private boolean isMajority(final List<Integer> members) {
        return 2 * votes(members) > votes(nodes);
    }

    private int votes(final List<Integer> members) {
        return members.stream().mapToInt(node -> cluster.votes().get(node - 1)).sum();
    }

    private String describe(final View view) {
        return "node " + view.node() + " installs " + view.members() + at(view.timeMs());
    }

    private String at(final long timeMs) {
        return " at " + (timeMs - history.startMs()) + " ms";
    }

    private void violate(final Invariant invariant, final String evidence) {
        violations.putIfAbsent(invariant, evidence);
    }
}
