package org.gatun.natives.link;

import java.lang.invoke.MethodHandle;

/**
 * A hook that wraps native calls for fault injection. {@link Downcalls} looks up the only implementation by class name.
 * That class exists only in the system tests, so the hook cannot be enabled in an installed engine.
 */
interface CallInterceptor {
    /**
     * Wraps a newly linked function.
     *
     * @param handle the downcall handle, whose first parameter is {@link ErrnoCapture#state()}
     * @return a handle of the same type for the engine to call
     */
    MethodHandle intercept(String function, MethodHandle handle);
}
