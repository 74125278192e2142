package org.gatun.engine.transport.knet;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.function.Consumer;
import org.gatun.engine.config.CryptoSettings;
import org.gatun.engine.transport.Sealing;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the newest crypto settings and, during key rotation, the previous ones. Frames sealed with either are accepted.
 */
final class KeyRing implements Sealing {
    private static final Logger LOG = LoggerFactory.getLogger("TOTEM");

    /** libknet has two crypto configuration slots, whose index appears in the log. */
    private static final int LAST_INDEX = 2;

    private final CryptoLibrary library;
    private final Consumer<byte[]> random;
    /** One array for both directions: a provider may cache its view of the array that it saw last. */
    private final byte[] datagram = new byte[KnetFrame.DATAGRAM_MAX + CbcHmacCipher.ADDED_MAX];
    private int index = 1;
    private CryptoSettings settings;
    private Prepared prepared;
    private FrameCrypto newest;
    /** The previous cipher, or {@code null} once all nodes use the newest. */
    private FrameCrypto before;
    private boolean sealsWithNewest = true;
    /** Whether the last frame was opened with the newest settings while they were not active. */
    private boolean openedAhead;
    private int generation;
    private final Timing sealing;
    private final Timing opening;
    private long sealed;
    /** Total number of bytes that sealing has added to frames. */
    private long added;
    private long opened;

    /** The cipher that {@link #prepare} created for the next {@link #load}. */
    private record Prepared(CryptoSettings settings, FrameCrypto crypto) {
    }

    /** @throws GeneralSecurityException if the provider does not support the cipher or the hash */
    KeyRing(final KnetPorts ports, final CryptoSettings settings) throws GeneralSecurityException {
        this.library = ports.crypto();
        this.random = ports.random();
        this.sealing = new Timing(ports.stopwatch());
        this.opening = new Timing(ports.stopwatch());
        this.settings = settings;
        newest = of(settings);
    }

    private FrameCrypto of(final CryptoSettings wanted) throws GeneralSecurityException {
        if (!wanted.isEnabled()) {
            return FrameCrypto.CLEAR;
        }
        final byte[] key = wanted.key();
        try {
            return new CbcHmacCipher(library, wanted.cipher(), wanted.hash(), key, random);
        } finally {
            Arrays.fill(key, (byte)0);
        }
    }

    /**
     * Creates the cipher in advance, because the first use of OpenSSL reads its library and configuration from disk.
     */
    @Override
    public void prepare(final CryptoSettings wanted) {
        try {
            prepared = wanted.isSameAs(settings) ? null : new Prepared(wanted, of(wanted));
        } catch (final GeneralSecurityException e) {
            // load() hits the same error and logs it.
            prepared = null;
        }
    }

    @Override
    public Load load(final CryptoSettings wanted) {
        if (wanted.isSameAs(settings)) {
            return Load.SAME;
        }
        final Prepared ready = prepared;
        prepared = null;
        final FrameCrypto next;
        try {
            next = ready != null && wanted.isSameAs(ready.settings()) ? ready.crypto() : of(wanted);
        } catch (final GeneralSecurityException e) {
            LOG.error("Cannot initialize the configured totem.crypto_cipher and totem.crypto_hash: {}", e.getMessage());
            return Load.REFUSED;
        }
        if (sealsWithNewest) {
            before = newest;
        }
        newest = next;
        settings = wanted;
        sealsWithNewest = false;
        generation++;
        index = LAST_INDEX + 1 - index;
        LOG.info("kronosnet crypto reconfigured on index {}: {}/{}/{}", index, wanted.model(),
            wanted.cipher(), wanted.hash());
        return Load.LOADED;
    }

    /** Returns how often new settings were loaded. */
    int generation() {
        return generation;
    }

    @Override
    public void activate() {
        sealsWithNewest = true;
    }

    /**
     * Activates the newest settings if they opened the last frame, which must be a token for this node. A C node
     * forgets the old key only after it has sent a token with the new one. So if every node forwards the token under
     * the newest key that it arrived with, each can open it, however late the services see the key change.
     */
    void followToken() {
        sealsWithNewest |= openedAhead;
    }

    /** Discards the previous settings, so that only frames sealed with the newest are accepted. */
    @Override
    public void cleanUp() {
        before = null;
        activate();
    }

    /** Seals a frame into {@code to} at {@code offset} and returns the length of the datagram. */
    int seal(final byte[] frame, final int length, final MemorySegment to, final long offset) {
        final long beginNs = sealing.begin();
        final int bytes = inUse().seal(frame, length, datagram);
        sealing.end(beginNs);
        MemorySegment.copy(datagram, 0, to, ValueLayout.JAVA_BYTE, offset, bytes);
        sealed++;
        added += bytes - length;
        return bytes;
    }

    /** Returns a statistic by its libknet name, such as {@code tx_crypt_packets}, or 0 if it is not supported. */
    long figure(final String name) {
        return switch (name) {
            case "tx_crypt_packets" -> sealed;
            case "tx_crypt_byte_overhead" -> added;
            case "rx_crypt_packets" -> opened;
            default -> (name.startsWith("tx_") ? sealing : opening).figure(name.substring(name.lastIndexOf('_') + 1));
        };
    }

    void clearFigures() {
        sealed = 0;
        added = 0;
        opened = 0;
        sealing.clear();
        opening.clear();
    }

    /** Returns the cipher for outgoing frames. */
    FrameCrypto inUse() {
        return sealsWithNewest ? newest : before;
    }

    /**
     * Verifies and decrypts a frame with the newest or the previous settings.
     *
     * @return the plaintext length, or -1 if neither accepts the frame
     */
    int open(final MemorySegment from, final long offset, final int length, final byte[] frame) {
        MemorySegment.copy(from, ValueLayout.JAVA_BYTE, offset, datagram, 0, length);
        final long beginNs = opening.begin();
        final FrameCrypto other = sealsWithNewest ? before : newest;
        // The plaintext cipher accepts anything, so try it last.
        final boolean otherFirst = before != null && inUse() == FrameCrypto.CLEAR;
        int bytes = (otherFirst ? other : inUse()).open(datagram, length, frame);
        boolean byOther = otherFirst;
        if (bytes < 0 && before != null) {
            bytes = (otherFirst ? inUse() : other).open(datagram, length, frame);
            byOther = !otherFirst;
        }
        openedAhead = byOther && !sealsWithNewest;
        opening.end(beginNs);
        opened += bytes < 0 ? 0 : 1;
        return bytes;
    }
}
