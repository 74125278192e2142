package org.gatun.engine.runtime.journal;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.gatun.engine.config.model.KnetLink;
import org.gatun.engine.journal.JournalCodec;
import org.gatun.engine.journal.LinkChange;
import org.gatun.engine.transport.KnetLinkStatusSource;
import org.gatun.engine.transport.LinkReport.State;

/**
 * Finds the changes of the knet links to the members of the ring, for the journal. A link counts from when it is first seen
 * up, so the start of a node is no change. Only {@link #downLinks} covers libknet, whose statistics take a lock. Confined to
 * the ring thread.
 */
final class LinkChangeDetector {
    /** Housekeeping runs once a second, but also after each wake-up of the event loop. */
    private static final long MIN_INTERVAL_NS = 250_000_000L;

    private record Status(State state, boolean isInUse) {}

    private final KnetLinkStatusSource links;
    private Map<KnetLink, Status> known = Map.of();
    private long polledNs;

    /** Takes {@code null} if the transport has no links. */
    LinkChangeDetector(final KnetLinkStatusSource links, final long nowNs) {
        this.links = links;
        polledNs = nowNs;
    }

    /** Returns the links to the given nodes that are down. */
    List<KnetLink> downLinks(final List<Integer> nodes) {
        return linksTo(nodes).stream().filter(link -> state(link) == State.DOWN).toList();
    }

    private List<KnetLink> linksTo(final List<Integer> nodes) {
        return links == null
                ? List.of()
                : links.all().stream()
                        .filter(link -> nodes.contains(link.nodeId()))
                        .toList();
    }

    private State state(final KnetLink link) {
        // A link that has just come up stays connected for several ping timeouts.
        if (links.statistic(link, "connected") == 0 || has(link, "overdue")) {
            return State.DOWN;
        }
        return has(link, "degraded") ? State.DEGRADED : State.UP;
    }

    private boolean has(final KnetLink link, final String flag) {
        return links.isRated(link) && links.statistic(link, flag) != 0;
    }

    /** Returns how the links to members have changed since the last call, if they have. */
    Optional<LinkChange> poll(final List<Integer> members, final long nowNs) {
        if (links == null || nowNs - polledNs < MIN_INTERVAL_NS) {
            return Optional.empty();
        }
        polledNs = nowNs;
        final Map<KnetLink, Status> before = known;
        final List<KnetLink> changed = new ArrayList<>();
        known = new HashMap<>();
        for (final KnetLink link :
                linksTo(members).stream().filter(links::isRated).toList()) {
            final Status old = before.get(link);
            final Status now = new Status(state(link), has(link, "in_use"));
            if (old != null || now.state != State.DOWN) {
                known.put(link, now);
            }
            if (old != null && !old.equals(now)) {
                changed.add(link);
            }
        }
        return changed.isEmpty()
                ? Optional.empty()
                : Optional.of(changeOf(changed, before)).filter(change -> !change.isEmpty());
    }

    private LinkChange changeOf(final List<KnetLink> changed, final Map<KnetLink, Status> before) {
        final Map<State, List<KnetLink>> byState = changed.stream()
                .filter(link -> before.get(link).state != known.get(link).state)
                .collect(Collectors.groupingBy(link -> known.get(link).state));
        final List<KnetLink> down = byState.getOrDefault(State.DOWN, List.of());
        final List<KnetLink> degraded = byState.getOrDefault(State.DEGRADED, List.of());
        final Set<Integer> peers = changed.stream().map(KnetLink::nodeId).collect(Collectors.toSet());
        final List<KnetLink> used = known.keySet().stream()
                .filter(link -> peers.contains(link.nodeId()) && known.get(link).isInUse)
                .filter(link -> down.stream().allMatch(silent -> outlasts(link, silent)))
                .sorted()
                .toList();
        final long pongAgeNs = Stream.of(down, degraded)
                .flatMap(failed -> failed.stream().limit(JournalCodec.LINKS_MAX))
                .mapToLong(this::pongAgeNs)
                .reduce(0, Math::max);
        return new LinkChange(down, degraded, byState.getOrDefault(State.UP, List.of()), used, pongAgeNs / 1_000_000);
    }

    /**
     * Returns false if both links lead to a peer that may have stopped answering altogether. A link is overdue after two ping
     * intervals, and the last pongs of such a peer are at most one interval apart.
     */
    private boolean outlasts(final KnetLink link, final KnetLink silent) {
        return link.nodeId() != silent.nodeId() || 2 * pongAgeNs(link) < pongAgeNs(silent);
    }

    private long pongAgeNs(final KnetLink link) {
        return polledNs - links.statistic(link, "last_pong_ns");
    }
}
