package org.gatun.natives.link;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.util.List;

/** An optional shared library, loaded by name. Immutable. */
public final class NativeLibrary {
    private final String fileName;
    private final String software;
    private final String version;
    private final SymbolLookup symbols;

    private NativeLibrary(
            final String fileName, final String software, final String version, final SymbolLookup symbols) {
        this.fileName = fileName;
        this.software = software;
        this.version = version;
        this.symbols = symbols;
    }

    /**
     * Loads a library for the life of the process.
     *
     * @param fileName the library's name for the dynamic linker
     * @param software the upstream name of the software, because package names differ between distributions
     * @param version the oldest version that has all bound functions
     * @throws UnsatisfiedLinkError if the library cannot be loaded; the message names the software
     */
    @SuppressWarnings("restricted")
    public static NativeLibrary load(final String fileName, final String software, final String version) {
        try {
            return new NativeLibrary(fileName, software, version, SymbolLookup.libraryLookup(fileName, Arena.global()));
        } catch (final IllegalArgumentException e) {
            final UnsatisfiedLinkError error = new UnsatisfiedLinkError("the library " + fileName
                    + " cannot be loaded: install version " + version + " or later of " + software);
            error.initCause(e);
            throw error;
        }
    }

    /** Loads the first of the names that a library has in different versions. Fails as for the first name. */
    public static NativeLibrary load(final List<String> fileNames, final String software, final String version) {
        UnsatisfiedLinkError first = null;
        for (final String fileName : fileNames) {
            try {
                return load(fileName, software, version);
            } catch (final UnsatisfiedLinkError e) {
                first = first == null ? e : first;
            }
        }
        throw first;
    }

    /**
     * Links a function with errno capture and with the signature that jextract generated.
     *
     * @param bindings jextract's header class. It is used only after the symbol is found, because it gives no useful error for a missing symbol
     * @throws UnsatisfiedLinkError if the library is too old to have the symbol
     */
    public TypedFunction withErrno(final String symbol, final Class<?> bindings) {
        final MemorySegment address = address(symbol);
        try {
            final Object descriptor = bindings.getMethod(symbol + "$descriptor").invoke(null);
            return new TypedFunction(symbol, Downcalls.link(symbol, address, (FunctionDescriptor) descriptor));
        } catch (final ReflectiveOperationException e) {
            throw new LinkageError("the bindings lack " + symbol, e);
        }
    }

    /**
     * Looks up a function whose parameters and result are integers or pointers.
     *
     * @throws UnsatisfiedLinkError if the library is too old to have the symbol
     */
    public CFunction function(final String symbol) {
        return new CFunction(symbol, address(symbol));
    }

    /** Returns whether the library exports a symbol. */
    public boolean has(final String symbol) {
        return symbols.find(symbol).isPresent();
    }

    private MemorySegment address(final String symbol) {
        return symbols.find(symbol)
                .orElseThrow(() -> new UnsatisfiedLinkError("the library " + fileName + " lacks " + symbol
                        + ": install version " + version + " or later of " + software));
    }
}
