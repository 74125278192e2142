package org.gatun.tools.observe;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.gatun.engine.config.model.CryptoAlgorithms;

/** How the traffic between the local node and a peer is protected, the weakest first. Does not affect cluster health. */
public enum Protection {
    NONE("none", "No encryption, authentication, forward secrecy or replay protection"),
    HASH_ONLY("hash only", "No encryption, forward secrecy or replay protection: crypto_cipher is none"),
    SHARED_KEY("shared key", "No forward secrecy or replay protection: a node runs C or lacks session keys"),
    SESSION_KEYS("session keys", null);

    private final String label;
    private final String limitation;

    Protection(final String label, final String limitation) {
        this.label = label;
        this.limitation = limitation;
    }

    /** Returns the name for display. */
    public String label() {
        return label;
    }

    /** Returns the stable name in JSON and metrics. */
    public String id() {
        return label.replace(' ', '-');
    }

    /** Returns one line on what a ring with this protection lacks, if anything. */
    public Optional<String> limitation() {
        return Optional.ofNullable(limitation);
    }

    /** Returns whether the traffic has forward secrecy, and with it replay protection. */
    public boolean hasForwardSecrecy() {
        return this == SESSION_KEYS;
    }

    /**
     * Returns the weakest protection of all reachable peers, or empty if there is none. A peer counts even if it is not a
     * member, because it receives the multicasts.
     */
    public static Optional<Protection> ofRing(final EngineState state) {
        return state.nodes().keySet().stream()
                .flatMap(id -> ofPeer(state, id).stream())
                .min(Comparator.naturalOrder());
    }

    /** Returns a peer's protection, or empty for the local node, an unreachable peer, and during a crypto change. */
    public static Optional<Protection> ofPeer(final EngineState state, final int nodeId) {
        if (nodeId == state.localNodeId() || state.isCryptoChangePending()) {
            return Optional.empty();
        }
        if (List.of("udp", "udpu").contains(state.text("totem.transport"))) {
            return state.members().contains(nodeId) ? Optional.of(NONE) : Optional.empty();
        }
        if (state.links(nodeId).stream().noneMatch(EngineState.Link::isConnected)) {
            return Optional.empty();
        }
        if (state.number("stats.engine.node" + Integer.toUnsignedString(nodeId) + ".session") != 0) {
            return Optional.of(SESSION_KEYS);
        }
        final CryptoAlgorithms algorithms = state.encryption();
        return Optional.of(!algorithms.hasHash() ? NONE : algorithms.hasCipher() ? SHARED_KEY : HASH_ONLY);
    }
}
