package org.gatun.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import org.junit.jupiter.api.Test;

class CpgIterationEntryTest {
    private final CpgIterationEntry entry = new CpgIterationEntry(new byte[] {'a'}, 1, 2);

    @Test
    void shouldCompareByContent() {
        final CpgIterationEntry same = new CpgIterationEntry(new byte[] {'a'}, 1, 2);

        assertEquals(same, entry);
        assertEquals(same.hashCode(), entry.hashCode());
        assertNotEquals(new CpgIterationEntry(new byte[] {'b'}, 1, 2), entry);
        assertNotEquals(new CpgIterationEntry(new byte[] {'a'}, 3, 2), entry);
        assertNotEquals(new CpgIterationEntry(new byte[] {'a'}, 1, 3), entry);
    }

    @Test
    void shouldCopyGroupName() {
        final byte[] name = {'a'};
        final CpgIterationEntry copied = new CpgIterationEntry(name, 1, 2);

        name[0] = 'b';
        copied.group()[0] = 'c';

        assertEquals("a", copied.groupName());
    }
}
