package org.gatun.engine.transport.knet;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.gatun.engine.transport.knet.KnetCluster.hostOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.InetAddress;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.gatun.engine.FrozenFrames;
import org.gatun.engine.NativeBytes;
import org.gatun.engine.config.HostResolver;
import org.gatun.engine.config.TotemConfigReader;
import org.gatun.engine.config.model.SessionSettings;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.config.parser.ConfigFile;
import org.gatun.engine.config.parser.ConfigurationException;
import org.gatun.engine.totem.TotemTransport;
import org.gatun.engine.transport.knet.FakeNetwork.Datagram;
import org.gatun.engine.transport.knet.crypto.JcaCryptoProvider;
import org.gatun.engine.transport.knet.crypto.KeyRing;
import org.gatun.engine.transport.knet.frame.KeyExchangeFrame;
import org.gatun.engine.transport.knet.frame.KnetFrame;
import org.gatun.engine.transport.knet.frame.SessionDatagram;
import org.gatun.engine.transport.libknet.KnetNode;
import org.gatun.natives.crypto.CryptoProvider;
import org.gatun.sim.plan.ClusterPlan;
import org.junit.jupiter.api.Test;

/**
 * Tests that the session handshake and the extra pings keep the formats of release 1.0. Two nodes must send the frozen
 * datagrams, and act on them. Their random numbers are constant, so the keys do not depend on the order of events.
 */
final class FrozenKnetFramesTest {
    private static final int MTU = 1472;
    private static final int NONCE_LENGTH = 12;
    private static final int TAG_BITS = 128;
    private static final String MESSAGE = "\0".repeat(TotemTransport.HEADER_LENGTH) + "message";

    private final Map<String, Integer> types = FrozenFrames.constants(KeyExchangeFrame.class, int.class);
    private final Map<String, Integer> pings = FrozenFrames.constants(KnetFrame.class, byte.class);
    private final KnetCluster<Node> cluster = new KnetCluster<>();
    private final List<Datagram> wire = new ArrayList<>();
    private final List<byte[]> sessionKeys = new ArrayList<>();
    private final Map<String, byte[]> sent = new HashMap<>();
    private final KeyRing sharedKey;

    FrozenKnetFramesTest() throws GeneralSecurityException {
        sharedKey = new KeyRing(
                new JcaCryptoProvider(null), bytes -> {}, settings(1, 0).knet().crypto(), SessionSettings.Mode.OFF);
        types.values().removeIf(value -> value <= KnetFrame.PROBE_REPLY);
        pings.remove("HAS_SESSIONS");
        cluster.transitNs = datagram -> {
            wire.add(datagram);
            return 0;
        };
    }

    @Test
    void shouldKeepTheFormatOfTheHandshake() throws IOException {
        final Node one = new Node(1, 1);
        final Node two = new Node(2, 2);
        cluster.run(1);
        assertTrue(one.knet.knetLinks().hasSession(2) && two.knet.knetLinks().hasSession(1));
        one.knet.multicast(MemorySegment.ofArray(MESSAGE.getBytes(US_ASCII)), 0, MESSAGE.length());
        one.knet.flush();
        cluster.deliver();
        assertEquals(List.of(MESSAGE), two.received);
        one.knet.close();
        cluster.deliver();
        for (final Datagram datagram : wire) {
            final String[] words = describeSealed(datagram.bytes()).split(" ", -1);
            if (hostOf(datagram.from()) == 1 && !words[1].startsWith("MTU")) {
                sent.putIfAbsent(words[0] + "-" + words[1], datagram.bytes());
            }
        }

        final FrozenFrames frozen = new FrozenFrames("sessions.txt", sent, (name, bytes) -> describeSealed(bytes));
        // Their counters depend on the number of MTU probes before them.
        frozen.assertSentExcept(Set.of("session-PING", "session-PONG", "session-CLOSE"));
        types.keySet().forEach(frozen::assertCovers);
    }

    @Test
    void shouldKeepTheFormatOfTheExtraPings() throws IOException, GeneralSecurityException {
        final Node one = new Node(1, 1);
        final Node two = new Node(2, 2);
        cluster.run(5000);
        // A missed pong causes quality pings, and a retransmission a black hole check.
        cluster.receives = (node, datagram) -> false;
        cluster.run(1000);
        cluster.receives = (node, datagram) -> true;
        one.knet.onRetransmit();
        cluster.run(5000);
        // An unknown key causes a challenge.
        cluster.nodes.remove(two);
        final Node restarted = new Node(2, 3);
        cluster.run(1000);
        for (final Node node : List.of(one, restarted)) {
            node.knet.reconfigure(settings(node.id, 1));
        }
        cluster.run(5000);
        assertEquals("", one.knet.pendingAddressChanges(_ -> true));
        for (final Datagram datagram : wire) {
            final byte[] frame = open(datagram.bytes());
            if (isPing(frame) && frame[KnetFrame.TIMED] >= KnetFrame.QUALITY_PING) {
                if (!KnetFrame.isPathFrame(frame, frame.length)) {
                    // Only the sender reads its time.
                    Arrays.fill(frame, KnetFrame.TIME, KnetFrame.INSTANCE, (byte) 0);
                }
                sent.putIfAbsent(kind(frame), Arrays.copyOf(frame, KnetFrame.PING_LENGTH));
            }
        }

        final FrozenFrames frozen = new FrozenFrames("pings.txt", sent, (name, frame) -> describe(frame));
        frozen.assertSentExcept(Set.of());
        pings.keySet().forEach(frozen::assertCovers);
    }

    private static TotemSettings settings(final int id, final int subnet) {
        final StringBuilder text = new StringBuilder("totem {\nversion: 2\ncluster_name: frozen\n")
                .append(KnetNode.ENCRYPTED)
                .append("\n}\nnodelist {\n");
        for (int node = 1; node <= 2; node++) {
            text.append("node {\nnodeid: %d\nname: node%1$d\nring0_addr: %s\n}\n"
                    .formatted(node, ClusterPlan.address(node, 0, subnet).getHostAddress()));
        }
        try {
            final byte[] bytes = text.append("}\n").toString().getBytes(US_ASCII);
            return new TotemConfigReader(ConfigFile.parse("corosync.conf", bytes), new Resolver("node" + id)).read();
        } catch (final ConfigurationException e) {
            throw new AssertionError(e);
        }
    }

    private static boolean isPing(final byte[] frame) {
        return KnetFrame.type(frame) == KnetFrame.PING || KnetFrame.type(frame) == KnetFrame.PONG;
    }

    private String kind(final byte[] frame) {
        final int type = KnetFrame.type(frame);
        if (isPing(frame)) {
            final int timed = frame[KnetFrame.TIMED];
            return (type == KnetFrame.PING ? "PING" : "PONG")
                    + (timed < KnetFrame.QUALITY_PING ? "" : "-" + FrozenFrames.nameOf(pings, timed));
        }
        return switch (type) {
            case KnetFrame.DATA -> "DATA";
            case KnetFrame.PROBE, KnetFrame.PROBE_REPLY -> "MTU";
            default -> FrozenFrames.nameOf(types, type);
        };
    }

    private String describe(final byte[] frame) {
        return kind(frame) + " node=" + KnetFrame.node(frame)
                + (isPing(frame) ? " offersSessionKeys=" + KnetFrame.offersSessionKeys(frame) : "");
    }

    private String describeSealed(final byte[] datagram) {
        try {
            return openLegacy(datagram).length > 0
                    ? "legacy " + describe(open(datagram))
                    : "session %s to=%d stream=%d count=%d"
                            .formatted(
                                    describe(open(datagram)),
                                    KnetFrame.getShort(datagram, SessionDatagram.TO),
                                    SessionDatagram.stream(datagram),
                                    SessionDatagram.count(datagram));
        } catch (final GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    private byte[] openLegacy(final byte[] datagram) {
        return NativeBytes.open(sharedKey.inUse(), datagram);
    }

    /** Opens a datagram with the shared key, or with a session key that the nodes have derived. */
    private byte[] open(final byte[] datagram) throws GeneralSecurityException {
        final byte[] legacy = openLegacy(datagram);
        if (legacy.length > 0) {
            return legacy;
        }
        final Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        for (final byte[] key : sessionKeys) {
            cipher.init(
                    Cipher.DECRYPT_MODE,
                    new SecretKeySpec(key, "AES"),
                    new GCMParameterSpec(TAG_BITS, datagram, 0, NONCE_LENGTH));
            try {
                return cipher.doFinal(
                        datagram, SessionDatagram.HEADER_LENGTH, datagram.length - SessionDatagram.HEADER_LENGTH);
            } catch (final AEADBadTagException e) {
                // Try the next key.
            }
        }
        throw new AssertionError("no key opens the datagram");
    }

    private record Resolver(String nodeName) implements HostResolver {
        @Override
        public List<InetAddress> interfaceAddresses() {
            return List.of();
        }

        @Override
        public List<InetAddress> resolve(final String name) {
            return List.of(InetAddress.ofLiteral(name));
        }

        @Override
        public String nameOf(final InetAddress address) {
            return null;
        }
    }

    private final class Node extends KnetCluster.Host implements CryptoProvider {
        private final List<String> received = new ArrayList<>();
        private final CryptoProvider jdk = new JcaCryptoProvider(null);

        Node(final int id, final long seed) {
            super(cluster, id, MTU);
            start(new KnetProtocol(
                    settings(id, 0),
                    SessionSettings.DEFAULT,
                    new KnetDependencies(
                            network,
                            Arena.ofAuto(),
                            this,
                            bytes -> new Random(seed * 1000 + bytes.length).nextBytes(bytes),
                            () -> 0,
                            work -> work.get().run())));
            cluster.nodes.add(this);
        }

        @Override
        public void onFrame(final MemorySegment segment, final long offset, final int length, final long nowNs) {
            received.add(new String(segment.asSlice(offset, length).toArray(ValueLayout.JAVA_BYTE), US_ASCII));
        }

        @Override
        public BlockCipher cipher(final Direction direction, final MemorySegment key) throws GeneralSecurityException {
            return jdk.cipher(direction, key);
        }

        @Override
        public Mac hash(final String name, final MemorySegment key) throws GeneralSecurityException {
            return jdk.hash(name, key);
        }

        @Override
        public Aead aead(final Direction direction, final MemorySegment key) throws GeneralSecurityException {
            sessionKeys.add(key.toArray(ValueLayout.JAVA_BYTE));
            return jdk.aead(direction, key);
        }
    }
}
