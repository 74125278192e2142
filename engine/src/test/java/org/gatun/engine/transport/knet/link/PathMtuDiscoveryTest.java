package org.gatun.engine.transport.knet.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.gatun.engine.transport.knet.FakeNetwork;
import org.gatun.engine.transport.knet.crypto.CbcHmacCipher;
import org.gatun.engine.transport.knet.crypto.FrameCrypto;
import org.gatun.engine.transport.knet.crypto.JcaCryptoProvider;
import org.gatun.engine.transport.knet.frame.KnetFrame;
import org.gatun.engine.transport.libknet.KnetNode;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PathMtuDiscoveryTest {
    private static final long MS = 1_000_000;

    private PathMtuDiscovery search;
    private long pingNs;
    private long nowNs;

    /** The ping interval is 250 ms. */
    @BeforeEach
    void createLink(@TempDir final Path directory) {
        final LinkTable table = new LinkTable(new FakeNetwork(), Arena.ofAuto(), 1);
        table.apply(KnetNode.settings(directory, 1, 2, 5405, ""), 0);
        search = table.links().getFirst().mtu;
    }

    /** Waits for the timer, and returns the size of the next probe or 0. */
    private int nextProbe() {
        int length = search.poll(nowNs);
        while (length == 0 && !search.isDue(Long.MAX_VALUE - 1)) {
            assertNotEquals(Long.MAX_VALUE, search.nextDeadlineNs());
            nowNs = search.nextDeadlineNs();
            length = search.poll(nowNs);
        }
        return length;
    }

    private void lose() {
        search.onProbeSent(++pingNs);
        search.onPong(pingNs);
    }

    /**
     * Runs a search with the given path MTU and interface MTU ({@code host}), and returns the number of probes sent.
     */
    private int search(final int path, final int host, final int step) {
        int sent = 0;
        search.begin(step, 1000);
        for (int length = nextProbe(); length != 0; length = nextProbe()) {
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
        assertEquals(0, search.poll(nowNs));
    }

    @Test
    void shouldKeepMtuDuringSearchAndAfterSingleProbeLoss() {
        search(1472, 1472, 1);
        search.begin(1, 2000);
        assertEquals(1472, nextProbe());
        search.onProbeSent(100);
        search.onPong(99);
        assertEquals(Long.MAX_VALUE, search.nextDeadlineNs());
        search.onPong(100);
        assertEquals(0, search.poll(nowNs), "the reply may only have been overtaken");
        assertEquals(1472, nextProbe());
        assertEquals(1472, search.length());
    }

    @Test
    void shouldProbeAnEthernetLinkOnce() {
        assertEquals(1, search(1472, 1472, 16));
    }

    @Test
    void shouldReverseALossWhenTheReplyArrivesLate() {
        search.begin(16, 1000);
        while (nextProbe() == 1472) {
            lose();
        }
        lose();
        search.onProbeReply(1472);
        assertEquals(1488, nextProbe());
        assertEquals(0, search.onTooLarge());
        assertEquals(1472, search.length());
        assertEquals(0, search.takeLost());
    }

    /** A packet filter drops the probe, or the interface's traffic shaper accepts only smaller packets. */
    @Test
    void shouldTreatPermanentlyBackPressuredProbeAsTooLarge() {
        final int shaper = 1000;
        final List<Long> triedAtNs = new ArrayList<>();
        search.begin(1, 1000);
        for (int length = nextProbe(); length != 0; length = nextProbe()) {
            if (length == 1472) {
                triedAtNs.add(nowNs);
            }
            if (length > shaper) {
                search.onBackPressure(250 * MS);
            } else {
                search.onProbeSent(++pingNs);
                search.onProbeReply(length);
            }
        }
        assertEquals(4, triedAtNs.size());
        assertTrue(triedAtNs.getLast() >= (50 + 100 + 200) * MS, triedAtNs::toString);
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
