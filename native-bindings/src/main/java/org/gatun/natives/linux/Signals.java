package org.gatun.natives.linux;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.IntConsumer;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.link.CFunction;
import org.gatun.natives.link.ErrnoCapture;

/**
 * Installs signal handlers through the JVM's signal dispatcher ({@code sun.misc.Signal} in module jdk.unsupported).
 *
 * <p>The kernel's mechanisms do not work in a JVM. {@code signalfd} needs the signal blocked in every thread, but JVM
 * threads start before any Java code and unblock the signals they use. A {@code sigaction} upcall could enter Java on a
 * thread that is already running Java code. The dispatcher runs each handler on a separate thread. With {@code -Xrs},
 * the JVM does not handle HUP, INT or TERM, and {@link #handle} rejects them.
 *
 * <p>The class is accessed through method handles because javac warns that it is internal, and the build fails on
 * warnings.
 */
public final class Signals {
    public static final int SIGHUP = LinuxAbi.SIGHUP;
    public static final int SIGINT = LinuxAbi.SIGINT;
    public static final int SIGQUIT = LinuxAbi.SIGQUIT;
    public static final int SIGABRT = LinuxAbi.SIGABRT;
    public static final int SIGKILL = LinuxAbi.SIGKILL;
    public static final int SIGUSR2 = LinuxAbi.SIGUSR2;
    public static final int SIGTERM = LinuxAbi.SIGTERM;
    public static final int SIGCONT = LinuxAbi.SIGCONT;
    public static final int SIGSTOP = LinuxAbi.SIGSTOP;

    private static final int ACTION_SIZE = LinuxAbi.SIZEOF_SIGACTION;

    private static final long SIG_IGN = LinuxAbi.SIG_IGN_ADDRESS;
    private static final int SIG_UNBLOCK = LinuxAbi.SIG_UNBLOCK;
    private static final int MASK_SIZE = LinuxAbi.SIZEOF_SIGSET_T;
    private static final int ACTION_FLAGS_OFFSET = LinuxAbi.SIGACTION_SA_FLAGS;
    private static final int SA_SIGINFO = LinuxAbi.SA_SIGINFO;
    private static final int SA_RESTART = LinuxAbi.SA_RESTART;

    private static final CFunction SIGACTION = Libc.function("sigaction");
    private static final CFunction SIGPROCMASK = Libc.function("sigprocmask");

    private static final Class<?> SIGNAL = type("sun.misc.Signal");
    private static final Class<?> HANDLER = type("sun.misc.SignalHandler");
    private static final MethodHandle NEW_SIGNAL;
    private static final MethodHandle HANDLE;
    private static final MethodHandle NUMBER;
    private static final MethodHandle ACCEPT;
    private static final Object DEFAULT;

    static {
        try {
            final MethodHandles.Lookup lookup = MethodHandles.publicLookup();
            NEW_SIGNAL = lookup.findConstructor(SIGNAL, MethodType.methodType(void.class, String.class));
            HANDLE = lookup.findStatic(SIGNAL, "handle", MethodType.methodType(HANDLER, SIGNAL, HANDLER));
            NUMBER = lookup.findVirtual(SIGNAL, "getNumber", MethodType.methodType(int.class));
            final MethodHandle accept =
                    lookup.findVirtual(IntConsumer.class, "accept", MethodType.methodType(void.class, int.class));
            ACCEPT = MethodHandles.filterArguments(accept, 1, NUMBER);
            DEFAULT = HANDLER.getField("SIG_DFL").get(null);
        } catch (final ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    private Signals() {}

    /**
     * Installs a handler, which is called with the signal number on a JVM thread. It runs concurrently with everything
     * else, so it should only set a flag and wake an event loop. Replaces the previous handler, including the JVM's
     * orderly shutdown on HUP, INT and TERM. A signal that was ignored at process start stays ignored.
     *
     * @param name the signal name without SIG, such as {@code "TERM"}, {@code "HUP"} or {@code "USR1"}
     * @throws IllegalArgumentException if the signal is unknown or reserved by the JVM (QUIT, SEGV, FPE, ILL, KILL,
     *     STOP)
     */
    public static void handle(final String name, final IntConsumer handler) {
        Objects.requireNonNull(handler);
        try {
            final Object proxy = MethodHandleProxies.asInterfaceInstance(HANDLER, ACCEPT.bindTo(handler));
            HANDLE.invoke(NEW_SIGNAL.invoke(name), proxy);
        } catch (final Throwable t) {
            throw ErrnoCapture.misuse("sun.misc.Signal.handle", t);
        }
    }

    /**
     * Installs a handler like {@link #handle}, even if the signal was ignored or blocked at process start, as INT is
     * for a shell's background jobs. Unblocks the signal only in the calling thread, which is sufficient.
     */
    public static void handleAlways(final String name, final IntConsumer handler) {
        final int number = number(name);
        try (Arena arena = Arena.ofConfined()) {
            final MemorySegment action = arena.allocate(ACTION_SIZE, 8);
            Errno.check("sigaction", Libc.result((int) SIGACTION.call(number, 0, Libc.address(action))));
            if (action.get(ValueLayout.JAVA_LONG, LinuxAbi.SIGACTION_SA_HANDLER) == SIG_IGN) {
                action.fill((byte) 0);
                Errno.check("sigaction", Libc.result((int) SIGACTION.call(number, Libc.address(action), 0)));
            }
            handle(name, handler);
            final MemorySegment mask = arena.allocate(MASK_SIZE, 8);
            mask.set(ValueLayout.JAVA_LONG, 0, 1L << number - 1);
            Errno.check("sigprocmask", Libc.result((int) SIGPROCMASK.call(SIG_UNBLOCK, Libc.address(mask), 0)));
        }
    }

    /**
     * Routes SIGQUIT, which {@link #handle} rejects, to an eventfd. From then on, each SIGQUIT makes the eventfd
     * readable instead of printing a thread dump.
     *
     * <p>The signal handler is {@code eventfd_write} itself, which is async-signal-safe. It interprets the signal
     * number as the descriptor and a pointer as the increment. The eventfd must therefore be descriptor 3, which the
     * launcher has to reserve by opening /dev/null there, or the JVM would use it for a file.
     *
     * @return the descriptor, or -errno (EBUSY if descriptor 3 is not /dev/null)
     */
    public static int quitEvents() {
        try (Arena arena = Arena.ofConfined()) {
            if (!Path.of("/proc/self/fd/" + SIGQUIT).toRealPath().equals(Path.of("/dev/null"))) {
                return -Errno.EBUSY;
            }
            final int events = EventFds.eventfd(0, EventFds.EFD_NONBLOCK | EventFds.EFD_CLOEXEC);
            if (events < 0) {
                return events;
            }
            final int descriptor = FileSyscalls.dup2(events, SIGQUIT);
            FileSyscalls.close(events);
            if (descriptor < 0) {
                return descriptor;
            }
            FileSyscalls.fcntl(descriptor, FileSyscalls.F_SETFD, FileSyscalls.FD_CLOEXEC);
            final MemorySegment action = arena.allocate(ACTION_SIZE, 8);
            action.set(
                    ValueLayout.ADDRESS,
                    LinuxAbi.SIGACTION_SA_HANDLER,
                    Linker.nativeLinker().defaultLookup().findOrThrow("eventfd_write"));
            action.set(ValueLayout.JAVA_INT, ACTION_FLAGS_OFFSET, SA_SIGINFO | SA_RESTART);
            final int result = Libc.result((int) SIGACTION.call(SIGQUIT, Libc.address(action), 0));
            return result < 0 ? result : descriptor;
        } catch (final IOException e) {
            return -Errno.EBUSY;
        }
    }

    /**
     * Restores a signal's default action, so that ABRT or TERM terminates the process immediately. Accepts the same
     * names as {@link #handle}.
     */
    public static void restoreDefault(final String name) {
        try {
            HANDLE.invoke(NEW_SIGNAL.invoke(name), DEFAULT);
        } catch (final Throwable t) {
            throw ErrnoCapture.misuse("sun.misc.Signal.handle", t);
        }
    }

    private static int number(final String name) {
        try {
            return (int) NUMBER.invoke(NEW_SIGNAL.invoke(name));
        } catch (final Throwable t) {
            throw ErrnoCapture.misuse("sun.misc.Signal.getNumber", t);
        }
    }

    private static Class<?> type(final String name) {
        try {
            return Class.forName(name);
        } catch (final ClassNotFoundException e) {
            throw new IllegalStateException("signals need module jdk.unsupported: class=" + name, e);
        }
    }
}
