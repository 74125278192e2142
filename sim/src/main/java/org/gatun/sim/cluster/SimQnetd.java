package org.gatun.sim.cluster;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.gatun.engine.totem.RingId;

/**
 * The server of the quorum device of a simulated cluster, with the rules of qnetd's {@code ffsplit}. It decides only
 * while all clients agree on their rings. Its vote goes to the largest ring with at least half of the nodes; in a tie
 * to a member of the ring that had it last ({@code keep_active_partition_tie_breaker}), or else to the lowest node id. It
 * is granted only after all other rings have given it up.
 *
 * <p>No network fault affects the connections to the arbiter. Not thread-safe.
 */
final class SimQnetd {
    private static final long ROUND_TRIP_NS = 1_000_000L;

    private final SimCluster cluster;
    /** The members of the ring that last had the vote. */
    private List<Integer> active = List.of();

    SimQnetd(final SimCluster cluster) {
        this.cluster = cluster;
    }

    /** Called when a client connects, disconnects, reports a ring or gives up the vote. */
    void onChange() {
        cluster.later(ROUND_TRIP_NS, this::decide);
    }

    private void decide() {
        final List<SimQdevice> clients = cluster.hosts().stream()
                .map(host -> host.clients.device)
                .filter(client -> client != null && client.isConnected())
                .toList();
        if (clients.stream()
                .anyMatch(
                        a -> clients.stream().anyMatch(b -> a.members.contains(b.host.id) && !a.ring.equals(b.ring)))) {
            return;
        }
        final Optional<SimQdevice> best = clients.stream()
                .filter(client -> 2 * client.members.size() >= cluster.hosts().size())
                .max(Comparator.<SimQdevice>comparingInt(client -> client.members.size())
                        .thenComparing(client -> active.contains(client.host.id))
                        .thenComparingInt(client -> -client.host.id));
        active = best.map(client -> client.members).orElse(active);
        final RingId winner = best.map(client -> client.ring).orElse(RingId.NONE);
        final List<SimQdevice> losers =
                clients.stream().filter(client -> !client.ring.equals(winner)).toList();
        losers.forEach(client -> client.onDecision(/* vote= */ false));
        if (losers.stream().noneMatch(SimQdevice::castsVote)) {
            clients.stream()
                    .filter(client -> client.ring.equals(winner))
                    .forEach(client -> client.onDecision(/* vote= */ true));
        }
    }
}
