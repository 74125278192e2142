package org.gatun.natives.link;

import java.lang.foreign.Arena;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/**
 * Holds the per-thread segment in which downcalls capture errno. It is allocated on a thread's first call, so later
 * calls do not allocate and threads never share an errno.
 */
public final class ErrnoCapture {
    /**
     * The linker option that captures errno. It adds a leading handle parameter, to which callers pass
     * {@link #state()}.
     */
    public static final Linker.Option OPTION = Linker.Option.captureCallState("errno");

    private static final long OFFSET =
            Linker.Option.captureStateLayout().byteOffset(MemoryLayout.PathElement.groupElement("errno"));
    private static final ThreadLocal<MemorySegment> STATE =
            ThreadLocal.withInitial(() -> Arena.ofAuto().allocate(Linker.Option.captureStateLayout()));

    private ErrnoCapture() {}

    /** Returns the calling thread's errno capture segment. */
    public static MemorySegment state() {
        return STATE.get();
    }

    /** Returns the errno of the calling thread's last native call. */
    public static int errno() {
        return state().get(ValueLayout.JAVA_INT, OFFSET);
    }

    /**
     * Returns the exception to throw when the downcall itself fails, because of a wrong signature or an invalid
     * segment. Errors reported by the C function never take this path.
     */
    public static RuntimeException misuse(final String function, final Throwable cause) {
        if (cause instanceof RuntimeException e) {
            return e;
        }
        if (cause instanceof Error e) {
            // This error is unrelated to the call: the JVM reports an earlier fault in mapped memory on the next return
            // from native code.
            throw e;
        }
        throw new AssertionError(function, cause);
    }
}
