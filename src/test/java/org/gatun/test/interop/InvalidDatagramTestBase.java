package org.gatun.test.interop;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.gatun.test.engines.EngineUnderTest;
import org.gatun.test.engines.GarbageSender;

/**
 * Base class for tests that flood node 1 with invalid datagrams from the address of node 2. The node must not crash,
 * hang or leak memory.
 */
abstract class InvalidDatagramTestBase extends SharedRingTestBase {
    private static final int TARGET = 1;
    private static final int SENDER = 2;
    private static final int WARM_UP = 50_000;
    private static final int COUNT = Integer.getInteger("gatun.garbage", 1_000_000);
    /**
     * Allowed growth of resident memory in KiB, for the JVM's heap and code cache. Leaking one buffer per datagram
     * would take a gigabyte.
     */
    private static final long GROWTH_KIB_MAX = 64 * 1024;

    final EngineUnderTest target() {
        return cluster().engine(TARGET);
    }

    /**
     * Sends {@code percent} percent of the configured number of invalid datagrams (a million by default) and asserts
     * that the node's memory has not grown.
     *
     * @return the number of datagrams sent, including the warm-up
     */
    final int sendWithoutGrowth(final GarbageSender.Kind kind, final int percent) {
        final int count = COUNT / 100 * percent;
        send(kind, WARM_UP, 1);
        final long before = target().residentKib();
        send(kind, count, 2);
        final long grown = target().residentKib() - before;
        assertTrue(grown < GROWTH_KIB_MAX, () -> target() + " grew by " + grown + " KiB");
        return WARM_UP + count;
    }

    private void send(final GarbageSender.Kind kind, final int count, final long seed) {
        GarbageSender.send(cluster().network().host(SENDER), target().host(), kind, count, seed);
        assertTrue(target().isRunning(), () -> target() + " ended\n" + cluster().diagnosis());
    }

    /** Asserts that all nodes deliver the same messages when all of them send. */
    final void assertMessagesFlow(final String section) {
        group().mark(section);
        group().send(nodes(), 5, "200:1:1400 2:1:100000");
        group().awaitSent(nodes(), 1);
        group().mark(section + "-done");
        group().assertSameSection(section, nodes());
    }
}
