package org.gatun.engine.config.model;

import java.util.HexFormat;

/**
 * The encryption and authentication settings for knet packets. The string form never includes the key.
 *
 * @param model {@code nss} or {@code openssl}
 * @param cipher {@code none}, {@code aes256}, {@code aes192} or {@code aes128}
 * @param hash {@code none}, {@code md5}, {@code sha1}, {@code sha256}, {@code sha384} or {@code sha512}
 * @param key 128 to 4096 bytes, or {@link SharedKey#NONE} if neither cipher nor hash is used
 */
public record CryptoSettings(String model, String cipher, String hash, SharedKey key) {
    /** Returns whether packets are at least authenticated. */
    public boolean isEnabled() {
        return !cipher.equals("none") || !hash.equals("none");
    }

    /**
     * Returns an id by which nodes can tell whether they can open each other's packets. It is never 0, is the same for
     * both models, and reveals no more than {@link SharedKey#fingerprint}.
     */
    public long id() {
        final long keyId = isEnabled() ? HexFormat.fromHexDigitsToLong(key.fingerprint()) : 0;
        return (keyId ^ (cipher + '/' + hash).hashCode()) << 1 | 1;
    }

    /** Returns whether the other settings have the same model, algorithms and key. */
    public boolean isSameAs(final CryptoSettings other) {
        return model.equals(other.model)
                && cipher.equals(other.cipher)
                && hash.equals(other.hash)
                && key.isSameAs(other.key);
    }
}
