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
import org.openjdk.jcstress.infra.results.II_Result;
import org.openjdk.jcstress.infra.results.LL_Result;
import org.openjdk.jcstress.infra.results.ZZ_Result;

/** jcstress tests of {@link SharedMemoryQueue}. The queues are reused, so their positions rewind and wrap around. */
public final class SharedMemoryQueueStress {
    private SharedMemoryQueueStress() {}

    /** The consumer polls an empty queue while the producer writes. */
    @JCStressTest
    @Outcome(id = "(empty|intact), intact", expect = ACCEPTABLE, desc = "The message arrives now or later.")
    @Outcome(expect = FORBIDDEN, desc = "The message is lost, or visible before it is complete.")
    @State
    public static class Publication {
        private static final Pool<SequencedQueue> POOL = new Pool<>(QueueFixture::mapped);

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

    /** The producer writes to a full queue while the consumer reads. */
    @JCStressTest
    @Outcome(id = "(full|sent), intact", expect = ACCEPTABLE, desc = "Space is reused only after it is freed.")
    @Outcome(expect = FORBIDDEN, desc = "An unread message is overwritten.")
    @State
    public static class Reuse {
        private static final Pool<SequencedQueue> POOL = new Pool<>(QueueFixture::mapped);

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

    /** The consumer requests a wake-up and checks the queue, while the producer writes and checks for a request. */
    @JCStressTest
    @Outcome(
            id = {"true, .*", "false, true"},
            expect = ACCEPTABLE,
            desc = "The consumer stays awake or is woken.")
    @Outcome(expect = FORBIDDEN, desc = "Lost wake-up.")
    @State
    public static class WakeUp {
        private static final Pool<QueueFixture> POOL = new Pool<>(QueueFixture::mapped);

        private final QueueFixture queue = POOL.acquire();

        public WakeUp() {
            queue.writer.takeWakeUpRequest();
        }

        @Actor
        public void producer(final ZZ_Result result) {
            queue.produce();
            result.r2 = queue.writer.takeWakeUpRequest();
        }

        @Actor
        public void consumer(final ZZ_Result result) {
            queue.reader.requestWakeUp();
            result.r1 = queue.reader.available() != 0;
        }

        @Arbiter
        public void release() {
            queue.drain();
            POOL.release(queue);
        }
    }

    /** The consumer renews a request that the producer may be taking. It must count exactly the wake-ups that are sent. */
    @JCStressTest
    @Outcome(id = "1, 1", expect = ACCEPTABLE, desc = "One wake-up is sent and counted.")
    @Outcome(expect = FORBIDDEN, desc = "A byte would stay in the socket, or a later one would be drained too soon.")
    @State
    public static class WakeUpCount {
        private static final Pool<QueueFixture> POOL = new Pool<>(QueueFixture::mapped);

        private final QueueFixture queue = POOL.acquire();

        @Actor
        public void producer(final II_Result result) {
            result.r1 = queue.writer.takeWakeUpRequest() ? 1 : 0;
        }

        @Actor
        public void consumer(final II_Result result) {
            result.r2 = queue.reader.requestWakeUp() ? 1 : 0;
        }

        @Arbiter
        public void count(final II_Result result) {
            result.r2 += queue.reader.requestWakeUp() ? 1 : 0;
            POOL.release(queue);
        }
    }

    /** Like {@link Publication}, for {@link SharedMemoryQueue#inProcess}. */
    @JCStressTest
    @Outcome(id = "(empty|intact), intact", expect = ACCEPTABLE, desc = "The message arrives now or later.")
    @Outcome(expect = FORBIDDEN, desc = "The message is lost, or visible before it is complete.")
    @State
    public static class InProcessPublication {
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
    public static class InProcessRewind {
        private static final Pool<SequencedQueue> POOL = new Pool<>(QueueFixture::inProcess);

        private final SequencedQueue queue = POOL.acquire();

        public InProcessRewind() {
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

    /** Like {@link Reuse}, for {@link SharedMemoryQueue#inProcess}. */
    @JCStressTest
    @Outcome(id = "(full|sent), intact", expect = ACCEPTABLE, desc = "Space is reused only after it is freed.")
    @Outcome(expect = FORBIDDEN, desc = "An unread message is overwritten.")
    @State
    public static class InProcessReuse {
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
