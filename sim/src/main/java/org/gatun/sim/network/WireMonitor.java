package org.gatun.sim.network;

import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.crypto.Cipher;
import javax.crypto.spec.SecretKeySpec;
import org.gatun.engine.config.model.CryptoSettings;

/**
 * Checks every datagram that the nodes of an encrypted cluster send: no nonce is reused, and nodes that both support
 * sessions exchange no data in the legacy format. It holds every authkey of the run, and parses datagrams independently
 * of the engine's codecs. Not thread-safe.
 */
public final class WireMonitor {
    private static final int SESSION_TO = 2;
    private static final int SESSION_COUNTER = 4;
    private static final int SESSION_KEY_ID = 12;
    private static final int SESSION_OVERHEAD = 32;
    private static final int BLOCK = 16;
    private static final int DATA = 0x00;
    private static final int OFFER = 0x85;
    private static final int RESPONSE = 0x87;
    private static final int NOT_LEGACY = -1;

    private record KeyId(int sender, int id) {}

    /** The use of one traffic key. The end of the GCM tag identifies the datagram that was sent with a counter. */
    private record KeyUse(long firstMs, Map<Long, Long> tagsByCounter) {}

    private final List<Cipher> authkeys = new ArrayList<>();
    private final Map<KeyId, KeyUse> keys = new HashMap<>();
    private final Map<Integer, KeyUse> lastKeyBySender = new HashMap<>();

    /** Adds an authkey that nodes may use from now on. */
    public void addAuthkey(final CryptoSettings crypto) {
        if (!crypto.cipher().startsWith("aes")) {
            return;
        }
        final int length = Integer.parseInt(crypto.cipher().substring("aes".length())) / Byte.SIZE;
        final byte[] key = crypto.key().bytes().toArray(ValueLayout.JAVA_BYTE);
        try {
            @SuppressWarnings("InsecureCryptoUsage") // Decrypts the first block of a CBC chain.
            final Cipher cipher = Cipher.getInstance("AES/ECB/NoPadding");
            cipher.init(Cipher.DECRYPT_MODE, new SecretKeySpec(key, 0, length, "AES"));
            authkeys.addFirst(cipher);
        } catch (final GeneralSecurityException e) {
            throw new IllegalStateException("the JDK must provide AES", e);
        }
    }

    /**
     * Checks a datagram that an engine sends.
     *
     * @param legacyAllowed whether the sender lacks sessions, or may believe that the receiver does
     * @throws AssertionError if the datagram violates an invariant or has no known format
     */
    public void check(final Datagram datagram, final boolean legacyAllowed, final long nowMs) {
        if (isSession(datagram)) {
            checkNonce(datagram, nowMs);
            return;
        }
        final int type = legacyType(datagram);
        if (type == NOT_LEGACY || (type == DATA && !legacyAllowed)) {
            throw new AssertionError("node " + datagram.from() + " sends node " + datagram.to()
                    + (type == DATA ? " data in the legacy format" : " a datagram of unknown format"));
        }
    }

    private void checkNonce(final Datagram datagram, final long nowMs) {
        final ByteBuffer bytes = ByteBuffer.wrap(datagram.bytes());
        final KeyId id = new KeyId(datagram.from(), bytes.getInt(SESSION_KEY_ID));
        final KeyUse key = keys.computeIfAbsent(id, _ -> new KeyUse(nowMs, new HashMap<>()));
        lastKeyBySender.put(datagram.from(), key);
        final long counter = bytes.getLong(SESSION_COUNTER);
        final long tag = bytes.getLong(bytes.limit() - Long.BYTES);
        final Long earlier = key.tagsByCounter().put(counter, tag);
        if (earlier != null && earlier != tag) {
            throw new AssertionError("two different datagrams have counter " + counter + " of " + id);
        }
    }

    /** Returns true if the key of a node's last session datagram was first used at or after the given time. */
    public boolean hasRekeyedSince(final int node, final long timeMs) {
        final KeyUse key = lastKeyBySender.get(node);
        return key != null && key.firstMs() >= timeMs;
    }

    /** Returns the number of distinct traffic keys seen. */
    public int trafficKeys() {
        return keys.size();
    }

    /** Returns true if the datagram is an offer, an initiation or a response. */
    public boolean isHandshake(final Datagram datagram) {
        final int type = isSession(datagram) ? NOT_LEGACY : legacyType(datagram);
        return type >= OFFER && type <= RESPONSE;
    }

    private static boolean isSession(final Datagram datagram) {
        final ByteBuffer bytes = ByteBuffer.wrap(datagram.bytes());
        return bytes.limit() >= SESSION_OVERHEAD
                && bytes.getShort(0) == datagram.from()
                && (bytes.getShort(SESSION_TO) == 0 || bytes.getShort(SESSION_TO) == datagram.to());
    }

    private int legacyType(final Datagram datagram) {
        final byte[] bytes = datagram.bytes();
        // With crypto_cipher: none, the header is plaintext.
        int type = type(bytes, datagram.from());
        for (int i = 0; type == NOT_LEGACY && i < authkeys.size() && bytes.length >= 2 * BLOCK; i++) {
            final byte[] header = authkeys.get(i).update(bytes, BLOCK, BLOCK);
            for (int at = 0; at < BLOCK; at++) {
                header[at] ^= bytes[at];
            }
            type = type(header, datagram.from());
        }
        return type;
    }

    /** Parses a knet header: version 1, type, sender and a zero byte. */
    private static int type(final byte[] header, final int sender) {
        return header[0] == 1 && header[2] == 0 && header[3] == (byte) sender && header[4] == 0
                ? Byte.toUnsignedInt(header[1])
                : NOT_LEGACY;
    }
}
