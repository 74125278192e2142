package org.gatun.engine.totem;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import java.security.DigestException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/**
 * Proof that one incarnation of an engine has exited.
 *
 * <p>The notice is a secret that the engine draws at start. The engine publishes only its hash, the
 * <em>commitment</em>, in the commit token of each ring. A companion process reveals the notice after the engine has
 * exited. The notice therefore needs no encryption and survives a key change. It cannot be forged, and a recorded
 * notice says nothing about a later incarnation. This is a one-time signature as in Lamport, "Constructing Digital
 * Signatures from a One Way Function" (1979).
 *
 * <p>The datagram is printable ASCII, so that a shell can send it:
 * <pre>
 *  offset  size  field   meaning
 *       0    13  prefix  "gatun-exit-1:"
 *      13    32  secret  128 random bits in hexadecimal
 * </pre>
 * Immutable.
 */
public final class ExitNotice {
    /** Length of the secret in bytes. */
    public static final int SECRET_LENGTH = 16;
    /** Length of a commitment in bytes: the start of the datagram's SHA-256 hash. */
    public static final int COMMITMENT_LENGTH = 16;

    private static final String PREFIX = "gatun-exit-1:";
    private static final MemorySegment PREFIX_BYTES = MemorySegment.ofArray(PREFIX.getBytes(StandardCharsets.US_ASCII));
    private static final int LENGTH = PREFIX.length() + 2 * SECRET_LENGTH;

    private final String text;

    /**
     * Creates the notice that will prove to other nodes that this engine has exited.
     *
     * @param secret {@value #SECRET_LENGTH} bytes from a cryptographically strong generator, new for each incarnation
     * @throws IllegalArgumentException if the secret has another length
     */
    public ExitNotice(final byte[] secret) {
        if (secret.length != SECRET_LENGTH) {
            throw new IllegalArgumentException("secret must have " + SECRET_LENGTH + " bytes: length=" + secret.length);
        }
        text = PREFIX + HexFormat.of().formatHex(secret);
    }

    /** Returns the content of the exit notice datagram. It must stay secret while the engine runs. */
    public String text() {
        return text;
    }

    /**
     * Returns the hash of this exit notice, which the engine publishes in advance so that other nodes can verify the
     * notice.
     */
    public byte[] commitment() {
        return new Hasher().commitmentOf(MemorySegment.ofArray(text.getBytes(StandardCharsets.US_ASCII)), 0);
    }

    /** Returns true if a datagram has the form of an exit notice. This does not authenticate it. */
    public static boolean matches(final MemorySegment segment, final long offset, final int length) {
        return length == LENGTH
                && MemorySegment.mismatch(segment, offset, offset + PREFIX.length(), PREFIX_BYTES, 0, PREFIX.length())
                        < 0;
    }

    /**
     * Hashes received exit notices for verification. Any host can send them, so hashing does not allocate. Not
     * thread-safe.
     */
    public static final class Hasher {
        private final byte[] buffer = new byte[LENGTH];
        private final byte[] commitment = new byte[COMMITMENT_LENGTH];
        private final MessageDigest digest;

        /** Creates the hasher. This may load the JDK's security providers, so call it before the ring starts. */
        public Hasher() {
            try {
                digest = MessageDigest.getInstance("SHA-256");
            } catch (final NoSuchAlgorithmException e) {
                throw new IllegalStateException("every Java runtime provides SHA-256", e);
            }
        }

        /**
         * Returns the hash of a received exit notice, for comparison with the hashes that members published. The next
         * call overwrites the array.
         */
        public byte[] commitmentOf(final MemorySegment segment, final long offset) {
            MemorySegment.copy(segment, ValueLayout.JAVA_BYTE, offset, buffer, 0, LENGTH);
            digest.update(buffer);
            try {
                digest.digest(buffer, 0, LENGTH);
            } catch (final DigestException e) {
                throw new IllegalStateException("the exit notice is longer than its hash", e);
            }
            System.arraycopy(buffer, 0, commitment, 0, COMMITMENT_LENGTH);
            return commitment;
        }
    }
}
