package org.gatun.sim.network;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.gatun.engine.config.model.CryptoSettings;
import org.gatun.engine.config.model.GatunSettings;
import org.gatun.engine.transport.knet.crypto.CbcHmacCipher;
import org.gatun.engine.transport.knet.crypto.FrameCrypto;
import org.gatun.engine.transport.knet.host.CryptoProviders;
import org.gatun.natives.crypto.CryptoProvider;
import org.gatun.natives.memory.SegmentView;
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
    private static final long NANOS_PER_S = 1_000_000_000L;

    /** The ciphers that nodes may use, newest first. */
    private final List<FrameCrypto> ciphers = new ArrayList<>();
    /** The instance id of each stand-in's latest ping, by node id. */
    private final long[] instances;

    public LibknetPings(final ClusterPlan plan) {
        instances = new long[plan.nodes() + 1];
        if (plan.isKnet() && !plan.encrypted) {
            ciphers.add(FrameCrypto.CLEAR);
        }
    }

    /** Adds an authkey that nodes may use from now on. */
    public void addAuthkey(final CryptoSettings crypto) {
        try {
            final CryptoProvider provider = CryptoProviders.of(GatunSettings.Crypto.JAVA);
            final MemorySegment key = crypto.key().bytes();
            ciphers.addFirst(new CbcHmacCipher(provider, crypto.cipher(), crypto.hash(), key, _ -> {}));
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
        for (final FrameCrypto cipher : ciphers) {
            if (bytes.length != cipher.sealedLength(LENGTH)) {
                continue;
            }
            try (Arena arena = Arena.ofConfined()) {
                final SegmentView sealed = new SegmentView(arena.allocateFrom(ValueLayout.JAVA_BYTE, bytes));
                final SegmentView opened = new SegmentView(arena.allocate(FrameCrypto.HEADROOM + bytes.length));
                final MemorySegment frame = opened.segment().asSlice(FrameCrypto.HEADROOM);
                if (cipher.open(sealed, 0, bytes.length, opened, FrameCrypto.HEADROOM) == LENGTH
                        && editor.test(frame.asByteBuffer())) {
                    sealed.putBytes(cipher.blockLength(), opened, FrameCrypto.HEADROOM, LENGTH);
                    cipher.seal(sealed, 0, LENGTH);
                    return new Datagram(
                            datagram.link(),
                            datagram.from(),
                            datagram.to(),
                            sealed.segment().toArray(ValueLayout.JAVA_BYTE));
                }
            }
        }
        return datagram;
    }
}
