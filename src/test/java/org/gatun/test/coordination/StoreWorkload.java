package org.gatun.test.coordination;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.gatun.Gatun;
import org.gatun.GatunException;
import org.gatun.coordination.Entry;
import org.gatun.coordination.Listing;
import org.gatun.coordination.LockGrant;
import org.gatun.coordination.Store;
import org.gatun.coordination.StoreWatch;
import org.gatun.coordination.Write;
import org.gatun.ipc.api.CsError;
import org.gatun.test.coordination.Call.Kind;
import org.gatun.test.engines.Await;
import org.gatun.test.hosts.TimeoutFactor;

/**
 * A client that writes, reads and watches a store, and competes for its locks. It records a {@link History} without
 * buffering, so that it survives SIGKILL. There are three locks: all processes take turns at one, the <i>leader</i> keeps
 * the second, and each process keeps one that only its successors want. Thread-safe.
 */
final class StoreWorkload {
    static final String STORE = "history";
    static final Duration COMMAND_TIMEOUT = TimeoutFactor.scale(Duration.ofMinutes(2));

    private static final String TURN = "turn";
    private static final String LEADER = "leader";
    private static final List<String> KEYS = List.of("a", "b", "c");
    private static final List<Kind> CALLS =
            List.of(Kind.PUT, Kind.COMPARE_AND_SET, Kind.DELETE, Kind.ADD, Kind.GET, Kind.GET, Kind.LIST);
    private static final int CALLERS = 2;
    /** The interval at which a holder calls {@link LockGrant#isHeld}. */
    private static final int POLL_MS = 5;

    private static final int PROGRESS_CALLS = 8;

    private interface Step {
        void run() throws InterruptedException;
    }

    private final String name;
    private final String ownLock;
    private final OutputStream history;
    private final int maxThinkMs;
    private final Gatun gatun;
    private final Store store;
    private final AtomicLong ids = new AtomicLong();
    private final AtomicBoolean isListenerBlocked = new AtomicBoolean();
    private final List<Thread> threads = new ArrayList<>();
    private final Map<String, LockGrant> grants = new ConcurrentHashMap<>();
    /** The revision of each key that this process has last read. */
    private final Map<String, Long> revisions = new ConcurrentHashMap<>();

    private final Semaphore callers = new Semaphore(CALLERS, true);
    private final Semaphore results = new Semaphore(0);
    private final Semaphore changes = new Semaphore(0);
    private final Semaphore turns = new Semaphore(0);
    /** Where the next watch resumes, or -1. Confined to the watching thread. */
    private long watched = -1;

    /**
     * Opens the store and starts the calls.
     *
     * @param arguments the history file, the name of this process's own lock, and the longest pause between calls in ms
     */
    StoreWorkload(final Gatun gatun, final String... arguments) throws IOException {
        name = Path.of(arguments[0]).getFileName().toString();
        ownLock = arguments[1];
        history = new FileOutputStream(arguments[0], true);
        maxThinkMs = Integer.parseInt(arguments[2]);
        this.gatun = gatun;
        store = Store.open(gatun, STORE);
        for (int i = 0; i < CALLERS; i++) {
            repeat(() -> {
                callers.acquire();
                call();
                callers.release();
            });
        }
        repeat(this::watch);
        repeat(() -> hold(TURN, randomTimeout()));
        repeat(() -> hold(LEADER, COMMAND_TIMEOUT));
        repeat(() -> hold(ownLock, COMMAND_TIMEOUT));
    }

    /** Runs a workload. Each input line is a number and a command; the reply begins with that number. */
    public static void main(final String[] arguments) throws IOException, InterruptedException {
        System.setErr(System.out);
        final StoreWorkload workload =
                new StoreWorkload(Gatun.builder().timeout(COMMAND_TIMEOUT).connect(), arguments);
        final BufferedReader in = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            final String[] words = line.split(" ", 2);
            System.out.println(words[0] + " " + workload.execute(words[1]));
        }
    }

    /** Executes a command, and returns its result. That is {@code true} if it has waited with success. */
    String execute(final String command) throws InterruptedException {
        final Store patient = store.withTimeout(COMMAND_TIMEOUT);
        final String[] words = command.split(" ", -1);
        return switch (words[0]) {
            case "awaitCalls" -> "" + (awaitMore(results, PROGRESS_CALLS) && awaitMore(changes, 1));
            case "awaitTurn" -> "" + awaitMore(turns, 1);
            case "awaitOwnLock" -> "" + await(() -> isConfirmed(ownLock, patient));
            case "awaitLoss" -> "" + await(() -> grants.values().stream().noneMatch(LockGrant::isHeld));
            case "isLeader" -> "" + isConfirmed(LEADER, patient);
            case "blockListener" -> {
                blockListener();
                yield "true";
            }
            case "stopCalls" -> {
                final boolean hasStopped = callers.tryAcquire(CALLERS, COMMAND_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
                putLast(patient);
                yield "" + hasStopped;
            }
            case "close" -> {
                store.close();
                yield "true";
            }
            case "locksOf" ->
                ""
                        + patient.admin().locks().stream()
                                .filter(lock -> lock.session().process().nodeId() == Integer.parseInt(words[1]))
                                .count();
            case "log" -> changesAfter(Long.parseLong(words[1]), patient);
            default -> throw new IllegalArgumentException("unknown command: " + command);
        };
    }

    /** Blocks the thread that calls the listeners, forever. A second join would wait for that thread. */
    private void blockListener() {
        if (!isListenerBlocked.getAndSet(true)) {
            gatun.join(nextId(), (_, _) -> new Semaphore(0).acquireUninterruptibly())
                    .send("work");
        }
    }

    private static boolean awaitMore(final Semaphore events, final int count) throws InterruptedException {
        events.drainPermits();
        return events.tryAcquire(count, COMMAND_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    private static boolean await(final Callable<Boolean> condition) {
        return Await.holdsWithin(COMMAND_TIMEOUT, Duration.ofMillis(2), condition);
    }

    /** Returns whether a lock is still held after a round trip to the store. */
    private boolean isConfirmed(final String lock, final Store view) {
        final LockGrant grant = grants.get(lock);
        if (grant != null) {
            view.get(lock);
        }
        return grant != null && grant.isHeld();
    }

    /** Writes a key, and returns the revision. No earlier write of this process can take effect afterwards. */
    private long putLast(final Store patient) {
        final String id = begin(Kind.PUT, "last", 0);
        final long last = patient.put("last", id.getBytes(UTF_8));
        record(id, "RETURN " + result(last, List.of()));
        return last;
    }

    /** Returns the changes after a revision, at least up to the present. */
    private String changesAfter(final long revision, final Store patient) throws InterruptedException {
        final long last = putLast(patient);
        final List<Entry> log = new ArrayList<>();
        try (StoreWatch watch = store.watch("", revision)) {
            while (watch.revision() < last) {
                log.addAll(watch.take());
            }
        }
        return Change.format(log);
    }

    private void repeat(final Step step) {
        threads.add(Thread.ofPlatform().daemon().start(() -> {
            try {
                while (true) {
                    step.run();
                    Thread.sleep(random(maxThinkMs));
                }
            } catch (final InterruptedException | RuntimeException e) {
                record(name, "ERROR " + e.toString().replace('\n', ' '));
            }
        }));
    }

    private static int random(final int bound) {
        return ThreadLocalRandom.current().nextInt(bound);
    }

    /** Some calls time out even without a fault, and others wait until it is over. */
    private static Duration randomTimeout() {
        return random(2) == 0 ? COMMAND_TIMEOUT : Duration.ofMillis(1L << random(10));
    }

    private void call() {
        final Store view = store.withTimeout(randomTimeout());
        final Kind kind = CALLS.get(random(CALLS.size()));
        final boolean isCounter = kind == Kind.ADD || kind == Kind.GET && random(KEYS.size()) == 0;
        final String key = isCounter ? StoreChecker.COUNTER : KEYS.get(random(KEYS.size()));
        final long argument =
                kind == Kind.ADD ? ThreadLocalRandom.current().nextLong() : revisions.getOrDefault(key, 0L);
        final String id = begin(kind, key, argument);
        final Write put = Write.put(key, id.getBytes(UTF_8));
        complete(id, () -> switch (kind) {
            case PUT -> result(view.write(put), List.of());
            case COMPARE_AND_SET -> result(view.write(put.ifRevision(argument)), List.of());
            case DELETE -> result(view.write(Write.delete(key)), List.of());
            case ADD -> result(view.counter(key).addAndGet(argument), List.of());
            case GET -> result(0, view.get(key).stream().toList());
            case LIST, WATCH -> result(view.list(""));
        });
    }

    private void complete(final String id, final Supplier<String> call) {
        try {
            record(id, "RETURN " + call.get());
            results.release();
        } catch (final GatunException e) {
            rethrowUnlessTimeout(e);
        }
    }

    private String result(final Listing listing) {
        return result(listing.revision(), listing.entries());
    }

    private String result(final long number, final List<Entry> entries) {
        entries.forEach(entry -> revisions.put(entry.key(), entry.isDeleted() ? 0 : entry.revision()));
        return number + " " + Change.format(entries);
    }

    /** Follows the changes for a while with a new watch, which resumes where the last one has stopped. */
    private void watch() throws InterruptedException {
        if (watched < 0) {
            watched = store.list("").revision();
        }
        try (StoreWatch watch = store.watch("", watched)) {
            do {
                final String id = begin(Kind.WATCH, "*", watched);
                final List<Entry> entries = watch.poll(randomTimeout());
                watched = watch.revision();
                record(id, "RETURN " + result(watched, entries));
                changes.release(entries.size());
                Thread.sleep(random(maxThinkMs));
            } while (random(5) != 0);
        } catch (final GatunException e) {
            rethrowUnlessTimeout(e);
        }
    }

    private void hold(final String lock, final Duration patience) throws InterruptedException {
        final long requestedNs = System.nanoTime();
        final Optional<LockGrant> acquired = tryAcquire(lock, patience);
        if (acquired.isEmpty()) {
            return;
        }
        final String id = nextId();
        try (LockGrant grant = acquired.get()) {
            record(id, "GRANT " + lock + " " + grant.fencingToken() + " " + requestedNs);
            grants.put(lock, grant);
            final long releaseNs = lock.equals(TURN)
                    ? System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(random(maxThinkMs))
                    : Call.NEVER;
            long heldNs = requestedNs;
            // The clock is read first, so that a pause cannot make the grant look longer than it was.
            for (long nowNs = System.nanoTime(); grant.isHeld(); nowNs = System.nanoTime()) {
                heldNs = nowNs;
                if (nowNs >= releaseNs) {
                    record(id, "RELEASED " + heldNs);
                    turns.release();
                    return;
                }
                Thread.sleep(POLL_MS);
            }
            record(id, "LOST " + heldNs);
            grant.whenLost().join();
        }
    }

    private Optional<LockGrant> tryAcquire(final String lock, final Duration patience) throws InterruptedException {
        try {
            return store.lock(lock).tryAcquire(patience);
        } catch (final GatunException e) {
            rethrowUnlessTimeout(e);
            return Optional.empty();
        }
    }

    private static void rethrowUnlessTimeout(final GatunException e) {
        if (e.error() != CsError.TIMEOUT) {
            throw e;
        }
    }

    private String nextId() {
        return name + "#" + ids.incrementAndGet();
    }

    private String begin(final Kind kind, final String key, final long argument) {
        final String id = nextId();
        record(id, kind + " " + key + " " + argument);
        return id;
    }

    private synchronized void record(final String id, final String event) {
        try {
            history.write((System.nanoTime() + " " + id + " " + event + "\n").getBytes(UTF_8));
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Closes the store, and waits for the threads. */
    void stop() throws IOException, InterruptedException {
        store.close();
        for (final Thread thread : threads) {
            thread.join();
        }
        history.close();
    }
}
