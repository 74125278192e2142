package org.gatun.engine.transport.knet.crypto;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import java.util.function.Consumer;
import org.gatun.engine.config.model.SharedKey;
import org.gatun.engine.transport.knet.frame.KnetFrame;
import org.gatun.engine.transport.knet.frame.SessionDatagram;
import org.gatun.natives.crypto.CryptoProvider.Aead;
import org.gatun.natives.crypto.CryptoProvider.Direction;

/**
 * The key under which one node sends to all its session peers. It is random and exists only in memory, so no counter is
 * used twice with it, even after a crash. A handshake transfers it in this form, big-endian:
 * <pre>
 *  offset  size  field    meaning
 *       0     4  id       see {@link SessionDatagram}
 *       4    16  counts   the datagrams sent so far in each stream; the receiver rejects these
 *      20    32  secret   the input of {@link KeyDerivation#trafficCipher}
 * </pre>
 * Not thread-safe.
 */
public abstract sealed class SessionKey {
    private static final int COUNTS = 4;
    private static final int SECRET = 20;
    private static final int SECRET_LENGTH = 32;
    public static final int ENCODED_LENGTH = SECRET + SECRET_LENGTH;

    public final int id;
    private final SharedKey secret;
    /** The shared keys of {@link #ciphers}. A {@link KeyRing} holds at most two at a time. */
    private final KeyDerivation[] derivations = new KeyDerivation[2];

    private final Aead[] ciphers = new Aead[2];

    private SessionKey(final byte[] encoded, final int offset) {
        id = KnetFrame.getInt(encoded, offset);
        secret = new SharedKey(MemorySegment.ofArray(encoded).asSlice(offset + SECRET, SECRET_LENGTH));
    }

    /** Returns this key's cipher under a shared key. Allocates only at the first call for each shared key. */
    final Aead cipher(final KeyDerivation derivation) {
        if (derivations[0] == derivation || derivations[1] == derivation) {
            return ciphers[derivations[0] == derivation ? 0 : 1];
        }
        final int slot = derivations[0] == null || derivations[0].isErased() ? 0 : 1;
        eraseCipher(slot);
        ciphers[slot] = derivation.trafficCipher(
                this instanceof Outbound ? Direction.ENCRYPT : Direction.DECRYPT, secret.bytes());
        derivations[slot] = derivation;
        return ciphers[slot];
    }

    /** Overwrites the secret and the ciphers, which makes the key unusable. */
    public final void erase() {
        secret.erase();
        eraseCipher(0);
        eraseCipher(1);
    }

    private void eraseCipher(final int slot) {
        if (derivations[slot] != null) {
            ciphers[slot].erase();
            derivations[slot] = null;
        }
    }

    /** This node's key, with its counters. */
    public static final class Outbound extends SessionKey {
        /** The volume after which a key is replaced: a fifth of the limit for AES-GCM in RFC 8446, section 5.5. */
        public static final long BYTES_MAX = 1L << 36;

        private final long[] counts = new long[SessionDatagram.STREAMS];
        private long bytes;

        private Outbound(final byte[] encoded) {
            super(encoded, 0);
        }

        /** Returns a new key from a cryptographically strong generator. */
        static Outbound generate(final Consumer<byte[]> random) {
            final byte[] encoded = new byte[ENCODED_LENGTH];
            do {
                random.accept(encoded);
            } while (KnetFrame.getInt(encoded, 0) == SessionDatagram.NO_KEY);
            final Outbound key = new Outbound(encoded);
            Arrays.fill(encoded, (byte) 0);
            return key;
        }

        /** Writes the {@link SessionDatagram} header for a frame, with a counter that has not been used. */
        public void putHeader(final byte[] header, final int to, final byte[] frame, final int length) {
            final int stream = KnetFrame.type(frame) == KnetFrame.DATA
                    ? SessionDatagram.DATA_STREAM
                    : SessionDatagram.CONTROL_STREAM;
            KnetFrame.putShort(header, SessionDatagram.FROM, KnetFrame.node(frame));
            KnetFrame.putShort(header, SessionDatagram.TO, to);
            SessionDatagram.putCounter(header, stream, ++counts[stream]);
            KnetFrame.putInt(header, SessionDatagram.KEY_ID, id);
            bytes += length + SessionDatagram.OVERHEAD;
        }

        /** Returns whether a peer's {@link Inbound#putCounts} show a datagram that this process has not sent. */
        public boolean isBehind(final byte[] from, final int offset) {
            boolean behind = false;
            for (int stream = 0; stream < counts.length; stream++) {
                behind |= counts[stream] < KnetFrame.getLong(from, offset + stream * Long.BYTES);
            }
            return behind;
        }

        boolean hasReachedVolumeLimit() {
            return bytes >= BYTES_MAX;
        }

        /** Writes the key for a handshake. The caller must erase the array. */
        void encode(final byte[] to, final int offset) {
            KnetFrame.putInt(to, offset, id);
            for (int stream = 0; stream < counts.length; stream++) {
                KnetFrame.putLong(to, offset + COUNTS + stream * Long.BYTES, counts[stream]);
            }
            MemorySegment.copy(super.secret.bytes(), ValueLayout.JAVA_BYTE, 0, to, offset + SECRET, SECRET_LENGTH);
        }
    }

    /** A peer's key, with the replay windows that all its links share. */
    public static final class Inbound extends SessionKey {
        private final ReplayWindow[] windows = new ReplayWindow[SessionDatagram.STREAMS];
        private boolean used;
        private boolean usedBeforeAging;

        /** Reads a key that {@link Outbound#encode} has written. The caller must erase the array. */
        public Inbound(final byte[] encoded, final int offset) {
            super(encoded, offset);
            for (int stream = 0; stream < windows.length; stream++) {
                windows[stream] = new ReplayWindow(
                        KnetFrame.getLong(encoded, offset + COUNTS + stream * Long.BYTES) & Long.MAX_VALUE);
            }
        }

        /** Writes the highest count of each stream. */
        public void putCounts(final byte[] to, final int offset) {
            for (int stream = 0; stream < windows.length; stream++) {
                KnetFrame.putLong(to, offset + stream * Long.BYTES, windows[stream].highest());
            }
        }

        /** Returns whether the replay window accepts the datagram with this header. */
        public boolean isNew(final byte[] header) {
            return windows[SessionDatagram.stream(header)].isNew(SessionDatagram.count(header));
        }

        /** Records an authenticated datagram in the replay window. */
        public void mark(final byte[] header) {
            windows[SessionDatagram.stream(header)].mark(SessionDatagram.count(header));
            used = true;
        }

        /**
         * Ages the replay windows.
         *
         * @return true if the peer was already using this key at the previous call, so that older keys are obsolete
         */
        public boolean age() {
            for (final ReplayWindow window : windows) {
                window.age();
            }
            final boolean result = usedBeforeAging;
            usedBeforeAging = used;
            return result;
        }
    }
}
