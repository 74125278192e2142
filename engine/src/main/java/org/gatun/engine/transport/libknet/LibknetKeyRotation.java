package org.gatun.engine.transport.libknet;

import java.lang.foreign.MemorySegment;
import org.gatun.engine.config.model.CryptoSettings;
import org.gatun.engine.log.Loggers;
import org.gatun.engine.transport.KeyRotation;
import org.gatun.natives.knet.KnetHandle;
import org.gatun.natives.linux.Errno;
import org.slf4j.Logger;

/** Key rotation for libknet, which alternates between the library's two crypto configuration slots. */
final class LibknetKeyRotation implements KeyRotation {
    private static final Logger LOG = Loggers.get("TOTEM");
    private static final int FIRST = 1;
    private static final int BOTH = 3;
    private static final int NONE = -1;

    private final KnetHandle knet;
    private final KnetPacketFilter filter;
    private CryptoSettings current;
    private int slot = FIRST;
    /** The slot used for sending, or 0 for plaintext. */
    private int activeSlot;
    /**
     * While {@link #activate} is pending, the slot that was used before the new settings were loaded; otherwise
     * {@link #NONE}.
     */
    private int previousSlot = NONE;

    /**
     * Creates the key rotation control of a libknet handle.
     *
     * @param filter is notified whether all traffic is plaintext
     */
    LibknetKeyRotation(final KnetHandle knet, final KnetPacketFilter filter) {
        this.knet = knet;
        this.filter = filter;
    }

    /**
     * Passes the initial crypto settings to libknet.
     *
     * @return 0, or -errno after logging the error
     */
    int start(final CryptoSettings settings) {
        current = settings;
        if (!settings.isEnabled()) {
            filter.setPlaintext(true);
            return logIfFailed("knet_handle_crypto_rx_clear_traffic(ALLOW)", knet.setClearTraffic(true));
        }
        final int filled = configureSlot(slot, settings);
        final int sealed = filled < 0 ? filled : use(slot);
        return sealed < 0
                ? sealed
                : logIfFailed("knet_handle_crypto_rx_clear_traffic(DISALLOW)", knet.setClearTraffic(false));
    }

    /** Loads new settings into the inactive slot. The active slot stays in use for sending. */
    @Override
    public LoadResult load(final CryptoSettings settings) {
        if (settings.isSameAs(current)) {
            return LoadResult.SAME;
        }
        final boolean free = previousSlot != NONE && activeSlot == previousSlot;
        final int next = free ? slot : BOTH - slot;
        if (!settings.isEnabled()) {
            logIfFailed("knet_handle_crypto_rx_clear_traffic(ALLOW)", knet.setClearTraffic(true));
        } else if (configureSlot(next, settings) < 0) {
            return LoadResult.REFUSED;
        }
        slot = next;
        current = settings;
        previousSlot = activeSlot;
        filter.setPlaintext(false);
        LOG.info(
                "kronosnet crypto reconfigured on index {}: {}/{}/{}",
                slot,
                settings.model(),
                settings.cipher(),
                settings.hash());
        return LoadResult.LOADED;
    }

    @Override
    public void hold() {
        if (previousSlot != NONE && activeSlot != previousSlot) {
            use(previousSlot);
        }
    }

    @Override
    public void activate() {
        previousSlot = NONE;
        use(loaded());
    }

    /** libknet does not report which slot has decrypted a packet. */
    @Override
    public boolean followsPredecessor() {
        return false;
    }

    @Override
    public boolean isActivated() {
        return activeSlot == loaded();
    }

    /**
     * Switches sending to the other settings if {@link #activate} is pending. Called when the next node appears unable
     * to decrypt the last token: it may have discarded the old settings, or not yet loaded the new ones.
     */
    void useOther() {
        if (previousSlot != NONE) {
            use(activeSlot == previousSlot ? loaded() : previousSlot);
        }
    }

    /** Clears the unused slot and, if encryption is enabled, rejects plaintext packets again. */
    @Override
    public void cleanUp() {
        logIfFailed(
                "knet_handle_crypto_set_config",
                knet.setCrypto(BOTH - slot, "none", "none", "none", MemorySegment.NULL));
        if (current.isEnabled()) {
            logIfFailed("knet_handle_crypto_rx_clear_traffic(DISALLOW)", knet.setClearTraffic(false));
        }
        filter.setPlaintext(!current.isEnabled());
    }

    private int loaded() {
        return current.isEnabled() ? slot : 0;
    }

    private int use(final int next) {
        activeSlot = next;
        return logIfFailed("knet_handle_crypto_use_config", knet.useCrypto(next));
    }

    private int configureSlot(final int index, final CryptoSettings settings) {
        LOG.debug("Loading crypto slot {}: {}/{}/{}", index, settings.model(), settings.cipher(), settings.hash());
        return logIfFailed(
                "knet_handle_crypto_set_config (index " + index + ")",
                knet.setCrypto(
                        index,
                        settings.model(),
                        settings.cipher(),
                        settings.hash(),
                        settings.key().bytes()));
    }

    private static int logIfFailed(final String call, final int result) {
        if (result < 0) {
            LOG.error("{} failed: {} ({})", call, Errno.strerror(-result), -result);
        }
        return result;
    }
}
