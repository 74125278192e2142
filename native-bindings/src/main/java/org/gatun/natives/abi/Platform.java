package org.gatun.natives.abi;

import java.lang.foreign.MemorySegment;

/** Checks that this JVM runs on a platform for which {@link LinuxAbi} was generated. Thread-safe. */
public final class Platform {
    private static final String OS = System.getProperty("os.name");
    private static final String ARCHITECTURE = System.getProperty("os.arch");

    private Platform() {}

    /** Returns whether this is Linux on x86-64 or aarch64. */
    public static boolean isSupported() {
        return OS.equals("Linux") && (ARCHITECTURE.equals("amd64") || isAarch64());
    }

    /**
     * Returns whether the platform is supported and the JVM permits restricted methods. Otherwise only simulated engines
     * and their clients can run.
     */
    @SuppressWarnings("restricted")
    public static boolean hasNativeAccess() {
        try {
            // The JVM has no query that tells --illegal-native-access=warn from deny.
            return isSupported() && MemorySegment.NULL.reinterpret(0).isNative();
        } catch (final IllegalCallerException e) {
            return false;
        }
    }

    /** Returns the one-line error message for an unsupported platform. */
    public static String unsupportedMessage() {
        return "Gatun requires Linux on x86-64 or aarch64, but this is " + OS + " on " + ARCHITECTURE;
    }

    /**
     * Checks the platform.
     *
     * @throws UnsupportedOperationException unless this is Linux on x86-64 or aarch64
     */
    public static void requireSupported() {
        if (!isSupported()) {
            throw new UnsupportedOperationException(unsupportedMessage());
        }
    }

    static boolean isAarch64() {
        return ARCHITECTURE.equals("aarch64");
    }
}
