package org.gatun.engine.runtime.daemon;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The script that waits for an engine which it has started in the background. It reads its exit status from standard output, until that
 * is closed. Thread-safe.
 */
final class Launcher {
    /** An engine that waits for its address or for a quorum device runs, although it serves no client yet. */
    private static final int SERVICE_TIMEOUT_S = 10;

    private final CompletableFuture<Void> service = new CompletableFuture<>();
    private boolean isWaiting;

    Launcher(final DaemonOptions options) {
        isWaiting = !options.foreground();
    }

    /** Lets the script return as soon as the engine serves clients. */
    synchronized void onStarted() {
        if (isWaiting) {
            Thread.ofPlatform().name("launcher").daemon().start(() -> {
                service.completeOnTimeout(null, SERVICE_TIMEOUT_S, TimeUnit.SECONDS)
                        .join();
                release(0, "");
            });
        }
    }

    /** Reports that the engine serves clients. Does not block. */
    void onService() {
        service.complete(null);
    }

    /** Ends the script's wait, unless that has been done. The error is printed if the status is not 0. */
    synchronized void release(final int status, final String error) {
        if (isWaiting) {
            isWaiting = false;
            if (status != 0) {
                System.err.println(error);
            }
            System.out.println("status=" + status);
            // The JDK replaces a standard descriptor by /dev/null.
            System.err.close();
            System.out.close();
        }
    }
}
