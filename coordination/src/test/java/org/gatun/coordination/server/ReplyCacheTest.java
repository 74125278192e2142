package org.gatun.coordination.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.nio.ByteBuffer;
import java.util.List;
import org.gatun.coordination.wire.Call;
import org.gatun.coordination.wire.Position;
import org.gatun.coordination.wire.Reply;
import org.gatun.coordination.wire.Reply.Status;
import org.gatun.coordination.wire.Request;
import org.gatun.coordination.wire.Request.Op;
import org.gatun.coordination.wire.Wire;
import org.junit.jupiter.api.Test;

class ReplyCacheTest {
    private static final int CLIENTS = 250;
    private static final int BURST = 1000;

    private static Call call(final long client, final long number) {
        return new Call(client, number, 1, Position.UNKNOWN, new Request(Op.DELETE, "a", Request.ANY));
    }

    private static void fill(final ReplyCache cache, final int firstClient, final int lastClient) {
        for (int client = firstClient; client <= lastClient; client++) {
            for (int number = 1; number <= BURST; number++) {
                final Reply reply = Reply.of(number, List.of());
                cache.apply(1, call(client, number), () -> reply);
            }
        }
    }

    @Test
    void shouldBoundTheRepliesOfExitedProcessesAndStillApplyNoWriteTwice() {
        final ReplyCache first = new ReplyCache();
        fill(first, 1, CLIENTS / 3);
        final ReplyCache restored =
                Wire.decode(ByteBuffer.wrap(Wire.encode(first, ReplyCache::write)), ReplyCache::read);
        fill(first, CLIENTS / 3 + 1, CLIENTS);
        fill(restored, CLIENTS / 3 + 1, CLIENTS);
        final byte[] snapshot = Wire.encode(first, ReplyCache::write);
        assertEquals(ByteBuffer.wrap(snapshot), ByteBuffer.wrap(Wire.encode(restored, ReplyCache::write)));
        assertTrue(snapshot.length < 2_500_000, () -> "length=" + snapshot.length);
        assertEquals(
                Status.FAILED,
                first.apply(1, call(1, 1), () -> fail("applied twice")).status());
        assertEquals(
                BURST,
                first.apply(1, call(1, BURST), () -> fail("applied twice")).number());
        assertEquals(
                1, first.apply(1, call(CLIENTS, 1), () -> fail("applied twice")).number());
    }

    @Test
    void shouldRefuseALateCopyFromAForgottenClientButNotItsNextWrite() {
        final ReplyCache full = new ReplyCache();
        final Reply applied = Reply.of(1, List.of());
        final long last = 10_001;
        for (long client = 1; client <= last; client++) {
            assertEquals(applied, full.apply(client, call(client, 1), () -> applied));
        }
        final ReplyCache cache = Wire.decode(ByteBuffer.wrap(Wire.encode(full, ReplyCache::write)), ReplyCache::read);
        assertEquals(applied, cache.apply(last + 1, call(2, 1), () -> fail("applied twice")));
        assertEquals(
                Status.FAILED,
                cache.apply(last + 2, call(1, 1), () -> fail("applied twice")).status());
        assertEquals(
                applied, cache.apply(last + 3, new Call(1, 2, 2, new Position(1, last), Request.PING), () -> applied));
        assertEquals(
                Status.FAILED,
                cache.apply(last + 4, call(1, 1), () -> fail("applied twice")).status());
    }
}
