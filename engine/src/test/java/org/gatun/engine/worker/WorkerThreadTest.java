package org.gatun.engine.worker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class WorkerThreadTest {
    private final Semaphore woken = new Semaphore(0);
    private final WorkerThread background = new WorkerThread("test");

    @BeforeEach
    void setWake() {
        background.setWake(woken::release);
    }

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
