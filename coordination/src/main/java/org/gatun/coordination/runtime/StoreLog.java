package org.gatun.coordination.runtime;

import java.lang.System.Logger.Level;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** The log of the clients and servers. Thread-safe. */
public final class StoreLog {
    /** Blocks if its appender does. It is named after the public class. */
    public static final System.Logger LOGGER = System.getLogger("org.gatun.coordination.Store");

    private static final int MAX_WAITING_LINES = 1024;
    private static final Executor WRITER = new ThreadPoolExecutor(
            0,
            1,
            1,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(MAX_WAITING_LINES),
            Thread.ofPlatform().name("gatun-store-log").daemon().factory(),
            new ThreadPoolExecutor.DiscardPolicy());

    private StoreLog() {}

    /** Logs on another thread, because an appender may block. */
    public static void log(final Level level, final String store, final String message) {
        WRITER.execute(() -> LOGGER.log(level, "store " + store + ": " + message));
    }
}
