package org.gatun.examples;

import java.util.concurrent.ExecutionException;
import org.gatun.Gatun;
import org.gatun.coordination.Store;

/**
 * A job that runs on one node of the cluster. Start it on every node. If the leader crashes, another takes over. If it
 * is cut off, its job is interrupted, and it campaigns again. It needs the servers of the store {@code jobs}.
 */
public final class LeaderJob {
    private LeaderJob() {}

    public static void main(final String[] arguments) throws InterruptedException, ExecutionException {
        try (Gatun gatun = Gatun.connect();
                Store store = Store.open(gatun, "jobs")) {
            store.election("report").run(grant -> {
                while (true) { // interrupted if leadership may be lost
                    System.out.println("leading with token " + grant.fencingToken());
                    Thread.sleep(1000);
                }
            });
        }
    }
}
