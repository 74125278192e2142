package org.gatun.bench.client;

import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;

/** The settings of the benchmarks that time a message from its send to its delivery to the sender. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.SampleTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
public abstract class OwnDeliveryBenchmark {
    /** The message length in bytes. */
    static final int LENGTH = 64;

    static final String GROUP = "gatun-bench";
}
