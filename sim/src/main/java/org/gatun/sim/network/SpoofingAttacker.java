package org.gatun.sim.network;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import org.gatun.engine.totem.ExitNotice;
import org.gatun.sim.plan.ClusterPlan;
import org.gatun.sim.ring.TotemFrame;

/**
 * A simulated off-path attacker that knows the nodelist and can spoof any source address, but has no key. It builds
 * frames independently of the engine's codecs. Not thread-safe.
 */
public final class SpoofingAttacker {
    private static final int LEAVE_LENGTH = 37;
    private static final int KNET_HEADER = 14;

    private final ClusterPlan plan;
    private final Random random;

    public SpoofingAttacker(final ClusterPlan plan, final Random random) {
        this.plan = plan;
        this.random = random;
    }

    /**
     * Returns a spoofed datagram between two random nodes: garbage, a Totem leave or an exit notice, either bare or in
     * a plaintext knet frame.
     */
    public Datagram next() {
        final int from = 1 + random.nextInt(plan.nodes());
        final int to = 1 + (from + random.nextInt(plan.nodes() - 1)) % plan.nodes();
        final byte[] payload = switch (random.nextInt(3)) {
            case 0 -> garbage(random.nextInt(Datagram.PAYLOAD_MAX));
            case 1 -> leave(from);
            default -> new ExitNotice(garbage(ExitNotice.SECRET_LENGTH)).text().getBytes(StandardCharsets.US_ASCII);
        };
        return new Datagram(
                random.nextInt(plan.links), from, to, random.nextBoolean() ? payload : knetData(from, payload));
    }

    private byte[] garbage(final int length) {
        final byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    /**
     * Returns a Totem leave: a join with node id 0 in the header, no processors, one failed node and a very high ring
     * sequence number.
     */
    private static byte[] leave(final int node) {
        return ByteBuffer.allocate(LEAVE_LENGTH)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putShort((short) 0xC070)
                .put((byte) 3)
                .put((byte) TotemFrame.JOIN)
                .put((byte) 0)
                .putInt(0)
                .putInt(0)
                .putInt(node)
                .putInt(0)
                .putInt(1)
                .putLong(Integer.MAX_VALUE)
                .putInt(node)
                .array();
    }

    /**
     * Wraps a payload in an uncompressed, unfragmented knet packet on the ring's channel, with a guessed sequence
     * number.
     */
    private byte[] knetData(final int node, final byte[] payload) {
        return ByteBuffer.allocate(KNET_HEADER + payload.length)
                .put((byte) 1)
                .put((byte) 0)
                .putShort((short) node)
                .putShort((short) 0)
                .putShort((short) random.nextInt())
                .putShort((short) 0)
                .put((byte) 1)
                .put((byte) 1)
                .putShort((short) 0)
                .put(payload)
                .array();
    }
}
