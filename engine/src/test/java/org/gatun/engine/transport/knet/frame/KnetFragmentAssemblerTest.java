package org.gatun.engine.transport.knet.frame;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.Arena;
import java.lang.foreign.ValueLayout;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.gatun.engine.NativeBytes;
import org.gatun.natives.memory.SegmentView;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KnetFragmentAssemblerTest {
    private static final long KEEP_NS = 1_000_000_000;

    private final KnetFragmentAssembler reassembly = new KnetFragmentAssembler(Arena.ofAuto());
    private final Random random = new Random(1);
    private long nowNs;

    @ParameterizedTest
    @CsvSource({"2, 100, 100", "2, 100, 1", "3, 1446, 1108", "254, 258, 258", "47, 1397, 1"})
    void shouldReassembleFragmentsInAnyOrder(final int count, final int size, final int last) {
        final byte[] message = new byte[(count - 1) * size + last];
        random.nextBytes(message);
        final SegmentView source = NativeBytes.copyOf(message);
        final List<Integer> order = new ArrayList<>();
        for (int fragment = 1; fragment <= count; fragment++) {
            order.add(fragment);
        }
        for (int number = 1; number <= 100; number++) {
            int length = 0;
            for (final int fragment : order) {
                assertEquals(0, length);
                length = add(number, count, fragment, source, (fragment - 1) * size, fragment == count ? last : size);
            }
            assertEquals(message.length, length);
            assertArrayEquals(
                    message, reassembly.completed().segment().asSlice(0, length).toArray(ValueLayout.JAVA_BYTE));
            Collections.shuffle(order, random);
        }
    }

    @ParameterizedTest
    @CsvSource({"2, 0, 10", "2, 3, 10", "255, 255, 10", "255, 1, 10", "254, 1, 60000", "254, 2, 259"})
    void shouldRejectInvalidFragments(final int count, final int fragment, final int length) {
        assertEquals(0, add(1, count, fragment, NativeBytes.allocate(length), 0, length));
        assertEquals(0, add(1, count, fragment == 1 ? 2 : 1, NativeBytes.allocate(length), 0, length));
    }

    @Test
    void shouldRejectDuplicateAndInconsistentFragments() {
        final SegmentView bytes = NativeBytes.allocate(100);
        assertEquals(0, add(1, 3, 1, bytes, 0, 10));
        assertEquals(0, add(1, 3, 1, bytes, 0, 10));
        assertEquals(0, add(1, 3, 2, bytes, 0, 11));
        assertEquals(0, add(1, 4, 2, bytes, 0, 10));
        assertEquals(0, add(1, 3, 3, bytes, 0, 11));
        assertEquals(0, add(1, 3, 3, bytes, 0, 5));
        assertEquals(25, add(1, 3, 2, bytes, 0, 10));
    }

    @Test
    void shouldEvictOldestMessageWhenFull() {
        final SegmentView bytes = NativeBytes.allocate(10);
        for (int number = 1; number <= KnetFragmentAssembler.MAX_INCOMPLETE_MESSAGES + 1; number++) {
            assertEquals(0, add(number, 2, 1, bytes, 0, 10));
        }
        assertEquals(0, add(1, 2, 2, bytes, 0, 10));
        assertEquals(20, add(3, 2, 2, bytes, 0, 10));
        assertEquals(20, add(KnetFragmentAssembler.MAX_INCOMPLETE_MESSAGES + 1, 2, 2, bytes, 0, 10));
    }

    /** Lost fragments first fill all slots. Then each message's second fragment is many messages late. */
    @ParameterizedTest
    @CsvSource({"1, 40", "2, 40", "1, 1000", "2, 1001"})
    void shouldCompleteMessagesHoweverManyOvertakeTheirFragments(final int earlyFragment, final int distance) {
        final SegmentView bytes = NativeBytes.allocate(10);
        for (int number = 1; number < 100; number++) {
            add(number, 2, 1, bytes, 0, 10);
        }
        add(100, 2, 1, bytes, 0, 10);
        assertEquals(20, add(100, 2, 2, bytes, 0, 10));
        nowNs += KEEP_NS;
        int completed = 0;
        for (int i = 1; i <= 12 * distance; i++) {
            add(100 + i, 2, earlyFragment, bytes, 0, 10);
            if (i > distance && add(100 + i - distance, 2, 3 - earlyFragment, bytes, 0, 10) > 0) {
                completed++;
            }
        }
        assertTrue(completed >= 10 * KnetFragmentAssembler.MAX_INCOMPLETE_MESSAGES / 2, completed + " messages");
    }

    /** Allocating a buffer for every slot would take 2 MiB per peer. */
    @Test
    void shouldReuseOneBufferForConsecutiveMessages() {
        final SegmentView bytes = NativeBytes.allocate(10);
        final Set<Long> buffers = new HashSet<>();
        for (int number = 1; number <= 2 * KnetFragmentAssembler.MAX_INCOMPLETE_MESSAGES; number++) {
            assertEquals(0, add(number, 2, 1, bytes, 0, 10));
            assertEquals(20, add(number, 2, 2, bytes, 0, 10));
            buffers.add(reassembly.completed().segment().address());
        }
        assertEquals(1, buffers.size());
    }

    @Test
    void shouldNotAccumulateBuffersWhenFragmentsAreLostNowAndThen() {
        final SegmentView bytes = NativeBytes.allocate(10);
        final Set<Long> buffers = new HashSet<>();
        for (int number = 1; number <= 5000; number++) {
            assertEquals(0, add(number, 2, 1, bytes, 0, 10));
            if (number % 100 != 0) {
                assertEquals(20, add(number, 2, 2, bytes, 0, 10));
                buffers.add(reassembly.completed().segment().address());
            }
        }
        assertEquals(2, buffers.size());
    }

    private int add(
            final long number,
            final int count,
            final int fragment,
            final SegmentView message,
            final int offset,
            final int length) {
        final byte[] frame = new byte[KnetFrame.PAYLOAD];
        frame[KnetFrame.FRAGMENTS] = (byte) count;
        frame[KnetFrame.FRAGMENT] = (byte) fragment;
        return reassembly.add(number, frame, message, offset, length, KEEP_NS, nowNs);
    }
}
