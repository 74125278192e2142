package org.gatun.engine.totem.srp.membership;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.gatun.engine.config.model.TotemParameters;
import org.gatun.engine.totem.ProtocolExtension;
import org.gatun.engine.totem.QuorumRule;
import org.gatun.engine.totem.srp.state.FailureDetector;
import org.gatun.engine.totem.srp.state.RingContext;
import org.gatun.engine.totem.srp.state.RingState;
import org.gatun.engine.totem.srp.state.RingTimers;
import org.gatun.engine.totem.srp.wire.Frame;
import org.gatun.engine.totem.srp.wire.LinkStateAdvertisement;
import org.gatun.engine.totem.srp.wire.NodeSet;
import org.gatun.engine.totem.srp.wire.PeerStatus;

/**
 * Decides which nodes a ring of Gatun nodes excludes and admits, based on link state. It replaces the failed lists of
 * Totem's gather. Those only grow and are copied between nodes, so two nodes with one bad link between them can exclude
 * a third.
 *
 * <p>A node of the gather is excluded while one of these holds:
 * <ol>
 * <li>It has left or withdrawn.
 * <li>It has exited, and the nodes that remain are quorate by themselves; see {@link #exclude}.
 * <li>It belongs in another clique, and a timeout has expired ({@link ConnectivityGraph#isSeparated}), or the
 * fencing deadline is about to ({@link FencingDeadline#expiresSoonInMinority}).
 * <li>It is a member, has installed a later ring without this node, and is not about to merge again.
 * <li>It is not a member, does not belong in the next ring, and the gather has waited a consensus timeout for it, or
 * a peer has stopped waiting for it, or a member is excluded.
 * </ol>
 *
 * <p>The set is recomputed, never accumulated. A node outside the gather is admitted only if the merged ring would be
 * stable, or if nothing is known about its links. See docs/GUARANTEES.md. Confined to the ring thread.
 */
final class LinkStatePolicy {
    /** Rate limit for advertising and evaluating changes: at most this many ticks per probe interval. */
    private static final int TICKS_PER_INTERVAL = 8;

    private static final long NANOS_PER_MS = 1_000_000;

    private final RingContext ring;
    private final FailureDetector detector;
    private final LinkStateProber prober;
    private final FencingDeadline deadline;
    private final NodeSet candidates = new NodeSet();
    private final NodeSet excluded = new NodeSet();
    /** The candidates that have exited according to the probes. */
    private final NodeSet reportedExits = new NodeSet();

    private final NodeSet survivors = new NodeSet();
    /** The nodes that any peer's join has excluded since the last ring was installed. */
    private final NodeSet excludedByPeers = new NodeSet();
    /** The current connectivity graph, or null while this node is not probing. */
    private ConnectivityGraph graph;

    private long lastTickNs;
    private long nextTickNs;
    /** Time of the first tick since the last ring was installed or probing was resumed. */
    private long probingSinceNs;

    private long gatherGrewNs;
    /** When the current gather needs probes. */
    private long probesDueNs;
    /** For each member that has installed a ring without this node and cannot merge with it, since when that has held. */
    private final Map<Integer, Long> unmergeableSinceNs = new HashMap<>();

    /** The last member that was found in another ring, or 0. */
    private int strayMember;

    private long strayMemberNs;
    private String missingLinks = "";
    private long missingSinceNs;
    private String reportedLinks = "";

    LinkStatePolicy(final RingContext ring, final FencingDeadline deadline) {
        this.deadline = deadline;
        this.ring = ring;
        this.detector = ring.detector;
        this.prober = new LinkStateProber(ring, deadline);
    }

    void start(final long nowNs) {
        prober.start(nowNs);
        lastTickNs = nowNs;
    }

    /**
     * Called when the ring leaves the operational state. Probes take capacity from the joins, so they start only when
     * an exclusion needs them: one consensus timeout before a member can time out, and half of one before a newcomer
     * can.
     */
    void onGatherStart(final long lastTokenNs, final long nowNs) {
        final TotemParameters p = ring.parameters();
        final long forMembersNs =
                ring.members().size() > 1 ? p.token() * NANOS_PER_MS - (nowNs - lastTokenNs) : Long.MAX_VALUE;
        final long delayNs = Math.min(forMembersNs, detector.consensusNs() / 2);
        gatherGrewNs = nowNs;
        probesDueNs = nowNs + Math.max(delayNs, p.join() * NANOS_PER_MS);
        tickWithin(probesDueNs - nowNs, nowNs);
    }

    void startProbing(final long nowNs) {
        prober.activate(nowNs);
        tickWithin(minimumDelayNs(nowNs), nowNs);
    }

    /**
     * Called when a member's frame from another ring starts a gather. Once, that is a restart or an eviction, which the
     * merge repairs. If it recurs, a second host may use the member's id, and only probes can show that.
     */
    void onMemberInOtherRing(final int nodeId, final long nowNs) {
        if (nodeId == strayMember && nowNs - strayMemberNs < detector.timeoutNs()) {
            startProbing(nowNs);
        }
        strayMember = nodeId;
        strayMemberNs = nowNs;
    }

    /**
     * Called when a member has withdrawn to a ring of its own. Probing starts with the next ring, so that the member is
     * admitted again only if its links work.
     */
    void onWithdrawal(final long nowNs) {
        prober.activate(nowNs);
    }

    /**
     * Extends probing in proportion to how long it has lasted, so that an excluded node is admitted again only if its
     * links work. A slow gather alone is no such cause.
     */
    private void continueProbing(final long nowNs) {
        prober.activateFor(detector.intervalNs() + 2 * (nowNs - probingSinceNs), nowNs);
    }

    /** Brings the next tick forward. A peer that has missed a departure might otherwise yield to the departed node. */
    void onExclusionsChanged(final long nowNs) {
        if (prober.isActive(nowNs)) {
            tickWithin(minimumDelayNs(nowNs), nowNs);
        }
    }

    /** Called when another node has been added to the gather. */
    void onGatherGrown(final long nowNs) {
        gatherGrewNs = nowNs;
        onCandidatesChanged(nowNs);
    }

    /**
     * Called when a node has joined or left the gather. C corosync then restarts its consensus timeout, and so keeps a paused
     * member for longer. So does this node, unless the nodes that it does not hear could be quorate meanwhile.
     */
    void onCandidatesChanged(final long nowNs) {
        if (ring.state() != RingState.GATHER) {
            return;
        }
        final int[] silent = ring.parameters().votes().keySet().stream()
                .mapToInt(Integer::intValue)
                .filter(nodeId -> nodeId != ring.myId && detector.sinceJoinNs(nodeId, nowNs) >= detector.silenceNs())
                .toArray();
        if (ring.quorumRule().apply(silent) == QuorumRule.Outcome.LOST) {
            detector.restartConsensus(nowNs);
        }
    }

    /** Called with the failed lists of a peer and of this node. Only probes can report a departure that it has missed. */
    void onJoin(final NodeSet failed, final NodeSet ownFailed, final long nowNs) {
        excludedByPeers.merge(failed);
        for (int i = 0; i < failed.size(); i++) {
            if (!ownFailed.contains(failed.get(i))
                    && detector.sinceJoinNs(failed.get(i), nowNs) > nowNs - gatherGrewNs) {
                probesDueNs = nowNs;
                tickWithin(ring.parameters().join() * NANOS_PER_MS, nowNs);
            }
        }
    }

    /**
     * Called when a ring has been installed.
     *
     * @param evicted the members of the previous ring that were excluded although they had not departed
     */
    void onInstall(final NodeSet evicted, final long nowNs) {
        prober.onInstall(evicted, nowNs);
        candidates.clear();
        excludedByPeers.clear();
        excluded.clear();
        reportedExits.clear();
        graph = null;
        tickWithin(0, nowNs);
    }

    void onProbe(final Frame frame, final long nowNs) {
        final boolean changed = prober.onProbe(frame, nowNs);
        if (changed || !ring.timers.isArmed(RingTimers.PROBE)) {
            tickWithin(minimumDelayNs(nowNs), nowNs);
        }
    }

    private long minimumDelayNs(final long nowNs) {
        return Math.max(0, detector.intervalNs() / TICKS_PER_INTERVAL - (nowNs - lastTickNs));
    }

    private void tickWithin(final long delayNs, final long nowNs) {
        if (!ring.timers.isArmed(RingTimers.PROBE) || nextTickNs - nowNs > delayNs) {
            final int ms = Math.clamp(Math.ceilDiv(delayNs, NANOS_PER_MS), 0, Integer.MAX_VALUE);
            nextTickNs = nowNs + ms * NANOS_PER_MS;
            ring.timers.arm(RingTimers.PROBE, ms, nowNs);
        }
    }

    /** Returns true if the tick that is due now is so late that this process must have been paused. */
    boolean wasPaused(final long nowNs) {
        return nowNs - nextTickNs > detector.silenceNs();
    }

    /**
     * Sends a probe if one is due and re-evaluates the exclusions.
     *
     * @param known the nodes of the current ring or gather
     */
    void onTick(final NodeSet known, final long nowNs) {
        if (wasPaused(nowNs)) {
            // This process was paused, and has yet to read what the others sent meanwhile.
            detector.onPause(lastTickNs, nowNs);
            unmergeableSinceNs.clear();
        }
        lastTickNs = nowNs;
        if (graph == null) {
            probingSinceNs = nowNs;
            unmergeableSinceNs.clear();
        }
        final boolean isGathering = ring.state() != RingState.OPERATIONAL;
        if (excluded.size() > 0 || !missingLinks.isEmpty() || !reportedLinks.isEmpty()) {
            continueProbing(nowNs);
        } else if (isGathering && nowNs - probesDueNs >= 0) {
            prober.activateFor(2 * detector.intervalNs(), nowNs);
        }
        if (prober.isActive(nowNs)) {
            for (int i = 0; i < known.size(); i++) {
                if (!candidates.contains(known.get(i)) && !ring.members().contains(known.get(i))) {
                    detector.onCandidate(known.get(i), nowNs);
                }
            }
            candidates.setDifference(known, detector.left());
            final List<LinkStateAdvertisement> recent = prober.probe(known, nowNs);
            if (graph == null || !graph.isCurrent(ring.parameters(), candidates, recent)) {
                graph = new ConnectivityGraph(ring.parameters(), candidates, recent);
            }
            recent.forEach(advertisement -> deadline.onAdvertisement(advertisement, nowNs));
            evaluate(nowNs);
            reportMissingLinks(nowNs);
            tickWithin(
                    Math.max(minimumDelayNs(nowNs), Math.min(prober.untilNextProbeNs(nowNs), untilTimeoutNs(nowNs))),
                    nowNs);
        } else {
            graph = null;
            excluded.clear();
            reportedExits.clear();
            if (isGathering) {
                tickWithin(probesDueNs - nowNs, nowNs);
            } else if (ring.members().size() == 1) {
                if (ring.isIsolated(nowNs)) {
                    prober.sendBeacon();
                }
                tickWithin(ring.parameters().merge() * NANOS_PER_MS, nowNs);
            }
        }
    }

    private void evaluate(final long nowNs) {
        excluded.clear();
        reportedExits.clear();
        final boolean hasWaited = nowNs - gatherGrewNs >= detector.consensusNs();
        // The queued probes report this node's silence, which has just ended.
        final boolean hasJustResumed = ring.pauseDetector.hasResumedWithin(detector.silenceNs(), nowNs);
        final boolean isOutOfTime = deadline.expiresSoonInMinority(nowNs);
        for (int i = 0; i < candidates.size(); i++) {
            final int nodeId = candidates.get(i);
            final boolean unwanted = ring.members().contains(nodeId)
                    ? hasMovedOnForGood(nodeId, nowNs)
                    : (hasWaited || excludedByPeers.contains(nodeId)) && !canJoinNextRing(nodeId);
            final boolean isChangingMembership = ring.state() != RingState.OPERATIONAL;
            final boolean isTooLate = isChangingMembership && isOutOfTime && !graph.isInNextRing(nodeId);
            final boolean mayMerge = hasJustResumed && ring.members().contains(nodeId);
            if (isTooLate || (!mayMerge && (unwanted || isSeparatedDuringChange(nodeId, nowNs)))) {
                excluded.add(nodeId);
            } else if (graph.hasExited(nodeId)) {
                reportedExits.add(nodeId);
            }
        }
        if (excluded.intersects(ring.members())) {
            // The installed ring has ended. Waiting for a silent newcomer would only prolong that ring's quorum.
            for (int i = 0; i < candidates.size(); i++) {
                if (!ring.members().contains(candidates.get(i)) && !graph.isInNextRing(candidates.get(i))) {
                    excluded.add(candidates.get(i));
                }
            }
        }
    }

    private boolean canJoinNextRing(final int nodeId) {
        return graph.isInNextRing(nodeId) && graph.canMergeWith(nodeId);
    }

    private boolean isSeparatedDuringChange(final int nodeId, final long nowNs) {
        return ring.state() != RingState.OPERATIONAL && graph.isSeparated(nodeId, detector.hasTimeoutElapsed(nowNs));
    }

    /** Returns true if a member has installed a later ring without this node, and is not about to merge again. */
    private boolean hasMovedOnForGood(final int member, final long nowNs) {
        if (!graph.hasMovedOn(member) || graph.canMergeWith(member)) {
            unmergeableSinceNs.remove(member);
            return false;
        }
        // A link needs a few probes after a pause or a restart of either end. A recovery shows that the merge is under
        // way, even if the probes are slow.
        final boolean hadTimeToMerge =
                nowNs - unmergeableSinceNs.computeIfAbsent(member, _ -> nowNs) >= detector.silenceNs()
                        && ring.state() != RingState.RECOVERY;
        return hadTimeToMerge || graph.hasLossTimeout(member);
    }

    /** Returns the time until the next timeout of the detector expires, but at most one probe interval. */
    private long untilTimeoutNs(final long nowNs) {
        long untilNs = detector.intervalNs();
        for (int i = 0; i < candidates.size(); i++) {
            final long silenceNs = detector.untilSilenceTimeoutNs(candidates.get(i), nowNs);
            final long lossNs = detector.untilLossTimeoutNs(candidates.get(i), nowNs);
            untilNs = Math.min(untilNs, lossNs > 0 ? lossNs : silenceNs > 0 ? silenceNs : untilNs);
        }
        return untilNs;
    }

    /** Reports a set of missing links once it has lasted half a consensus timeout. */
    private void reportMissingLinks(final long nowNs) {
        final String missing = graph.missingLinks();
        if (!missing.equals(missingLinks)) {
            missingLinks = missing;
            missingSinceNs = nowNs;
        } else if (!missing.equals(reportedLinks) && nowNs - missingSinceNs >= 2 * detector.silenceNs()) {
            reportedLinks = missing;
            ring.trace.linksMissing(missing, graph.bestRing());
        }
    }

    /** Returns true if the other members of the installed ring have a majority of the votes. */
    boolean othersHaveMajority() {
        final TotemParameters p = ring.parameters();
        return p.isMajority(p.votesOf(ring.members().toArray()) - p.votesOf(ring.myId));
    }

    /** Returns true if this node receives the probes of a majority, counting itself, but not those of every member. */
    boolean isOnlyAMinoritySilent(final long nowNs) {
        final TotemParameters p = ring.parameters();
        boolean isAnySilent = false;
        long heardVotes = 0;
        for (int i = 0; i < ring.newMembers().size(); i++) {
            final int nodeId = ring.newMembers().get(i);
            if (nodeId == ring.myId || detector.status(nodeId, nowNs) != PeerStatus.SILENT) {
                heardVotes += p.votesOf(nodeId);
            } else {
                isAnySilent = true;
            }
        }
        return isAnySilent && p.isMajority(heardVotes);
    }

    /**
     * Sets {@code failed} to those of the known nodes that are excluded now. Nodes that have exited are excluded only if
     * the others keep their quorum without them and without a quorum device, whose vote is not certain. Otherwise they time
     * out like silent nodes, as in C corosync, and so can restart without any loss of quorum.
     */
    void exclude(final NodeSet known, final NodeSet failed) {
        failed.set(excluded);
        failed.merge(detector.left());
        failed.retain(known);
        survivors.setDifference(known, failed);
        survivors.setDifference(survivors, detector.departed());
        survivors.setDifference(survivors, reportedExits);
        if (survivors.size() + failed.size() < known.size() && ring.keepsQuorum(survivors)) {
            failed.setDifference(known, survivors);
        }
    }

    /**
     * Returns true if a ring of these nodes is expected to break again, because of a lossy link or a duplicate node id.
     * The representative then waits for the fault to end, or for its timeout.
     */
    boolean vetoes(final NodeSet members, final long nowNs) {
        return graph != null
                && (graph.hasLossyLink(members)
                        || Arrays.stream(members.toArray()).anyMatch(nodeId -> detector.isDuplicate(nodeId, nowNs)));
    }

    /** Returns true if a frame from a node outside the ring or gather may start a merge. */
    boolean admits(final int nodeId, final long nowNs) {
        if (detector.isDuplicate(nodeId, nowNs)) {
            return false;
        }
        final boolean hasLinkState = prober.isActive(nowNs) && detector.supports(nodeId, ProtocolExtension.LINK_STATE);
        if (!hasLinkState || (graph != null && graph.canMergeWith(nodeId))) {
            return true;
        }
        // Keep probing: once probing has ended, the node would be admitted without a check of its links.
        continueProbing(nowNs);
        return false;
    }
}
