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

/** The newest settings and, until all nodes use them, those before: a frame is opened with either. */
final class KeyRing implements Sealing {
    private static final Logger LOG = LoggerFactory.getLogger("TOTEM");

    /** libknet has two places for settings, whose numbers the log tells. */
    private static final int LAST_INDEX = 2;

    private final CryptoLibrary library;
    private final Consumer<byte[]> random;
    /** One array for both directions: a provider may cache its view of the array that it saw last. */
    private final byte[] datagram = new byte[KnetFrame.DATAGRAM_MAX + CbcHmacCipher.ADDED_MAX];
    private int index = 1;
    private CryptoSettings settings;
    private Prepared prepared;
    private FrameCrypto newest;
    /** What sealed before the newest was loaded; {@code null} when all nodes use the newest. */
    private FrameCrypto before;
    private boolean sealsWithNewest = true;
    /** Whether the last frame was opened with the newest settings while they were not active. */
    private boolean openedAhead;
    private int generation;
    private final Timing sealing;
    private final Timing opening;
    private long sealed;
    /** Bytes by which sealed frames are longer. */
    private long added;
    private long opened;

    /** What {@link #prepare} has made for the next {@link #load}. */
    private record Prepared(CryptoSettings settings, FrameCrypto crypto) {
    }

    /** @throws GeneralSecurityException if the library lacks the cipher or the hash */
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

    /** The first use of OpenSSL reads its library and its configuration. */
    @Override
    public void prepare(final CryptoSettings wanted) {
        try {
            prepared = wanted.isSameAs(settings) ? null : new Prepared(wanted, of(wanted));
        } catch (final GeneralSecurityException e) {
            // The other method meets it, too, and tells.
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

    /** All nodes seal with the newest settings: no others open a frame. */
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

    /** A figure by libknet's name, as {@code tx_crypt_packets}; 0 for those that there are not. */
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

    /** What seals now. */
    FrameCrypto inUse() {
        return sealsWithNewest ? newest : before;
    }

    /** Opens a frame that any node of the ring has sealed; its length, -1 if none has. */
    int open(final MemorySegment from, final long offset, final int length, final byte[] frame) {
        MemorySegment.copy(from, ValueLayout.JAVA_BYTE, offset, datagram, 0, length);
        final long beginNs = opening.begin();
        final FrameCrypto other = sealsWithNewest ? before : newest;
        // Anything could be a frame in clear, so that is looked at last.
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
