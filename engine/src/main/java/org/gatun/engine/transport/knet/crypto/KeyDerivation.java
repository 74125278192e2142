package org.gatun.engine.transport.knet.crypto;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import org.gatun.engine.config.model.CryptoSettings;
import org.gatun.natives.crypto.CryptoProvider;
import org.gatun.natives.crypto.CryptoProvider.Aead;
import org.gatun.natives.crypto.CryptoProvider.Direction;
import org.gatun.natives.memory.SegmentView;

/**
 * Derives the keys of sessions from one shared key, with HKDF-Expand and SHA-256 (RFC 5869). Traffic keys depend on the
 * shared key too, so a change of that key needs no handshake, and excludes the nodes that lack the new one. Not
 * thread-safe.
 */
public final class KeyDerivation {
    private final CryptoProvider provider;
    private final CryptoProvider.Mac hmac;
    /** Nodes whose cipher or hash differs must not communicate, because their handshakes would fail. */
    private final String algorithms;

    private boolean erased;

    /**
     * Creates the derivation. The caller keeps ownership of the shared key.
     *
     * @throws GeneralSecurityException if the provider refuses HMAC-SHA-256 or AES-256-GCM
     */
    KeyDerivation(final CryptoProvider provider, final CryptoSettings settings) throws GeneralSecurityException {
        this.provider = provider;
        // Report a refusal now rather than at the first datagram.
        provider.aead(Direction.ENCRYPT, MemorySegment.ofArray(new byte[Aead.KEY_LENGTH]))
                .erase();
        hmac = provider.hash("sha256", settings.key().bytes());
        algorithms = settings.cipher() + ' ' + settings.hash() + ' ';
    }

    /** Returns the pre-shared key for a handshake, in a new array that the caller must erase. */
    public byte[] handshakeKey() {
        return expand("gatun handshake 1 ", MemorySegment.NULL);
    }

    /** Returns the cipher for the traffic of a sender. The caller must erase it. */
    Aead trafficCipher(final Direction direction, final MemorySegment senderSecret) {
        final byte[] key = expand("gatun traffic 1 ", senderSecret);
        try {
            return provider.aead(direction, MemorySegment.ofArray(key));
        } catch (final GeneralSecurityException e) {
            throw new IllegalStateException("the provider has accepted this cipher before", e);
        } finally {
            Arrays.fill(key, (byte) 0);
        }
    }

    private byte[] expand(final String purpose, final MemorySegment secret) {
        final byte[] label = purpose.concat(algorithms).getBytes(StandardCharsets.US_ASCII);
        final int secretLength = (int) secret.byteSize();
        final int length = label.length + secretLength + 1;
        try (Arena arena = Arena.ofConfined()) {
            final SegmentView scratch = new SegmentView(arena.allocate(length + hmac.length()));
            scratch.putBytes(0, label, label.length);
            MemorySegment.copy(secret, 0, scratch.segment(), label.length, secretLength);
            scratch.putByte(length - 1, (byte) 1);
            hmac.compute(scratch, 0, length, scratch, length);
            final byte[] key = new byte[hmac.length()];
            scratch.getBytes(length, key, key.length);
            // A second MAC overwrites the provider's copy of the input and the result.
            scratch.segment().fill((byte) 0);
            hmac.compute(scratch, 0, length, scratch, length);
            return key;
        }
    }

    boolean isErased() {
        return erased;
    }

    void erase() {
        erased = true;
        hmac.erase();
    }
}
