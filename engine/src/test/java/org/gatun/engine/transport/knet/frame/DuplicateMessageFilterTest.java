package org.gatun.engine.transport.knet.frame;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class DuplicateMessageFilterTest {
    private final DuplicateMessageFilter window = new DuplicateMessageFilter();

    /** The test vectors are sequence numbers sent to libknet 1.25, and whether it delivered them. */
    @Test
    void shouldAcceptSameMessagesAsLibknet() {
        final int[] sent = {10, 10, 8, 8, 5010, 5009, 10, 5010, 5010};
        final boolean[] delivered = {true, false, true, false, true, true, true, true, false};
        for (int i = 0; i < sent.length; i++) {
            assertEquals(delivered[i], accept(sent[i]), "message " + i);
        }
        window.restart();
        assertTrue(accept(5010));
        assertFalse(accept(5010));
    }

    @Test
    void shouldHandleSequenceWraparound() {
        long before = 0;
        for (int i = 1; i < 200_000; i++) {
            final int sequence = i & 0xffff;
            if (sequence != 0) {
                final long number = window.advanceTo(sequence);
                assertTrue(window.isNew(number));
                assertTrue(number > before);
                window.mark(number);
                before = number;
            }
        }
        assertFalse(accept(199_999 & 0xffff));
        assertFalse(accept(199_999 - 4095 & 0xffff));
    }

    private boolean accept(final int sequence) {
        final long number = window.advanceTo(sequence);
        final boolean isNew = window.isNew(number);
        window.mark(number);
        return isNew;
    }
}
