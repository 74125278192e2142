package org.gatun.test.compatibility;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.gatun.Gatun;
import org.gatun.coordination.Entry;
import org.gatun.coordination.LockGrant;
import org.gatun.coordination.Store;
import org.gatun.coordination.StoreServer;

/**
 * Serves a store, and writes to it without a pause. It also runs on the frozen libraries, so it must use only their API.
 * The argument is the server's directory. Commands and reports are lines:
 * <pre>
 *  library URL           at the start: where the class of a store, a replica or a connection comes from
 *  put KEY@REVISION      a new key is acknowledged
 *  added SUM             an increment is acknowledged
 *  granted TURN TOKEN    this process has held the lock, and has incremented the counter of turns meanwhile
 *  stop                  command: completes the pending calls, and reports "stopped"
 *  read                  command: reports "has KEY@REVISION" for each key, and then "counted SUM TURNS"
 * </pre>
 * The program closes the store and exits at any other command. It reports a failure and exits at once.
 */
public final class StoreWriterProgram {
    /** Rewritten in each round, so that the replicas take snapshots and drop log entries. */
    private static final int BALLAST_BYTES = 32 * 1024;

    private static final String PREFIX = "keys/";

    private final Store store;
    private volatile boolean isStopping;
    private long lastKey;

    private interface Step {
        void run() throws InterruptedException;
    }

    private StoreWriterProgram(final Store store) {
        this.store = store;
    }

    public static void main(final String[] arguments) throws IOException, InterruptedException {
        System.setErr(System.out);
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
        try (Gatun gatun = Gatun.connect();
                StoreServer server = StoreServer.start(gatun, "upgrade", Path.of(arguments[0]));
                Store store = Store.open(gatun, "upgrade")) {
            for (final Object part : List.of(store, server.replica(), gatun)) {
                System.out.println("library "
                        + part.getClass().getProtectionDomain().getCodeSource().getLocation());
            }
            server.create();
            new StoreWriterProgram(store).run();
        }
        System.out.println("closed");
    }

    private void run() throws IOException, InterruptedException {
        final List<Thread> writers = Stream.<Step>of(this::put, this::add, this::lock)
                .map(step -> Thread.ofPlatform().daemon().start(() -> repeat(step)))
                .toList();
        final BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        while (true) {
            switch (commands.readLine()) {
                case "stop" -> {
                    isStopping = true;
                    for (final Thread writer : writers) {
                        writer.join();
                    }
                    System.out.println("stopped");
                }
                case "read" -> read();
                case null, default -> {
                    return;
                }
            }
        }
    }

    private void repeat(final Step step) {
        try {
            while (!isStopping) {
                step.run();
            }
        } catch (final InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private void put() {
        final String key = PREFIX + ProcessHandle.current().pid() + "/" + ++lastKey;
        System.out.println("put " + key + "@" + store.put(key, key.getBytes(StandardCharsets.UTF_8)));
        store.put("ballast", new byte[BALLAST_BYTES]);
    }

    private void add() {
        System.out.println("added " + store.counter("sum").incrementAndGet());
    }

    private void lock() throws InterruptedException {
        try (LockGrant grant = store.lock("turn").acquire()) {
            final long turn = store.counter("turns").incrementAndGet();
            if (!grant.isHeld()) {
                throw new IllegalStateException("the lock is lost: turn=" + turn);
            }
            System.out.println("granted " + turn + " " + grant.fencingToken());
        }
    }

    private void read() {
        for (final Entry entry : store.list(PREFIX).entries()) {
            final String value = new String(entry.value(), StandardCharsets.UTF_8);
            if (!value.equals(entry.key())) {
                throw new IllegalStateException(entry + " has the value " + value);
            }
            System.out.println("has " + entry.key() + "@" + entry.revision());
        }
        System.out.println("counted " + store.counter("sum").get() + " "
                + store.counter("turns").get());
    }
}
