package org.gatun.natives.link;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;

/** The one place where functions of C are linked. Any thread. */
final class Downcalls {
    private static final Linker LINKER = Linker.nativeLinker();
    private static final CallInterceptor INTERCEPTOR = findInterceptor();

    private Downcalls() {
    }

    /** Links a function whose errno matters; the handle calls it directly wherever the engine is installed. */
    static MethodHandle link(final String function, final MemorySegment symbol, final FunctionDescriptor descriptor) {
        final MethodHandle handle = LINKER.downcallHandle(symbol, descriptor, ErrnoCapture.OPTION);
        return INTERCEPTOR == null ? handle : INTERCEPTOR.intercept(function, handle);
    }

    /** Links a signature: the handle's first parameter is the function's address. */
    static MethodHandle link(final FunctionDescriptor descriptor, final Linker.Option option) {
        return LINKER.downcallHandle(descriptor, option);
    }

    /** What calls a function of a linked signature in its place, {@code null} wherever the engine is installed. */
    static MethodHandle interceptor(final String function, final MemorySegment symbol, final MethodHandle signature) {
        return INTERCEPTOR == null ? null : INTERCEPTOR.intercept(function, signature.bindTo(symbol));
    }

    private static CallInterceptor findInterceptor() {
        try {
            return (CallInterceptor)Class.forName("org.gatun.natives.link.FaultInjector")
                .getDeclaredConstructor().newInstance();
        } catch (final ClassNotFoundException e) {
            return null;
        } catch (final ReflectiveOperationException e) {
            throw new LinkageError("cannot create the test interceptor", e);
        }
    }
}
