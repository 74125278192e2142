package org.gatun.engine.transport.knet;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.security.GeneralSecurityException;
import java.util.function.Consumer;
import org.gatun.engine.config.model.CryptoSettings;
import org.gatun.engine.transport.KeyRotation;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the newest crypto settings and, during key rotation, the previous ones. Frames sealed with either are accepted.
 */
final class KeyRing implements KeyRotation {
    private static final Logger LOG = LoggerFactory.getLogger("TOTEM");

    /** libknet has two crypto configuration slots, whose index appears in the log. */
    private static final int LAST_INDEX = 2;

    private final CryptoProvider provider;
    private final Consumer<byte[]> random;
    /**
     * The buffer for an encrypted datagram. One array serves both directions, because a crypto provider may cache its
     * view of the array that it saw last.
     */
    private final byte[] datagram = new byte[KnetFrame.DATAGRAM_MAX + CbcHmacCipher.MAX_OVERHEAD];

    private int index = 1;
    private CryptoSettings settings;
    private Prepared prepared;
    private FrameCrypto newest;
    /** The previous cipher, or {@code null} once all nodes use the newest. */
    private FrameCrypto previous;

    private boolean sealsWithNewest = true;
    /** Whether the last frame was decrypted with the newest key before that key was activated for sending. */
    private boolean openedAhead;

    private int generation;
    private final SampledTimer sealTiming;
    private final SampledTimer openTiming;
    private long sealed;
    /** Total number of bytes that sealing has added to frames. */
    private long overheadBytes;

    private long opened;

    /** The cipher that {@link #prepare} created for the next {@link #load}. */
    private record Prepared(CryptoSettings settings, FrameCrypto crypto) {}

    /**
     * Creates a key ring that holds the initial crypto settings.
     *
     * @throws GeneralSecurityException if the provider does not support the cipher or the hash
     */
    KeyRing(final KnetDependencies ports, final CryptoSettings settings) throws GeneralSecurityException {
        this.provider = ports.crypto();
        this.random = ports.random();
        this.sealTiming = new SampledTimer(ports.stopwatch());
        this.openTiming = new SampledTimer(ports.stopwatch());
        this.settings = settings;
        newest = of(settings);
    }

    private FrameCrypto of(final CryptoSettings requested) throws GeneralSecurityException {
        if (!requested.isEnabled()) {
            return FrameCrypto.CLEAR;
        }
        return new CbcHmacCipher(
                provider, requested.cipher(), requested.hash(), requested.key().bytes(), random);
    }

    /**
     * Creates the cipher in advance, because the first use of OpenSSL reads its library and configuration from disk.
     */
    @Override
    public void prepare(final CryptoSettings requested) {
        try {
            prepared = requested.isSameAs(settings) ? null : new Prepared(requested, of(requested));
        } catch (final GeneralSecurityException e) {
            // Ignore the error here: load() hits the same one and logs it.
            prepared = null;
        }
    }

    @Override
    public LoadResult load(final CryptoSettings requested) {
        if (requested.isSameAs(settings)) {
            return LoadResult.SAME;
        }
        final Prepared ready = prepared;
        prepared = null;
        final FrameCrypto next;
        try {
            next = ready != null && requested.isSameAs(ready.settings()) ? ready.crypto() : of(requested);
        } catch (final GeneralSecurityException e) {
            LOG.error("Cannot initialize the configured totem.crypto_cipher and totem.crypto_hash: {}", e.getMessage());
            return LoadResult.REFUSED;
        }
        if (sealsWithNewest) {
            cleanUp();
            previous = newest;
        } else {
            newest.erase();
        }
        newest = next;
        settings = requested;
        sealsWithNewest = false;
        generation++;
        index = LAST_INDEX + 1 - index;
        LOG.info(
                "kronosnet crypto reconfigured on index {}: {}/{}/{}",
                index,
                requested.model(),
                requested.cipher(),
                requested.hash());
        return LoadResult.LOADED;
    }

    /** Returns how often new crypto settings were loaded. */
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

    /** Erases the previous settings, so that only frames sealed with the newest are accepted. */
    @Override
    public void cleanUp() {
        if (previous != null) {
            previous.erase();
        }
        previous = null;
        activate();
    }

    /** Seals a frame into {@code to} at {@code offset} and returns the length of the datagram. */
    int seal(final byte[] frame, final int length, final MemorySegment to, final long offset) {
        final long beginNs = sealTiming.begin();
        final int bytes = inUse().seal(frame, length, datagram);
        sealTiming.end(beginNs);
        MemorySegment.copy(datagram, 0, to, ValueLayout.JAVA_BYTE, offset, bytes);
        sealed++;
        overheadBytes += bytes - length;
        return bytes;
    }

    /** Returns a statistic by its libknet name, such as {@code tx_crypt_packets}, or 0 if it is not supported. */
    long statistic(final String name) {
        return switch (name) {
            case "tx_crypt_packets" -> sealed;
            case "tx_crypt_byte_overhead" -> overheadBytes;
            case "rx_crypt_packets" -> opened;
            default ->
                (name.startsWith("tx_") ? sealTiming : openTiming).statistic(name.substring(name.lastIndexOf('_') + 1));
        };
    }

    void clearStatistics() {
        sealed = 0;
        overheadBytes = 0;
        opened = 0;
        sealTiming.clear();
        openTiming.clear();
    }

    /** Returns the cipher for outgoing frames. */
    FrameCrypto inUse() {
        return sealsWithNewest ? newest : previous;
    }

    /**
     * Verifies and decrypts a frame with the newest or the previous settings.
     *
     * @return the plaintext length, or -1 if neither accepts the frame
     */
    int open(final MemorySegment from, final long offset, final int length, final byte[] frame) {
        MemorySegment.copy(from, ValueLayout.JAVA_BYTE, offset, datagram, 0, length);
        final long beginNs = openTiming.begin();
        final FrameCrypto other = sealsWithNewest ? previous : newest;
        // The plaintext cipher accepts anything, so try it last.
        final boolean otherFirst = previous != null && inUse() == FrameCrypto.CLEAR;
        int bytes = (otherFirst ? other : inUse()).open(datagram, length, frame);
        boolean byOther = otherFirst;
        if (bytes < 0 && previous != null) {
            bytes = (otherFirst ? inUse() : other).open(datagram, length, frame);
            byOther = !otherFirst;
        }
        openedAhead = byOther && !sealsWithNewest;
        openTiming.end(beginNs);
        opened += bytes < 0 ? 0 : 1;
        return bytes;
    }
}
