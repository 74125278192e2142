package org.gatun.engine.transport.knet.session;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import org.gatun.engine.transport.knet.link.KnetPeer;
import org.gatun.engine.transport.knet.link.PeerLink;

/**
 * Distinguishes clusters that share an {@code authkey}, so that a handshake cannot be relayed from one to another. Two
 * nodes are in the same cluster if either component matches. The names differ while a cluster is being renamed, which
 * must not partition it, and the addresses differ behind a NAT. Immutable.
 *
 * @param name {@code totem.cluster_name}
 * @param addresses the two nodes' addresses on their first link, in the order of their ids, and the port
 */
record ClusterIdentity(String name, String addresses) {
    private static final int DIGEST_LENGTH = 32;
    static final int ENCODED_LENGTH = 2 * DIGEST_LENGTH;

    /** Returns the identity as seen with a peer, which must have a link. Call on the ring thread. */
    static ClusterIdentity of(final String name, final int localNodeId, final KnetPeer peer) {
        int number = 0;
        while (peer.links[number] == null) {
            number++;
        }
        final PeerLink link = peer.links[number];
        // The raw bytes omit an IPv6 scope, which is local.
        final String local = Arrays.toString(link.socket.address().getAddress());
        final String remote = Arrays.toString(link.destination.getAddress());
        return new ClusterIdentity(name, (localNodeId < peer.nodeId ? local + remote : remote + local) + link.port());
    }

    /** Returns the SHA-256 digests of the name and of the addresses. */
    byte[] encode() throws GeneralSecurityException {
        final MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
        final byte[] encoded = Arrays.copyOf(sha256.digest(name.getBytes(StandardCharsets.UTF_8)), ENCODED_LENGTH);
        sha256.update(addresses.getBytes(StandardCharsets.UTF_8));
        sha256.digest(encoded, DIGEST_LENGTH, DIGEST_LENGTH);
        return encoded;
    }

    /**
     * Checks a peer's encoded identity.
     *
     * @return true if the names match, false if only the addresses do
     * @throws GeneralSecurityException if the peer is in another cluster
     */
    boolean verify(final byte[] other) throws GeneralSecurityException {
        final byte[] own = encode();
        final boolean sameName = Arrays.equals(own, 0, DIGEST_LENGTH, other, 0, DIGEST_LENGTH);
        if (!sameName && !Arrays.equals(own, DIGEST_LENGTH, ENCODED_LENGTH, other, DIGEST_LENGTH, ENCODED_LENGTH)) {
            throw new GeneralSecurityException("the cluster name and the node addresses differ");
        }
        return sameName;
    }
}
