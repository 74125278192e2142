package org.gatun.engine.transport.knet;

import java.net.InetSocketAddress;
import org.gatun.engine.config.model.IpAddressFormatter;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.log.RateLimiter;
import org.gatun.engine.transport.RejectedSources;
import org.gatun.engine.transport.UdpEndpoint;
import org.gatun.engine.transport.knet.crypto.KeyRing;
import org.gatun.engine.transport.knet.link.KnetPeer;
import org.gatun.engine.transport.knet.link.PeerLink;
import org.slf4j.Logger;

/** Reports why datagrams are rejected: in the log, at a limited rate, and for the tools. Confined to the ring thread. */
final class RejectionReporter {
    private static final Logger LOG = Loggers.get("KNET");

    /** Number of undecryptable datagrams before an error is logged. A few are normal during key rotation. */
    private static final int DECRYPT_FAILURE_LOG_THRESHOLD = 16;

    final RejectedSources sources = new RejectedSources();

    private final KeyRing keys;
    private final RateLimiter decryptFailureLogLimit = new RateLimiter();
    private final RateLimiter mismatchLogLimit = new RateLimiter();
    private final RateLimiter rejectedLogLimit = new RateLimiter();
    private int decryptFailures;

    RejectionReporter(final KeyRing keys) {
        this.keys = keys;
    }

    /** Logs a control frame that names a configured peer, but none of its links. */
    void onUnlistedControlFrame(final UdpEndpoint source, final long nowNs) {
        if (rejectedLogLimit.permits(nowNs)) {
            LOG.warn(
                    "rx: Packet rejected from {} ({} similar messages suppressed)",
                    sender(source),
                    rejectedLogLimit.takeSuppressed());
        }
    }

    /** Records a wrong key, unless the source is unknown, or is reachable and so merely changing its key. */
    private void recordWrongKey(final PeerLink link, final long nowNs) {
        if (link != null && !link.peer.isReachable()) {
            sources.record(link.peer.nodeId, RejectedSources.Reason.WRONG_KEY, link.endpoint, nowNs);
        }
    }

    /** Logs that only one end uses crypto. That is normal for a reachable peer while a reload changes the settings. */
    void onCryptoMismatch(final PeerLink link, final long nowNs) {
        final KnetPeer peer = link.peer;
        recordWrongKey(link, nowNs);
        if (!peer.isReachable() && mismatchLogLimit.permits(nowNs)) {
            LOG.error(
                    "Crypto mismatch: encryption is {} here, but appears to be {} on node {}. Set crypto_cipher and"
                            + " crypto_hash on all nodes: engines differ in their defaults",
                    keys.sendsPlaintext() ? "disabled" : "enabled",
                    keys.sendsPlaintext() ? "enabled" : "disabled",
                    peer.nodeId);
        }
    }

    void onDecryptFailure(final PeerLink sourceLink, final UdpEndpoint source, final long nowNs) {
        recordWrongKey(sourceLink, nowNs);
        decryptFailures++;
        if (decryptFailures >= DECRYPT_FAILURE_LOG_THRESHOLD && decryptFailureLogLimit.permits(nowNs)) {
            // Administrators search for the opening words of both lines, which are libknet's.
            LOG.error("crypto: Digest does not match");
            LOG.error(
                    "rx: Unable to decrypt packet from {} ({} packets since the last report)",
                    sender(source),
                    decryptFailures);
            decryptFailures = 0;
        }
    }

    private static String sender(final UdpEndpoint source) {
        final InetSocketAddress address = source.address();
        return IpAddressFormatter.of(address.getAddress()) + ':' + address.getPort();
    }
}
