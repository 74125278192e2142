package org.gatun.bench.client;

import java.util.concurrent.Semaphore;
import org.jgroups.JChannel;
import org.jgroups.Message;
import org.jgroups.Receiver;
import org.jgroups.protocols.SEQUENCER;
import org.jgroups.protocols.SHARED_LOOPBACK;
import org.jgroups.protocols.SHARED_LOOPBACK_PING;
import org.jgroups.protocols.UNICAST3;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.protocols.pbcast.NAKACK2;
import org.jgroups.protocols.pbcast.STABLE;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.TearDown;

/** Measures a JGroups channel with total order, whose only member is in the benchmark's process. */
public class JGroupsBenchmark extends OwnDeliveryBenchmark {
    private final byte[] message = new byte[LENGTH];
    private final Semaphore deliveries = new Semaphore(0);
    private JChannel channel;

    @Setup
    public void start() throws Exception {
        channel = new JChannel(
                new SHARED_LOOPBACK(),
                new SHARED_LOOPBACK_PING(),
                new NAKACK2(),
                new UNICAST3(),
                new STABLE(),
                new GMS().setJoinTimeout(100).printLocalAddress(false),
                new SEQUENCER());
        channel.setReceiver(new Receiver() {
            @Override
            public void receive(final Message received) {
                deliveries.release();
            }
        });
        channel.connect(GROUP);
    }

    @TearDown
    public void stop() {
        channel.close();
    }

    @Benchmark
    public void blocking() throws Exception {
        channel.send(null, message);
        deliveries.acquire();
    }
}
