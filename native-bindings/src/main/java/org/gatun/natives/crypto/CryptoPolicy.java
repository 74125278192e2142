package org.gatun.natives.crypto;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.Arena;

/** The host's crypto policy, as set in the kernel and in OpenSSL's configuration. Thread-safe. */
public final class CryptoPolicy {
    private static final long OPENSSL_INIT_LOAD_CONFIG = 0x40;

    /** Lazy holder of the policy. OpenSSL reads its configuration once per process. */
    private static final class Loaded {
        static final boolean RESTRICTIVE = isOpensslRestricted() || isKernelInFipsMode();
    }

    private CryptoPolicy() {}

    /** Returns whether libcrypto can be loaded. The first call reads it from disk. */
    public static boolean isOpensslInstalled() {
        try {
            Libcrypto.load();
            return true;
        } catch (final LinkageError e) {
            return false;
        }
    }

    /** Returns whether the kernel was booted with {@code fips=1}. */
    public static boolean isKernelInFipsMode() {
        try (InputStream flag = new FileInputStream("/proc/sys/crypto/fips_enabled")) {
            return flag.read() == '1';
        } catch (final IOException e) {
            // The file exists only in kernels that were built with CONFIG_CRYPTO_FIPS.
            return false;
        }
    }

    /**
     * Returns whether the kernel or OpenSSL is in FIPS mode, or OpenSSL is configured without its default provider. The
     * first call reads OpenSSL's configuration from disk.
     *
     * @throws LinkageError if libcrypto is not installed
     */
    public static boolean isRestrictive() {
        return Loaded.RESTRICTIVE;
    }

    private static boolean isOpensslRestricted() {
        // This must come first: without a configuration, a query for a provider activates the default provider.
        Libcrypto.function("OPENSSL_init_crypto").call(OPENSSL_INIT_LOAD_CONFIG);
        if (!Libcrypto.hasProviders()) {
            return (int) Libcrypto.function("FIPS_mode").call() != 0;
        }
        try (Arena scratch = Arena.ofConfined()) {
            final long name = scratch.allocateFrom("default").address();
            final int fips = (int)
                    Libcrypto.function("EVP_default_properties_is_fips_enabled").call();
            return fips != 0
                    || (int) Libcrypto.function("OSSL_PROVIDER_available").call(0, name) == 0;
        }
    }
}
