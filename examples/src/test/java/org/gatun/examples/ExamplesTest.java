package org.gatun.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.OutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.gatun.Group;
import org.gatun.Member;
import org.gatun.ReplicaOptions;
import org.gatun.coordination.TypedReplica;
import org.gatun.examples.Stock.Add;
import org.gatun.examples.Stock.Command;
import org.gatun.examples.Stock.Result;
import org.gatun.examples.Stock.Sell;
import org.gatun.testkit.TestCluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the unmodified example programs on the test kit, and checks what they print. */
@Timeout(60)
class ExamplesTest {
    private static final ThreadLocal<Integer> NODE = new InheritableThreadLocal<>();

    @RegisterExtension
    final TestCluster cluster = new TestCluster(3).withStore("jobs", Duration.ofSeconds(2));

    private final PrintStream standardOutput = System.out;
    private final List<Line> lines = new CopyOnWriteArrayList<>();

    /** A line of output, with the node and the thread that printed it. */
    private record Line(int node, Thread thread, String text) {
        long number() {
            return Long.parseLong(text.substring(text.lastIndexOf(' ') + 1));
        }
    }

    private interface Main {
        void main(String[] arguments) throws Exception;
    }

    @BeforeEach
    void captureOutput() {
        System.setOut(new PrintStream(OutputStream.nullOutputStream()) {
            @Override
            public void println(final long number) {
                println(Long.toString(number));
            }

            @Override
            public void println(final Object value) {
                println(value.toString());
            }

            @Override
            public void println(final String text) {
                lines.add(new Line(NODE.get(), Thread.currentThread(), text));
                // A holder of the lock never releases it, so that only a fault can pass it on.
                while (text.startsWith("lock ") && !Thread.currentThread().isInterrupted()) {
                    LockSupport.park();
                }
            }
        });
    }

    @AfterEach
    void restoreOutput() {
        System.setOut(standardOutput);
    }

    private void start(final Main program, final int... nodes) {
        for (final int node : nodes) {
            cluster.run(node, () -> {
                NODE.set(node);
                program.main(new String[0]);
            });
        }
    }

    /** Waits for a line of output, counted from 0. */
    private Line line(final int index) {
        cluster.await(() -> lines.size() > index);
        return lines.get(index);
    }

    @Test
    void shouldPrintMessagesAndViewsOfChat() {
        final Group peer = cluster.connect(1).join("chat", (_, _) -> {});
        final Member one = peer.self();
        start(Chat::main, 2);
        cluster.await(() -> peer.view().members().size() == 2);
        final Member two = peer.view().members().getLast();
        assertEquals("now " + List.of(one, two) + ", left []", line(0).text());
        assertEquals(two + ": hello", line(1).text());
        cluster.partition(1);
        assertEquals("now " + List.of(two) + ", left " + List.of(one), line(2).text());
        cluster.heal();
        peer.send("back");
        assertEquals("now " + List.of(one, two) + ", left []", line(3).text());
        assertEquals(one + ": back", line(4).text());
    }

    @Test
    void shouldGiveALateSequencerTheNextNumber() {
        start(Sequencer::main, 1);
        line(1);
        start(Sequencer::main, 2);
        cluster.await(() -> lines.stream().anyMatch(line -> line.node() == 2));
        final Line late =
                lines.stream().filter(line -> line.node() == 2).findFirst().orElseThrow();
        assertTrue(late.number() > 2, lines::toString);
        cluster.await(() ->
                lines.stream().anyMatch(line -> line.node() == 1 && line.text().equals(late.text())));
    }

    @Test
    void shouldKeepCountThroughRollingRestart() {
        start(Counter::main, 1, 2, 3);
        cluster.await(() -> lines.stream().map(Line::node).distinct().count() == 3);
        for (final int node : List.of(1, 2, 3)) {
            cluster.restart(node);
            final int before = lines.size();
            start(Counter::main, node);
            cluster.await(() -> lines.stream().skip(before).anyMatch(line -> line.node() == node));
        }
        // A program may crash between an increment and its output, so numbers may be missing.
        final List<Long> numbers = lines.stream().map(Line::number).toList();
        assertEquals(numbers.stream().distinct().toList(), numbers);
    }

    @Test
    void shouldKeepCountWhenMajorityRestarts() {
        start(Counter::main, 1, 2, 3);
        assertCountContinues(
                () -> {
                    cluster.crash(1);
                    cluster.restart(2);
                    cluster.restart(1);
                },
                () -> start(Counter::main, 1, 2));
    }

    @Test
    void shouldKeepCountWhenAllRestart() {
        start(Counter::main, 1, 2, 3);
        assertCountContinues(
                () -> IntStream.rangeClosed(1, 3).forEach(cluster::restart), () -> start(Counter::main, 1, 2, 3));
    }

    private void assertCountContinues(final Runnable fault, final Runnable restart) {
        cluster.await(() -> lines.stream().map(Line::node).distinct().count() == 3);
        fault.run();
        final int before = lines.size();
        restart.run();
        cluster.await(() -> lines.stream().skip(before).anyMatch(line -> line.node() == 1));
        final List<Long> numbers = lines.stream().map(Line::number).toList();
        assertEquals(numbers.stream().distinct().toList(), numbers);
    }

    @Test
    void shouldKeepCountingWhileOneDiskHangs() {
        start(Counter::main, 1, 2, 3);
        cluster.await(() -> lines.stream().map(Line::node).distinct().count() == 3);
        cluster.hangDisk(3);
        final int before = lines.size();
        cluster.await(() ->
                lines.stream().skip(before).filter(line -> line.node() == 1).count() == 2);
        assertCountContinues(
                () -> IntStream.rangeClosed(1, 3).forEach(cluster::restart), () -> start(Counter::main, 1, 2, 3));
    }

    @Test
    void shouldSellEachItemOnceInMajorityAndCatchUpAfterPartition() {
        final List<TypedReplica<Command, Result>> stocks = IntStream.rangeClosed(1, 3)
                .mapToObj(node -> Stock.start(cluster.connect(node), ReplicaOptions.defaults()))
                .toList();
        stocks.forEach(stock -> stock.replica().initialize());
        cluster.partition(3);
        assertEquals(new Result(true, 2), stocks.get(0).submit(new Add("pear", 2)));
        assertEquals(new Result(true, 1), stocks.get(1).submit(new Sell("pear")));
        cluster.heal();
        assertEquals(new Result(true, 0), stocks.get(2).submit(new Sell("pear")));
        assertEquals(new Result(false, 0), stocks.get(0).submit(new Sell("pear")));
    }

    @Test
    void shouldSellApplesOnEveryNode() {
        start(Stock::main, 1, 2, 3);
        cluster.await(() -> lines.stream().map(Line::node).distinct().count() == 3);
        assertTrue(line(0).text().startsWith("Result[isAccepted=true, left="), lines::toString);
    }

    @Tag("full")
    @Test
    void shouldMoveJobWithHigherTokenWhenLeaderIsCutOffOrCrashes() {
        start(LeaderJob::main, 1, 2, 3);
        final Line first = line(0);
        cluster.partition(first.node());
        final Line second = nextLeader(first);
        cluster.await(() -> !first.thread().isAlive());
        cluster.heal();
        cluster.crash(second.node());
        nextLeader(second);
        assertEquals(3, lines.stream().map(Line::thread).distinct().count(), lines::toString);
    }

    private Line nextLeader(final Line leader) {
        cluster.await(() -> lines.getLast().number() > leader.number());
        assertNotEquals(leader.node(), lines.getLast().node());
        return lines.getLast();
    }

    @Test
    void shouldRunJob() {
        start(LeaderJob::main, 1, 2, 3);
        assertTrue(line(0).text().startsWith("leading with token "), lines::toString);
    }

    @Test
    void shouldPassLockOnWithHigherTokenWhenHolderCrashes() {
        start(Lock::main, 1, 2, 3);
        final Line holder = line(0);
        cluster.crash(holder.node());
        assertPassedOn(holder);
    }

    @Tag("full")
    @Test
    void shouldPassLockOnWithHigherTokenWhenHolderIsPartitioned() {
        start(Lock::main, 1, 2, 3);
        final Line holder = line(0);
        cluster.partition(holder.node());
        assertPassedOn(holder);
    }

    private void assertPassedOn(final Line holder) {
        final Line next = line(1);
        assertNotEquals(holder.node(), next.node());
        assertTrue(next.number() > holder.number(), lines::toString);
    }
}
