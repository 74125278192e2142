package org.gatun.natives.link;

import java.lang.invoke.MethodHandle;

/**
 * A hook that wraps native calls for fault injection. The only implementation exists in the system tests, so the hook
 * cannot be enabled in an installed engine.
 */
interface CallInterceptor {
    /**
     * Wraps a newly linked function.
     *
     * @param handle the downcall handle, whose first parameter is the segment that captures errno
     * @return a handle of the same type for the engine to call
     */
    MethodHandle intercept(String function, MethodHandle handle);

    /** Creates the interceptor, or returns {@code null} outside of system tests. */
    static CallInterceptor find() {
        // Searching for a class that does not exist would open every jar at each start.
        if (!Boolean.getBoolean("gatun.injectFaults")) {
            return null;
        }
        try {
            return Class.forName("org.gatun.natives.link.FaultInjector")
                    .asSubclass(CallInterceptor.class)
                    .getDeclaredConstructor()
                    .newInstance();
        } catch (final ReflectiveOperationException e) {
            throw new LinkageError("cannot create the test interceptor", e);
        }
    }
}
