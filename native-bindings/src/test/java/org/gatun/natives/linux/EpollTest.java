package org.gatun.natives.linux;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import org.gatun.natives.abi.LinuxAbi;
import org.junit.jupiter.api.Test;

class EpollTest {
    @Test
    void shouldReportReadyDescriptorsWithTheirData() {
        final int epoll = Epoll.epollCreate1(LinuxAbi.EPOLL_CLOEXEC);
        assertEquals(-LinuxAbi.EINVAL, Epoll.epollCreate1(1));
        final int first = EventFds.eventfd(0, LinuxAbi.EFD_NONBLOCK);
        final int second = EventFds.eventfd(1, LinuxAbi.EFD_NONBLOCK);
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment events = Epoll.allocateEvents(arena, 4);
            final MemorySegment time = arena.allocate(LinuxAbi.SIZEOF_TIMESPEC, 8);
            final long data = 0x1122334455667788L;
            assertEquals(0, Epoll.epollCtl(epoll, LinuxAbi.EPOLL_CTL_ADD, first, LinuxAbi.EPOLLIN, data));
            assertEquals(
                    -LinuxAbi.EEXIST, Epoll.epollCtl(epoll, LinuxAbi.EPOLL_CTL_ADD, first, LinuxAbi.EPOLLIN, data));
            assertEquals(0, Epoll.epollWait(epoll, events, 0));
            Clock.setTimespec(time, 0, 200_000);
            final long before = System.nanoTime();
            assertEquals(0, Epoll.epollPwait2(epoll, events, time));
            assertTrue(System.nanoTime() - before >= 200_000);
            assertEquals(0, Epoll.epollCtl(epoll, LinuxAbi.EPOLL_CTL_ADD, second, LinuxAbi.EPOLLIN, -2));
            EventFds.eventfdWrite(first, 1);
            assertEquals(2, Epoll.epollPwait2(epoll, events, MemorySegment.NULL));
            assertEquals(2, Epoll.epollWait(epoll, events, -1));
            final int at = Epoll.data(events, 0) == data ? 0 : 1;
            assertEquals(data, Epoll.data(events, at));
            assertEquals(LinuxAbi.EPOLLIN, Epoll.events(events, at));
            assertEquals(-2, Epoll.data(events, 1 - at));
            assertEquals(0, Epoll.epollCtl(epoll, LinuxAbi.EPOLL_CTL_DEL, first, 0, 0));
            assertEquals(-LinuxAbi.ENOENT, Epoll.epollCtl(epoll, LinuxAbi.EPOLL_CTL_MOD, first, 0, 0));
            assertEquals(1, Epoll.epollWait(epoll, events, -1));
            assertEquals(-LinuxAbi.EINVAL, Epoll.epollWait(epoll, arena.allocate(4), 0));
            assertEquals(-LinuxAbi.EBADF, Epoll.epollPwait2(-1, events, time));
        } finally {
            FileSyscalls.close(first);
            FileSyscalls.close(second);
            FileSyscalls.close(epoll);
        }
    }
}
