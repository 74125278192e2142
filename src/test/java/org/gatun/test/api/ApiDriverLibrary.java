package org.gatun.test.api;

import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.gatun.client.CsException;
import org.gatun.ipc.api.CsError;
import org.gatun.test.hosts.TimeoutFactor;

/**
 * The API driver's commands for one library, and its handles by name. Closed handles stay registered. Not thread-safe.
 */
abstract class ApiDriverLibrary<H extends AutoCloseable> {
    /** One API call, which prints its result. */
    interface Call {
        void run(ApiDriverCommand command) throws CsException;
    }

    /** A handle's dispatch method: delivers at most {@code maxEvents} events, waiting up to the timeout. */
    interface Dispatch {
        int run(int maxEvents, int timeoutMs);
    }

    private static final long TIMEOUT_S =
            TimeoutFactor.scale(Duration.ofSeconds(10)).toSeconds();
    private static final int STEP_MS = 20;
    private static final int SHORT_MAX = 64;
    private static final int FNV_OFFSET = 0x811c9dc5;
    private static final int FNV_PRIME = 16_777_619;

    final Map<String, Call> calls = new LinkedHashMap<>();
    private final Map<String, H> handles = new LinkedHashMap<>();
    private int callbackCount;

    /** Returns the handle named by the command's first argument. */
    final H handle(final ApiDriverCommand command) throws CsException {
        final H handle = handles.get(command.text(1));
        if (handle == null) {
            throw new CsException(command.text(1), CsError.BAD_HANDLE);
        }
        return handle;
    }

    final void opened(final ApiDriverCommand command, final H handle) {
        handles.put(command.text(1), handle);
    }

    final void close(final ApiDriverCommand command) throws CsException {
        close(handle(command));
        printResult(CsError.OK);
    }

    private static void close(final AutoCloseable handle) {
        try {
            handle.close();
        } catch (final Exception e) {
            throw new IllegalStateException(e);
        }
    }

    /** Closes and removes all handles. */
    void reset() {
        handles.values().forEach(ApiDriverLibrary::close);
        handles.clear();
    }

    /** Counts and prints a callback. */
    final void event(final String name, final String text) {
        callbackCount++;
        System.out.println("  " + name + " " + text);
    }

    static void printResult(final CsError error) {
        System.out.println(error.code());
    }

    static void printResult(final String result) {
        System.out.println(CsError.OK.code() + " " + result);
    }

    /** Dispatches in one of the four modes of the C libraries' {@code cs_dispatch_flags_t}. */
    final void dispatch(final Dispatch dispatch, final int mode) {
        final int result = switch (mode) {
            case 1 -> dispatch.run(1, -1);
            case 2 -> dispatch.run(Integer.MAX_VALUE, 0);
            case 3 -> {
                int rc = 0;
                while (rc >= 0) {
                    rc = dispatch.run(Integer.MAX_VALUE, -1);
                }
                yield rc;
            }
            case 4 -> dispatch.run(1, 0);
            default -> throw new IllegalArgumentException("way=" + mode);
        };
        printResult(result < 0 ? CsError.of(-result) : result == 0 && mode == 4 ? CsError.TRY_AGAIN : CsError.OK);
    }

    /** Dispatches until {@code count} more callbacks have run. */
    final void await(final Dispatch dispatch, final int count) {
        final long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_S);
        final int expected = callbackCount + count;
        printResult(CsError.OK);
        while (callbackCount < expected) {
            final int result = dispatch.run(1, STEP_MS);
            if (result < 0 || System.nanoTime() - deadline > 0) {
                System.out.println("  gave up: error=" + -result + ", missing=" + (expected - callbackCount));
                return;
            }
        }
    }

    static String descriptor(final int fd) {
        return fd >= 0 ? "a descriptor" : "none";
    }

    /** Formats bytes for output: escaped if they are short, otherwise as length and checksum. */
    static String words(final byte[] bytes) {
        if (bytes.length == 0) {
            return "%";
        }
        final StringBuilder text = new StringBuilder();
        int checksum = FNV_OFFSET;
        for (final byte b : bytes) {
            checksum = (checksum ^ b & 0xff) * FNV_PRIME;
            if (bytes.length <= SHORT_MAX) {
                text.append(b > ' ' && b < 127 && b != '%' ? "" + (char) b : String.format("%%%02x", b));
            }
        }
        return bytes.length > SHORT_MAX ? String.format("%d:%08x", bytes.length, checksum) : text.toString();
    }

    static String list(final int[] nodes) {
        return Arrays.stream(nodes).mapToObj(Integer::toUnsignedString).collect(Collectors.joining(","));
    }
}
