package org.gatun.engine.runtime.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.lmax.disruptor.Sequence;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class DoorbellTest {
    private static final long DURATION_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final int CASES = 64;

    /**
     * One race between an agent and a producer: the published sequence, and whether the agent found it empty or was
     * woken.
     */
    private static final class Case {
        private final Sequence published = new Sequence();
        private final Doorbell doorbell = new Doorbell(() -> isWoken = true);
        private boolean isEmpty;
        private boolean isWoken;

        void publish() {
            published.set(0);
            doorbell.ring();
        }

        void goToSleep() {
            doorbell.arm();
            isEmpty = published.get() < 0;
        }
    }

    /** The threads walk the same cases from opposite ends, so they hit one of them within nanoseconds of each other. */
    @Test
    void shouldNeverLoseWakeUp() throws InterruptedException {
        final AtomicReference<Case[]> offered = new AtomicReference<>();
        final AtomicReference<Case[]> done = new AtomicReference<>();
        final Thread producer = Thread.ofPlatform().daemon().start(() -> {
            Case[] cases = await(offered, null);
            while (cases.length > 0) {
                for (int i = cases.length - 1; i >= 0; i--) {
                    cases[i].publish();
                }
                done.set(cases);
                cases = await(offered, cases);
            }
        });
        final long end = System.nanoTime() + DURATION_NS;
        long tried = 0;
        long lost = 0;
        while (System.nanoTime() - end < 0) {
            final Case[] cases = Stream.generate(Case::new).limit(CASES).toArray(Case[]::new);
            final Case[] before = done.get();
            offered.set(cases);
            for (final Case one : cases) {
                one.goToSleep();
            }
            await(done, before);
            tried += cases.length;
            lost += Stream.of(cases).filter(one -> one.isEmpty && !one.isWoken).count();
        }
        offered.set(new Case[0]);
        producer.join();
        assertEquals(0, lost, "of " + tried);
    }

    /** Spins until the reference changes. It never sleeps, because both threads must run concurrently. */
    private static Case[] await(final AtomicReference<Case[]> reference, final Case[] old) {
        while (reference.get() == old) {
            Thread.onSpinWait();
        }
        return reference.get();
    }
}
