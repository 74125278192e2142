package org.gatun.bench.client;

import org.gatun.Gatun;
import org.gatun.Replica;
import org.gatun.bench.replica.Counter;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.TearDown;

/** Measures {@link Replica#submit} on a counter in memory, with one voter. */
public class ReplicaBenchmark extends OwnDeliveryBenchmark {
    @Param
    public LocalEngine engine;

    private final byte[] command = new byte[LENGTH];
    private LocalEngine.Running running;
    private Gatun gatun;
    private Replica replica;

    @Setup
    public void start() throws Exception {
        running = engine.start();
        gatun = Gatun.builder().endpoint(running.endpoint()).connect();
        replica = gatun.replicate(GROUP, new Counter());
        replica.initialize();
    }

    @TearDown
    public void stop() throws Exception {
        replica.close();
        gatun.close();
        running.stop().close();
    }

    @Benchmark
    public byte[] submit() {
        return replica.submit(command);
    }
}
