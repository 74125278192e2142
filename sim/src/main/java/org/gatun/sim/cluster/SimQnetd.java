package org.gatun.sim.cluster;

import java.util.Comparator;
import java.util.List;
import org.gatun.engine.totem.RingId;

/**
 * The server of the quorum device of a simulated cluster, with the rules of qnetd's {@code ffsplit}. It decides only
 * while all clients agree on their rings. Its vote goes to the largest ring with at least half of the nodes; in a tie
 * it stays where it is, or goes to the lowest node id. It is granted only after all other rings have given it up.
 *
 * <p>No network fault affects the connections to the arbiter. Not thread-safe.
 */
final class SimQnetd {
    private static final long ROUND_TRIP_NS = 1_000_000L;

    private final SimCluster cluster;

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
        final RingId winner = clients.stream()
                .filter(client -> 2 * client.members.size() >= cluster.hosts().size())
                .max(Comparator.<SimQdevice>comparingInt(client -> client.members.size())
                        .thenComparing(SimQdevice::castsVote)
                        .thenComparingInt(client -> -client.host.id))
                .map(client -> client.ring)
                .orElse(RingId.NONE);
        final List<SimQdevice> losers =
                clients.stream().filter(client -> !client.ring.equals(winner)).toList();
        losers.forEach(client -> client.onDecision(false));
        if (losers.stream().noneMatch(SimQdevice::castsVote)) {
            clients.stream().filter(client -> client.ring.equals(winner)).forEach(client -> client.onDecision(true));
        }
    }
}
