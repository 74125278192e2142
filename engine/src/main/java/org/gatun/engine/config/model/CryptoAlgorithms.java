package org.gatun.engine.config.model;

import org.gatun.engine.config.cmap.ConfigMap;

/** The cipher and the hash of a ring, by their short names. Immutable. */
public record CryptoAlgorithms(String cipher, String hash) {
    public static final CryptoAlgorithms NONE = new CryptoAlgorithms("none", "none");
    /** What {@code secauth: on} selects. */
    public static final CryptoAlgorithms STANDARD = new CryptoAlgorithms("aes256", "sha256");

    public static final String SECAUTH = "totem.secauth";
    public static final String CIPHER = "totem.crypto_cipher";
    public static final String HASH = "totem.crypto_hash";

    /** Returns whether the keys say nothing about encryption, and leave it to the engine's default. */
    public static boolean areUnstated(final ConfigMap keys) {
        return keys.get(SECAUTH) == null && keys.get(CIPHER) == null && keys.get(HASH) == null;
    }

    /** Returns what Gatun uses with these keys. */
    public static CryptoAlgorithms of(final ConfigMap keys) {
        final boolean isKnet = keys.getString("totem.transport", "knet").equals("knet");
        final boolean namesCipher = !keys.getString(CIPHER, "none").equals("none");
        final CryptoAlgorithms base = bySecauth(keys, namesCipher || (isKnet && areUnstated(keys)) ? STANDARD : NONE);
        // aes-256-cbc is an alias of aes256.
        return new CryptoAlgorithms(
                keys.getString(CIPHER, base.cipher).replace("-cbc", "").replace("-", ""),
                keys.getString(HASH, base.hash));
    }

    /** Returns what a build of C corosync with the given default uses. It ignores the long names of ciphers. */
    public static CryptoAlgorithms ofCorosync(final ConfigMap keys, final CryptoAlgorithms byDefault) {
        final CryptoAlgorithms base = bySecauth(keys, byDefault);
        final String cipher = keys.getString(CIPHER, base.cipher);
        return new CryptoAlgorithms(cipher.contains("-") ? base.cipher : cipher, keys.getString(HASH, base.hash));
    }

    private static CryptoAlgorithms bySecauth(final ConfigMap keys, final CryptoAlgorithms unset) {
        final String secauth = keys.getString(SECAUTH);
        return secauth == null ? unset : secauth.equals("on") ? STANDARD : NONE;
    }

    public boolean hasCipher() {
        return !cipher.equals("none");
    }

    public boolean hasHash() {
        return !hash.equals("none");
    }

    /** Returns a phrase such as {@code aes256 with sha256}. */
    public String describe() {
        return hasHash() ? (hasCipher() ? cipher : "no cipher") + " with " + hash : "no encryption";
    }
}
