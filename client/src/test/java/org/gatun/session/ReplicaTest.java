package org.gatun.session;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.gatun.Gatun;
import org.gatun.GatunException;
import org.gatun.GroupListener;
import org.gatun.Member;
import org.gatun.PartitionPolicy;
import org.gatun.Replica;
import org.gatun.StateMachine;
import org.gatun.View;
import org.gatun.ipc.api.CsError;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests replicas with their real threads on a {@link MemoryCluster}. */
@Timeout(value = 30, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ReplicaTest {
    private static final Duration WAIT_TIMEOUT = Duration.ofSeconds(10);

    private final MemoryCluster cluster = new MemoryCluster();
    private final List<MemoryCluster.Engine> engines =
            IntStream.rangeClosed(1, 3).mapToObj(cluster::engine).toList();
    private final List<Gatun> sessions = engines.stream()
            .map(engine -> Session.start(() -> engine, WAIT_TIMEOUT, false))
            .toList();

    @AfterEach
    void close() {
        sessions.forEach(Gatun::close);
    }

    /**
     * A state machine that concatenates its commands. The initial text is large, so that a snapshot has several chunks.
     */
    private static class TextMachine implements StateMachine {
        private final StringBuilder text = new StringBuilder("x".repeat(600_000));

        @Override
        public byte[] apply(final ByteBuffer command) {
            text.append(UTF_8.decode(command));
            return tail().getBytes(UTF_8);
        }

        @Override
        public byte[] snapshot() {
            return text.toString().getBytes(UTF_8);
        }

        @Override
        public void restore(final ByteBuffer snapshot) {
            text.setLength(0);
            text.append(UTF_8.decode(snapshot));
        }

        private String tail() {
            return text.substring(600_000);
        }
    }

    private Replica replicate(final int node, final StateMachine machine) {
        return sessions.get(node - 1).replicate("text", machine, PartitionPolicy.majority(3));
    }

    @Test
    void shouldKeepStateAcrossEngineRestarts() {
        final TextMachine text2 = new TextMachine();
        final TextMachine text3 = new TextMachine();
        final Replica one = replicate(1, new TextMachine());
        final Replica two = replicate(2, text2);
        final Replica first = replicate(3, new TextMachine());
        assertEquals("a", one.submit("a"));
        assertEquals("ab", two.submit("b"));
        first.close();
        final Replica three = replicate(3, text3);
        assertEquals("ab", three.read(text3::tail));
        engines.getFirst().stop();
        assertEquals("abc", three.submit("c"));
        assertEquals("abc", two.read(text2::tail));
        engines.getFirst().start();
        assertEquals("abcd", one.submit("d"));
        two.close();
        assertEquals("abcde", three.submit("e"));
        assertEquals(
                CsError.BAD_HANDLE,
                assertThrows(GatunException.class, () -> two.submit("f")).error());
    }

    @Test
    void shouldNeedAllVotersToStartAndMajorityToContinue() throws InterruptedException {
        final Replica one = replicate(1, new TextMachine());
        final Replica two = replicate(2, new TextMachine());
        final AtomicReference<String> result = new AtomicReference<>();
        final Thread thread = Thread.ofVirtual().start(() -> result.set(one.submit("a")));
        assertFalse(thread.join(Duration.ofMillis(100)));
        final Replica three = replicate(3, new TextMachine());
        assertTrue(thread.join(WAIT_TIMEOUT));
        assertEquals("a", result.get());
        three.close();
        assertEquals("ab", one.submit("b"));
        two.close();
        assertEquals(
                CsError.TIMEOUT,
                assertThrows(GatunException.class, () -> one.submit(new byte[] {'c'}, Duration.ofMillis(100)))
                        .error());
    }

    @Test
    void shouldTimeOutSubmitAndRead() {
        final Replica one = replicate(1, new TextMachine());
        final Duration timeout = Duration.ofMillis(10);
        assertEquals(
                CsError.TIMEOUT,
                assertThrows(GatunException.class, () -> one.submit(new byte[] {'a'}, timeout))
                        .error());
        assertEquals(
                CsError.TIMEOUT,
                assertThrows(GatunException.class, () -> one.read(() -> "", timeout))
                        .error());
        replicate(2, new TextMachine());
        replicate(3, new TextMachine());
        assertEquals("b", one.submit("b"), "a command abandoned before it was sent has no effect");
    }

    @Test
    void shouldNotApplyCommandAbandonedWhileEngineWasDown() throws InterruptedException {
        final Replica one = sessions.getFirst().replicate("alone", new TextMachine(), PartitionPolicy.majority(1));
        assertEquals("a", one.submit("a"));
        final CountDownLatch disconnected = new CountDownLatch(1);
        sessions.getFirst().join("users", new GroupListener() {
            @Override
            public void onMessage(final Member from, final ByteBuffer message) {}

            @Override
            public void onDisconnect() {
                disconnected.countDown();
            }
        });
        engines.getFirst().stop();
        disconnected.await();
        final Duration timeout = Duration.ofMillis(1);
        assertEquals(
                CsError.TIMEOUT,
                assertThrows(GatunException.class, () -> one.submit(new byte[] {'b'}, timeout))
                        .error());
        final CompletableFuture<String> awaited = one.submitAsync("c");
        engines.getFirst().start();
        assertEquals("ac", awaited.join());
    }

    /** Long commands are sent by the same thread that detects a lack of progress. */
    @Tag("slow")
    @Test
    void shouldMakeProgressWithHungReplicaUnderLargeCommands() throws InterruptedException {
        final CountDownLatch hang = new CountDownLatch(1);
        replicate(1, new TextMachine() {
            @Override
            public byte[] apply(final ByteBuffer command) {
                try {
                    hang.await();
                } catch (final InterruptedException e) {
                    throw new IllegalStateException(e);
                }
                return super.apply(command);
            }
        });
        // Otherwise the text would grow to megabytes, and every command would copy it.
        final class DiscardingMachine extends TextMachine {
            @Override
            public byte[] apply(final ByteBuffer command) {
                return new byte[0];
            }
        }
        final List<Replica> others =
                List.of(replicate(2, new DiscardingMachine()), replicate(3, new DiscardingMachine()));
        others.getFirst().submit("a");
        final byte[] command = new byte[20_000];
        final CompletableFuture<byte[]> first = others.getFirst().submitAsync(command);
        while (!first.isDone()) {
            others.forEach(replica -> replica.submitAsync(command));
            Thread.sleep(50);
        }
        hang.countDown();
    }

    @Test
    void shouldExcludeReplicaWhoseStateMachineThrew() throws InterruptedException {
        final Replica one = replicate(1, new TextMachine());
        final Replica two = replicate(2, new TextMachine());
        final Gatun polled = Session.start(() -> cluster.engine(4), WAIT_TIMEOUT, true);
        final Replica broken = polled.replicate(
                "text",
                new TextMachine() {
                    @Override
                    public byte[] apply(final ByteBuffer command) {
                        throw new IllegalStateException("broken");
                    }
                },
                PartitionPolicy.majority(3));
        final AtomicBoolean isOver = new AtomicBoolean();
        final AtomicInteger failures = new AtomicInteger();
        final Thread poller = Thread.ofVirtual().start(() -> {
            while (!isOver.get()) {
                try {
                    polled.poll(Duration.ofMillis(10));
                } catch (final IllegalStateException e) {
                    failures.incrementAndGet();
                }
            }
        });
        assertEquals("a", one.submit("a"));
        two.close();
        assertEquals(
                CsError.TIMEOUT,
                assertThrows(GatunException.class, () -> one.submit(new byte[] {'b'}, Duration.ofMillis(200)))
                        .error());
        assertEquals(
                CsError.FAILED_OPERATION,
                assertThrows(GatunException.class, () -> broken.submit("c")).error());
        isOver.set(true);
        assertTrue(poller.join(WAIT_TIMEOUT));
        polled.close();
        assertEquals(1, failures.get());
    }

    @Test
    void shouldReportFailuresToPollingThread() {
        final Gatun polled = Session.start(() -> cluster.engine(4), WAIT_TIMEOUT, true);
        final Replica broken = polled.replicate(
                "alone",
                new TextMachine() {
                    @Override
                    public byte[] apply(final ByteBuffer command) {
                        throw new IllegalStateException("broken");
                    }
                },
                PartitionPolicy.majority(1));
        assertEquals(
                CsError.FAILED_OPERATION,
                assertThrows(GatunException.class, () -> broken.submit("a")).error());
        final Replica replica = polled.replicate("other", new TextMachine(), PartitionPolicy.majority(1));
        polled.join("users", (from, message) -> {
                    throw new IllegalArgumentException("failure in an unrelated listener");
                })
                .send("");
        assertThrows(IllegalArgumentException.class, () -> replica.submit("a"));
        assertEquals("ab", replica.submit("b"));
        polled.close();
    }

    @Test
    void shouldContinueAfterOversizedCommand() {
        final Replica one = sessions.getFirst().replicate("alone", new TextMachine(), PartitionPolicy.majority(1));
        assertEquals("a", one.submit("a"));
        cluster.failWith(CsError.TOO_BIG);
        final CompletableFuture<String> tooLong = one.submitAsync("b");
        assertEquals(
                CsError.TOO_BIG,
                assertInstanceOf(
                                GatunException.class,
                                assertThrows(CompletionException.class, tooLong::join)
                                        .getCause())
                        .error());
        cluster.accept();
        assertEquals("ac", one.submit("c"));
    }

    @Test
    void shouldAcceptCommandsFromListeners() {
        final Replica one = replicate(1, new TextMachine());
        final TextMachine text2 = new TextMachine();
        final Replica two = replicate(2, text2);
        replicate(3, new TextMachine());
        final CompletableFuture<String> result = new CompletableFuture<>();
        sessions.get(0).join("users", new GroupListener() {
            @Override
            public void onMessage(final Member from, final ByteBuffer message) {}

            @Override
            public void onView(final View view) {
                view.left()
                        .forEach(member ->
                                one.submitAsync("left " + member.nodeId()).thenAccept(result::complete));
            }
        });
        sessions.get(2).join("users", (from, message) -> {});
        // Wait for the initial state, which needs all three replicas.
        assertEquals("", one.submit(""));
        assertEquals("", two.read(text2::tail));
        engines.get(2).stop();
        assertEquals("left 3", result.join());
        assertEquals("left 3", two.read(text2::tail));
        one.close();
        assertThrows(CompletionException.class, () -> one.submitAsync("a").join());
    }

    @Test
    void shouldCompleteCommandsWhenCallerPolls() {
        final Gatun polled = Session.start(() -> cluster.engine(4), WAIT_TIMEOUT, true);
        final TextMachine text = new TextMachine();
        final Replica replica = polled.replicate("alone", text, PartitionPolicy.majority(1));
        final CompletableFuture<String> result = replica.submitAsync("a");
        while (!result.isDone()) {
            polled.poll(WAIT_TIMEOUT);
        }
        assertEquals("a", result.join());
        assertEquals("ab", replica.submit("b"));
        assertEquals("ab", replica.read(text::tail));
        polled.close();
    }

    @Test
    void shouldMakeProgressWhenFirstMemberIsNotReplica() {
        final Replica two = sessions.get(1).replicate("text", new TextMachine(), PartitionPolicy.majority(2));
        sessions.get(2).replicate("text", new TextMachine(), PartitionPolicy.majority(2));
        assertEquals("a", two.submit("a"));
        sessions.getFirst().join("replica.text", (from, message) -> {}).send("");
        assertEquals("ab", two.submit("b"));
    }

    @Test
    void shouldAbortSubmitOnInterrupt() throws InterruptedException {
        final Replica one = replicate(1, new TextMachine());
        final AtomicReference<CsError> error = new AtomicReference<>();
        final Thread thread = Thread.ofVirtual()
                .start(() -> error.set(assertThrows(GatunException.class, () -> one.submit("a"))
                        .error()));
        thread.interrupt();
        assertTrue(thread.join(WAIT_TIMEOUT));
        assertEquals(CsError.INTERRUPT, error.get());
        replicate(2, new TextMachine());
        replicate(3, new TextMachine());
        assertEquals("b", one.submit("b"), "a command abandoned before it was sent has no effect");
    }
}
