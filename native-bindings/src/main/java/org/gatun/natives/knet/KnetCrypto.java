package org.gatun.natives.knet;

/**
 * A libknet crypto configuration, with algorithm names as in {@code corosync.conf}.
 *
 * @param model {@code nss}, {@code openssl} or {@code none}
 * @param key 128 to 4096 bytes; the caller keeps ownership and must wipe it
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared, and the key must not be copied or printed.
public record KnetCrypto(String model, String cipher, String hash, byte[] key) {
    /** The configuration that clears a crypto slot. */
    public static final KnetCrypto NONE = new KnetCrypto("none", "none", "none", new byte[0]);

    @Override
    public String toString() {
        return "KnetCrypto[model=" + model + ", cipher=" + cipher + ", hash=" + hash + ']';
    }
}
