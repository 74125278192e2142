package org.gatun.engine.transport.knet;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PathMtuDiscoveryTest {
    private static final long MS = 1_000_000;

    private final PathMtuDiscovery search = new PathMtuDiscovery(0);
    private long pingNs;

    /**
     * Runs a search with the given path MTU and interface MTU ({@code host}), and returns the number of probes sent.
     */
    private int search(final int path, final int host, final int step) {
        int sent = 0;
        search.begin(step, 1000);
        for (int length = search.probe(0); length != 0; length = search.probe(0)) {
            if (length > host) {
                search.onTooLarge();
                continue;
            }
            sent++;
            search.onProbeSent(++pingNs);
            if (length <= path) {
                search.onProbeReply(length);
            } else {
                search.onPong(pingNs);
            }
        }
        return sent;
    }

    @ParameterizedTest
    @CsvSource({"1472, 1472, 1", "8972, 8972, 16", "1400, 1472, 1", "65507, 65507, 1", "508, 65507, 1", "600, 1472, 16"
    })
    void shouldFindPathMtu(final int path, final int host, final int step) {
        final int sent = search(path, host, step);

        assertTrue(search.length() <= path && search.length() > path - step, () -> "found " + search.length());
        assertTrue(sent <= 32, () -> "probes: " + sent);
        assertFalse(search.isDue(999));
        assertTrue(search.isDue(1000));
    }

    @ParameterizedTest
    @CsvSource({"1472, 1472", "8972, 1472", "1472, 8972", "8972, 65507", "65507, 65507"})
    void shouldFindNewPathMtuAfterChange(final int before, final int now) {
        search(before, before, 16);
        final int sent = search(now, now, 16);

        assertTrue(search.length() <= now && search.length() > now - 16, () -> "found " + search.length());
        assertTrue(before != now || sent <= 1, () -> "probes: " + sent);
    }

    /** {@code knet_mtu} can have any value, and a client can also set it at runtime. */
    @ParameterizedTest
    @CsvSource({"-27, 508", "0, 508", "60, 508", "1472, 1472", "4294967267, 65507"})
    void shouldClampConfiguredMtuToValidRange(final long wanted, final int used) {
        search.setFixed(wanted);
        assertEquals(used, search.length());
        assertFalse(search.isDue(Long.MAX_VALUE - 1));

        search.clearFixed(5000);
        assertTrue(search.isDue(5000));
        assertEquals(0, search.probe(0));
    }

    @Test
    void shouldKeepMtuDuringSearchAndAfterSingleProbeLoss() {
        search(1472, 1472, 1);
        search.begin(1, 2000);
        while (search.probe(0) > 1472) {
            search.onTooLarge();
        }
        final int tried = search.probe(0);
        search.onProbeSent(100);
        assertFalse(search.onPong(99));
        assertFalse(search.onPong(100));
        assertEquals(tried, search.probe(0));
        assertEquals(1472, search.length());
    }

    /** A packet filter drops the probe, or the interface's traffic shaper accepts only smaller packets. */
    @Test
    void shouldTreatPermanentlyBackPressuredProbeAsTooLarge() {
        final int shaper = 1000;
        final long interval = 500;
        final List<Long> triedAtMs = new ArrayList<>();
        search.begin(1, Long.MAX_VALUE);
        for (long nowMs = 0; search.nextDeadlineNs() != Long.MAX_VALUE || nowMs == 0; nowMs++) {
            for (int length = search.probe(nowMs * MS); length != 0; length = search.probe(nowMs * MS)) {
                if (length == PathMtuDiscovery.DATAGRAM_MAX) {
                    triedAtMs.add(nowMs);
                }
                if (length > shaper) {
                    assertFalse(search.onBackPressure(nowMs * MS, interval * MS));
                } else {
                    search.onProbeSent(++pingNs);
                    search.onProbeReply(length);
                }
            }
        }
        assertEquals(List.of(0L, 1L, 3L, 7L, 15L, 31L, 63L, 127L, 255L, 511L, 1011L), triedAtMs);
        assertEquals(shaper, search.length());
    }

    @Test
    void shouldUseConfiguredMtu() {
        search.setFixed(1372);
        assertEquals(1372, search.length());
        assertFalse(search.isDue(Long.MAX_VALUE - 1));
    }

    /** The expected values are libknet's payload sizes for 1500-byte packets and for the minimum packet size. */
    @ParameterizedTest
    @CsvSource({
        "none, none, 1446, 482",
        "none, sha256, 1414, 450",
        "aes256, sha1, 1397, 437",
        "aes256, sha256, 1397, 421",
        "aes128, sha512, 1365, 389"
    })
    void shouldComputeSamePayloadSizeAsLibknet(
            final String cipher, final String hash, final int ethernet, final int shortest) throws Exception {
        final FrameCrypto crypto = hash.equals("none")
                ? FrameCrypto.CLEAR
                : new CbcHmacCipher(
                        new JcaCryptoProvider(null),
                        cipher,
                        hash,
                        MemorySegment.ofArray(new byte[128]),
                        new Random(1)::nextBytes);
        assertEquals(ethernet, crypto.payloadOf(1472));
        assertEquals(shortest, crypto.payloadOf(PathMtuDiscovery.DATAGRAM_MIN));
        assertTrue(crypto.sealedLength(crypto.payloadOf(1472) + KnetFrame.PING_LENGTH) <= 1472);
    }

    /** The route to the peer may have changed. */
    @Test
    void shouldResetMtuOnLinkDownUnlessConfigured() {
        search(8972, 8972, 1);
        search.onLinkDown(500);
        assertEquals(PathMtuDiscovery.DATAGRAM_MIN, search.length());
        assertTrue(search.isDue(500));

        search.setFixed(1372);
        search.onLinkDown(600);
        assertEquals(1372, search.length());
        assertFalse(search.isDue(Long.MAX_VALUE - 1));
    }

    @ParameterizedTest
    @CsvSource({"1472, 1", "1300, 32", "8972, 32"})
    void shouldProbeLastResultFirstAfterLinkDown(final int mtu, final int maxProbes) {
        search(1472, 1472, 1);
        search.onLinkDown(500);
        final int sent = search(mtu, Math.max(mtu, 1472), 1);

        assertEquals(mtu, search.length());
        assertTrue(sent <= maxProbes, () -> "probes: " + sent);
    }
}
