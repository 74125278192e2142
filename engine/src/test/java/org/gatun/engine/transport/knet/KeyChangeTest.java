package org.gatun.engine.transport.knet;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.gatun.engine.config.model.SessionSettings;
import org.gatun.engine.config.model.TotemSettings;
import org.gatun.engine.totem.TransportListener;
import org.gatun.engine.transport.KeyRotation;
import org.gatun.engine.transport.knet.frame.KnetFrame;
import org.gatun.engine.transport.libknet.KnetNode;
import org.gatun.natives.memory.SegmentView;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One node changes its key as C corosync does, without waiting. The other is still reading its key file. */
final class KeyChangeTest {
    private static final long MS = 1_000_000;
    private static final int FRAME_LENGTH = 73;
    private static final int MARK = 20;

    @TempDir
    Path directory;

    private Node fast;
    private Node slow;
    private long nowNs = 1000 * MS;

    @ParameterizedTest(name = "{0} to {1}")
    @CsvSource({"old, new", "none, new", "old, none"})
    void shouldKeepATokenUntilItsKeyIsLoadedAndForwardItUnderThatKey(final String before, final String after) {
        start(before);
        fast.switchTo(after);
        fast.multicast(1);
        fast.passToken(2);
        assertEquals(List.of(), slow.received);

        slow.load(after);
        assertTrue(slow.knet.nextDeadlineNs() <= nowNs);
        slow.knet.doWork(nowNs);
        assertEquals(List.of(1, 2), slow.received);
        slow.passToken(3);
        assertEquals(List.of(3), fast.received);
    }

    /** A node that restarts with the new key must not separate this one from the members that lack it. */
    @Test
    void shouldKeepTheOldKeyUntilATokenArrivesUnderTheNewOne() {
        start("old");
        slow.load("new");
        fast.passToken(1);
        slow.passToken(2);
        assertEquals(List.of(2), fast.received);

        fast.switchTo("new");
        fast.multicast(3);
        assertEquals(List.of(1, 3), slow.received);
        slow.passToken(4);
        assertEquals(List.of(2), fast.received);
    }

    @Test
    void shouldKeepTheLatestFramesOnly() {
        start("old");
        fast.switchTo("new");
        for (int i = 0; i < 2 * UndecryptedFrames.CAPACITY; i++) {
            fast.multicast(i);
        }
        fast.passToken(100);
        slow.load("new");
        slow.knet.doWork(nowNs);
        assertEquals(UndecryptedFrames.CAPACITY, slow.received.size());
        assertEquals(100, slow.received.getLast());
    }

    @Test
    void shouldNotReplayOldFrames() {
        start("old");
        fast.switchTo("new");
        fast.passToken(1);
        nowNs += UndecryptedFrames.AGE_MAX_NS;
        slow.load("new");
        slow.knet.doWork(nowNs);
        assertEquals(List.of(), slow.received);
    }

    private void start(final String key) {
        fast = new Node(1, key);
        slow = new Node(2, key);
        for (int i = 0; i < 1000 && !(fast.reachesPeer() && slow.reachesPeer()); i++) {
            nowNs += 10 * MS;
            for (final Node node : List.of(fast, slow)) {
                node.knet.doWork(nowNs);
                node.transmit();
            }
        }
        assertTrue(fast.reachesPeer() && slow.reachesPeer());
    }

    private final class Node implements TransportListener, TransportListener.ReceiveBuffer {
        final List<Integer> received = new ArrayList<>();
        final KnetProtocol knet;
        private final FakeNetwork network = new FakeNetwork();
        private final SegmentView slot = new SegmentView(Arena.ofAuto().allocate(HEADROOM + KnetFrame.DATAGRAM_MAX));
        private final int id;

        Node(final int id, final String key) {
            this.id = id;
            knet = new KnetProtocol(settings(key), SessionSettings.DEFAULT, network.ports(id));
            knet.start(this, nowNs);
        }

        private TotemSettings settings(final String key) {
            return KnetNode.settings(
                    directory,
                    id,
                    2,
                    5405,
                    key.equals("none") ? "" : "crypto_cipher: aes256\ncrypto_hash: sha256\nkey: " + key.repeat(50));
        }

        private Node peer() {
            return this == fast ? slow : fast;
        }

        boolean reachesPeer() {
            return knet.knetLinks().isReachable(peer().id);
        }

        void load(final String key) {
            assertEquals(
                    KeyRotation.LoadResult.LOADED,
                    knet.keyRotation().load(settings(key).knet().crypto()));
        }

        void switchTo(final String key) {
            load(key);
            knet.keyRotation().activate();
            knet.keyRotation().cleanUp();
        }

        void multicast(final int mark) {
            knet.multicast(frame(mark), 0, FRAME_LENGTH);
            transmit();
        }

        void passToken(final int mark) {
            knet.sendToken(peer().id, frame(mark), 0, FRAME_LENGTH);
            transmit();
        }

        private MemorySegment frame(final int mark) {
            final byte[] frame = new byte[FRAME_LENGTH];
            frame[MARK] = (byte) mark;
            return MemorySegment.ofArray(frame);
        }

        void transmit() {
            knet.flush();
            while (!network.sent.isEmpty()) {
                final FakeNetwork.Datagram datagram = network.sent.remove();
                peer().knet
                        .onDatagram(
                                MemorySegment.ofArray(datagram.bytes()),
                                0,
                                datagram.bytes().length,
                                datagram.from(),
                                nowNs);
            }
        }

        @Override
        public ReceiveBuffer receiveBuffer(final int length) {
            return this;
        }

        @Override
        public SegmentView view() {
            return slot;
        }

        @Override
        public long offset() {
            return HEADROOM;
        }

        @Override
        public void onFrame(final MemorySegment segment, final long offset, final int length, final long now) {
            assertEquals(slot.segment().address() + HEADROOM, segment.address() + offset, "decrypted into the slot");
            received.add((int) segment.get(ValueLayout.JAVA_BYTE, offset + MARK));
        }

        @Override
        public void onInterfaceChange(final boolean up, final long now) {}
    }
}
