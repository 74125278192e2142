package org.gatun.engine.config.model;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * The encryption and authentication settings for knet packets. Immutable. The string form never includes the key.
 *
 * @param model {@code nss} or {@code openssl}
 * @param cipher {@code none}, {@code aes256}, {@code aes192} or {@code aes128}
 * @param hash {@code none}, {@code md5}, {@code sha1}, {@code sha256}, {@code sha384} or {@code sha512}
 */
@SuppressWarnings("ArrayRecordComponent") // The key is copied, and isSameAs compares its content.
public record CryptoSettings(String model, String cipher, String hash, byte[] key) {
    private static final int FINGERPRINT_LENGTH = 8;

    public CryptoSettings {
        key = key.clone();
    }

    /** Returns a copy of the key, 128..4096 bytes, or an empty array if neither cipher nor hash is used. */
    @Override
    public byte[] key() {
        return key.clone();
    }

    /**
     * Returns a fingerprint that identifies the key without revealing it: the first 16 hex digits of its SHA-256
     * digest, as printed by sha256sum(1). Empty if there is no key.
     */
    public String fingerprint() {
        if (key.length == 0) {
            return "";
        }
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(key), 0, FINGERPRINT_LENGTH);
        } catch (final NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JVM must provide this algorithm", e);
        }
    }

    /** Returns whether packets are at least authenticated. */
    public boolean isEnabled() {
        return !cipher.equals("none") || !hash.equals("none");
    }

    /** Returns whether the other settings have the same model, algorithms and key. */
    public boolean isSameAs(final CryptoSettings other) {
        return model.equals(other.model)
                && cipher.equals(other.cipher)
                && hash.equals(other.hash)
                && Arrays.equals(key, other.key);
    }

    @Override
    public String toString() {
        return "CryptoSettings[model=" + model + ", cipher=" + cipher + ", hash=" + hash + ", key of " + key.length
                + " bytes]";
    }
}
