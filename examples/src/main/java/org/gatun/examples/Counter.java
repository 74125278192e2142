package org.gatun.examples;

import java.nio.file.Path;
import org.gatun.Gatun;
import org.gatun.ReplicaOptions;
import org.gatun.coordination.DistributedCounter;
import org.gatun.coordination.Store;

/**
 * A replicated counter. Each running process increments it once per second. Counting starts once every node runs this
 * program. With a directory as the argument, the count survives a restart of all processes.
 */
public final class Counter {
    private Counter() {}

    public static void main(final String[] arguments) throws InterruptedException {
        final ReplicaOptions options = arguments.length == 0
                ? ReplicaOptions.defaults()
                : ReplicaOptions.defaults().withDirectory(Path.of(arguments[0]));
        try (Gatun gatun = Gatun.connect();
                Store store = Store.open(gatun, "counter", options)) {
            final DistributedCounter counter = store.counter("count");
            while (true) {
                System.out.println(counter.incrementAndGet());
                Thread.sleep(1000);
            }
        }
    }
}
