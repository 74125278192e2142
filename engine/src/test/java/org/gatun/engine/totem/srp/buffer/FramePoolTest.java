package org.gatun.engine.totem.srp.buffer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.HashSet;
import java.util.Set;
import org.gatun.engine.totem.RingCorruptionError;
import org.gatun.engine.totem.TransportListener.ReceiveBuffer;
import org.gatun.engine.totem.srp.buffer.FramePool.PooledFrame;
import org.gatun.engine.totem.srp.wire.Frame;
import org.gatun.engine.totem.srp.wire.TotemHeader;
import org.gatun.natives.memory.SegmentView;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class FramePoolTest {
    @Test
    void shouldGiveEachFrameItsOwnMemory() {
        final FramePool store = new FramePool(Arena.ofAuto());
        final Set<Long> addresses = new HashSet<>();
        for (int i = 0; i < 2000; i++) {
            final PooledFrame frame = store.allocate(1500);
            assertEquals(1500, frame.length());
            assertTrue(frame.offset() + 1500 <= frame.segment().byteSize());
            assertTrue(addresses.add(frame.segment().address() + frame.offset()));
        }
    }

    @Test
    void shouldAllocateBeyondItsBudgetAndRegainThatOnlyBelowIt() {
        try (Arena arena = Arena.ofConfined()) {
            final FramePool store = new FramePool(arena);
            PooledFrame last = null;
            while (store.remaining(9000) > 0) {
                last = store.allocate(9000);
            }
            assertTrue(store.remaining(1000) > 0, "small frames have no budget");
            final PooledFrame extra = store.allocate(FramePool.FRAME_MAX);
            last.free();
            assertEquals(0, store.remaining(9000));
            extra.free();
            assertEquals(1, store.remaining(9000));
            assertThrows(RingCorruptionError.class, () -> store.allocate(FramePool.FRAME_MAX + 1000));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1537, 2000, 9000, 30_000, FramePool.FRAME_MAX})
    void shouldUseLittleMoreThanTwiceTheLengthOfALongFrame(final int length) {
        final FramePool store = new FramePool(Arena.ofAuto());
        final Set<MemorySegment> blocks = new HashSet<>();
        final int frames = 1000;
        for (int i = 0; i < frames; i++) {
            blocks.add(store.allocate(length).segment());
        }
        assertTrue(blocks.stream().mapToLong(MemorySegment::byteSize).sum() < 2.2 * frames * length);
    }

    @Test
    void shouldKeepTheByteOrderOfACopyUntilItIsFreed() {
        final FramePool store = new FramePool(Arena.ofAuto());
        final byte[] header = {(byte) 0xC0, 0x70, 3, 1, 2, 0, 0, 0, 7, 0, 0, 0, 0};
        final PooledFrame copy = store.allocate(header.length);
        new Frame().wrap(MemorySegment.ofArray(header), 0, header.length).copyTo(copy, 0, header.length);
        assertEquals(7, copy.nodeId());
        copy.free();

        final PooledFrame reused = store.allocate(header.length);
        assertEquals(copy, reused);
        new Frame()
                .wrap(reused.segment(), reused.offset(), 0)
                .putHeader(TotemHeader.MCAST, TotemHeader.NOT_ENCAPSULATED, 8);
        assertEquals(8, reused.nodeId());
    }

    @Test
    void shouldMoveToASmallSlotWhenShrunk() {
        final FramePool store = new FramePool(Arena.ofAuto());
        final PooledFrame large = store.allocate(60_000);
        large.segment().asSlice(large.offset(), 1536).fill((byte) 7);
        large.setLength(1536);
        final PooledFrame small = store.shrink(large);
        assertNotEquals(large, small);
        assertEquals(1536, small.length());
        assertEquals(
                -1,
                small.segment()
                        .asSlice(small.offset(), 1536)
                        .mismatch(Arena.ofAuto().allocate(1536).fill((byte) 7)));
        assertEquals(large, store.allocate(60_000), "the large slot is free again");
        assertEquals(small, store.shrink(small));
    }

    @ParameterizedTest
    @ValueSource(ints = {1536, FramePool.FRAME_MAX})
    void shouldGrowAFrameAtBothEndsWithoutTouchingItsNeighbour(final int length) {
        final FramePool store = new FramePool(Arena.ofAuto());
        final PooledFrame neighbour = store.allocate(length);
        final PooledFrame frame = store.allocate(length);
        final long offset = frame.offset();
        frame.prepend(length / FramePool.HEADROOM_DIVISOR);
        assertTrue(frame.offset() >= neighbour.offset() + length);
        assertThrows(RingCorruptionError.class, () -> frame.prepend(128));
        assertThrows(RingCorruptionError.class, () -> frame.append(new SegmentView(frame.segment()), 0, 128));
        frame.free();
        assertEquals(offset, store.allocate(length).offset());
    }

    @Test
    void shouldKeepAReceivedFrameInPlaceAndReceiveTheNextElsewhere() {
        final FramePool pool = new FramePool(Arena.ofAuto());
        final ReceiveBuffer buffer = pool.receiveBuffer();
        assertSame(buffer, pool.receiveBuffer(), "a token leaves the slot unused");
        buffer.view().putShort(buffer.offset(), Short.reverseBytes((short) TotemHeader.MAGIC));
        final PooledFrame kept = pool.keep(new Frame().wrap(buffer.view().segment(), buffer.offset(), 100));
        assertSame(buffer, kept);
        assertEquals(100, kept.length());
        assertTrue(kept.isBigEndian());
        assertNotSame(kept, pool.receiveBuffer());
        kept.free();
        assertSame(kept, pool.allocate(100));
    }

    /** The ring still reads a frame after it has delivered it. */
    @Test
    void shouldNotReuseTheReceiveBufferBeforeTheNextDatagram() {
        final FramePool pool = new FramePool(Arena.ofAuto());
        final ReceiveBuffer buffer = pool.receiveBuffer();
        pool.keep(new Frame().wrap(buffer.view().segment(), buffer.offset(), 100))
                .free();
        assertNotSame(buffer, pool.allocate(100));
    }

    @Test
    void shouldCopyAFrameThatIsOnlyAPartOfTheReceiveBuffer() {
        final FramePool pool = new FramePool(Arena.ofAuto());
        final ReceiveBuffer buffer = pool.receiveBuffer();
        buffer.view().putInt(buffer.offset() + 60, 7);
        final PooledFrame kept = pool.keep(new Frame().wrap(buffer.view().segment(), buffer.offset() + 20, 100));
        assertNotSame(buffer, kept);
        assertEquals(7, kept.getInt(40));
    }
}
