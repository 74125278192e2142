package org.gatun.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;

class CmapValueTest {
    @Test
    void shouldThrowWhenReadAsAnotherType() {
        final CmapValue text = CmapValue.ofString("yes");
        assertEquals("yes", text.asString());
        assertEquals("", CmapValue.ofString("").asString());
        assertThrows(IllegalStateException.class, text::asLong);
        assertThrows(IllegalStateException.class, CmapValue.ofU32(5)::asString);
        assertThrows(IllegalStateException.class, CmapValue.ofBinary(new byte[] {'x'})::asString);
    }
}
