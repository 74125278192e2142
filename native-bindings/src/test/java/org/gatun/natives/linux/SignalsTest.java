package org.gatun.natives.linux;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import org.gatun.natives.abi.LinuxAbi;
import org.junit.jupiter.api.Test;

class SignalsTest {
    /** A signal whose default action is to be ignored. */
    private static final int SIGWINCH = LinuxAbi.SIGWINCH;

    @Test
    void shouldCallTheHandlerOnASignal() throws InterruptedException {
        final BlockingQueue<Integer> seen = new ArrayBlockingQueue<>(4);
        Signals.handle("USR2", seen::add);
        assertEquals(0, ProcessSyscalls.kill(ProcessSyscalls.getpid(), Signals.SIGUSR2));
        assertEquals(Signals.SIGUSR2, seen.poll(10, TimeUnit.SECONDS));
    }

    @Test
    void shouldRestoreDefaultAction() throws InterruptedException {
        final BlockingQueue<Integer> seen = new ArrayBlockingQueue<>(4);
        Signals.handle("WINCH", seen::add);
        Signals.restoreDefault("WINCH");
        assertEquals(0, ProcessSyscalls.kill(ProcessSyscalls.getpid(), SIGWINCH));
        Signals.handle("USR2", seen::add);
        assertEquals(0, ProcessSyscalls.kill(ProcessSyscalls.getpid(), Signals.SIGUSR2));
        assertEquals(Signals.SIGUSR2, seen.poll(10, TimeUnit.SECONDS));
    }

    /** A shell's background jobs start with INT ignored in the same way. */
    @Test
    void shouldHandleIgnoredSignalOnlyWhenForced() throws ReflectiveOperationException, InterruptedException {
        final Class<?> signal = Class.forName("sun.misc.Signal");
        final Class<?> handler = Class.forName("sun.misc.SignalHandler");
        signal.getMethod("handle", signal, handler)
                .invoke(
                        null,
                        signal.getConstructor(String.class).newInstance("HUP"),
                        handler.getField("SIG_IGN").get(null));
        final BlockingQueue<Integer> seen = new ArrayBlockingQueue<>(4);
        Signals.handle("HUP", seen::add);
        assertEquals(0, ProcessSyscalls.kill(ProcessSyscalls.getpid(), Signals.SIGHUP));
        Signals.handleAlways("HUP", number -> seen.add(-number));
        assertEquals(0, ProcessSyscalls.kill(ProcessSyscalls.getpid(), Signals.SIGHUP));
        assertEquals(-Signals.SIGHUP, seen.poll(10, TimeUnit.SECONDS));
    }

    /** System tests cover the successful case in engines, whose launcher reserves descriptor 3. */
    @Test
    void shouldNotHandleQuitWhenJvmUsesDescriptorThree() {
        assertEquals(-Errno.EBUSY, Signals.quitEvents());
    }

    @Test
    void shouldRejectReservedAndUnknownSignals() {
        assertThrows(IllegalArgumentException.class, () -> Signals.handle("SEGV", n -> {}));
        assertThrows(IllegalArgumentException.class, () -> Signals.handle("NONE", n -> {}));
    }
}
