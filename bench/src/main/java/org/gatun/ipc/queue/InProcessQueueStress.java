package org.gatun.ipc.queue;

import static org.openjdk.jcstress.annotations.Expect.ACCEPTABLE;
import static org.openjdk.jcstress.annotations.Expect.FORBIDDEN;

import org.gatun.bench.stress.Pool;
import org.gatun.bench.stress.SequencedQueue;
import org.openjdk.jcstress.annotations.Actor;
import org.openjdk.jcstress.annotations.Arbiter;
import org.openjdk.jcstress.annotations.JCStressTest;
import org.openjdk.jcstress.annotations.Outcome;
import org.openjdk.jcstress.annotations.State;
import org.openjdk.jcstress.infra.results.LL_Result;

/** jcstress tests of {@link SharedMemoryQueue#inProcess}. The queues are reused, so they rewind and wrap around. */
public final class InProcessQueueStress {
    private InProcessQueueStress() {}

    /** The consumer polls an empty queue while the producer writes. */
    @JCStressTest
    @Outcome(id = "(empty|intact), intact", expect = ACCEPTABLE, desc = "The message arrives now or later.")
    @Outcome(expect = FORBIDDEN, desc = "The message is lost, or visible before it is complete.")
    @State
    public static class Publication {
        private static final Pool<SequencedQueue> POOL = new Pool<>(QueueFixture::inProcess);

        private final SequencedQueue queue = POOL.acquire();

        @Actor
        public void producer() {
            queue.produce();
        }

        @Actor
        public void consumer(final LL_Result result) {
            result.r1 = queue.consume();
        }

        @Arbiter
        public void drain(final LL_Result result) {
            result.r2 = queue.drain();
            POOL.release(queue);
        }
    }

    /** The producer writes while the consumer reads the last message, after which the producer may rewind. */
    @JCStressTest
    @Outcome(id = "intact, intact", expect = ACCEPTABLE, desc = "Both messages arrive.")
    @Outcome(expect = FORBIDDEN, desc = "The consumer's position is lost or stale.")
    @State
    public static class Rewind {
        private static final Pool<SequencedQueue> POOL = new Pool<>(QueueFixture::inProcess);

        private final SequencedQueue queue = POOL.acquire();

        public Rewind() {
            queue.produce();
        }

        @Actor
        public void producer() {
            queue.produce();
        }

        @Actor
        public void consumer(final LL_Result result) {
            result.r1 = queue.consume();
        }

        @Arbiter
        public void drain(final LL_Result result) {
            result.r2 = queue.drain();
            POOL.release(queue);
        }
    }

    /** The producer writes to a full queue while the consumer reads. */
    @JCStressTest
    @Outcome(id = "(full|sent), intact", expect = ACCEPTABLE, desc = "Space is reused only after it is freed.")
    @Outcome(expect = FORBIDDEN, desc = "An unread message is overwritten.")
    @State
    public static class Reuse {
        private static final Pool<SequencedQueue> POOL = new Pool<>(QueueFixture::inProcess);

        private final SequencedQueue queue = POOL.acquire().fill();

        @Actor
        public void producer(final LL_Result result) {
            result.r1 = queue.produce();
        }

        @Actor
        public void consumer(final LL_Result result) {
            result.r2 = queue.consume();
        }

        @Arbiter
        public void release() {
            POOL.release(queue);
        }
    }
}
