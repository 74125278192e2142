package org.gatun.bench.client;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import org.gatun.Gatun;
import org.gatun.Replica;
import org.gatun.StateMachine;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.TearDown;

/** Measures {@link Replica#submit} on a counter with one voter. */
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
        gatun = Gatun.builder().endpoint(running.endpoint()).pollByCaller().connect();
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

    private static final class Counter implements StateMachine {
        private long count;

        @Override
        public byte[] apply(final long index, final ByteBuffer command) {
            return ByteBuffer.allocate(Long.BYTES).putLong(++count).array();
        }

        @Override
        public void snapshot(final OutputStream out) throws IOException {
            new DataOutputStream(out).writeLong(count);
        }

        @Override
        public void restore(final InputStream in) throws IOException {
            count = new DataInputStream(in).readLong();
        }
    }
}
