package org.gatun.examples;

import org.gatun.Gatun;
import org.gatun.coordination.DistributedLock;
import org.gatun.coordination.LockGrant;
import org.gatun.coordination.Store;

/**
 * A distributed lock with fencing tokens. Each running process repeatedly acquires it and holds it for one second. If
 * the holder crashes or is cut off, the lock passes to the process that has waited longest. It needs the servers of the
 * store {@code jobs}.
 */
public final class Lock {
    private Lock() {}

    public static void main(final String[] arguments) throws InterruptedException {
        try (Gatun gatun = Gatun.connect();
                Store store = Store.open(gatun, "jobs")) {
            final DistributedLock lock = store.lock("printer");
            while (true) {
                try (LockGrant grant = lock.acquire()) {
                    // A real resource must reject a token below the highest that it has seen.
                    System.out.println("lock " + grant.fencingToken());
                    Thread.sleep(1000);
                }
            }
        }
    }
}
