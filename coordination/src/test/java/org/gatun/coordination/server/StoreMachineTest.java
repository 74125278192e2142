package org.gatun.coordination.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.gatun.coordination.wire.Call;
import org.gatun.coordination.wire.KeyValue;
import org.gatun.coordination.wire.Reply;
import org.gatun.coordination.wire.Reply.Status;
import org.gatun.coordination.wire.Request;
import org.gatun.coordination.wire.Request.Op;
import org.gatun.coordination.wire.ReservedKeys;
import org.gatun.coordination.wire.Wire;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class StoreMachineTest {
    private static final String SESSION = ReservedKeys.sessionsOf(1) + "2.3.4";
    private static final String LOCK = "\0lock/l\0";
    private static final byte[] LARGE = new byte[1024 * 1024];

    private final StoreMachine machine = new StoreMachine();
    private final QueryScheduler.ClientQueue queue = new QueryScheduler.ClientQueue();
    private long index = 100;

    StoreMachineTest() {
        machine.onRecovery(index);
    }

    private Call callOf(final Request request) {
        return new Call(1, index, index, machine.position(), request);
    }

    private Reply apply(final Call call) {
        return Wire.decode(
                ByteBuffer.wrap(machine.apply(++index, ByteBuffer.wrap(Wire.encode(call, Call::write)))), Reply::read);
    }

    private Reply apply(final Op op, final String key, final long argument) {
        return apply(callOf(new Request(op, key, argument)));
    }

    private long put(final String key, final byte[] value) {
        return apply(callOf(new Request(Op.PUT, key, Request.ANY, "", value))).number();
    }

    private CompletableFuture<Reply> query(final Op op, final String key, final long argument, final String after) {
        final CompletableFuture<Reply> reply = new CompletableFuture<>();
        add(new Request(op, key, argument, after, Wire.EMPTY), reply, queue);
        machine.evaluateQueries();
        return reply;
    }

    private CompletableFuture<Reply> add(
            final Request request, final CompletableFuture<Reply> reply, final QueryScheduler.ClientQueue to) {
        machine.queries.add(machine.queries.create(callOf(request), reply, to));
        return reply;
    }

    private Reply evaluated(final CompletableFuture<Reply> reply) {
        for (int slices = 0; slices < 100_000 && !reply.isDone(); slices++) {
            machine.evaluateQueries();
        }
        return reply.resultNow();
    }

    private static Request enqueue(final String key) {
        return new Request(Op.ENQUEUE, key, 0, SESSION, Wire.EMPTY);
    }

    @Test
    void shouldNotRepeatAGrantFromBeforeARecovery() {
        apply(Op.OPEN, SESSION, 1000);
        final Call acquisition = callOf(enqueue(LOCK + "a"));
        assertEquals(apply(acquisition), apply(acquisition));
        machine.onRecovery(++index);
        assertEquals(Status.OTHER_STATE, apply(acquisition).status());
    }

    @Test
    void shouldKeepTheLongestLeaseAsABarrierThroughRecoveries() {
        apply(Op.OPEN, SESSION, 9000);
        machine.onRecovery(++index);
        machine.onRecovery(++index);
        final Lease barrier = machine.leases.get(ReservedKeys.BARRIER);
        assertEquals(9000, barrier.durationMs());
        apply(Op.OPEN, SESSION, 1000);
        assertEquals(
                ReservedKeys.BARRIER,
                apply(callOf(enqueue(LOCK + "a"))).entries().getFirst().key());
        final CompletableFuture<Reply> turn = query(Op.AWAIT, ReservedKeys.BARRIER, 0, LOCK + "a");
        apply(Op.EXPIRE, ReservedKeys.BARRIER, barrier.index() - 1);
        machine.evaluateQueries();
        assertFalse(turn.isDone());
        apply(Op.EXPIRE, ReservedKeys.BARRIER, barrier.index());
        assertEquals(Reply.of(index, List.of()), evaluated(turn));
    }

    @Test
    void shouldExpireOnlyASessionThatWasNotRenewedSince() {
        apply(Op.OPEN, SESSION, 2000);
        final long opened = index;
        assertEquals(2000, apply(Op.RENEW, SESSION, 1000).number(), "a lease never shrinks");
        final long renewed = index;
        apply(Op.EXPIRE, SESSION, opened);
        apply(Op.REVOKE, SESSION, 0);
        assertEquals(Status.SESSION_ENDED, apply(Op.RENEW, SESSION, 2000).status());
        assertEquals(Set.of(SESSION), machine.leases.keySet());
        apply(Op.EXPIRE, SESSION, renewed);
        assertEquals(Status.SESSION_ENDED, apply(Op.RENEW, SESSION, 2000).status());
        assertEquals(Map.of(), machine.leases);
    }

    @Test
    void shouldRemoveOnlyTheSessionsOfTheProcessThatHasExited() {
        final String similar = ReservedKeys.sessionsOf(Character.MAX_RADIX) + "2.3.4";
        apply(Op.OPEN, SESSION, 1000);
        apply(Op.OPEN, similar, 1000);
        apply(Op.EXIT, ReservedKeys.sessionsOf(1), 0);
        assertEquals(Set.of(similar), machine.leases.keySet());
    }

    @Test
    void shouldBoundLocksSeparatelyFromKeys() {
        apply(Op.OPEN, SESSION, 1000);
        final String name = "x".repeat(4000);
        while (apply(callOf(enqueue("\0lock/" + index + name + "\0a"))).status() != Status.FULL) {
            assertTrue(index < 3000);
        }
        assertTrue(put("a", LARGE) > 0);
        assertEquals(Status.OK, apply(Op.RENEW, SESSION, 1000).status());
        assertEquals(Status.OK, apply(Op.DELETE, SESSION, Request.ANY).status());
    }

    @Test
    void shouldBoundThePastButKeepIdleWatches() {
        final long start = put("a", LARGE);
        final CompletableFuture<Reply> idle = query(Op.WATCH, "idle/", start, "");
        for (int i = 0; i < 17; i++) {
            put("a", LARGE);
        }
        assertEquals(
                Status.REVISION_UNAVAILABLE,
                query(Op.LIST, "", start, "").resultNow().status());
        assertEquals(
                Status.REVISION_UNAVAILABLE,
                query(Op.WATCH, "", start, "").resultNow().status());
        assertEquals(1, query(Op.WATCH, "", index - 5, "").resultNow().entries().size());
        machine.evaluateQueries();
        assertFalse(idle.isDone());
        assertEquals(
                put("idle/1", Wire.EMPTY), evaluated(idle).entries().getFirst().revision());
    }

    @Test
    void shouldEvaluateOnlyTheWatchesThatAChangeMatches() {
        final List<String> prefixes = List.of("", "a", "a.", "a/", "a/0", "a/1", "a/10", "a/2", "b");
        prefixes.forEach(prefix -> query(Op.WATCH, prefix, index, ""));

        put("a/1", Wire.EMPTY);

        assertEquals(
                List.of("", "a", "a/", "a/1"),
                Stream.generate(machine.queries::poll)
                        .takeWhile(Objects::nonNull)
                        .map(query -> query.call.request().key())
                        .sorted()
                        .toList());
    }

    @Test
    void shouldStillWakeAWatchAfterManyOthersHaveComeAndGone() {
        query(Op.WATCH, "old/", index, "");
        for (int i = 0; i < 40_000; i++) {
            query(Op.WATCH, "new/" + i, index, "").cancel(false);
        }

        put("old/1", Wire.EMPTY);

        assertEquals("old/", machine.queries.poll().call.request().key());
    }

    @Test
    void shouldNotWakeAWatchOfAllKeysForAReservedKey() {
        query(Op.WATCH, "", index, "");

        apply(Op.OPEN, SESSION, 1000);

        assertNull(machine.queries.poll());
    }

    /** Each of these prefixes shares one more character with the keys, and none matches. A search in sorted order took minutes. */
    @Test
    @Timeout(30)
    void shouldMatchAChangeInATimeThatDoesNotDependOnTheWatches() {
        final int length = 4000;
        for (int i = 0; i < length; i++) {
            query(Op.WATCH, "a".repeat(i) + "0", index, "");
        }
        for (int i = 0; i < length; i++) {
            put("a".repeat(length) + i, Wire.EMPTY);
        }
        assertNull(machine.queries.poll());
    }

    @Test
    void shouldLetClientsTakeTurnsAndSkipOneThatDoesNotRead() {
        final Request get = new Request(Op.GET, "a", 0);
        final List<CompletableFuture<Reply>> many = Stream.generate(() -> add(get, new CompletableFuture<>(), queue))
                .limit(100)
                .toList();
        final CompletableFuture<Reply> other = add(get, new CompletableFuture<>(), new QueryScheduler.ClientQueue());
        assertEquals(many.getFirst(), machine.queries.poll().reply);
        assertEquals(other, machine.queries.poll().reply);

        machine.queries.pause(queue);
        assertNull(machine.queries.poll());
        many.get(1).cancel(false);
        machine.queries.resume(queue);
        assertEquals(many.get(2), machine.queries.poll().reply);
    }

    @Test
    void shouldEndATimeSliceWhileQueriesAreLeft() {
        for (int i = 0; i < 1000; i++) {
            put("k" + i, Wire.EMPTY);
        }
        final Request list = Request.page("", Request.ANY, "");
        final List<CompletableFuture<Reply>> pages = Stream.generate(() -> add(list, new CompletableFuture<>(), queue))
                .limit(2000)
                .toList();

        machine.evaluateQueries();

        assertTrue(pages.getFirst().isDone());
        assertFalse(pages.getLast().isDone());
    }

    @Test
    void shouldReportTheChangeOfAWatchBeforeALaterPing() {
        final CompletableFuture<Reply> watch = query(Op.WATCH, "a", index, "");
        add(Request.PING, new CompletableFuture<>(), queue);
        put("a", Wire.EMPTY);
        assertEquals(watch, machine.queries.poll().reply);
    }

    @Test
    void shouldFindTheChangesOfRareAndFrequentPrefixesInALongHistory() {
        final Random random = new Random(2);
        final TreeMap<Long, String> log = new TreeMap<>();
        for (int i = 0; i < 3000; i++) {
            final String key = (i % 100 == 0 ? "rare/" : "frequent/") + random.nextInt(20);
            log.put(put(key, Wire.EMPTY), key);
        }
        for (final String prefix : List.of("rare/", "rare/1", "frequent/7", "frequent/1", "quiet/")) {
            for (final long after : List.of(log.firstKey(), index - 1500, index - 100)) {
                assertEquals(
                        log.tailMap(after, false).entrySet().stream()
                                .filter(change -> change.getValue().startsWith(prefix))
                                .limit(1000)
                                .map(Map.Entry::getKey)
                                .toList(),
                        query(Op.CHANGES, prefix, after, "").resultNow().entries().stream()
                                .limit(1000)
                                .map(KeyValue::revision)
                                .toList());
            }
        }
    }

    @Test
    void shouldSpreadTheExitOfAClientWithManyKeysOverRevisions() {
        final List<String> sessions = List.of(SESSION + "0", SESSION + "1", SESSION + "2");
        for (final String session : sessions) {
            apply(Op.OPEN, session, 60_000);
            for (int i = 0; i < 6000; i++) {
                apply(callOf(new Request(Op.PUT, session.substring(1) + "/" + i, 0, session, Wire.EMPTY)));
            }
        }

        apply(Op.EXIT, ReservedKeys.sessionsOf(1), 0);

        assertEquals(Set.of(sessions.getLast()), machine.leases.keySet());
        assertEquals(0, machine.leases.get(sessions.getLast()).durationMs());
        assertEquals(
                Status.SESSION_ENDED, apply(Op.RENEW, sessions.getLast(), 1000).status());
    }

    @Test
    void shouldListEachPastRevisionAsItWas() {
        final Random random = new Random(1);
        final Map<String, Long> model = new TreeMap<>();
        final Map<Long, Map<String, Long>> past = new HashMap<>();
        for (int i = 0; i < 200; i++) {
            final String key = "abc".charAt(random.nextInt(3)) + "/" + random.nextInt(12);
            if (random.nextBoolean() && model.remove(key) != null) {
                apply(Op.DELETE, key, Request.ANY);
            } else {
                model.put(key, put(key, new byte[70_000]));
            }
            past.put(index, new TreeMap<>(model).subMap("b", "c"));
        }
        past.forEach((revision, expected) -> {
            final TreeMap<String, Long> listed = new TreeMap<>();
            Reply page;
            do {
                page = query(Op.LIST, "b/", revision, listed.isEmpty() ? "" : listed.lastKey())
                        .resultNow();
                assertTrue(page.entries().size() <= 4);
                page.entries().forEach(entry -> assertNull(listed.put(entry.key(), entry.revision())));
            } while (page.hasMore());
            assertEquals(expected, listed);
        });
    }
}
