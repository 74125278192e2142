package org.gatun.ipc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.gatun.natives.linux.Epoll;
import org.gatun.natives.linux.Files;
import org.junit.jupiter.api.Test;

class BellTest {
    private static final int ROUNDS = 200_000;
    private static final int PATIENCE_MS = 10_000;

    private final Bell bell = new Bell();
    private final PollFd poll = new PollFd(bell.fd());

    @Test
    void shouldBeReadableUntilItIsHeard() {
        assertFalse(bell.hear());
        assertEquals(0, poll.poll(Files.POLLIN, 0));
        bell.ring();
        bell.ring();
        assertEquals(Files.POLLIN, poll.poll(Files.POLLIN, 0));
        assertTrue(bell.hear());
        assertFalse(bell.hear());
        assertEquals(0, poll.poll(Files.POLLIN, 0));
        bell.close();
        bell.ring();
    }

    /** Another thread signals repeatedly. This thread checks for updates, and waits only when there are none. */
    private void hearAll(final Runnable hear, final BooleanSupplier isRungInTime) throws InterruptedException {
        final AtomicLong told = new AtomicLong();
        final Thread ringer = Thread.ofPlatform().start(() -> {
            for (int i = 0; i < ROUNDS; i++) {
                told.incrementAndGet();
                bell.ring();
            }
        });
        long seen = 0;
        while (seen < ROUNDS) {
            hear.run();
            final long now = told.get();
            if (now == seen) {
                assertTrue(isRungInTime.getAsBoolean(), "nobody rings: seen=" + seen);
            }
            seen = now;
        }
        ringer.join();
    }

    /** A consumer that polls without waiting must not miss a signal or leave the descriptor permanently readable. */
    @Test
    void shouldNeverMissARingNorStayReadable() throws InterruptedException {
        hearAll(bell::hear, () -> poll.poll(Files.POLLIN, PATIENCE_MS) == Files.POLLIN);
        bell.hear();
        assertEquals(0, poll.poll(Files.POLLIN, 0));
        bell.close();
    }

    @Test
    void shouldTellEachRingOnceWhereThatIsEnough() throws InterruptedException {
        final int epollFd = Epoll.epollCreate1(Epoll.EPOLL_CLOEXEC);
        final MemorySegment events = Epoll.allocateEvents(Arena.ofAuto(), 1);
        assertEquals(0,
            Epoll.epollCtl(epollFd, Epoll.EPOLL_CTL_ADD, bell.fd(), Epoll.EPOLLIN | Epoll.EPOLLET, 0));
        hearAll(bell::answer, () -> Epoll.epollWait(epollFd, events, PATIENCE_MS) == 1);
        bell.close();
        Files.close(epollFd);
    }
}
