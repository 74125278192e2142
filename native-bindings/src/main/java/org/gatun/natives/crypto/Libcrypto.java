package org.gatun.natives.crypto;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.security.GeneralSecurityException;
import java.util.List;
import org.gatun.natives.link.CFunction;
import org.gatun.natives.link.NativeLibrary;

/** Shared support for calling OpenSSL's libcrypto: library loading, error reporting and object cleanup. Thread-safe. */
final class Libcrypto {
    private static final NativeLibrary LIBRARY =
            NativeLibrary.load(List.of("libcrypto.so.3", "libcrypto.so.4", "libcrypto.so.1.1"), "OpenSSL", "1.1.1");
    private static final CFunction GET_ERROR = function("ERR_get_error");
    private static final CFunction CLEAR_ERROR = function("ERR_clear_error");
    private static final CFunction ERROR_STRING = function("ERR_error_string_n");
    private static final int TEXT_MAX = 256;

    private Libcrypto() {}

    /**
     * Loads libcrypto.
     *
     * @throws LinkageError if the library is not installed
     */
    static void load() {
        // Class initialization loads the library.
    }

    /** Returns whether this is OpenSSL 3 or later, in which providers implement the algorithms. */
    static boolean hasProviders() {
        return has("OSSL_PROVIDER_available");
    }

    static boolean has(final String symbol) {
        return LIBRARY.has(symbol);
    }

    static CFunction function(final String name) {
        return LIBRARY.function(name);
    }

    /** Calls a function that looks up an algorithm by name. Fails like {@link #check} if it is not found. */
    static MemorySegment find(final CFunction function, final String name) throws GeneralSecurityException {
        try (Arena scratch = Arena.ofConfined()) {
            final long found = function.call(scratch.allocateFrom(name).address());
            check(name, found != 0);
            return MemorySegment.ofAddress(found);
        }
    }

    /**
     * Takes ownership of a new OpenSSL object, which is freed when the returned segment becomes unreachable. Fails like
     * {@link #check} if the pointer is null.
     */
    @SuppressWarnings("restricted")
    static MemorySegment own(final String what, final long pointer, final CFunction free)
            throws GeneralSecurityException {
        check(what, pointer != 0);
        return MemorySegment.ofAddress(pointer).reinterpret(Arena.ofAuto(), segment -> free.call(segment.address()));
    }

    /**
     * Checks the result of an OpenSSL call.
     *
     * @throws GeneralSecurityException with OpenSSL's error message if the call failed
     */
    static void check(final String what, final boolean succeeded) throws GeneralSecurityException {
        if (!succeeded) {
            throw new GeneralSecurityException("OpenSSL refuses " + what + ": " + takeError());
        }
    }

    /** Returns the oldest message in this thread's error queue, and clears the queue. */
    static String takeError() {
        try (Arena scratch = Arena.ofConfined()) {
            final MemorySegment text = scratch.allocate(TEXT_MAX);
            ERROR_STRING.call(GET_ERROR.call(), text.address(), TEXT_MAX);
            clearErrors();
            return text.getString(0);
        }
    }

    static void clearErrors() {
        // Unlike a call that captures errno, a direct call does not allocate.
        CLEAR_ERROR.callDirect(0, 0, 0, 0, 0, 0);
    }
}
