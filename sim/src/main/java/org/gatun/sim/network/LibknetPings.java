package org.gatun.sim.network;

import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.gatun.engine.config.model.CryptoSettings;
import org.gatun.sim.plan.ClusterPlan;

/**
 * Makes the pings of the stand-ins for C corosync look like libknet's. Those have a {@code struct timespec} where Gatun
 * has nanoseconds and an instance id, so nothing tells one libknet process from the next. The pongs are translated back.
 * Not thread-safe.
 */
public final class LibknetPings {
    private static final int LENGTH = 26;
    private static final int TYPE = 1;
    private static final byte PING = (byte) 0x81;
    private static final byte PONG = (byte) 0x82;
    private static final int TIME = 7;
    private static final int INSTANCE = 15;
    private static final int BLOCK = 16;
    private static final long NANOS_PER_S = 1_000_000_000L;

    /** One authkey. {@code aes} is {@code null} with {@code crypto_cipher: none}. */
    private record Authkey(Mac mac, SecretKeySpec aes, Cipher cipher) {}

    private final ClusterPlan plan;
    private final List<Authkey> authkeys = new ArrayList<>();
    /** The instance id of each stand-in's latest ping, by node id. */
    private final long[] instances;

    public LibknetPings(final ClusterPlan plan) {
        this.plan = plan;
        instances = new long[plan.nodes() + 1];
    }

    /** Adds an authkey that nodes may use from now on. */
    public void addAuthkey(final CryptoSettings crypto) {
        final byte[] key = crypto.key().bytes().toArray(ValueLayout.JAVA_BYTE);
        final SecretKeySpec aes = crypto.cipher().startsWith("aes")
                ? new SecretKeySpec(
                        key, 0, Integer.parseInt(crypto.cipher().substring("aes".length())) / Byte.SIZE, "AES")
                : null;
        try {
            final Mac mac = Mac.getInstance("Hmac" + crypto.hash().toUpperCase(Locale.ROOT));
            mac.init(new SecretKeySpec(key, mac.getAlgorithm()));
            authkeys.addFirst(new Authkey(mac, aes, Cipher.getInstance("AES/CBC/PKCS5Padding")));
        } catch (final GeneralSecurityException e) {
            throw new IllegalStateException("the JDK must provide AES and " + crypto.hash(), e);
        }
    }

    /** Translates a datagram that a stand-in sends, if it is a ping. */
    public Datagram fromStandIn(final Datagram datagram) {
        return rewrite(datagram, frame -> {
            if (frame.get(TYPE) != PING) {
                return false;
            }
            final long timeNs = frame.getLong(TIME);
            instances[datagram.from()] = frame.getLong(INSTANCE);
            frame.order(ByteOrder.LITTLE_ENDIAN)
                    .putLong(TIME, timeNs / NANOS_PER_S)
                    .putLong(INSTANCE, timeNs % NANOS_PER_S);
            return true;
        });
    }

    /** Translates a datagram that a stand-in receives, if it is the pong to a translated ping. */
    public Datagram toStandIn(final Datagram datagram) {
        return rewrite(datagram, frame -> {
            final long nanos = frame.order(ByteOrder.LITTLE_ENDIAN).getLong(INSTANCE);
            if (frame.get(TYPE) != PONG || nanos < 0 || nanos >= NANOS_PER_S) {
                return false;
            }
            final long timeNs = frame.getLong(TIME) * NANOS_PER_S + nanos;
            frame.order(ByteOrder.BIG_ENDIAN).putLong(TIME, timeNs).putLong(INSTANCE, instances[datagram.to()]);
            return true;
        });
    }

    /** Passes a frame with the length of a ping to an editor, which returns true if it has changed the frame. */
    private Datagram rewrite(final Datagram datagram, final Predicate<ByteBuffer> editor) {
        final byte[] bytes = datagram.bytes();
        if (!plan.encrypted) {
            final byte[] frame = plan.isKnet() && bytes.length == LENGTH ? bytes.clone() : null;
            return frame != null && editor.test(ByteBuffer.wrap(frame)) ? with(datagram, frame) : datagram;
        }
        for (final Authkey key : authkeys) {
            final int end = key.aes() == null ? LENGTH : 3 * BLOCK;
            if (bytes.length == end + key.mac().getMacLength() && Arrays.equals(bytes, authenticate(key, bytes, end))) {
                try {
                    return with(datagram, rewrite(key, bytes, end, editor));
                } catch (final GeneralSecurityException e) {
                    throw new AssertionError("an authentic frame cannot be decrypted", e);
                }
            }
        }
        return datagram;
    }

    private static byte[] rewrite(
            final Authkey key, final byte[] bytes, final int end, final Predicate<ByteBuffer> editor)
            throws GeneralSecurityException {
        final byte[] edited = bytes.clone();
        if (key.aes() == null) {
            return editor.test(ByteBuffer.wrap(edited)) ? authenticate(key, edited, end) : bytes;
        }
        final IvParameterSpec iv = new IvParameterSpec(bytes, 0, BLOCK);
        key.cipher().init(Cipher.DECRYPT_MODE, key.aes(), iv);
        final byte[] frame = key.cipher().doFinal(bytes, BLOCK, end - BLOCK);
        if (frame.length != LENGTH || !editor.test(ByteBuffer.wrap(frame))) {
            return bytes;
        }
        key.cipher().init(Cipher.ENCRYPT_MODE, key.aes(), iv);
        key.cipher().doFinal(frame, 0, LENGTH, edited, BLOCK);
        return authenticate(key, edited, end);
    }

    /** Returns a copy of a datagram that ends with the HMAC of its first {@code end} bytes. */
    private static byte[] authenticate(final Authkey key, final byte[] bytes, final int end) {
        key.mac().update(bytes, 0, end);
        return ByteBuffer.allocate(bytes.length)
                .put(bytes, 0, end)
                .put(key.mac().doFinal())
                .array();
    }

    private static Datagram with(final Datagram datagram, final byte[] bytes) {
        return new Datagram(datagram.link(), datagram.from(), datagram.to(), bytes);
    }
}
