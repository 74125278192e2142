package org.gatun.engine.transport.knet;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.security.GeneralSecurityException;
import java.util.function.Consumer;
import org.gatun.engine.config.model.CryptoSettings;
import org.gatun.engine.config.model.SessionSettings;
import org.gatun.engine.transport.KeyRotation;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the newest crypto settings and, during key rotation, the previous ones. Frames sealed with either are accepted,
 * in knet's format or under a session key. Confined to the ring thread, except for {@link #prepare}.
 */
final class KeyRing implements KeyRotation {
    private static final Logger LOG = LoggerFactory.getLogger("TOTEM");

    /** libknet has two crypto configuration slots, whose index appears in the log. */
    private static final int LAST_INDEX = 2;

    private static final Slot CLEAR = new Slot(FrameCrypto.CLEAR, null);

    private final SessionSettings.Mode sessionMode;
    private final SenderKeys senderKeys;
    private final byte[] header = new byte[SessionDatagram.HEADER_LENGTH];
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
    private Slot newest;
    /** The previous cipher, or {@code null} once all nodes use the newest. */
    private Slot previous;

    private boolean sealsWithNewest = true;
    /** The settings that opened the last frame. */
    private Slot opener = CLEAR;

    private int generation;
    private final SampledTimer sealTiming;
    private final SampledTimer openTiming;
    private long sealed;
    /** Total number of bytes that sealing has added to frames. */
    private long overheadBytes;

    private long opened;

    /** The cipher that {@link #prepare} created for the next {@link #load}. */
    private record Prepared(CryptoSettings settings, Slot slot) {}

    /** The keys of one set of crypto settings. The derivation is {@code null} if they allow no sessions. */
    private record Slot(FrameCrypto crypto, KeyDerivation derivation) {
        void erase() {
            crypto.erase();
            if (derivation != null) {
                derivation.erase();
            }
        }
    }

    /** How the frames for a peer are sealed. */
    enum Format {
        /** knet's format, under the shared key or in plaintext. */
        LEGACY,
        /** A {@link SessionDatagram}. */
        SESSION,
        /** The peer has closed its session and gets only pings, in knet's format. */
        PINGS_ONLY
    }

    /**
     * Creates a key ring that holds the initial crypto settings.
     *
     * @throws GeneralSecurityException if the provider does not support the cipher or the hash
     */
    KeyRing(final KnetDependencies ports, final CryptoSettings settings, final SessionSettings.Mode sessionMode)
            throws GeneralSecurityException {
        this.sessionMode = sessionMode;
        this.senderKeys = new SenderKeys(ports);
        this.provider = ports.crypto();
        this.random = ports.random();
        this.sealTiming = new SampledTimer(ports.stopwatch());
        this.openTiming = new SampledTimer(ports.stopwatch());
        this.settings = settings;
        newest = of(settings);
    }

    private Slot of(final CryptoSettings requested) throws GeneralSecurityException {
        if (!requested.isEnabled()) {
            return CLEAR;
        }
        final FrameCrypto crypto = new CbcHmacCipher(
                provider, requested.cipher(), requested.hash(), requested.key().bytes(), random);
        return new Slot(crypto, permitsSessions() ? new KeyDerivation(provider, requested) : null);
    }

    private boolean permitsSessions() throws GeneralSecurityException {
        if (sessionMode == SessionSettings.Mode.OFF) {
            return false;
        }
        if (provider.permitsOtherProviders()) {
            return true;
        }
        if (sessionMode == SessionSettings.Mode.REQUIRED) {
            throw new GeneralSecurityException("gatun.session_keys is required, but the host's crypto policy does not"
                    + " cover X25519 from Bouncy Castle. Set gatun.crypto_provider: bouncycastle to leave the policy");
        }
        LOG.warn("Session keys are disabled: the host's crypto policy does not cover X25519 from Bouncy Castle");
        return false;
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
        final Slot next;
        try {
            next = ready != null && requested.isSameAs(ready.settings()) ? ready.slot() : of(requested);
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
        sealsWithNewest |= opener == newest;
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

    /** Seals a frame in knet's format into {@code to} at {@code offset} and returns the length of the datagram. */
    int seal(final byte[] frame, final int length, final MemorySegment to, final long offset) {
        final long beginNs = sealTiming.begin();
        final int bytes = inUse().seal(frame, length, datagram);
        sealTiming.end(beginNs);
        MemorySegment.copy(datagram, 0, to, ValueLayout.JAVA_BYTE, offset, bytes);
        sealed++;
        overheadBytes += bytes - length;
        return bytes;
    }

    /**
     * Seals a frame under this node's session key into {@code to} at {@code offset}. There must be a {@link #derivation}.
     *
     * @param nodeId the only node that will accept the datagram, or {@link SessionDatagram#TO_ALL}
     * @return the length of the datagram
     */
    int sealForSession(
            final int nodeId, final byte[] frame, final int length, final MemorySegment to, final long offset) {
        final SessionKey.Outbound key = senderKeys.current();
        key.putHeader(header, nodeId, frame, length);
        final long beginNs = sealTiming.begin();
        key.cipher(derivation()).seal(header, frame, length, datagram);
        sealTiming.end(beginNs);
        final int bytes = length + SessionDatagram.OVERHEAD;
        MemorySegment.copy(header, 0, to, ValueLayout.JAVA_BYTE, offset, header.length);
        MemorySegment.copy(datagram, 0, to, ValueLayout.JAVA_BYTE, offset + header.length, bytes - header.length);
        sealed++;
        overheadBytes += SessionDatagram.OVERHEAD;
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

    /** Returns the cipher for outgoing frames in knet's format. */
    FrameCrypto inUse() {
        return sending().crypto();
    }

    /** Also called by the thread that reads the statistics, which may see a half-finished {@link #cleanUp}. */
    private Slot sending() {
        final Slot before = previous;
        return sealsWithNewest || before == null ? newest : before;
    }

    SenderKeys senderKeys() {
        return senderKeys;
    }

    /** Returns the derivation for outgoing frames, or {@code null} if they cannot use session keys. */
    KeyDerivation derivation() {
        return sending().derivation();
    }

    /** Returns the derivation of the settings that opened the last frame, or {@code null} if they allow no sessions. */
    KeyDerivation derivationOfLastFrame() {
        return opener.derivation();
    }

    /** Returns whether the newest or the previous settings allow sessions. */
    boolean hasDerivation() {
        return newest.derivation() != null || previous != null && previous.derivation() != null;
    }

    Format formatFor(final KnetPeer peer) {
        final PeerSession.State state = peer.session.state;
        if (state == PeerSession.State.NONE || derivation() == null) {
            return Format.LEGACY;
        }
        return state == PeerSession.State.ESTABLISHED ? Format.SESSION : Format.PINGS_ONLY;
    }

    /**
     * Verifies and decrypts a frame in knet's format, with the newest or the previous settings.
     *
     * @return the plaintext length, or -1 if neither accepts the frame
     */
    int open(final MemorySegment from, final long offset, final int length, final byte[] frame) {
        return open(null, null, from, offset, length, frame);
    }

    /**
     * Verifies and decrypts a frame, with the newest or the previous settings.
     *
     * @param key the sender's session key, or {@code null} for knet's format
     * @param nonce the {@link SessionDatagram} header, which {@code offset} and {@code length} exclude
     * @return the plaintext length, or -1 if neither accepts the frame
     */
    int open(
            final SessionKey.Inbound key,
            final byte[] nonce,
            final MemorySegment from,
            final long offset,
            final int length,
            final byte[] frame) {
        MemorySegment.copy(from, ValueLayout.JAVA_BYTE, offset, datagram, 0, length);
        final long beginNs = openTiming.begin();
        // The plaintext cipher accepts anything, so try it last.
        opener = previous != null && sending() == CLEAR ? otherThan(CLEAR) : sending();
        int bytes = tryOpen(key, nonce, length, frame);
        if (bytes < 0 && previous != null) {
            opener = otherThan(opener);
            bytes = tryOpen(key, nonce, length, frame);
        }
        openTiming.end(beginNs);
        opened += bytes < 0 ? 0 : 1;
        return bytes;
    }

    private Slot otherThan(final Slot slot) {
        return slot == newest ? previous : newest;
    }

    private int tryOpen(final SessionKey.Inbound key, final byte[] nonce, final int length, final byte[] frame) {
        if (key == null) {
            return opener.crypto().open(datagram, length, frame);
        }
        return opener.derivation() != null && key.cipher(opener.derivation()).open(nonce, datagram, length, frame)
                ? length - CryptoProvider.Aead.TAG_LENGTH
                : -1;
    }
}
