package org.gatun.natives.linux;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.gatun.natives.abi.LinuxAbi;
import org.junit.jupiter.api.Test;

class SignalsTest {
    /** A signal whose default action is to be ignored. */
    private static final int SIGWINCH = LinuxAbi.SIGWINCH;

    private final BlockingQueue<Integer> seen = new LinkedBlockingQueue<>();

    @Test
    void shouldHandleEverySignalOnTheSameThreadEvenIfAHandlerThrows() throws InterruptedException {
        final BlockingQueue<Thread> threads = new LinkedBlockingQueue<>();
        Signals.handle(SIGWINCH, number -> {
            seen.add(number);
            threads.add(Thread.currentThread());
            throw new IllegalStateException("thrown by the test's signal handler");
        });
        assertEquals(SIGWINCH, raiseAndAwait(SIGWINCH));
        assertEquals(SIGWINCH, raiseAndAwait(SIGWINCH));
        assertSame(threads.take(), threads.take());
    }

    @Test
    void shouldRestoreDefaultAction() throws InterruptedException {
        Signals.handle(SIGWINCH, seen::add);
        Signals.restoreDefault(SIGWINCH);
        raise(SIGWINCH);
        assertNoOtherSignal();
    }

    /** A shell's background jobs start with INT ignored in the same way. */
    @Test
    void shouldHandleIgnoredSignalOnlyWhenForced() throws InterruptedException {
        Signals.restoreDefault(LinuxAbi.SIGHUP);
        assertEquals(0, (int) Libc.function("sigignore").call(LinuxAbi.SIGHUP));
        Signals.handle(LinuxAbi.SIGHUP, seen::add);
        raise(LinuxAbi.SIGHUP);
        assertNoOtherSignal();
        Signals.handleAlways(LinuxAbi.SIGHUP, seen::add);
        assertNoOtherSignal();
        assertEquals(LinuxAbi.SIGHUP, raiseAndAwait(LinuxAbi.SIGHUP));
    }

    @Test
    void shouldRejectUncatchableAndUnknownSignals() {
        assertThrows(LinuxException.class, () -> Signals.handle(LinuxAbi.SIGKILL, seen::add));
        assertThrows(LinuxException.class, () -> Signals.handle(LinuxAbi.NSIG, seen::add));
    }

    /** Two signals in a row take two polls, so any earlier signal has been handled afterwards. */
    private void assertNoOtherSignal() throws InterruptedException {
        Signals.handleAlways(LinuxAbi.SIGCONT, seen::add);
        assertEquals(LinuxAbi.SIGCONT, raiseAndAwait(LinuxAbi.SIGCONT));
        assertEquals(LinuxAbi.SIGCONT, raiseAndAwait(LinuxAbi.SIGCONT));
        assertNull(seen.poll());
    }

    private Integer raiseAndAwait(final int signal) throws InterruptedException {
        raise(signal);
        return seen.poll(10, TimeUnit.SECONDS);
    }

    private static void raise(final int signal) {
        assertEquals(0, ProcessSyscalls.kill(ProcessSyscalls.getpid(), signal));
    }
}
