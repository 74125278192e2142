package org.gatun.engine.transport.knet.crypto;

import org.gatun.engine.transport.knet.frame.KnetCounters;
import org.gatun.engine.transport.knet.frame.KnetCounters.Counter;
import org.gatun.engine.transport.knet.frame.SessionDatagram;
import org.gatun.natives.memory.SegmentView;

/**
 * Seals and opens frames, in knet's format or under a session key, with the settings of a {@link KeyRing}.
 * Allocation-free. Confined to the ring thread.
 */
public final class FrameSealer {
    private final KeyRing keys;
    private final SenderKeys senderKeys;
    private final KnetCounters counters;
    private final byte[] header = new byte[SessionDatagram.HEADER_LENGTH];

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

    /** Returns the number of bytes that precede the frame in a datagram for {@link #seal}. */
    public int headroom() {
        return keys.inUse().blockLength();
    }

    /**
     * Seals a frame in place, in knet's format.
     *
     * @param offset the start of the datagram, which the frame of {@code length} bytes follows after {@link #headroom}
     * @return the length of the datagram
     */
    public int seal(final SegmentView datagram, final long offset, final int length) {
        final long beginNs = counters.sealTime.begin();
        final int bytes = keys.inUse().seal(datagram, offset, length);
        counters.sealTime.end(beginNs);
        counters.add(Counter.TX_CRYPT_PACKETS, 1);
        counters.add(Counter.TX_CRYPT_BYTE_OVERHEAD, bytes - length);
        return bytes;
    }

    /**
     * Seals a frame under this node's session key. There must be a {@link KeyRing#derivation}.
     *
     * @param nodeId the only node that will accept the datagram, or {@link SessionDatagram#TO_ALL}
     * @param head the first {@code headLength} bytes of the frame, which include its header
     * @param body holds the rest of the frame, which is encrypted straight into the datagram
     * @return the length of the datagram at {@code offset}
     */
    public int sealForSession(
            final int nodeId,
            final byte[] head,
            final int headLength,
            final SegmentView body,
            final long bodyOffset,
            final int bodyLength,
            final SegmentView datagram,
            final long offset) {
        final int length = headLength + bodyLength;
        final SessionKey.Outbound key = senderKeys.current();
        key.putHeader(header, nodeId, head, length);
        datagram.putBytes(offset, header, header.length);
        datagram.putBytes(offset + header.length, head, headLength);
        final long beginNs = counters.sealTime.begin();
        key.cipher(keys.derivation())
                .seal(datagram, offset, offset + header.length, headLength, body, bodyOffset, bodyLength);
        counters.sealTime.end(beginNs);
        counters.add(Counter.TX_CRYPT_PACKETS, 1);
        counters.add(Counter.TX_CRYPT_BYTE_OVERHEAD, SessionDatagram.OVERHEAD);
        return length + SessionDatagram.OVERHEAD;
    }

    /**
     * Verifies a datagram with the newest or the previous settings, and decrypts it as {@link FrameCrypto#open} does.
     *
     * @param key the sender's session key, or {@code null} for knet's format
     * @return the length of the frame, or -1 if neither accepts the datagram
     */
    public int open(
            final SessionKey.Inbound key,
            final SegmentView from,
            final long offset,
            final int length,
            final SegmentView to,
            final long toOffset) {
        final long beginNs = counters.openTime.begin();
        opener = keys.firstOpener();
        int bytes = tryOpen(key, from, offset, length, to, toOffset);
        if (bytes < 0 && keys.otherThan(opener) != null) {
            opener = keys.otherThan(opener);
            bytes = tryOpen(key, from, offset, length, to, toOffset);
        }
        counters.openTime.end(beginNs);
        counters.add(Counter.RX_CRYPT_PACKETS, bytes < 0 ? 0 : 1);
        return bytes;
    }

    private int tryOpen(
            final SessionKey.Inbound key,
            final SegmentView from,
            final long offset,
            final int length,
            final SegmentView to,
            final long toOffset) {
        if (key == null) {
            return opener.crypto().open(from, offset, length, to, toOffset);
        }
        return opener.derivation() != null
                        && key.cipher(opener.derivation())
                                .open(from, offset, offset + header.length, length - header.length, to, toOffset)
                ? length - SessionDatagram.OVERHEAD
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
