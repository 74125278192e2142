package org.gatun.natives.link;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import java.util.function.Supplier;

/** An optional shared library, loaded by name. Immutable. */
public final class NativeLibrary {
    private final String fileName;
    private final String packageName;
    private final String version;
    private final SymbolLookup symbols;

    private NativeLibrary(
            final String fileName, final String packageName, final String version, final SymbolLookup symbols) {
        this.fileName = fileName;
        this.packageName = packageName;
        this.version = version;
        this.symbols = symbols;
    }

    /**
     * Loads a library for the life of the process.
     *
     * @param fileName the library's name for the dynamic linker
     * @param packageName the Debian package that provides it
     * @param version the oldest version that has all bound functions
     * @throws UnsatisfiedLinkError if the library cannot be loaded; the message names the package
     */
    @SuppressWarnings("restricted")
    public static NativeLibrary load(final String fileName, final String packageName, final String version) {
        try {
            return new NativeLibrary(
                    fileName, packageName, version, SymbolLookup.libraryLookup(fileName, Arena.global()));
        } catch (final IllegalArgumentException e) {
            final UnsatisfiedLinkError error = new UnsatisfiedLinkError("the library " + fileName
                    + " cannot be loaded: install version " + version + " or later (Debian: apt install " + packageName
                    + ")");
            error.initCause(e);
            throw error;
        }
    }

    /**
     * Loads a library whose file name differs between versions.
     *
     * @param olderName the name to try if {@code fileName} cannot be loaded
     */
    public static NativeLibrary load(
            final String fileName, final String olderName, final String packageName, final String version) {
        try {
            return load(fileName, packageName, version);
        } catch (final UnsatisfiedLinkError e) {
            try {
                return load(olderName, packageName, version);
            } catch (final UnsatisfiedLinkError older) {
                throw e;
            }
        }
    }

    /**
     * Links a function with errno capture. The handle's first parameter is {@link ErrnoCapture#state()}.
     *
     * @param descriptor called only after the symbol is found, because jextract's bindings give no useful error for a
     *     missing symbol
     * @throws UnsatisfiedLinkError if the library is too old to have the symbol
     */
    public MethodHandle withErrno(final String symbol, final Supplier<FunctionDescriptor> descriptor) {
        final MemorySegment address = address(symbol);
        return Downcalls.link(symbol, address, descriptor.get());
    }

    /**
     * Looks up a function whose parameters and result are integers or pointers.
     *
     * @throws UnsatisfiedLinkError if the library is too old to have the symbol
     */
    public CFunction function(final String symbol) {
        return new CFunction(symbol, address(symbol));
    }

    private MemorySegment address(final String symbol) {
        return symbols.find(symbol)
                .orElseThrow(() -> new UnsatisfiedLinkError("the library " + fileName
                        + " lacks " + symbol + ": install version " + version + " or later (Debian: apt install "
                        + packageName
                        + ")"));
    }
}
