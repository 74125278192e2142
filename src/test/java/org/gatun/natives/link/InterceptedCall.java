package org.gatun.natives.link;

import java.lang.StackWalker.StackFrame;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Wraps one linked function so that each call first consults the {@link FaultInjector}. Thread-safe. */
final class InterceptedCall {
    private static final MethodHandles.Lookup LOOKUP = MethodHandles.lookup();
    private static final long ERRNO =
            Linker.Option.captureStateLayout().byteOffset(MemoryLayout.PathElement.groupElement("errno"));
    private static final StackWalker WALKER = StackWalker.getInstance();
    private static final Pattern CALLERS = Pattern.compile("org\\.gatun\\.(?!natives\\.)");
    /** Number of stack frames that identify a call site. */
    private static final int FRAMES = 2;
    /** Failure results of the functions that do not return -1 or NULL. -3 is EAI_AGAIN. */
    private static final Map<String, Integer> FAILURES =
            Map.of("mkdtemp", 0, "if_nametoindex", 0, "getaddrinfo", -3, "getnameinfo", -3);
    /** The function that returns its error number instead of setting errno. */
    private static final String RETURNS_ERRNO = "posix_fallocate";
    /** The function that is still called when it fails, because Linux closes the descriptor regardless. */
    private static final String CLOSE = "close";

    private final FaultInjector injector;
    private final String function;
    /** The errno of the last fault injected on this thread. The test may have armed another fault since. */
    private final ThreadLocal<Integer> errno = ThreadLocal.withInitial(() -> 0);

    private final Set<String> sites = ConcurrentHashMap.newKeySet();

    InterceptedCall(final FaultInjector injector, final String function) {
        this.injector = injector;
        this.function = function;
    }

    /** Returns a handle that injects the armed faults and otherwise calls {@code handle}. */
    MethodHandle wrap(final MethodHandle handle) {
        try {
            final MethodHandle strikes = LOOKUP.bind(this, "strikes", MethodType.methodType(boolean.class));
            return MethodHandles.guardWithTest(strikes, failure(handle), handle);
        } catch (final ReflectiveOperationException e) {
            throw new LinkageError(function, e);
        }
    }

    private MethodHandle failure(final MethodHandle handle) throws ReflectiveOperationException {
        final MethodType type = handle.type();
        final Class<?> result = type.returnType();
        if (function.equals(RETURNS_ERRNO)) {
            final MethodHandle number = LOOKUP.bind(this, "errno", MethodType.methodType(int.class));
            return MethodHandles.dropArguments(number.asType(MethodType.methodType(result)), 0, type.parameterList());
        }
        final MethodHandle constant = result == void.class
                ? MethodHandles.zero(void.class)
                : result == MemorySegment.class
                        ? MethodHandles.constant(result, MemorySegment.NULL)
                        : MethodHandles.constant(result, FAILURES.getOrDefault(function, -1));
        final MethodHandle fail = MethodHandles.foldArguments(
                MethodHandles.dropArguments(constant, 0, MemorySegment.class),
                LOOKUP.bind(this, "setErrno", MethodType.methodType(void.class, MemorySegment.class)));
        final MethodHandle all =
                MethodHandles.dropArguments(fail, 1, type.parameterList().subList(1, type.parameterCount()));
        return function.equals(CLOSE)
                ? MethodHandles.foldArguments(all, handle.asType(type.changeReturnType(void.class)))
                : all;
    }

    /** Applies any injected delay, and returns whether the call should fail. */
    boolean strikes() {
        final String site = site();
        if (site.isEmpty()) {
            // A call from a JVM cleaner, with no engine frame on the stack.
            return false;
        }
        if (sites.add(site)) {
            injector.report("seen " + function + " " + site);
        }
        final ArmedFault fault = injector.findFault(function, site);
        if (fault == null) {
            return false;
        }
        injector.report("struck " + function + " " + site);
        final long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(fault.delayMs());
        for (long leftNs = endNs - System.nanoTime(); leftNs > 0; leftNs = endNs - System.nanoTime()) {
            LockSupport.parkNanos(leftNs);
        }
        errno.set(fault.errno());
        return fault.errno() != 0;
    }

    void setErrno(final MemorySegment state) {
        state.set(ValueLayout.JAVA_INT, ERRNO, errno());
    }

    int errno() {
        return errno.get();
    }

    private static String site() {
        return WALKER.walk(InterceptedCall::site);
    }

    private static String site(final Stream<StackFrame> frames) {
        return frames.filter(frame -> CALLERS.matcher(frame.getClassName()).lookingAt())
                .limit(FRAMES)
                .map(frame -> frame.getClassName().replaceAll(".*\\.", "") + "." + frame.getMethodName())
                .collect(Collectors.joining("<"));
    }
}
