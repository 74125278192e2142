package org.gatun.natives.link;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;

/**
 * A C function with up to seven integer or pointer parameters and an integer or pointer result. All such functions
 * share one downcall handle with seven 64-bit parameters, because the JVM takes milliseconds to link each new signature
 * and the engine would need about thirty at startup.
 *
 * <p>This works because on 64-bit Linux integers and pointers, including variadic ones, are passed in the same
 * registers, and a function ignores extra arguments. The upper half of a 32-bit result is undefined, so the caller must
 * cast it to {@code int}. Floating-point values and structs by value are not supported.
 *
 * <p>Pointers are passed as raw addresses, so the linker does not keep their memory alive. The caller must keep it open
 * and reachable until the call returns. A segment that another thread may close needs a dedicated handle. Thread-safe.
 */
public final class CFunction {
    private static final MethodHandle CALL = Downcalls.link(
            FunctionDescriptor.of(
                    JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG),
            ErrnoCapture.OPTION);

    private final String name;
    private final MemorySegment address;
    /** The fault-injecting handle in system tests, otherwise {@code null}. */
    private final MethodHandle interceptor;

    /** Lazy holder of the downcall handle for critical calls, linked on first use. */
    private static final class CriticalHandle {
        static final MethodHandle CALL = Downcalls.link(
                FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, ADDRESS, JAVA_LONG, ADDRESS, JAVA_LONG, JAVA_LONG),
                Linker.Option.critical(true));
    }

    /** Lazy holder of the downcall handle for critical calls without segments. */
    private static final class RawCriticalHandle {
        static final MethodHandle CALL = Downcalls.link(
                FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG),
                Linker.Option.critical(false));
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
     * Makes a critical call, whose segments may be heap arrays. The function must be short and must not block, because
     * the JVM cannot reach a safepoint during the call. errno is not captured.
     */
    public long callCritical(
            final long a, final MemorySegment b, final long c, final MemorySegment d, final long e, final long f) {
        try {
            return (long) CriticalHandle.CALL.invokeExact(address, a, b, c, d, e, f);
        } catch (final Throwable t) {
            throw ErrnoCapture.misuse(name, t);
        }
    }

    /** Makes a critical call with raw addresses only, which C1 compiles to faster code than a call with segments. */
    public long callCritical(final long a, final long b, final long c, final long d, final long e, final long f) {
        try {
            return (long) RawCriticalHandle.CALL.invokeExact(address, a, b, c, d, e, f);
        } catch (final Throwable t) {
            throw ErrnoCapture.misuse(name, t);
        }
    }
}
