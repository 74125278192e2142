package org.gatun.engine.transport.knet.crypto;

import java.security.GeneralSecurityException;
import java.util.function.Consumer;
import org.gatun.engine.config.model.CryptoSettings;
import org.gatun.engine.config.model.SessionSettings;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.transport.KeyRotation;
import org.gatun.natives.crypto.CryptoProvider;
import org.slf4j.Logger;

/**
 * Holds the newest crypto settings and, during key rotation, the previous ones. Confined to the ring thread,
 * except for {@link #prepare}.
 */
public final class KeyRing implements KeyRotation {
    private static final Logger LOG = Loggers.get("TOTEM");

    /** libknet has two crypto configuration slots, whose index appears in the log. */
    private static final int LAST_INDEX = 2;

    static final Slot CLEAR = new Slot(FrameCrypto.CLEAR, null);

    private final SessionSettings.Mode sessionMode;
    private final CryptoProvider provider;
    private final Consumer<byte[]> random;
    private int index = 1;
    private CryptoSettings settings;
    private Prepared prepared;
    private Slot newest;
    /** The previous cipher, or {@code null} once all nodes use the newest. */
    private Slot previous;

    private boolean sealsWithNewest = true;
    private int generation;

    /** The cipher that {@link #prepare} created for the next {@link #load}. */
    private record Prepared(CryptoSettings settings, Slot slot) {}

    /** The keys of one set of crypto settings. The derivation is {@code null} if they allow no sessions. */
    record Slot(FrameCrypto crypto, KeyDerivation derivation) {
        void erase() {
            crypto.erase();
            if (derivation != null) {
                derivation.erase();
            }
        }
    }

    /**
     * Creates a key ring that holds the initial crypto settings.
     *
     * @param random fills an array with cryptographically secure random bytes
     * @throws GeneralSecurityException if the provider does not support the cipher or the hash
     */
    public KeyRing(
            final CryptoProvider provider,
            final Consumer<byte[]> random,
            final CryptoSettings settings,
            final SessionSettings.Mode sessionMode)
            throws GeneralSecurityException {
        this.sessionMode = sessionMode;
        this.provider = provider;
        this.random = random;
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
    public int generation() {
        return generation;
    }

    @Override
    public void activate() {
        sealsWithNewest = true;
    }

    @Override
    public boolean followsPredecessor() {
        return true;
    }

    @Override
    public boolean isActivated() {
        return sealsWithNewest;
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

    /** Returns the cipher for outgoing frames in knet's format. */
    public FrameCrypto inUse() {
        return sending().crypto();
    }

    public boolean sendsPlaintext() {
        return sending() == CLEAR;
    }

    private Slot sending() {
        return sealsWithNewest ? newest : previous;
    }

    /** Returns the derivation for outgoing frames, or {@code null} if they cannot use session keys. */
    public KeyDerivation derivation() {
        return sending().derivation();
    }

    /** Returns whether the newest or the previous settings allow sessions. */
    public boolean hasDerivation() {
        return newest.derivation() != null || (previous != null && previous.derivation() != null);
    }

    /** Returns the settings to try first on a received frame. The plaintext cipher accepts anything, so it is last. */
    Slot firstOpener() {
        return previous != null && sendsPlaintext() ? otherThan(CLEAR) : sending();
    }

    /** Returns the other settings during a key rotation, and {@code null} at any other time. */
    Slot otherThan(final Slot slot) {
        return slot == newest ? previous : newest;
    }

    /** Sends with the given settings from now on if they are the newest. */
    void activateIfNewest(final Slot slot) {
        sealsWithNewest |= slot == newest;
    }
}
