package org.gatun.natives.crypto;

import java.lang.foreign.MemorySegment;
import java.security.GeneralSecurityException;

/** OpenSSL's HMAC (RFC 2104). Allocation-free after construction. Not thread-safe. */
public sealed interface Hmac permits HmacHash, EvpHmac {
    /**
     * Creates an HMAC with the fastest API that the host's crypto policy permits.
     *
     * @param digest OpenSSL's name of the digest, such as {@code SHA256}
     * @param key the key; the caller keeps ownership
     * @throws GeneralSecurityException if OpenSSL lacks the digest or is not allowed to use it
     */
    static Hmac create(final String digest, final MemorySegment key) throws GeneralSecurityException {
        // OpenSSL 3 can be built without the deprecated functions.
        return Libcrypto.hasProviders() && (CryptoPolicy.isRestrictive() || !Libcrypto.has("HMAC_CTX_new"))
                ? new EvpHmac(digest, key)
                : new HmacHash(digest, key);
    }

    /** Returns the MAC length in bytes. */
    int length();

    /**
     * Writes the MAC of the first {@code count} bytes to the start of {@code hash}, which must hold {@link #length}
     * bytes.
     */
    void compute(MemorySegment bytes, int count, MemorySegment hash);

    /** Overwrites the key material. The object must not be used afterwards. */
    void erase();
}
