package org.gatun.natives.link;

import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;

/**
 * A C function with up to seven integer or pointer parameters and an integer or pointer result. All such functions
 * share the downcall handles of one signature with seven 64-bit parameters, because the JVM takes milliseconds to link
 * each new signature and the engine would need about thirty at startup.
 *
 * <p>This works because on 64-bit Linux integers and pointers, including variadic ones, are passed in the same
 * registers, and a function ignores extra arguments. The upper half of a 32-bit result is undefined, so the caller must
 * cast it to {@code int}. Floating-point values and structs by value are not supported.
 *
 * <p>Pointers are passed as raw addresses, so the linker does not keep their memory alive. The caller must keep it open
 * and reachable until the call returns. A segment that another thread may close needs a dedicated handle. Thread-safe.
 */
public final class CFunction {
    private static final FunctionDescriptor SIGNATURE = FunctionDescriptor.of(
            JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG);
    private static final MethodHandle CALL = Downcalls.link(SIGNATURE, ErrnoCapture.OPTION);

    /** Whether this is a tool, which ends before a second downcall would repay the milliseconds of linking it. */
    private static final boolean IS_SHORT_LIVED = Boolean.getBoolean("gatun.shortLived");

    private static final CFunction GETPID =
            new CFunction("getpid", Linker.nativeLinker().defaultLookup().findOrThrow("getpid"));

    private final String name;
    private final MemorySegment address;
    /** The fault-injecting handle in system tests, otherwise {@code null}. */
    private final MethodHandle interceptor;

    /**
     * Lazy holder of the downcall that does not capture errno. The daemon compiles a class as soon as it is
     * initialized, and C1 inlines only a handle that has been invoked, so the initializer makes harmless calls.
     */
    private static final class Plain {
        /** The calls after which the JDK specialises a handle. Code that is compiled earlier retries that at each call. */
        private static final int CUSTOMIZE_THRESHOLD = 127;

        private static final MethodHandle HANDLE = Downcalls.link(SIGNATURE);

        static {
            for (int i = 0; i <= CUSTOMIZE_THRESHOLD; i++) {
                call(GETPID, 0, 0, 0, 0, 0, 0);
            }
        }

        static long call(
                final CFunction function,
                final long a,
                final long b,
                final long c,
                final long d,
                final long e,
                final long f) {
            try {
                return (long) HANDLE.invokeExact(function.address, a, b, c, d, e, f, 0L);
            } catch (final Throwable t) {
                throw ErrnoCapture.misuse(function.name, t);
            }
        }
    }

    /**
     * Creates a binding for the C function at an address.
     *
     * @param address the function's address, which must stay valid for the life of the process
     */
    public CFunction(final String name, final MemorySegment address) {
        this.name = name;
        this.address = address;
        interceptor = Downcalls.interceptor(name, address, CALL);
    }

    /** Calls the function and captures its errno in {@link ErrnoCapture#state()}. */
    public long call(final long a, final long b, final long c, final long d, final long e, final long f, final long g) {
        try {
            final MemorySegment state = ErrnoCapture.state();
            return interceptor == null
                    ? (long) CALL.invokeExact(address, state, a, b, c, d, e, f, g)
                    : (long) interceptor.invokeExact(state, a, b, c, d, e, f, g);
        } catch (final Throwable t) {
            throw ErrnoCapture.misuse(name, t);
        }
    }

    /** Calls the function with six arguments; see {@link #call(long, long, long, long, long, long, long)}. */
    public long call(final long a, final long b, final long c, final long d, final long e, final long f) {
        return call(a, b, c, d, e, f, 0);
    }

    /** Calls the function with five arguments; see {@link #call(long, long, long, long, long, long, long)}. */
    public long call(final long a, final long b, final long c, final long d, final long e) {
        return call(a, b, c, d, e, 0, 0);
    }

    /** Calls the function with four arguments; see {@link #call(long, long, long, long, long, long, long)}. */
    public long call(final long a, final long b, final long c, final long d) {
        return call(a, b, c, d, 0, 0, 0);
    }

    /** Calls the function with three arguments; see {@link #call(long, long, long, long, long, long, long)}. */
    public long call(final long a, final long b, final long c) {
        return call(a, b, c, 0, 0, 0, 0);
    }

    /** Calls the function with two arguments; see {@link #call(long, long, long, long, long, long, long)}. */
    public long call(final long a, final long b) {
        return call(a, b, 0, 0, 0, 0, 0);
    }

    /** Calls the function with one argument; see {@link #call(long, long, long, long, long, long, long)}. */
    public long call(final long a) {
        return call(a, 0, 0, 0, 0, 0, 0);
    }

    /** Calls the function without arguments; see {@link #call(long, long, long, long, long, long, long)}. */
    public long call() {
        return call(0, 0, 0, 0, 0, 0, 0);
    }

    /**
     * Calls the function without capturing errno. Unlike {@link #call}, this does not allocate under C1, and takes a
     * quarter of the time.
     */
    public long callWithoutErrno(final long a, final long b, final long c, final long d, final long e) {
        return interceptor == null ? Plain.call(this, a, b, c, d, e, 0) : call(a, b, c, d, e);
    }

    /**
     * Calls the function without capturing errno, and if that returns -1, again with it. The function must not block,
     * and a failed call must have no effect. An error that the kernel reports only once is lost.
     */
    public long callRepeatable(final long a, final long b, final long c, final long d) {
        if (interceptor != null || IS_SHORT_LIVED) {
            // A second call would hide a fault that is injected once.
            return call(a, b, c, d);
        }
        final long result = Plain.call(this, a, b, c, d, 0, 0);
        return (int) result != -1 ? result : call(a, b, c, d);
    }

    /**
     * Like {@link #callWithoutErrno}, but system tests neither see the call nor inject faults into it. For library
     * functions that do not set errno.
     */
    public long callDirect(final long a, final long b, final long c, final long d, final long e, final long f) {
        return Plain.call(this, a, b, c, d, e, f);
    }
}
