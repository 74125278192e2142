package org.gatun.engine.totem.srp.wire;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Verifies that frames captured from C nodes decode and re-encode to the same bytes, in both input byte orders. */
final class CodecTest {
    private static final int TARGET_NODE_ID = 9;

    @Test
    void shouldHaveFramesOfAllTypes() {
        for (int type = TotemHeader.ORF_TOKEN; type <= TotemHeader.HOLD_CANCEL; type++) {
            assertFalse(CapturedFrames.ofType(type).isEmpty(), "type " + type);
        }
        assertTrue(CapturedFrames.ofType(TotemHeader.MCAST).stream()
                .anyMatch(frame -> frame[4] == TotemHeader.ENCAPSULATED));
        assertTrue(CapturedFrames.ofType(TotemHeader.ORF_TOKEN).stream()
                .anyMatch(frame -> frame.length > OrfToken.LENGTH));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldEncodeAsDecodedWhenOrfToken(final boolean bigEndian) {
        for (final byte[] frame : CapturedFrames.ofType(TotemHeader.ORF_TOKEN)) {
            final OrfToken token = new OrfToken(MemorySegment.ofArray(new byte[OrfToken.LENGTH_MAX]));
            final Frame in = received(frame, bigEndian);
            assertTrue(token.decode(in));
            final int length = token.encode(in.nodeId());
            assertEncoded(frame, token.encoded, length);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldEncodeAsDecodedWhenCommitToken(final boolean bigEndian) {
        for (final byte[] frame : CapturedFrames.ofType(TotemHeader.COMMIT_TOKEN)) {
            final CommitToken token = new CommitToken();
            final Frame in = received(frame, bigEndian);
            assertTrue(token.decode(in));
            final Frame out = new Frame(MemorySegment.ofArray(new byte[CommitToken.LENGTH_MAX]));
            assertEncoded(frame, out, token.encode(out, in.nodeId()));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldEncodeAsDecodedWhenJoin(final boolean bigEndian) {
        boolean leaves = false;
        for (final byte[] frame : CapturedFrames.ofType(TotemHeader.JOIN)) {
            final JoinMessage join = new JoinMessage();
            assertTrue(join.decode(received(frame, bigEndian)));
            leaves |= join.leave;
            final Frame out = new Frame(MemorySegment.ofArray(new byte[JoinMessage.LENGTH_MAX]));
            assertEncoded(
                    frame,
                    out,
                    join.leave
                            ? JoinMessage.encodeLeave(out, join.systemFrom, join.ringSeq, join.proc, join.failed)
                            : JoinMessage.encode(out, join.systemFrom, join.ringSeq, join.proc, join.failed));
        }
        assertTrue(leaves);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldEncodeAsDecodedWhenMergeDetect(final boolean bigEndian) {
        for (final byte[] frame : CapturedFrames.ofType(TotemHeader.MERGE_DETECT)) {
            final Frame in = received(frame, bigEndian);
            final Frame out = new Frame(MemorySegment.ofArray(new byte[MergeDetectMessage.LENGTH]));
            assertEquals(in.nodeId(), in.getInt(MergeDetectMessage.SYSTEM_FROM));
            assertEncoded(
                    frame,
                    out,
                    MergeDetectMessage.encode(
                            out,
                            in.getInt(MergeDetectMessage.SYSTEM_FROM),
                            in.getInt(MergeDetectMessage.RING_ID),
                            in.getLong(MergeDetectMessage.RING_SEQ)));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldEncodeAsDecodedWhenHoldCancel(final boolean bigEndian) {
        for (final byte[] frame : CapturedFrames.ofType(TotemHeader.HOLD_CANCEL)) {
            final Frame in = received(frame, bigEndian);
            final Frame out = new Frame(MemorySegment.ofArray(new byte[HoldCancelMessage.LENGTH]));
            assertEncoded(
                    frame,
                    out,
                    HoldCancelMessage.encode(
                            out,
                            in.nodeId(),
                            in.getInt(HoldCancelMessage.RING_ID),
                            in.getLong(HoldCancelMessage.RING_ID + Integer.BYTES)));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldEncodeAsDecodedWhenMcast(final boolean bigEndian) {
        for (final byte[] frame : CapturedFrames.ofType(TotemHeader.MCAST)) {
            final Frame in = received(frame, bigEndian);
            final MemorySegment out = MemorySegment.ofArray(frame.clone());
            out.asSlice(0, McastMessage.LENGTH).fill((byte) 0xee);
            assertEquals(in.nodeId(), McastMessage.systemFrom(in));
            McastMessage.write(
                    new Frame().wrap(out, 0, frame.length),
                    in.getByte(TotemHeader.ENCAPSULATION),
                    McastMessage.systemFrom(in),
                    in.getInt(41));
            McastMessage.stamp(
                    new Frame().wrap(out, 0, frame.length),
                    McastMessage.seq(in),
                    in.getInt(21),
                    in.getInt(McastMessage.RING_ID),
                    McastMessage.ringSeq(in));
            assertEncoded(frame, new Frame(out), frame.length);
        }
    }

    @Test
    void shouldReadRetransmitListOfCapturedToken() {
        final byte[] frame = CapturedFrames.ofType(TotemHeader.ORF_TOKEN).stream()
                .filter(candidate -> candidate.length == OrfToken.LENGTH + 3 * OrfToken.ENTRY_LENGTH)
                .findFirst()
                .orElseThrow();
        final OrfToken token = new OrfToken(MemorySegment.ofArray(new byte[OrfToken.LENGTH_MAX]));
        assertTrue(token.decode(new Frame().wrap(MemorySegment.ofArray(frame), 0, frame.length)));
        assertEquals(List.of(0x17, 0x18, 0x19), List.of(token.entrySeq[0], token.entrySeq[1], token.entrySeq[2]));
        assertEquals(0x16, token.aru);
        assertEquals(0x2fL, token.entryRing[2]);
        token.removeEntry(0);
        assertEquals(2, token.entries);
        assertEquals(0x18, token.entrySeq[0]);
        assertTrue(token.requests(0x19));
        assertFalse(token.requests(0x17));
    }

    @Test
    void shouldReadLeaveWhenNodeIdIsZero() {
        final byte[] frame = HexFormat.of()
                .parseHex("70c003030000000000000000000200000002000000010000001d00000000000000"
                        + "010000000300000002000000");
        final JoinMessage join = new JoinMessage();
        assertTrue(join.decode(new Frame().wrap(MemorySegment.ofArray(frame), 0, frame.length)));
        assertTrue(join.leave);
        assertEquals(2, join.systemFrom);
        assertEquals(2, join.lastFailed);
        assertEquals(0x1dL, join.ringSeq);
        assertArrayEquals(new int[] {1, 3}, join.proc.toArray());
    }

    /** A count of 0 would mean that the ring does not count delays. */
    @Test
    void shouldWrapCountOfDelaysToOne() {
        final OrfToken token = new OrfToken(MemorySegment.ofArray(new byte[OrfToken.LENGTH_MAX]));
        token.delays = Integer.MAX_VALUE;
        final Frame frame = new Frame().wrap(token.encoded.segment(), 0, token.encode(1));
        OrfToken.countDelay(frame);
        assertTrue(token.decode(frame));
        assertEquals(1, token.delays);
    }

    @Test
    void shouldRejectTruncatedFrames() {
        for (final byte[] frame : CapturedFrames.all()) {
            for (int length = 0; length < frame.length; length++) {
                assertFalse(
                        decodes(Arrays.copyOf(frame, length), frame[3], length),
                        "type " + frame[3] + ", length " + length);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, Integer.MIN_VALUE, Integer.MAX_VALUE, 31, 385, 0x4000_0000, 0x1000_0000})
    void shouldRejectCountsOutOfBounds(final int count) {
        final MemorySegment s = Arena.ofAuto().allocate(65_536);
        final Frame forged = new Frame(s);
        forged.putHeader(TotemHeader.ORF_TOKEN, 0, 1);
        forged.putInt(53, count);
        assertFalse(new OrfToken(Arena.ofAuto().allocate(OrfToken.LENGTH_MAX)).decode(new Frame().wrap(s, 0, 65_536)));
        if (count == 31) {
            return;
        }
        forged.putInt(17, count);
        assertFalse(new JoinMessage().decode(new Frame().wrap(s, 0, 65_536)));
        forged.putInt(17, 1);
        forged.putInt(21, count);
        assertFalse(new JoinMessage().decode(new Frame().wrap(s, 0, 65_536)));
        forged.putInt(33, 0);
        forged.putInt(37, count);
        assertFalse(new CommitToken().decode(new Frame().wrap(s, 0, 65_536)));
        forged.putInt(33, count);
        forged.putInt(37, 1);
        assertFalse(new CommitToken().decode(new Frame().wrap(s, 0, 65_536)));
    }

    @Test
    void shouldRejectCommitTokenWithUnsortedMembersOrWrongRepresentative() {
        final byte[] frame = CapturedFrames.ofType(TotemHeader.COMMIT_TOKEN).stream()
                .filter(candidate -> candidate.length == CommitToken.LENGTH + 3 * 28)
                .findFirst()
                .orElseThrow();
        final MemorySegment s = MemorySegment.ofArray(frame);
        assertTrue(new CommitToken().decode(new Frame().wrap(s, 0, frame.length)));
        final Frame forged = new Frame(s);
        forged.putInt(45, 4);
        assertFalse(new CommitToken().decode(new Frame().wrap(s, 0, frame.length)));
        forged.putInt(45, 3);
        assertFalse(new CommitToken().decode(new Frame().wrap(s, 0, frame.length)));
        forged.putInt(45, 2);
        forged.putInt(17, 9);
        assertFalse(new CommitToken().decode(new Frame().wrap(s, 0, frame.length)));
    }

    @Test
    void shouldRejectHeaderWithWrongMagicVersionOrLength() {
        final byte[] frame = CapturedFrames.all().getFirst();
        assertTrue(
                new Frame().wrap(MemorySegment.ofArray(frame), 0, frame.length).isValid());
        assertFalse(new Frame().wrap(MemorySegment.ofArray(frame), 0, 12).isValid());
        for (int i = 0; i < 3; i++) {
            final byte[] other = frame.clone();
            other[i]++;
            assertFalse(
                    new Frame()
                            .wrap(MemorySegment.ofArray(other), 0, other.length)
                            .isValid(),
                    "byte " + i);
        }
    }

    private static boolean decodes(final byte[] bytes, final int type, final int length) {
        final MemorySegment s = MemorySegment.ofArray(bytes);
        if (!new Frame().wrap(s, 0, length).isValid()) {
            return false;
        }
        return switch (type) {
            case TotemHeader.ORF_TOKEN ->
                new OrfToken(MemorySegment.ofArray(new byte[OrfToken.LENGTH_MAX]))
                        .decode(new Frame().wrap(s, 0, length));
            case TotemHeader.JOIN -> new JoinMessage().decode(new Frame().wrap(s, 0, length));
            case TotemHeader.COMMIT_TOKEN -> new CommitToken().decode(new Frame().wrap(s, 0, length));
            // The other types have no variable-length part. Their handlers check the fixed length.
            default -> false;
        };
    }

    /** Returns the frame in the given byte order, at an unaligned offset. */
    private static Frame received(final byte[] frame, final boolean bigEndian) {
        final MemorySegment s = MemorySegment.ofArray(new byte[frame.length + 1]);
        s.asSlice(1).copyFrom(MemorySegment.ofArray(bigEndian ? CapturedFrames.swapped(frame) : frame));
        final Frame view = new Frame().wrap(s, 1, frame.length);
        assertEquals(bigEndian, view.isBigEndian());
        return view;
    }

    /** Asserts equality except for the target node id, which C corosync leaves unset. */
    private static void assertEncoded(final byte[] expected, final Frame encoded, final int length) {
        final MemorySegment actual = encoded.segment();
        MemorySegment.copy(MemorySegment.ofArray(expected), TARGET_NODE_ID, actual, TARGET_NODE_ID, Integer.BYTES);
        assertArrayEquals(expected, actual.asSlice(0, length).toArray(ValueLayout.JAVA_BYTE));
    }
}
