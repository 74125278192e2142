package org.gatun.natives.link;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;

/**
 * An optional shared library, loaded by name. Immutable.
 *
 * @param software the upstream name of the software, because package names differ between distributions
 * @param version the oldest version that has all bound functions
 */
public record NativeLibrary(String software, String version, String fileName, SymbolLookup symbols) {
    /**
     * Loads a library for the life of the process.
     *
     * @param fileNames the library's names for the dynamic linker, in order of preference
     * @throws UnsatisfiedLinkError if the library cannot be loaded; the message names the software
     */
    @SuppressWarnings("restricted")
    public static NativeLibrary load(final String software, final String version, final String... fileNames) {
        Throwable cause = null;
        for (final String name : fileNames) {
            try {
                return new NativeLibrary(software, version, name, SymbolLookup.libraryLookup(name, Arena.global()));
            } catch (final IllegalArgumentException e) {
                cause = cause == null ? e : cause;
            }
        }
        final UnsatisfiedLinkError error = new UnsatisfiedLinkError("the library " + fileNames[0]
                + " cannot be loaded: install version " + version + " or later of " + software);
        error.initCause(cause);
        throw error;
    }

    /**
     * Looks up a function whose parameters and result are integers or pointers.
     *
     * @throws UnsatisfiedLinkError if the library is too old to have the symbol
     */
    public CFunction function(final String symbol) {
        final MemorySegment address = symbols.find(symbol)
                .orElseThrow(() -> new UnsatisfiedLinkError("the library " + fileName + " lacks " + symbol
                        + ": install version " + version + " or later of " + software));
        return new CFunction(symbol, address);
    }

    /** Returns whether the library exports a symbol. */
    public boolean has(final String symbol) {
        return symbols.find(symbol).isPresent();
    }
}
