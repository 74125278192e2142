package org.gatun.test.replica;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.gatun.Gatun;
import org.gatun.GatunException;
import org.gatun.Replica;
import org.gatun.ReplicaOptions;
import org.gatun.StateLostException;
import org.gatun.StateMachine;
import org.gatun.test.hosts.TimeoutFactor;

/**
 * A replica of a versioned register, with threads that write and read it. The arguments are the history file, the
 * number of voters in the policy and, for a durable replica, its directory. Each call is recorded before it begins and
 * after it ends, without buffering, so the history survives SIGKILL. Each input line is a number and a command; the
 * reply begins with that number.
 */
final class RegisterProgram {
    static final String INITIAL_VALUE = "-";

    private static final int THREADS = 3;
    private static final int PROGRESS_CALLS = 40;
    private static final Duration CALL_TIMEOUT = Duration.ofMillis(700);
    private static final Duration COMMAND_TIMEOUT = TimeoutFactor.scale(Duration.ofSeconds(40));
    private static final long MAX_THINK_MS = 10;

    private static final class Register implements StateMachine {
        private long version;
        private String value = INITIAL_VALUE;

        @Override
        public byte[] apply(final long index, final ByteBuffer command) {
            final String replaced = value;
            value = UTF_8.decode(command).toString();
            return (++version + " " + replaced + " " + index).getBytes(UTF_8);
        }

        @Override
        public void snapshot(final OutputStream out) throws IOException {
            out.write(toString().getBytes(UTF_8));
        }

        @Override
        public void restore(final InputStream in) throws IOException {
            final String[] fields = new String(in.readAllBytes(), UTF_8).split(" ");
            version = Long.parseLong(fields[0]);
            value = fields[1];
        }

        @Override
        public String toString() {
            return version + " " + value;
        }
    }

    private final Register register = new Register();
    private final AtomicLong calls = new AtomicLong();
    private final Semaphore completed = new Semaphore(0);
    private final List<Thread> threads = new ArrayList<>();
    private final String name;
    private final OutputStream history;
    private final Replica replica;
    private volatile boolean isRunning;

    private RegisterProgram(final Path file, final ReplicaOptions options) throws IOException {
        name = file.getFileName().toString();
        history = new FileOutputStream(file.toFile(), true);
        replica = Gatun.builder().timeout(COMMAND_TIMEOUT).connect().replicate("register", register, options);
    }

    public static void main(final String[] arguments) throws IOException, InterruptedException {
        System.setErr(System.out);
        final ReplicaOptions options = ReplicaOptions.defaults().withVoterCount(Integer.parseInt(arguments[1]));
        final RegisterProgram program = new RegisterProgram(
                Path.of(arguments[0]), arguments.length > 2 ? options.withDirectory(Path.of(arguments[2])) : options);
        final BufferedReader in = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            final String[] words = line.split(" ");
            try {
                System.out.println(words[0] + " " + program.execute(words));
            } catch (final StateLostException e) {
                System.out.println(words[0] + " lost, survivor=" + e.hasSurvivor());
            } catch (final GatunException e) {
                System.out.println(words[0] + " " + e);
            }
        }
    }

    private String execute(final String[] words) throws InterruptedException {
        switch (words[1]) {
            case "initialize" -> replica.initialize();
            case "awaitReady" -> replica.awaitReady(COMMAND_TIMEOUT);
            case "recoverFromSurvivor" -> replica.recoverFromSurvivor();
            case "recoverEmpty" -> replica.recoverEmpty();
            case "changeVoters" ->
                replica.changeVoters(
                        Stream.of(words).skip(2).map(Integer::valueOf).collect(Collectors.toSet()), COMMAND_TIMEOUT);
            case "start" -> start(Duration.ofMillis(words.length > 2 ? Long.parseLong(words[2]) : MAX_THINK_MS));
            case "stop" -> stop();
            case "awaitProgress" -> {
                completed.drainPermits();
                completed.acquire(PROGRESS_CALLS);
            }
            case "read" -> {
                return replica.read(register::toString, COMMAND_TIMEOUT);
            }
            case "leader" -> {
                return replica.read(() -> ""
                        + replica.status()
                                .leader()
                                .map(leader -> leader.nodeId())
                                .orElse(0));
            }
            case "voters" -> {
                return new TreeSet<>(replica.status().voters()).toString();
            }
            case "boundedUsage" -> {
                return BoundedUsage.of(replica).format();
            }
            default -> throw new IllegalArgumentException("unknown command: " + words[1]);
        }
        return "ok";
    }

    private void start(final Duration maxThink) {
        isRunning = true;
        while (threads.size() < THREADS) {
            threads.add(Thread.ofPlatform().daemon().start(() -> {
                while (isRunning) {
                    call(ThreadLocalRandom.current().nextBoolean());
                    LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(maxThink.toNanos()));
                }
            }));
        }
    }

    private void stop() throws InterruptedException {
        isRunning = false;
        while (!threads.isEmpty()) {
            threads.removeLast().join();
        }
    }

    private void call(final boolean isWrite) {
        final String id = name + "#" + calls.incrementAndGet();
        record(id, isWrite ? "write" : "read");
        try {
            final String result = isWrite
                    ? new String(replica.submit(id.getBytes(UTF_8), CALL_TIMEOUT), UTF_8)
                    : replica.read(register::toString, CALL_TIMEOUT) + " 0";
            record(id, "return " + result);
            completed.release();
        } catch (final GatunException e) {
            record(id, "fail " + (e instanceof StateLostException ? "STATE_LOST" : e.error()));
        }
    }

    private void record(final String id, final String event) {
        try {
            history.write((System.nanoTime() + " " + id + " " + event + "\n").getBytes(UTF_8));
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
