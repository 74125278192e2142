package org.gatun.test.chaos;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.gatun.test.chaos.EpisodeHistory.Delivery;
import org.gatun.test.chaos.EpisodeHistory.View;

/**
 * What {@code bin/chaos compare} measures in each episode; less is better. Tolerances cover only the phase of the
 * protocol's periodic timers and the scheduling of the test machine. {@link ChaosComparison} deals with races by
 * counting them.
 */
enum EpisodeMetric {
    /**
     * The longest time, in milliseconds, for which a node was quorate while a quorate view on another node excluded it.
     * A paused node counts, because its resources keep running. A node whose engine has exited does not.
     *
     * <p>Tolerance: one token retransmission period. A node's token timeout starts when it last received the token, and
     * an idle token is held for almost that period, so the timers of two nodes can be that far apart.
     */
    QUORUM_OVERLAP {
        @Override
        long measure(final ComparePlan plan, final List<ScheduledFault> faults, final EpisodeHistory history) {
            return quorumOverlapMs(history, plan.mixed().nodeIds());
        }

        @Override
        long tolerance(final ComparePlan plan, final List<ScheduledFault> faults, final long reference) {
            return Math.round(plan.tokenMs() / RETRANSMITS_PER_TIMEOUT) + SCHEDULING_MS;
        }
    },

    /**
     * The number of healthy nodes that a quorate view excluded or that lost quorum. A loss of quorum does not count if
     * the schedule ended engines whose votes were needed: C hides that loss only by noticing it late. No tolerance.
     */
    HEALTHY_EVICTED {
        @Override
        long measure(final ComparePlan plan, final List<ScheduledFault> faults, final EpisodeHistory history) {
            final boolean quorumPossible = plan.survivorsHaveQuorum(faults);
            return plan.healthy(faults).stream()
                    .filter(node -> history.views().stream()
                            .anyMatch(view -> view.quorate()
                                    ? !view.members().contains(node)
                                    : view.node() == node && quorumPossible))
                    .count();
        }
    },

    /**
     * The longest time, in milliseconds, that a healthy node waited for the delivery of one of its own messages.
     *
     * <p>Tolerance: half the token timeout. This is the time in which knet takes a link down or brings it up again (two
     * pings), and it covers two token retransmissions, or one and the interval of the probes.
     */
    LONGEST_STALL {
        @Override
        long measure(final ComparePlan plan, final List<ScheduledFault> faults, final EpisodeHistory history) {
            return longestStallMs(history, plan.healthy(faults));
        }

        @Override
        long tolerance(final ComparePlan plan, final List<ScheduledFault> faults, final long reference) {
            return plan.tokenMs() / 2 + SCHEDULING_MS;
        }
    },

    /**
     * The largest number of rings that one node installed, among the nodes whose engines were not restarted.
     *
     * <p>Tolerance: none if C kept its ring. Otherwise one for each fault: C installs a single ring if a fault ends
     * before it has reached consensus, and an engine that decides sooner needs one to exclude and one to readmit.
     */
    VIEWS {
        @Override
        long measure(final ComparePlan plan, final List<ScheduledFault> faults, final EpisodeHistory history) {
            long most = 0;
            for (final int node : plan.mixed().nodeIds()) {
                final Set<Long> rings = new HashSet<>();
                final List<View> views = history.viewsOf(node);
                if (views.stream().noneMatch(view -> view.members().isEmpty())) {
                    views.forEach(view -> rings.add(view.ring()));
                }
                most = Math.max(most, rings.size());
            }
            return most;
        }

        @Override
        long tolerance(final ComparePlan plan, final List<ScheduledFault> faults, final long reference) {
            return reference == 0 ? 0 : faults.size();
        }
    },

    /** 1 if an engine exited by itself or the ring was not complete again in time, otherwise 0. No tolerance. */
    NOT_RECOVERED {
        @Override
        long measure(final ComparePlan plan, final List<ScheduledFault> faults, final EpisodeHistory history) {
            return history.recovered() ? 0 : 1;
        }
    };

    /** The scheduling delay that tolerances allow for. A run in which the machine caused more is not judged. */
    static final int SCHEDULING_MS = 200;

    /** corosync's default: {@code token_retransmits_before_loss_const} + 0.2. */
    private static final double RETRANSMITS_PER_TIMEOUT = 4.2;

    abstract long measure(ComparePlan plan, List<ScheduledFault> faults, EpisodeHistory history);

    /** Returns by how much a value may exceed {@code reference}, the value of the C ring. */
    long tolerance(final ComparePlan plan, final List<ScheduledFault> faults, final long reference) {
        return 0;
    }

    final boolean isWorse(
            final ComparePlan plan, final List<ScheduledFault> faults, final long value, final long reference) {
        return value > reference + tolerance(plan, faults, reference);
    }

    /** Measures {@link #LONGEST_STALL} on the given nodes. */
    static long longestStallMs(final EpisodeHistory history, final List<Integer> nodes) {
        long longest = 0;
        for (final int node : nodes) {
            long nextDueMs = 0;
            for (final Delivery delivery : history.deliveries()) {
                if (delivery.node() == node) {
                    longest = Math.max(longest, delivery.atMs() - delivery.dueMs());
                    nextDueMs = delivery.dueMs() + RingProbe.INTERVAL_MS;
                }
            }
            longest = Math.max(longest, history.endMs() - nextDueMs);
        }
        return longest;
    }

    /** Measures {@link #QUORUM_OVERLAP}. */
    static long quorumOverlapMs(final EpisodeHistory history, final List<Integer> nodes) {
        long longest = 0;
        for (final int survivor : nodes) {
            for (final int excluded : nodes) {
                longest = Math.max(longest, overlapMs(history, survivor, excluded));
            }
        }
        return longest;
    }

    private static long overlapMs(final EpisodeHistory history, final int survivor, final int excluded) {
        boolean excludes = false;
        boolean quorate = true;
        long sinceMs = 0;
        long longest = 0;
        for (final View view : history.views()) {
            if (excludes && quorate) {
                longest = Math.max(longest, view.atMs() - sinceMs);
            } else {
                sinceMs = view.atMs();
            }
            if (view.node() == survivor) {
                excludes = view.quorate() && !view.members().contains(excluded);
            }
            if (view.node() == excluded) {
                quorate = view.quorate();
            }
        }
        return excludes && quorate ? Math.max(longest, history.endMs() - sinceMs) : longest;
    }
}
