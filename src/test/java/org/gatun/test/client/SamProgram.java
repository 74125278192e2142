package org.gatun.test.client;

import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.gatun.client.CsException;
import org.gatun.client.Sam;
import org.gatun.client.SamPolicy;
import org.gatun.ipc.api.CsError;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.Signals;

/**
 * A test program that is supervised by {@code gatun sam} and executes commands from standard input. Its arguments are
 * the SAM health check interval in milliseconds and the policy number. Each instance registers and prints "registered
 * ERROR instance=ID", where ERROR is the numeric error code. Each command prints "COMMAND ERROR":
 * <pre>
 *  start, stop, hc
 *  callback             runs health checks on a thread, which prints "healthy" after the first
 *  store                stores data repeatedly on a thread
 *  stubborn             prints "warned" on SIGTERM and keeps running
 *  exit STATUS          prints nothing
 * </pre>
 * <p>Not thread-safe.
 */
final class SamProgram {
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(20);
    /** Unbuffered, unlike System.in, because unread input belongs to the next instance. */
    private static final InputStream INPUT = new FileInputStream(FileDescriptor.in);

    private final Sam sam;
    private boolean wasChecked;

    private SamProgram(final Sam sam) {
        this.sam = sam;
    }

    public static void main(final String[] args) throws IOException {
        final SamProgram program = open(Integer.parseInt(args[0]), Integer.parseInt(args[1]));
        if (program == null) {
            System.exit(1);
        }
        program.register();
        for (String line = readLine(); line != null; line = readLine()) {
            program.execute(line);
        }
    }

    private static SamProgram open(final int intervalMs, final int policy) {
        try {
            return new SamProgram(Sam.open(intervalMs, SamPolicy.of(policy)));
        } catch (final CsException e) {
            report("initialize", e.error());
            System.err.println(e.getMessage());
            return null;
        }
    }

    private static String readLine() throws IOException {
        final StringBuilder line = new StringBuilder();
        int c = INPUT.read();
        while (c >= 0 && c != '\n') {
            line.append((char) c);
            c = INPUT.read();
        }
        return c < 0 ? null : line.toString();
    }

    private static void report(final String what, final CsError error) {
        System.out.println(what + " " + error.code());
    }

    private void register() {
        try {
            System.out.println("registered " + CsError.OK.code() + " instance=" + sam.register());
        } catch (final CsException e) {
            report("registered", e.error());
        }
    }

    private boolean isHealthy() {
        if (!wasChecked) {
            wasChecked = true;
            System.out.println("healthy");
        }
        return true;
    }

    private void storeRepeatedly() {
        try {
            while (true) {
                sam.store(new byte[1]);
                LockSupport.parkNanos(PAUSE_NS);
            }
        } catch (final CsException e) {
            report("store", e.error());
        }
    }

    private void execute(final String line) {
        final String[] words = line.split(" ", 2);
        CsError error = CsError.OK;
        try {
            switch (words[0]) {
                case "start" -> sam.start();
                case "stop" -> sam.stop();
                case "hc" -> sam.sendHealth();
                case "callback" -> sam.onHealthCheck(this::isHealthy);
                case "store" -> Thread.ofPlatform().daemon().start(this::storeRepeatedly);
                case "stubborn" -> Signals.handle(LinuxAbi.SIGTERM, signal -> System.out.println("warned"));
                case "exit" -> System.exit(Integer.parseInt(words[1]));
                default -> {}
            }
        } catch (final CsException e) {
            error = e.error();
        }
        report(line, error);
    }
}
