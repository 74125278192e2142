package org.gatun.tools.observe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.gatun.client.CmapValue;
import org.gatun.tools.health.ClusterHealth;
import org.gatun.tools.status.StatusJson;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProtectionTest {
    /** Node 1 is local, node 2 is a member, and node 3 is unreachable. */
    private final EngineState state = new EngineState(
            0,
            new TreeMap<>(),
            new TreeMap<>(),
            Optional.empty(),
            /* isQuorate= */ true,
            new TreeSet<>(List.of(1, 2)),
            1,
            Map.of(),
            List.of());

    ProtectionTest() {
        for (int id = 1; id <= 3; id++) {
            state.settings().put("nodelist.node." + id + ".nodeid", CmapValue.ofU32(id));
            set("knet.node" + id + ".link0.enabled=1 knet.node" + id + ".link0.connected=" + (id < 3 ? 1 : 0));
        }
    }

    /** Sets statistics, whose names contain a dot, and keys of the totem section. */
    private void set(final String assignments) {
        for (final String assignment : assignments.split(" ", -1)) {
            final String[] pair = assignment.split("=", -1);
            if (pair[0].endsWith("fingerprint")) {
                state.statistics().put("stats." + pair[0], CmapValue.ofString(pair[1]));
            } else if (pair[0].contains(".")) {
                state.statistics().put("stats." + pair[0], CmapValue.ofU64(Long.parseLong(pair[1])));
            } else {
                state.settings().put("totem." + pair[0], CmapValue.ofString(pair[1]));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "NONE, transport=knet",
        "NONE, transport=udpu knet.node2.link0.enabled=0",
        "NONE, secauth=on crypto_cipher=none crypto_hash=none",
        "NONE, secauth=off knet.handle.tx_crypt_packets=5",
        "NONE, engine.key_fingerprint= knet.handle.tx_crypt_packets=5",
        "SHARED_KEY, engine.key_fingerprint=1a2b",
        "HASH_ONLY, crypto_hash=sha1 knet.handle.tx_crypt_packets=5",
        "HASH_ONLY, secauth=on crypto_cipher=none",
        "SHARED_KEY, secauth=on engine.node2.session=0",
        "SHARED_KEY, crypto_cipher=aes128 crypto_hash=sha1",
        "SHARED_KEY, knet.handle.tx_crypt_packets=5",
        "SESSION_KEYS, secauth=on engine.node2.session=1",
        "SESSION_KEYS, crypto_hash=sha1 engine.node2.session=1 engine.node3.session=1"
    })
    void shouldClassifyOnlyReachablePeers(final Protection expected, final String assignments) {
        set(assignments);
        assertEquals(Optional.empty(), Protection.ofPeer(state, 1));
        assertEquals(Optional.of(expected), Protection.ofPeer(state, 2));
        assertEquals(Optional.empty(), Protection.ofPeer(state, 3));
        assertEquals(Optional.of(expected), Protection.ofRing(state));
    }

    @Test
    void shouldCountAReachablePeerThatIsNoMember() {
        set("secauth=on engine.node2.session=1 knet.node3.link0.connected=1");
        assertEquals(Optional.of(Protection.SHARED_KEY), Protection.ofRing(state));
    }

    @Test
    void shouldClaimNothingWithoutAReachablePeer() {
        set("secauth=on engine.node2.session=1 knet.node2.link0.connected=0");
        final String json = StatusJson.of(ClusterHealth.of(state), state, List.of(), Map.of(), Instant.EPOCH);
        assertFalse(json.contains("protection") || json.contains("secrecy"), json);
    }

    /** The traffic may still be in plaintext. */
    @Test
    void shouldClaimNothingWhileTheConfiguredCipherIsNotInUse() {
        set("secauth=on engine.crypto_change_pending=1");
        assertEquals(Optional.empty(), Protection.ofRing(state));
    }
}
