package org.gatun.natives.knet;

import java.lang.foreign.MemorySegment;

/**
 * A libknet crypto configuration, with algorithm names as in {@code corosync.conf}.
 *
 * @param model {@code nss}, {@code openssl} or {@code none}
 * @param key 128 to 4096 bytes; the caller keeps ownership and must wipe it
 */
public record KnetCrypto(String model, String cipher, String hash, MemorySegment key) {
    /** The configuration that clears a crypto slot. */
    public static final KnetCrypto NONE = new KnetCrypto("none", "none", "none", MemorySegment.NULL);
}
