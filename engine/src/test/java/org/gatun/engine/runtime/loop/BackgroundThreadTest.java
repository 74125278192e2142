package org.gatun.engine.runtime.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.gatun.natives.linux.ProcessSyscalls;
import org.junit.jupiter.api.Test;

class BackgroundThreadTest {
    private final Semaphore woken = new Semaphore(0);
    private final BackgroundThread background = new BackgroundThread("test", woken::release);

    @Test
    void shouldRunCompletionOnAgentThread() {
        final List<Thread> ranOn = new ArrayList<>();

        background.execute(() -> {
            final Thread worker = Thread.currentThread();
            return () -> ranOn.addAll(List.of(worker, Thread.currentThread()));
        });
        woken.acquireUninterruptibly();

        assertEquals(List.of(), ranOn);
        assertEquals(0, background.nextDeadlineNs(0));
        assertEquals(1, background.doWork(0));
        assertNotSame(Thread.currentThread(), ranOn.getFirst());
        assertEquals(Thread.currentThread(), ranOn.getLast());
        assertEquals(0, background.doWork(0));
    }

    /** With the priority inherited from the engine thread, the two would compete for time slices. */
    @Test
    void shouldRunAtLowerPriorityThanEngine() throws InterruptedException {
        final List<String> priorities = new ArrayList<>();
        final int[] result = new int[1];
        final Thread engine = Thread.ofPlatform().start(() -> {
            result[0] = ProcessSyscalls.schedSetscheduler(0, ProcessSyscalls.SCHED_RR, 2);
            background.execute(() -> {
                priorities.add(realTimePriority());
                return () -> {};
            });
        });
        engine.join();
        woken.acquireUninterruptibly();

        assumeTrue(result[0] == 0, "needs root, and real-time priority");
        assertEquals(List.of("1"), priorities);
    }

    private static String realTimePriority() {
        try {
            final String stat = Files.readString(Path.of("/proc/thread-self/stat"));
            return stat.substring(stat.lastIndexOf(')') + 2).split(" ")[37];
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void shouldContinueAfterTaskFails() {
        final List<String> results = new ArrayList<>();

        background.execute(
                () -> {
                    throw new IllegalStateException("on purpose");
                },
                () -> results.add("failed"));
        background.execute(() -> () -> results.add("next"));
        woken.acquireUninterruptibly(2);
        background.doWork(0);
        background.doWork(0);

        assertEquals(List.of("failed", "next"), results);
    }
}
