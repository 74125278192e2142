package org.gatun.natives.link;

import java.lang.invoke.MethodHandle;
import org.gatun.natives.abi.LinuxAbi;

/**
 * A C function that is linked with the signature that jextract generated from its header. An argument that does not fit
 * this signature is rejected. Calls allocate, so a hot path must invoke the handle itself. Thread-safe.
 *
 * @param name the function's symbol
 * @param handle the downcall handle, whose first parameter is {@link ErrnoCapture#state()}
 */
public record TypedFunction(String name, MethodHandle handle) {
    /** Calls the function, and captures its errno for {@link ErrnoCapture#errno()}. */
    public Object call(final Object... arguments) {
        try {
            return handle.bindTo(ErrnoCapture.state()).invokeWithArguments(arguments);
        } catch (final Throwable t) {
            throw ErrnoCapture.misuse(name, t);
        }
    }

    /**
     * Calls a function that returns an {@code int}.
     *
     * @return the function's result if it is non-negative; otherwise -errno, or -EINVAL if errno is 0
     */
    public int result(final Object... arguments) {
        final int result = (int) call(arguments);
        if (result >= 0) {
            return result;
        }
        return ErrnoCapture.errno() == 0 ? -LinuxAbi.EINVAL : -ErrnoCapture.errno();
    }
}
