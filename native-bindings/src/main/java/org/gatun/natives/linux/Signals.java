package org.gatun.natives.linux;

import java.lang.foreign.Arena;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.link.CFunction;

/**
 * Runs signal handlers on one thread, which starts with the first handler. Handling a signal therefore needs no new
 * thread or file descriptor. Thread-safe.
 *
 * <p>The usual mechanisms do not work in a JVM. {@code sun.misc.Signal} starts a thread for each signal, and loses the
 * signal if that fails. {@code signalfd} and {@code sigwait} need the signal blocked in every thread, but JVM threads
 * start before any Java code. An upcall could enter Java on a thread that is already running Java code.
 *
 * <p>The native handler is therefore {@code sigignore(3)}, which takes the signal number and only calls the
 * async-signal-safe {@code sigaction}. A signal thus sets its own disposition to {@code SIG_IGN}. The thread polls the
 * dispositions, installs the native handler again, and then calls the Java handler. Repeats of a signal in between are
 * merged, as the kernel does with a pending signal.
 */
public final class Signals {
    /** The longest time between a signal and the call of its handler, unless another handler is running. */
    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final CFunction SIGACTION = Libc.function("sigaction");
    private static final CFunction SIGPROCMASK = Libc.function("sigprocmask");
    private static final MemorySegment SIGIGNORE =
            Linker.nativeLinker().defaultLookup().findOrThrow("sigignore");

    // Guarded by the class's monitor.
    private static final MemorySegment ACTION = Arena.global().allocate(LinuxAbi.SIZEOF_SIGACTION, Long.BYTES);
    private static final IntConsumer[] HANDLERS = new IntConsumer[LinuxAbi.NSIG];

    private static boolean started;

    private Signals() {}

    /**
     * Installs a handler, which is called with the signal number within 50 ms. Handlers run one at a time, so a handler
     * should only notify another thread. Replaces the previous handler, including the JVM's shutdown on HUP, INT and
     * TERM, and its thread dump on QUIT. A signal that was ignored at process start stays ignored.
     *
     * @param signal a signal that the JVM does not need; it needs SEGV, BUS, FPE, ILL and USR2
     * @throws LinuxException if the signal does not exist or cannot be caught
     */
    public static synchronized void handle(final int signal, final IntConsumer handler) {
        if (!isIgnored(signal) || HANDLERS[signal] != null) {
            handleAlways(signal, handler);
        }
    }

    /**
     * Installs a handler like {@link #handle}, even if the signal was ignored at process start, as INT is for a shell's
     * background jobs. Unblocks the signal in the calling thread, which is sufficient.
     */
    public static synchronized void handleAlways(final int signal, final IntConsumer handler) {
        Objects.requireNonNull(handler);
        if (!started) {
            Thread.ofPlatform().name("signals").daemon().start(Signals::run);
            started = true;
        }
        setDisposition(signal, SIGIGNORE);
        HANDLERS[signal] = handler;
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment mask = arena.allocate(LinuxAbi.SIZEOF_SIGSET_T, Long.BYTES);
            mask.set(ValueLayout.JAVA_LONG, 0, 1L << (signal - 1));
            Errno.check(
                    "sigprocmask", Libc.result((int) SIGPROCMASK.call(LinuxAbi.SIG_UNBLOCK, Libc.address(mask), 0)));
        }
    }

    /** Restores a signal's default action, so that ABRT or TERM terminates the process immediately. */
    public static synchronized void restoreDefault(final int signal) {
        setDisposition(signal, MemorySegment.NULL);
        HANDLERS[signal] = null;
    }

    private static void run() {
        while (true) {
            LockSupport.parkNanos(POLL_INTERVAL_NS);
            for (int signal = 1; signal < HANDLERS.length; signal++) {
                final IntConsumer handler = takePending(signal);
                if (handler != null) {
                    call(handler, signal);
                }
            }
        }
    }

    /** Returns the signal's handler if the signal has arrived since the last call, otherwise {@code null}. */
    private static synchronized IntConsumer takePending(final int signal) {
        if (HANDLERS[signal] == null || !isIgnored(signal)) {
            return null;
        }
        setDisposition(signal, SIGIGNORE);
        return HANDLERS[signal];
    }

    private static void call(final IntConsumer handler, final int signal) {
        try {
            handler.accept(signal);
        } catch (final RuntimeException | Error e) {
            // The thread must survive, or all further signals would be ignored.
            Thread.currentThread().getUncaughtExceptionHandler().uncaughtException(Thread.currentThread(), e);
        }
    }

    private static boolean isIgnored(final int signal) {
        Errno.check("sigaction", Libc.result((int) SIGACTION.callRepeatable(signal, 0, ACTION.address(), 0)));
        return ACTION.get(ValueLayout.JAVA_LONG, LinuxAbi.SIGACTION_SA_HANDLER) == LinuxAbi.SIG_IGN_ADDRESS;
    }

    private static void setDisposition(final int signal, final MemorySegment handler) {
        ACTION.fill((byte) 0);
        ACTION.set(ValueLayout.ADDRESS, LinuxAbi.SIGACTION_SA_HANDLER, handler);
        ACTION.set(ValueLayout.JAVA_INT, LinuxAbi.SIGACTION_SA_FLAGS, LinuxAbi.SA_RESTART);
        Errno.check("sigaction", Libc.result((int) SIGACTION.call(signal, Libc.address(ACTION), 0)));
    }
}
