package org.gatun.engine.transport.noise;

import java.security.GeneralSecurityException;
import java.util.Arrays;

/**
 * One side of a {@code Noise_NNpsk0_25519_AESGCM_SHA256} handshake (Noise Protocol Framework, revision 34).
 *
 * <pre>{@code
 * initiation  -> psk, e
 * response    <- e, ee
 * }</pre>
 *
 * <p>The initiation can be replayed, and only the pre-shared key protects its payload. The response is bound to the
 * initiation, and its payload has forward secrecy. There are no transport messages, so a completed handshake erases
 * itself.
 *
 * <p>Each message method throws {@link GeneralSecurityException} if the message is malformed or not authentic, or if
 * the call is out of order. Not thread-safe: in particular, {@link #erase} must not overlap another call.
 */
public final class NoiseHandshake {
    /** The length of every key, in bytes. */
    public static final int KEY_LENGTH = 32;

    /** The bytes that a message adds to its payload: an ephemeral public key and a tag. */
    public static final int OVERHEAD = KEY_LENGTH + Primitives.TAG_LENGTH;

    private static final int MAX_MESSAGE_LENGTH = 65_535;
    private static final byte[] BASE_POINT = Arrays.copyOf(new byte[] {9}, KEY_LENGTH);
    private static final Primitives DEFAULT_PRIMITIVES = Primitives.load();

    private enum Phase {
        NEW,
        INITIATION_WRITTEN,
        INITIATION_READ,
        CLOSED
    }

    private final byte[] prologue;
    private final byte[] psk;
    private final byte[] ephemeralPrivateKey;
    private final Primitives primitives;
    private final SymmetricState state;
    private Phase phase = Phase.NEW;
    private byte[] remotePublicKey;

    /**
     * Creates a handshake, which takes ownership of both keys and erases them. The first call loads the crypto
     * library, so the ring thread must not make it.
     *
     * @param prologue data that must be equal on both sides
     * @param psk the pre-shared key
     * @param ephemeralPrivateKey random bytes that are used for nothing else
     * @throws IllegalArgumentException if a key does not have {@link #KEY_LENGTH} bytes
     */
    public NoiseHandshake(final byte[] prologue, final byte[] psk, final byte[] ephemeralPrivateKey) {
        this(prologue, psk, ephemeralPrivateKey, DEFAULT_PRIMITIVES);
    }

    NoiseHandshake(
            final byte[] prologue, final byte[] psk, final byte[] ephemeralPrivateKey, final Primitives primitives) {
        if (psk.length != KEY_LENGTH || ephemeralPrivateKey.length != KEY_LENGTH) {
            throw new IllegalArgumentException("a handshake key must have " + KEY_LENGTH + " bytes");
        }
        this.prologue = prologue.clone();
        this.psk = psk;
        this.ephemeralPrivateKey = ephemeralPrivateKey;
        this.primitives = primitives;
        this.state = new SymmetricState(primitives);
    }

    /** Returns the initiator's message. */
    public byte[] writeInitiation(final byte[] payload) throws GeneralSecurityException {
        check(Phase.NEW, OVERHEAD + payload.length);
        initialize();
        final byte[] publicKey = publicKey();
        mixEphemeral(publicKey);
        final byte[] message = concatenate(publicKey, state.encryptAndHash(payload));
        phase = Phase.INITIATION_WRITTEN;
        return message;
    }

    /** Returns the payload of the initiator's message. After a failure, erase and discard the handshake. */
    public byte[] readInitiation(final byte[] message) throws GeneralSecurityException {
        check(Phase.NEW, message.length);
        initialize();
        remotePublicKey = Arrays.copyOf(message, KEY_LENGTH);
        mixEphemeral(remotePublicKey);
        final byte[] payload = state.decryptAndHash(Arrays.copyOfRange(message, KEY_LENGTH, message.length));
        phase = Phase.INITIATION_READ;
        return payload;
    }

    /** Returns the responder's message, and erases the handshake. The caller erases the payload. */
    public byte[] writeResponse(final byte[] payload) throws GeneralSecurityException {
        try {
            check(Phase.INITIATION_READ, OVERHEAD + payload.length);
            final byte[] publicKey = publicKey();
            mixEphemeral(publicKey);
            mixSharedSecret(remotePublicKey);
            return concatenate(publicKey, state.encryptAndHash(payload));
        } finally {
            erase();
        }
    }

    /** Returns the payload of the responder's message, and erases the handshake, also after a failure. */
    public byte[] readResponse(final byte[] message) throws GeneralSecurityException {
        try {
            check(Phase.INITIATION_WRITTEN, message.length);
            final byte[] publicKey = Arrays.copyOf(message, KEY_LENGTH);
            mixEphemeral(publicKey);
            mixSharedSecret(publicKey);
            return state.decryptAndHash(Arrays.copyOfRange(message, KEY_LENGTH, message.length));
        } finally {
            erase();
        }
    }

    /** Overwrites the secrets, after which all message methods fail. Idempotent. */
    public void erase() {
        phase = Phase.CLOSED;
        Arrays.fill(psk, (byte) 0);
        Arrays.fill(ephemeralPrivateKey, (byte) 0);
        state.erase();
    }

    private void check(final Phase expected, final int messageLength) throws GeneralSecurityException {
        if (phase != expected) {
            throw new GeneralSecurityException("the handshake is in phase " + phase + ", not " + expected);
        }
        if (messageLength < OVERHEAD || messageLength > MAX_MESSAGE_LENGTH) {
            throw new GeneralSecurityException("invalid handshake message length: " + messageLength + " bytes");
        }
    }

    /** Processes the prologue and the token {@code psk}. */
    private void initialize() throws GeneralSecurityException {
        // If the initiation fails, a second attempt must not run with the erased key.
        phase = Phase.CLOSED;
        state.mixHash(prologue);
        state.mixKeyAndHash(psk);
        Arrays.fill(psk, (byte) 0);
    }

    /** Uses the general function, because Bouncy Castle's fixed-base one first computes the Ed25519 tables. */
    private byte[] publicKey() throws GeneralSecurityException {
        return primitives.x25519(ephemeralPrivateKey, BASE_POINT);
    }

    /** Processes the token {@code e}. With a pre-shared key, it also changes the cipher key (section 9.2). */
    private void mixEphemeral(final byte[] publicKey) throws GeneralSecurityException {
        state.mixHash(publicKey);
        state.mixKey(publicKey);
    }

    /** Processes the token {@code ee}. */
    private void mixSharedSecret(final byte[] publicKey) throws GeneralSecurityException {
        final byte[] secret = primitives.x25519(ephemeralPrivateKey, publicKey);
        try {
            state.mixKey(secret);
        } finally {
            Arrays.fill(secret, (byte) 0);
        }
    }

    private static byte[] concatenate(final byte[] first, final byte[] second) {
        final byte[] both = Arrays.copyOf(first, first.length + second.length);
        System.arraycopy(second, 0, both, first.length, second.length);
        return both;
    }
}
