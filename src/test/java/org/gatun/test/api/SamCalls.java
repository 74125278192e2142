package org.gatun.test.api;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.gatun.client.CsException;
import org.gatun.client.Sam;
import org.gatun.client.SamPolicy;
import org.gatun.ipc.api.CsError;
import org.gatun.natives.abi.LinuxAbi;
import org.gatun.natives.linux.Signals;
import org.gatun.test.hosts.TimeoutFactor;

/**
 * The API driver's commands for libsam. A restarted C program resumes after {@code sam_register}. To do the same, this
 * driver saves its registration parameters in a file.
 */
final class SamCalls extends ApiDriverLibrary<Sam> {
    private static final long TIMEOUT_S =
            TimeoutFactor.scale(Duration.ofSeconds(10)).toSeconds();
    private static final int EXPECTED_HEALTH_CHECKS = 2;

    private final Path registrationFile;
    private final CountDownLatch healthChecks = new CountDownLatch(EXPECTED_HEALTH_CHECKS);
    private volatile boolean isUnhealthy;
    private String settings;
    private Sam sam;

    /**
     * Creates the commands.
     *
     * @param registrationFile the file that records the registration, or {@code null} if this program is not supervised
     */
    SamCalls(final Path registrationFile) {
        this.registrationFile = registrationFile;
        calls.put("sam_initialize", command -> initialize(command.integer(1), command.integer(2)));
        calls.put("sam_finalize", command -> {
            sam().close();
            printResult(CsError.OK);
        });
        calls.put("sam_register", command -> register());
        calls.put("sam_start", command -> done(sam()::start));
        calls.put("sam_stop", command -> done(sam()::stop));
        calls.put("sam_hc_send", command -> done(sam()::sendHealth));
        calls.put(
                "sam_hc_callback_register",
                command -> done(() -> sam().onHealthCheck(() -> {
                    healthChecks.countDown();
                    return !isUnhealthy;
                })));
        calls.put("sam_asked", command -> awaitHealthChecks());
        // Only libsam leaves responses unread.
        calls.put("sam_answered", command -> printResult(CsError.OK));
        calls.put("sam_sick", command -> {
            isUnhealthy = true;
            printResult(CsError.OK);
        });
        calls.put("sam_stubborn", command -> {
            Signals.handle(LinuxAbi.SIGTERM, signal -> {
                System.out.println("  warned");
                System.out.flush();
            });
            printResult(CsError.OK);
        });
        calls.put("sam_warn_signal_set", command -> done(() -> sam().setWarnSignal(command.integer(1))));
        calls.put("sam_data_getsize", command -> printResult("size=" + sam().dataSize()));
        calls.put(
                "sam_data_store",
                command -> done(() -> sam().store(command.count() > 1 ? command.bytes(1) : new byte[0])));
        calls.put("sam_data_restore", command -> printResult("data=" + words(sam().restore())));
        // The process may exit before it can report success, so print nothing.
        calls.put("sam_mark_failed", command -> sam().markFailed());
        calls.put("exit", command -> System.exit(command.integer(1)));
    }

    /** A call without a result. */
    private interface Action {
        void run() throws CsException;
    }

    private static void done(final Action action) throws CsException {
        action.run();
        printResult(CsError.OK);
    }

    private Sam sam() throws CsException {
        if (sam == null) {
            throw new CsException("not initialised", CsError.BAD_HANDLE);
        }
        return sam;
    }

    private void initialize(final int intervalMs, final int policy) throws CsException {
        sam = Sam.open(intervalMs, SamPolicy.of(policy));
        settings = intervalMs + " " + policy;
        printResult(CsError.OK);
    }

    private void register() throws CsException {
        final int instance = sam().register();
        try {
            Files.writeString(registrationFile, settings, StandardCharsets.UTF_8);
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
        printResult("instance=" + instance);
    }

    /** Returns whether this program registered before and has been restarted. */
    boolean isRestarted() {
        return registrationFile != null && Files.exists(registrationFile);
    }

    /** Repeats the saved registration after a restart, and prints the result. */
    void reregister() throws CsException {
        try {
            settings = Files.readString(registrationFile, StandardCharsets.UTF_8);
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
        final String[] numbers = settings.split(" ");
        sam = Sam.open(Integer.parseInt(numbers[0]), SamPolicy.of(Integer.parseInt(numbers[1])));
        register();
    }

    private void awaitHealthChecks() {
        try {
            printResult(healthChecks.await(TIMEOUT_S, TimeUnit.SECONDS) ? "" + EXPECTED_HEALTH_CHECKS : "gave up: ");
        } catch (final InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
