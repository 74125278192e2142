package org.gatun.engine.transport.knet.crypto;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import org.gatun.engine.transport.knet.frame.KnetCounters;
import org.gatun.engine.transport.knet.frame.KnetCounters.Counter;
import org.gatun.engine.transport.knet.frame.KnetFrame;
import org.gatun.engine.transport.knet.frame.SessionDatagram;
import org.gatun.natives.crypto.CryptoProvider;

/**
 * Seals and opens frames, in knet's format or under a session key, with the settings of a {@link KeyRing}.
 * Allocation-free. Confined to the ring thread.
 */
public final class FrameSealer {
    private final KeyRing keys;
    private final SenderKeys senderKeys;
    private final KnetCounters counters;
    private final byte[] header = new byte[SessionDatagram.HEADER_LENGTH];
    /**
     * The buffer for an encrypted datagram. One array serves both directions, because a crypto provider may cache its
     * view of the array that it saw last.
     */
    private final byte[] datagram = new byte[KnetFrame.DATAGRAM_MAX + CbcHmacCipher.MAX_OVERHEAD];

    /** The settings that opened the last frame. */
    private KeyRing.Slot opener = KeyRing.CLEAR;

    public FrameSealer(final KeyRing keys, final SenderKeys senderKeys, final KnetCounters counters) {
        this.keys = keys;
        this.senderKeys = senderKeys;
        this.counters = counters;
    }

    public KeyRing keys() {
        return keys;
    }

    public SenderKeys senderKeys() {
        return senderKeys;
    }

    /** Seals a frame in knet's format into {@code to} at {@code offset} and returns the length of the datagram. */
    public int seal(final byte[] frame, final int length, final MemorySegment to, final long offset) {
        final long beginNs = counters.sealTime.begin();
        final int bytes = keys.inUse().seal(frame, length, datagram);
        counters.sealTime.end(beginNs);
        MemorySegment.copy(datagram, 0, to, ValueLayout.JAVA_BYTE, offset, bytes);
        counters.add(Counter.TX_CRYPT_PACKETS, 1);
        counters.add(Counter.TX_CRYPT_BYTE_OVERHEAD, bytes - length);
        return bytes;
    }

    /**
     * Seals a frame under this node's session key into {@code to} at {@code offset}. There must be a
     * {@link KeyRing#derivation}.
     *
     * @param nodeId the only node that will accept the datagram, or {@link SessionDatagram#TO_ALL}
     * @return the length of the datagram
     */
    public int sealForSession(
            final int nodeId, final byte[] frame, final int length, final MemorySegment to, final long offset) {
        final SessionKey.Outbound key = senderKeys.current();
        key.putHeader(header, nodeId, frame, length);
        final long beginNs = counters.sealTime.begin();
        key.cipher(keys.derivation()).seal(header, frame, length, datagram);
        counters.sealTime.end(beginNs);
        final int bytes = length + SessionDatagram.OVERHEAD;
        MemorySegment.copy(header, 0, to, ValueLayout.JAVA_BYTE, offset, header.length);
        MemorySegment.copy(datagram, 0, to, ValueLayout.JAVA_BYTE, offset + header.length, bytes - header.length);
        counters.add(Counter.TX_CRYPT_PACKETS, 1);
        counters.add(Counter.TX_CRYPT_BYTE_OVERHEAD, SessionDatagram.OVERHEAD);
        return bytes;
    }

    /**
     * Verifies and decrypts a frame in knet's format, with the newest or the previous settings.
     *
     * @return the plaintext length, or -1 if neither accepts the frame
     */
    public int open(final MemorySegment from, final long offset, final int length, final byte[] frame) {
        return open(null, null, from, offset, length, frame);
    }

    /**
     * Verifies and decrypts a frame, with the newest or the previous settings.
     *
     * @param key the sender's session key, or {@code null} for knet's format
     * @param nonce the {@link SessionDatagram} header, which {@code offset} and {@code length} exclude
     * @return the plaintext length, or -1 if neither accepts the frame
     */
    public int open(
            final SessionKey.Inbound key,
            final byte[] nonce,
            final MemorySegment from,
            final long offset,
            final int length,
            final byte[] frame) {
        MemorySegment.copy(from, ValueLayout.JAVA_BYTE, offset, datagram, 0, length);
        final long beginNs = counters.openTime.begin();
        opener = keys.firstOpener();
        int bytes = tryOpen(key, nonce, length, frame);
        if (bytes < 0 && keys.otherThan(opener) != null) {
            opener = keys.otherThan(opener);
            bytes = tryOpen(key, nonce, length, frame);
        }
        counters.openTime.end(beginNs);
        counters.add(Counter.RX_CRYPT_PACKETS, bytes < 0 ? 0 : 1);
        return bytes;
    }

    private int tryOpen(final SessionKey.Inbound key, final byte[] nonce, final int length, final byte[] frame) {
        if (key == null) {
            return opener.crypto().open(datagram, length, frame);
        }
        return opener.derivation() != null && key.cipher(opener.derivation()).open(nonce, datagram, length, frame)
                ? length - CryptoProvider.Aead.TAG_LENGTH
                : -1;
    }

    /** Returns the derivation of the settings that opened the last frame, or {@code null} if they allow no sessions. */
    public KeyDerivation derivationOfLastFrame() {
        return opener.derivation();
    }

    /**
     * Activates the newest settings if they opened the last frame, which must be a token for this node. A C node
     * forgets the old key only after it has sent a token with the new one. So if every node forwards the token under
     * the newest key that it arrived with, each can open it, however late the services see the key change.
     */
    public void followToken() {
        keys.activateIfNewest(opener);
    }
}
