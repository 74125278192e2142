package org.gatun.engine.totem;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class RingIdTest {
    /** The format is CS_PRI_RING_ID from corotypes.h, which the corosync tools also use. */
    @Test
    void shouldPrintBothNumbersInHexadecimal() {
        assertEquals("b.9", new RingId(11, 9).toString());
        assertEquals("ffffffff.1c", new RingId(-1, 28).toString());
    }
}
