package org.gatun.natives.linux;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import org.junit.jupiter.api.Test;

class EventFdsTest {
    @Test
    void shouldCountEvents() {
        final int fd = EventFds.eventfd(2, EventFds.EFD_NONBLOCK | EventFds.EFD_CLOEXEC);
        assertEquals(-Errno.EINVAL, EventFds.eventfd(0, -1));
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment value = arena.allocate(8, 8);
            assertEquals(0, EventFds.eventfdWrite(fd, 40));
            assertEquals(0, EventFds.eventfdRead(fd, value));
            assertEquals(42, value.get(ValueLayout.JAVA_LONG, 0));
            assertEquals(-Errno.EAGAIN, EventFds.eventfdRead(fd, value));
            assertEquals(0, EventFds.eventfdWrite(fd, -2));
            assertEquals(-Errno.EAGAIN, EventFds.eventfdWrite(fd, 1));
        } finally {
            FileSyscalls.close(fd);
        }
    }
}
