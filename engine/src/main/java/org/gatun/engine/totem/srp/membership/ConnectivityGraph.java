package org.gatun.engine.totem.srp.membership;

import static org.gatun.engine.totem.srp.wire.LinkStateAdvertisement.EXITED;
import static org.gatun.engine.totem.srp.wire.LinkStateAdvertisement.GATHERING;
import static org.gatun.engine.totem.srp.wire.LinkStateAdvertisement.LEFT;
import static org.gatun.engine.totem.srp.wire.LinkStateAdvertisement.LOSS_TIMEOUT;
import static org.gatun.engine.totem.srp.wire.LinkStateAdvertisement.MEMBER;
import static org.gatun.engine.totem.srp.wire.LinkStateAdvertisement.SILENCE_TIMEOUT;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.IntStream;
import org.gatun.engine.config.model.TotemParameters;
import org.gatun.engine.totem.srp.wire.LinkStateAdvertisement;
import org.gatun.engine.totem.srp.wire.NodeSet;
import org.gatun.engine.totem.srp.wire.PeerStatus;

/**
 * Decides from a set of advertisements which nodes belong in one ring. Nodes with the same advertisements decide alike.
 *
 * <p>A link has the worse status of its two directions. The nodes are partitioned into cliques, the one with the most
 * votes first. A node that reaches every node is in every maximal clique, and so always in the first.
 *
 * <p>Packet loss counts against a node only if two or more nodes with a majority of the votes have {@code CLEAN} links
 * to each other. That majority is then part of the first clique, and a link must be {@code USABLE}. Otherwise any link
 * that is not {@code SILENT} will do, so that loss which affects all nodes alike excludes none of them. Not
 * thread-safe.
 */
final class ConnectivityGraph {
    private static final int MISSING_LINKS_SHOWN = 16;

    /**
     * A division of the nodes into fully connected groups (cliques), in order of precedence. {@code countsLoss} is true
     * if lossy links were treated as missing.
     */
    private record Partition(List<BitSet> cliques, boolean countsLoss) {
        int rankOf(final int vertex) {
            int rank = 0;
            while (!cliques.get(rank).get(vertex)) {
                rank++;
            }
            return rank;
        }
    }

    private final TotemParameters parameters;
    /** Node ids in ascending order. A node's index is its vertex number. */
    private final NodeSet nodes = new NodeSet();

    private final NodeSet candidates = new NodeSet();
    private final List<LinkStateAdvertisement> recent;
    private final int me;
    private final long[] votes;
    /** Advertisements by vertex, null for a node without a recent one. */
    private final LinkStateAdvertisement[] advertisements;

    private final PeerStatus[][] status;
    /**
     * For each node, the members of its installed ring that have not installed another, as far as is known. Once the
     * ring has broken, a silent member no longer counts, so that it cannot keep out a node that is needed for quorum.
     */
    private final BitSet[] ringOf;

    private final Partition nextRings;
    private final BitSet mergeable;

    /**
     * Builds the graph and computes the partitions.
     *
     * @param candidates the nodes that take part in the current gather, including this one
     * @param recent at most one advertisement per origin, including this node's. The list must not be modified
     *     afterwards.
     */
    ConnectivityGraph(
            final TotemParameters parameters, final NodeSet candidates, final List<LinkStateAdvertisement> recent) {
        this.parameters = parameters;
        this.candidates.set(candidates);
        this.recent = recent;
        nodes.add(parameters.nodeId());
        nodes.merge(candidates);
        recent.forEach(advertisement -> nodes.add(advertisement.origin()));
        nodes.sort();
        final int count = nodes.size();
        me = nodes.indexOf(parameters.nodeId());
        votes = new long[count];
        advertisements = new LinkStateAdvertisement[count];
        status = new PeerStatus[count][count];
        ringOf = new BitSet[count];
        for (final LinkStateAdvertisement advertisement : recent) {
            if (nodes.contains(advertisement.origin())) {
                advertisements[nodes.indexOf(advertisement.origin())] = advertisement;
            }
        }
        final BitSet gathering = new BitSet(count);
        for (int a = 0; a < count; a++) {
            // A node whose advertisements do not arrive cannot form a ring, however many votes it has.
            votes[a] = advertisements[a] == null ? 0 : parameters.votesOf(nodes.get(a));
            gathering.set(a, a == me || candidates.contains(nodes.get(a)));
            ringOf[a] = new BitSet(count);
            for (int b = 0; b < count; b++) {
                status[a][b] = a == b ? PeerStatus.CLEAN : worse(heardBy(a, b), heardBy(b, a));
                final boolean broken =
                        status[a][b] == PeerStatus.SILENT && (reports(a, b, GATHERING) || reports(b, a, GATHERING));
                ringOf[a].set(b, a == b || (!broken && reportsSameRing(a, b)));
            }
        }
        nextRings = partition(gathering, /* keepsRings= */ false);
        mergeable = ownClique(/* keepsRings= */ true);
    }

    /** Returns whether one node reports another as a member, and that node reports no other ring. */
    private boolean reportsSameRing(final int reporter, final int subject) {
        return reports(reporter, subject, MEMBER)
                && (advertisements[subject] == null
                        || advertisements[subject].ringSeq() == advertisements[reporter].ringSeq());
    }

    /** Returns true if this connectivity graph is still valid for the given inputs, so that it need not be rebuilt. */
    boolean isCurrent(
            final TotemParameters parametersNow,
            final NodeSet candidatesNow,
            final List<LinkStateAdvertisement> recentNow) {
        return parameters == parametersNow && candidates.isEqualTo(candidatesNow) && hasSameAdvertisements(recentNow);
    }

    private boolean hasSameAdvertisements(final List<LinkStateAdvertisement> recentNow) {
        return recent.size() == recentNow.size()
                && IntStream.range(0, recent.size()).allMatch(i -> recent.get(i).hasSameContent(recentNow.get(i)));
    }

    /** Divides all nodes into fully connected groups (cliques) and returns the local node's group. */
    private BitSet ownClique(final boolean keepsRings) {
        final BitSet all = new BitSet(nodes.size());
        all.set(0, nodes.size());
        final Partition partition = partition(all, keepsRings);
        return partition.cliques.get(partition.rankOf(me));
    }

    private PeerStatus heardBy(final int receiver, final int sender) {
        return advertisements[receiver] == null
                ? PeerStatus.SILENT
                : advertisements[receiver].status(nodes.get(sender));
    }

    private static PeerStatus worse(final PeerStatus one, final PeerStatus other) {
        return one.isAtLeast(other) ? other : one;
    }

    private boolean reports(final int origin, final int subject, final int flags) {
        return advertisements[origin] != null && advertisements[origin].has(nodes.get(subject), flags);
    }

    /**
     * Partitions the vertices into cliques.
     *
     * @param keepsRings true to partition for a merge: an installed ring counts as a clique even if it lacks links,
     *     and is never split if it has a majority
     */
    private Partition partition(final BitSet vertices, final boolean keepsRings) {
        final BitSet majorityRing = keepsRings ? latestMajorityRing() : null;
        final BitSet core = majorityRing != null
                ? majorityRing
                : search(PeerStatus.CLEAN, keepsRings).best(vertices);
        final boolean countsLoss = core.cardinality() > 1 && (majorityRing != null || isMajority(core));
        final CliqueSearch search = search(countsLoss ? PeerStatus.USABLE : PeerStatus.PROBATION, keepsRings);
        final List<BitSet> cliques = new ArrayList<>();
        final BitSet rest = (BitSet) vertices.clone();
        while (!rest.isEmpty()) {
            final BitSet clique = (BitSet)
                    (countsLoss && cliques.isEmpty() ? search.bestContaining(core, rest) : search.best(rest)).clone();
            cliques.add(clique);
            rest.andNot(clique);
        }
        return new Partition(cliques, countsLoss);
    }

    /** Returns the latest ring with a majority, or null. A silent member's votes count until the ring has broken. */
    private BitSet latestMajorityRing() {
        int latest = -1;
        for (int a = 0; a < ringOf.length; a++) {
            final boolean reportsMajority = advertisements[a] != null
                    && parameters.isMajority(parameters.votesOf(
                            ringOf[a].stream().map(nodes::get).toArray()));
            if (reportsMajority && (latest < 0 || advertisements[a].ringSeq() > advertisements[latest].ringSeq())) {
                latest = a;
            }
        }
        return latest < 0 ? null : ringOf[latest];
    }

    private CliqueSearch search(final PeerStatus least, final boolean keepsRings) {
        final BitSet[] adjacent = new BitSet[nodes.size()];
        for (int a = 0; a < adjacent.length; a++) {
            adjacent[a] = new BitSet(adjacent.length);
            for (int b = 0; b < adjacent.length; b++) {
                adjacent[a].set(b, status[a][b].isAtLeast(least));
            }
        }
        final Comparator<BitSet> weight = Comparator.comparingLong(this::votesOf)
                .thenComparingLong(this::tieBreakerPrecedence)
                .thenComparingInt(BitSet::cardinality)
                .thenComparingInt(this::pairsInOneRing);
        if (keepsRings) {
            for (final BitSet members : ringOf) {
                members.stream().forEach(member -> adjacent[member].or(members));
            }
        }
        return new CliqueSearch(adjacent, weight);
    }

    private long votesOf(final BitSet vertices) {
        long sum = 0;
        for (int a = vertices.nextSetBit(0); a >= 0; a = vertices.nextSetBit(a + 1)) {
            sum += votes[a];
        }
        return sum;
    }

    /**
     * Returns the highest tie-breaker precedence in the set. In a tie, the clique that yields first must be the one
     * that loses quorum.
     */
    private long tieBreakerPrecedence(final BitSet vertices) {
        return vertices.stream()
                .mapToLong(a -> parameters.tieBreakerPrecedenceOf(nodes.get(a)))
                .max()
                .orElse(0);
    }

    private boolean isMajority(final BitSet vertices) {
        return parameters.isMajority(votesOf(vertices));
    }

    /**
     * Breaks a tie in favour of the nodes that are in one ring already. The links of a restarted node come up one by one, and
     * it must not take the place of a member that it does not reach yet.
     */
    private int pairsInOneRing(final BitSet vertices) {
        final BitSet common = new BitSet(nodes.size());
        int pairs = 0;
        for (int a = vertices.nextSetBit(0); a >= 0; a = vertices.nextSetBit(a + 1)) {
            common.or(ringOf[a]);
            common.and(vertices);
            pairs += common.cardinality();
            common.clear();
        }
        return pairs;
    }

    /** Returns true if a candidate belongs in this node's next ring, as the links are now. */
    boolean isInNextRing(final int candidate) {
        return nextRings.cliques.get(nextRings.rankOf(me)).get(nodes.indexOf(candidate));
    }

    /**
     * Returns true if a candidate belongs in another ring and may be excluded now.
     *
     * <p>The node with the lower precedence goes first: it gives up the other clique when any of its links to that
     * clique has timed out. The clique with the higher precedence waits for that. It acts on its own only when the node
     * has timed out at all of its members, because by then they have timed out at the node too. So a member loses
     * quorum before it is evicted, even if its last links fail while the nodes decide.
     *
     * @param hasRingTimedOut whether the failure detector's wait of token + consensus has ended for this ring. A node
     *     from another ring can report timeouts much sooner, before the members have rated their own links.
     */
    boolean isSeparated(final int candidate, final boolean hasRingTimedOut) {
        final int other = nodes.indexOf(candidate);
        final int myRank = nextRings.rankOf(me);
        final int otherRank = nextRings.rankOf(other);
        final boolean isInSameRing = reports(me, other, MEMBER) && !hasMovedOn(candidate);
        if (myRank >= otherRank) {
            final boolean mayLeave = hasRingTimedOut || !isInSameRing;
            return myRank > otherRank && mayLeave && hasTimedOutLink(me, nextRings.cliques.get(otherRank));
        }
        final BitSet clique = nextRings.cliques.get(myRank);
        final boolean isGivenUp =
                clique.stream().anyMatch(mate -> reports(mate, other, LEFT)) || hasTimedOutAtAll(other, clique);
        return isGivenUp || (!isInSameRing && hasTimedOutLink(other, clique));
    }

    /** Returns true if a candidate is outside this node's next ring, and a node of that ring has its exit notice. */
    boolean hasExited(final int candidate) {
        final int other = nodes.indexOf(candidate);
        final BitSet clique = nextRings.cliques.get(nextRings.rankOf(me));
        return !clique.get(other) && clique.stream().anyMatch(mate -> reports(mate, other, EXITED));
    }

    /**
     * Returns true if the members of the clique have waited long enough for the subject node to exclude it. A node that
     * came from another ring never had the subject as a member, and need not wait for it.
     */
    private boolean hasTimedOutAtAll(final int subject, final BitSet clique) {
        return clique.stream().anyMatch(mate -> hasTimedOut(mate, subject))
                && clique.stream().allMatch(mate -> hasTimedOut(mate, subject) || isSilentNonMember(mate, subject));
    }

    private boolean isSilentNonMember(final int reporter, final int subject) {
        return !reports(reporter, subject, MEMBER) && status[reporter][subject] == PeerStatus.SILENT;
    }

    private boolean hasTimedOutLink(final int vertex, final BitSet clique) {
        return clique.stream().anyMatch(other -> hasTimedOut(vertex, other) || hasTimedOut(other, vertex));
    }

    private boolean hasTimedOut(final int observer, final int subject) {
        return reports(observer, subject, nextRings.countsLoss ? SILENCE_TIMEOUT | LOSS_TIMEOUT : SILENCE_TIMEOUT);
    }

    /** Returns true if the local node has been losing too many of this node's probes for longer than the timeout. */
    boolean hasLossTimeout(final int nodeId) {
        return reports(me, nodes.indexOf(nodeId), LOSS_TIMEOUT);
    }

    /**
     * Returns true if packet loss is taken into account and the proposed ring would have a lossy link to a node of the
     * preferred clique.
     */
    boolean hasLossyLink(final NodeSet ring) {
        return nextRings.countsLoss
                && nextRings.cliques.getFirst().stream()
                        .filter(a -> ring.contains(nodes.get(a)))
                        .anyMatch(a -> IntStream.range(0, nodes.size())
                                .anyMatch(b -> status[a][b] == PeerStatus.LOSSY && ring.contains(nodes.get(b))));
    }

    /** Returns true if this node's ring can merge with the node and be stable afterwards. */
    boolean canMergeWith(final int nodeId) {
        return nodes.contains(nodeId) && mergeable.get(nodes.indexOf(nodeId));
    }

    /** Returns true if the node has installed a later ring than this node has, and this node is not in it. */
    boolean hasMovedOn(final int nodeId) {
        final int vertex = nodes.indexOf(nodeId);
        return advertisements[vertex] != null
                && advertisements[vertex].ringSeq() > advertisements[me].ringSeq()
                && !reports(vertex, me, MEMBER);
    }

    /** Returns the ids of this node's clique, as if no ring had to be kept, separated by spaces. */
    String bestRing() {
        final StringJoiner text = new StringJoiner(" ");
        ownClique(/* keepsRings= */ false).stream()
                .forEach(vertex -> text.add(Integer.toUnsignedString(nodes.get(vertex))));
        return text.toString();
    }

    /** Returns the first pairs of advertising nodes whose link is not {@code USABLE}, as {@code 1-3 2-4}. */
    String missingLinks() {
        final StringJoiner text = new StringJoiner(" ");
        int shown = 0;
        for (int a = 0; a < nodes.size(); a++) {
            for (int b = a + 1; b < nodes.size(); b++) {
                if (advertisements[a] != null
                        && advertisements[b] != null
                        && !status[a][b].isAtLeast(PeerStatus.USABLE)) {
                    if (shown++ == MISSING_LINKS_SHOWN) {
                        return text.add("...").toString();
                    }
                    text.add(Integer.toUnsignedString(nodes.get(a)) + '-' + Integer.toUnsignedString(nodes.get(b)));
                }
            }
        }
        return text.toString();
    }
}
