package org.gatun.engine.transport.udp;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import org.gatun.engine.config.model.IpAddressFormatter;
import org.gatun.engine.config.model.NodeIds;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.log.RateLimiter;
import org.gatun.engine.transport.datagram.SocketEndpoint;
import org.slf4j.Logger;

/**
 * Drops multicasts of hosts that use the node ID of a configured node, such as those of another cluster on the same
 * multicast group. Totem frames carry no cluster name, so only the source address tells them apart.
 *
 * <p>An address outside the nodelist is not enough to drop a frame: C corosync accepts any source, so its clusters work
 * behind source NAT. Each pair of an unlisted address and the node ID that it claims has a state instead:
 * <pre>
 *  state      frames    entered when
 *  SUSPECT    dropped   the pair is first seen, and the ring works with that node without these frames
 *  ALIAS      accepted  a frame of the pair arrives while that node is no member, or the ring is in trouble
 *  DUPLICATE  dropped   the node is then heard from its nodelist address, or it is the local node; final
 * </pre>
 * An address that is an alias of one node may send for all, because nodes retransmit each other's messages unchanged.
 * This protects against misconfiguration, not against forgery.
 *
 * <p>Confined to the ring thread. Allocates only for a new pair and for a log line.
 */
final class MulticastSourceFilter {
    private enum State {
        SUSPECT,
        ALIAS,
        DUPLICATE
    }

    private static final Logger LOG = Loggers.get("TOTEM");
    private static final long LOG_INTERVAL_NS = 60_000_000_000L;
    private static final int CLAIMS_MAX = 2 * NodeIds.MAX;

    /** An unlisted address that sends frames with the ID of a configured node. */
    private static final class Claim {
        final SocketEndpoint source;
        final int nodeId;
        State state;

        Claim(final SocketEndpoint source, final int nodeId, final State state) {
            this.source = source.copy();
            this.nodeId = nodeId;
            this.state = state;
        }
    }

    private final int localNodeId;
    private final MemberTable members;
    private final IntPredicate isHealthyMember;
    /** Receives the node id of each logged claim. */
    private final IntConsumer onLogged;

    private final List<Claim> claims = new ArrayList<>();
    private final RateLimiter dropLog = new RateLimiter(LOG_INTERVAL_NS);
    private final RateLimiter aliasLog = new RateLimiter(LOG_INTERVAL_NS);

    /**
     * Creates a filter for the source addresses of multicasts.
     *
     * @param isHealthyMember see {@link org.gatun.engine.totem.TransportListener#isHealthyMember}
     */
    MulticastSourceFilter(
            final int localNodeId,
            final MemberTable members,
            final IntPredicate isHealthyMember,
            final IntConsumer onLogged) {
        this.localNodeId = localNodeId;
        this.members = members;
        this.isHealthyMember = isHealthyMember;
        this.onLogged = onLogged;
    }

    /**
     * Decides whether to accept a multicast, given its source address and the node id that it claims.
     *
     * @param nodeId the node that the frame claims to come from
     * @return true if the frame is to be passed to the ring
     */
    boolean accepts(final SocketEndpoint source, final int nodeId, final long nowNs) {
        final MemberTable.Member listed = members.find(source);
        if (listed != null) {
            if (listed.nodeId() == nodeId) {
                markDuplicates(nodeId);
            }
            return true;
        }
        // The ring itself ignores unconfigured nodes, except for a member that a reload has just removed.
        return members.find(nodeId) == null || acceptsUnlisted(source, nodeId, nowNs);
    }

    private void markDuplicates(final int nodeId) {
        for (int i = 0; i < claims.size(); i++) {
            if (claims.get(i).nodeId == nodeId) {
                claims.get(i).state = State.DUPLICATE;
            }
        }
    }

    private boolean acceptsUnlisted(final SocketEndpoint source, final int nodeId, final long nowNs) {
        Claim claim = null;
        boolean accepted = false;
        for (int i = 0; i < claims.size(); i++) {
            final Claim known = claims.get(i);
            if (known.source.hasSameIp(source)) {
                accepted |= known.state == State.ALIAS;
                claim = known.nodeId == nodeId ? known : claim;
            }
        }
        if (claim == null) {
            if (claims.size() == CLAIMS_MAX) {
                claims.removeFirst();
            }
            claim = new Claim(source, nodeId, nodeId == localNodeId ? State.DUPLICATE : State.SUSPECT);
            claims.add(claim);
        }
        if (claim.state == State.SUSPECT && !isHealthyMember.test(nodeId)) {
            claim.state = State.ALIAS;
            accepted = true;
            if (aliasLog.permits(nowNs)) {
                LOG.warn(
                        "Accepting multicasts from {} that claim to be from node {}, whose address is {}. Possible "
                                + "causes: NAT, a foreign cluster on this multicast group, or a duplicate node ID ({} similar "
                                + "messages suppressed)",
                        sourceOf(claim),
                        Integer.toUnsignedString(nodeId),
                        addressOf(nodeId),
                        aliasLog.takeSuppressed());
                onLogged.accept(nodeId);
            }
        }
        if (!accepted && dropLog.permits(nowNs)) {
            LOG.warn(
                    "Dropping multicasts from {} that claim to be from node {}, whose address is {}. Possible "
                            + "causes: a foreign cluster on this multicast group, or a duplicate node ID ({} similar messages "
                            + "suppressed)",
                    sourceOf(claim),
                    Integer.toUnsignedString(nodeId),
                    addressOf(nodeId),
                    dropLog.takeSuppressed());
            onLogged.accept(nodeId);
        }
        return accepted;
    }

    /** Forgets all addresses that claimed a node ID, because a reload changed or removed that node. */
    void forget(final int nodeId) {
        claims.removeIf(claim -> claim.nodeId == nodeId);
    }

    private static String sourceOf(final Claim claim) {
        return IpAddressFormatter.of(claim.source.address().getAddress());
    }

    private String addressOf(final int nodeId) {
        return IpAddressFormatter.of(members.find(nodeId).ip());
    }
}
