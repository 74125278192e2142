package org.gatun.examples;

import org.gatun.Gatun;
import org.gatun.coordination.DistributedCounter;
import org.gatun.coordination.Store;

/**
 * A replicated counter. Each running process increments it once per second. The servers of the store {@code jobs}
 * keep the count, so it survives a restart of all processes.
 */
public final class Counter {
    private Counter() {}

    public static void main(final String[] arguments) throws InterruptedException {
        try (Gatun gatun = Gatun.connect();
                Store store = Store.open(gatun, "jobs")) {
            final DistributedCounter counter = store.counter("count");
            while (true) {
                System.out.println(counter.incrementAndGet());
                Thread.sleep(1000);
            }
        }
    }
}
