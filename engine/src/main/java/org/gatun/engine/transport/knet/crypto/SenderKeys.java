package org.gatun.engine.transport.knet.crypto;

import java.util.function.Consumer;
import org.gatun.engine.log.Loggers;
import org.slf4j.Logger;

/** This node's current session key and, during a rekey, the next one. Confined to the ring thread. */
public final class SenderKeys {
    private static final Logger LOG = Loggers.get("KNET");

    private final Consumer<byte[]> random;
    private final HandshakeExecutor executor;
    private SessionKey.Outbound current;
    /** The key that peers are fetching, or {@code null}. */
    private SessionKey.Outbound next;

    private boolean rekeyRequested;
    private boolean generating;

    public SenderKeys(final Consumer<byte[]> random, final HandshakeExecutor executor) {
        this.random = random;
        this.executor = executor;
        current = SessionKey.Outbound.generate(random);
    }

    public SessionKey.Outbound current() {
        return current;
    }

    public boolean hasNext() {
        return next != null;
    }

    /** Returns the id of the key that every session peer should hold. */
    public int newestId() {
        return next == null ? current.id : next.id;
    }

    /** Requests a key that no peer has had. If one is being distributed, another will follow it. */
    public void requestRekey() {
        rekeyRequested = !generating;
    }

    /** Starts to generate the next key if one is needed. The callback runs on the ring thread once it exists. */
    public void generateIfDue(final Runnable whenGenerated) {
        if (next == null && !generating && (rekeyRequested || current.hasReachedVolumeLimit())) {
            rekeyRequested = false;
            generating = true;
            executor.execute(() -> generate(whenGenerated));
        }
    }

    private Runnable generate(final Runnable whenGenerated) {
        try {
            final SessionKey.Outbound key = SessionKey.Outbound.generate(random);
            return () -> {
                generating = false;
                next = key;
                whenGenerated.run();
            };
        } catch (final RuntimeException | InternalError e) {
            // SecureRandom reports a failed read as an InternalError.
            return () -> {
                generating = false;
                LOG.error("Cannot generate a session key: {}", e.toString());
            };
        }
    }

    /** Erases the current key and sends under the next one from now on. */
    public void activateNext() {
        current.erase();
        current = next;
        next = null;
    }

    /** Returns the encoded keys, oldest first. The caller must erase the array. */
    public byte[] encode() {
        final byte[] encoded = new byte[(next == null ? 1 : 2) * SessionKey.ENCODED_LENGTH];
        current.encode(encoded, 0);
        if (next != null) {
            next.encode(encoded, SessionKey.ENCODED_LENGTH);
        }
        return encoded;
    }

    public void erase() {
        current.erase();
        if (next != null) {
            next.erase();
        }
    }
}
