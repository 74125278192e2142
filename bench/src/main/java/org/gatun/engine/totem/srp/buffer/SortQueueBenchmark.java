package org.gatun.engine.totem.srp.buffer;

import java.lang.foreign.Arena;
import org.gatun.bench.micro.Microbenchmark;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Setup;

/**
 * Benchmarks inserting, reading and releasing a message in the sort queue against a plain array with the same indexing.
 */
public class SortQueueBenchmark extends Microbenchmark {
    private static final int RELEASE_LAG = 64;

    private FramePool store;
    private SortQueue queue;
    private int seq;
    private int[] array;

    @Setup
    public void setUp() {
        store = new FramePool(Arena.ofAuto());
        queue = new SortQueue(store, 0);
        array = new int[SortQueue.SIZE];
        for (seq = 0; seq < RELEASE_LAG; seq++) {
            queue.put(seq, store.allocate(1000));
        }
    }

    @Benchmark
    public int putGetRelease() {
        queue.put(seq, store.allocate(1000));
        final int handle = queue.get(seq);
        queue.release(seq - RELEASE_LAG);
        seq++;
        return handle;
    }

    @Benchmark
    public int baseline() {
        array[seq & SortQueue.SIZE - 1] = seq;
        final int handle = array[seq & SortQueue.SIZE - 1];
        array[seq - RELEASE_LAG & SortQueue.SIZE - 1] = FramePool.NONE;
        seq++;
        return handle;
    }
}
